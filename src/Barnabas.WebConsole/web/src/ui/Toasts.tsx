import { signal } from "@preact/signals";
import { Icon } from "./Icon";
import { Text } from "./Text";

const shownMs = 5000;
const latest = signal<{ message: string } | null>(null);

/** Reports a success for a few seconds. */
export function toast(message: string): void {
  const own = { message };
  latest.value = own;
  setTimeout(() => {
    if (latest.value === own) {
      latest.value = null;
    }
  }, shownMs);
}

export function Toasts() {
  return (
    <div class="toasts" role="status">
      {latest.value && (
        <p>
          <Icon name="ok" />
          <Text>{latest.value.message}</Text>
        </p>
      )}
    </div>
  );
}
