import { signal } from "@preact/signals";
import { words } from "../text/format";

const storageKey = "barnabas.theme";
const theme = signal(withStorage((storage) => storage.getItem(storageKey)) ?? "system");

theme.subscribe((name) => {
  document.documentElement.dataset.theme = name;
});

export function ThemeChoice() {
  return (
    <fieldset class="themes" aria-label="Theme">
      {["system", "light", "dark"].map((name) => (
        <button key={name} type="button" aria-pressed={theme.value === name} onClick={() => choose(name)}>
          {words(name)}
        </button>
      ))}
    </fieldset>
  );
}

function choose(name: string) {
  theme.value = name;
  withStorage((storage) => storage.setItem(storageKey, name));
}

/** A browser may refuse storage; the choice then lasts until the page is closed. */
function withStorage<T>(use: (storage: Storage) => T): T | null {
  try {
    return use(localStorage);
  } catch {
    return null;
  }
}
