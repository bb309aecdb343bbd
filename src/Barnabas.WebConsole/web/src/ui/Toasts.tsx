import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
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
  // The next user who logs in is not told what the last one did.
  useEffect(
    () => () => {
      latest.value = null;
    },
    [],
  );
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
