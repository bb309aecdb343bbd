import type { ComponentChildren } from "preact";
import { Icon, type IconName } from "./Icon";

interface Props {
  kind?: "primary" | "danger" | "quiet" | "quiet danger";
  icon?: IconName;
  /** The name for screen readers, if the content does not say enough. */
  label?: string;
  disabled?: boolean;
  /** Without it the button submits its form. */
  onClick?: () => void;
  children?: ComponentChildren;
}

export function Button({ kind, icon, label, disabled, onClick, children }: Props) {
  return (
    <button
      type={onClick ? "button" : "submit"}
      class={`button ${kind ?? ""}`}
      aria-label={label}
      disabled={disabled}
      onClick={onClick}
    >
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}

export function Download({ url, children }: { url: string; children: ComponentChildren }) {
  return (
    <a class="button" href={url} download>
      <Icon name="download" />
      {children}
    </a>
  );
}
