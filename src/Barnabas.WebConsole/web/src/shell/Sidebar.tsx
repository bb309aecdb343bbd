import { useEffect, useState } from "preact/hooks";
import type { Session } from "../api/common";
import { loadSession, post } from "../api/http";
import { href, route } from "../routing/route";
import { Button } from "../ui/Button";
import { openDialog } from "../ui/Dialog";
import { Icon } from "../ui/Icon";
import { Text } from "../ui/Text";
import { GoTo } from "./GoTo";
import { menu } from "./sections";
import { ThemeChoice } from "./ThemeChoice";

/** The menu. In a narrow window it is a bar that unfolds. */
export function Sidebar({ session }: { session: Session }) {
  const [unfolded, setUnfolded] = useState(false);
  useEffect(() => route.subscribe(() => setUnfolded(false)), []);
  return (
    <header class={`sidebar ${unfolded ? "unfolded" : ""}`}>
      <div class="brand">
        <a href={href([])}>
          <img src="icon.svg" alt="" width="30" height="30" />
          Barnabas
        </a>
        <button type="button" class="button quiet" aria-expanded={unfolded} onClick={() => setUnfolded(!unfolded)}>
          <Icon name="menu" />
          Menu
        </button>
      </div>
      <button type="button" class="go-to" onClick={() => openDialog(<GoTo />)}>
        <Icon name="search" />
        Go to…
        <kbd>Ctrl K</kbd>
      </button>
      <nav aria-label="Main">
        {Object.entries(menu).map(([heading, sections]) => (
          <div key={heading}>
            <p>{heading}</p>
            {sections.map(({ path, title, icon }) => (
              <a key={path} href={href([path])} aria-current={path === route.value.path[0] && "page"}>
                <Icon name={icon} />
                {title}
              </a>
            ))}
          </div>
        ))}
      </nav>
      <div class="sidebar-end">
        {session.loginRequired && (
          <div class="account">
            <Icon name="user" />
            <Text>{session.user ?? ""}</Text>
            <Button kind="quiet" onClick={logOut}>
              Log out
            </Button>
          </div>
        )}
        <ThemeChoice />
        <small>
          Version {session.version.split("+")[0]} · <a href="licenses.txt">Licences</a>
        </small>
      </div>
    </header>
  );
}

function logOut() {
  // If the server cannot be reached, the layout says so and the user stays logged in.
  post("logout", {})
    .then(loadSession)
    .catch(() => undefined);
}
