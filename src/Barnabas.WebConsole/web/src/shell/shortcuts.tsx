import { openDialog } from "../ui/Dialog";
import { GoTo } from "./GoTo";

/** Ctrl+K opens "Go to"; a slash moves to the filter or search of the page. */
export function onShortcut(event: KeyboardEvent): void {
  if (document.querySelector("dialog[open]")) {
    return;
  }
  const typing = event.target instanceof Element && event.target.matches("input, textarea, select");
  if (event.key === "k" && (event.ctrlKey || event.metaKey)) {
    event.preventDefault();
    openDialog(<GoTo />);
  } else if (event.key === "/" && !typing) {
    event.preventDefault();
    document.querySelector<HTMLElement>("main [data-slash], main search input")?.focus();
  }
}
