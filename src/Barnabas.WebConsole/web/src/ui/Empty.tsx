import type { ComponentChildren } from "preact";
import { Icon, type IconName } from "./Icon";

/** What stands in the place of content that is not there, and says why. */
export function Empty(props: { icon?: IconName; title: string; children?: ComponentChildren }) {
  return (
    <div class="empty" role="status">
      <Icon name={props.icon ?? "inbox"} />
      <strong>{props.title}</strong>
      {props.children && <p>{props.children}</p>}
    </div>
  );
}
