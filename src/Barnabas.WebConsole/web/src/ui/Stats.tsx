import type { ComponentChildren } from "preact";
import type { Tone } from "./Badge";

export function Stats({ children }: { children: ComponentChildren }) {
  return <dl class="stats">{children}</dl>;
}

export function Stat(props: { label: string; tone?: Tone | false; children: ComponentChildren }) {
  return (
    <div>
      <dt>{props.label}</dt>
      <dd class={props.tone || undefined}>{props.children}</dd>
    </div>
  );
}
