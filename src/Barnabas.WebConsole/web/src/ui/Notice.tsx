import type { ComponentChildren } from "preact";
import { sentence } from "../text/format";
import { Icon } from "./Icon";
import { Text } from "./Text";

export function Notice({
  tone,
  children,
}: {
  tone: "ok" | "info" | "warning" | "critical";
  children: ComponentChildren;
}) {
  return (
    <div class={`notice ${tone}`} role={tone === "critical" ? "alert" : "status"}>
      <Icon name={tone} />
      <div>{typeof children === "string" ? <Text>{children}</Text> : children}</div>
    </div>
  );
}

/** Why an answer is incomplete. */
export function Warnings({ of }: { of: string[] }) {
  return of.length > 0 ? <Notice tone="warning">{of.map(sentence).join(" ")}</Notice> : null;
}
