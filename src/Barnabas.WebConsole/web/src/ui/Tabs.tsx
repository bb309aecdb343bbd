import type { ComponentChildren } from "preact";
import { Fragment } from "preact";
import { href, route } from "../routing/route";

/** Tabs of a detail page. The third part of the address names the open one; without it, it is the first. */
export function Tabs({ tabs }: { tabs: Record<string, ComponentChildren> }) {
  const [list = "", item = "", wanted] = route.value.path;
  const titles = Object.keys(tabs).filter((title) => tabs[title]);
  const open = titles.find((title) => title.toLowerCase() === wanted) ?? titles[0] ?? "";
  return (
    <>
      <nav class="tabs" aria-label="Sections">
        {titles.map((title) => (
          <a key={title} href={href([list, item, title.toLowerCase()])} aria-current={title === open && "page"}>
            {title}
          </a>
        ))}
      </nav>
      <Fragment key={open}>{tabs[open]}</Fragment>
    </>
  );
}
