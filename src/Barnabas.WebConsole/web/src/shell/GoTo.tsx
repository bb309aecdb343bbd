import { useState } from "preact/hooks";
import type { Page } from "../api/common";
import type { GroupRow } from "../api/groups";
import type { TopicRow } from "../api/topics";
import { useQuery } from "../api/useQuery";
import { href, navigate } from "../routing/route";
import { closeDialog, Dialog } from "../ui/Dialog";
import { Icon, type IconName } from "../ui/Icon";
import { NoMatch } from "../ui/List";
import { Text } from "../ui/Text";
import { sections } from "./sections";

interface Place {
  kind: string;
  icon: IconName;
  title: string;
  path: string[];
}

/** Finds a page, a topic or a group by a part of its name. */
export function GoTo() {
  const [text, setText] = useState("");
  const [position, setPosition] = useState(0);
  const places = usePlaces(text);
  const chosen = Math.min(position, places.length - 1);

  function onKeyDown(event: KeyboardEvent) {
    const step = { ArrowDown: 1, ArrowUp: places.length - 1 }[event.key];
    const place = places[chosen];
    if (place && step !== undefined) {
      event.preventDefault();
      setPosition((chosen + step) % places.length);
    } else if (place && event.key === "Enter") {
      event.preventDefault();
      closeDialog();
      navigate(href(place.path));
    }
  }

  return (
    <Dialog title="Go to">
      <input
        role="combobox"
        aria-label="Page, topic or group"
        aria-expanded="true"
        aria-controls="places"
        aria-activedescendant={chosen >= 0 ? `place-${chosen}` : undefined}
        placeholder="Page, topic or group"
        spellcheck={false}
        onKeyDown={onKeyDown}
        onInput={(event) => {
          setText(event.currentTarget.value);
          setPosition(0);
        }}
      />
      <div id="places" class="places" role="listbox" aria-label="Matches" hidden={places.length === 0}>
        {places.map(({ kind, icon, title, path }, index) => (
          <a
            key={href(path)}
            id={`place-${index}`}
            role="option"
            aria-selected={index === chosen}
            href={href(path)}
            onClick={closeDialog}
          >
            <Icon name={icon} />
            <Text>{title}</Text>
            <small>{kind}</small>
          </a>
        ))}
      </div>
      {places.length === 0 && <NoMatch />}
    </Dialog>
  );
}

function usePlaces(text: string): Place[] {
  const params = { q: text, limit: 5 };
  const topics = useQuery<Page<TopicRow>>("topics", params, 0).data?.items ?? [];
  const groups = useQuery<Page<GroupRow>>("groups", params, 0).data?.items ?? [];
  const places: Place[] = [
    ...topics.map(({ name }): Place => ({ kind: "Topic", icon: "topics", title: name, path: ["topics", name] })),
    ...groups.map(({ id }): Place => ({ kind: "Group", icon: "groups", title: id, path: ["groups", id] })),
  ];
  const pages = sections.map(({ icon, title, path }) => ({ kind: "Page", icon, title, path: [path] }));
  // The answers may still be those for the previous text.
  return text === ""
    ? pages
    : [...pages, ...places].filter(({ title }) => title.toLowerCase().includes(text.toLowerCase()));
}
