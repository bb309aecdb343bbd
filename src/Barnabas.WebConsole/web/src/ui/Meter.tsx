import type { ComponentChildren } from "preact";
import type { Tone } from "./Badge";

interface Props {
  label: string;
  value: number;
  max: number;
  tone?: Tone;
  children?: ComponentChildren;
}

export function Meter({ label, value, max, tone = "info", children }: Props) {
  return (
    <span class={`meter ${tone}`}>
      <progress aria-label={label} value={value} max={max || 1} />
      <span>{children}</span>
    </span>
  );
}
