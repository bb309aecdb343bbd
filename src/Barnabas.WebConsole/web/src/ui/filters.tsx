import { route, setParams } from "../routing/route";
import { type Choices, Options } from "./fields";
import { Icon } from "./Icon";

// Controls whose state is a parameter of the address. Each change returns to the first page.

export function Filter({ label }: { label: string }) {
  return (
    <span class="filter">
      <Icon name="search" />
      <input
        type="search"
        data-slash
        aria-label={`Filter: ${label}`}
        placeholder="Filter"
        spellcheck={false}
        value={route.value.params.q ?? ""}
        onInput={(event) => setParams({ q: event.currentTarget.value, page: undefined })}
      />
      <kbd>/</kbd>
    </span>
  );
}

export function FlagFilter({ param, label }: { param: string; label: string }) {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={route.value.params[param] === "true"}
        onChange={(event) => setParams({ [param]: event.currentTarget.checked ? "true" : "", page: undefined })}
      />
      {label}
    </label>
  );
}

export function ChoiceFilter({ param, label, choices }: { param: string; label: string; choices: Choices }) {
  return (
    <select
      aria-label={label}
      value={route.value.params[param] ?? ""}
      onChange={(event) => setParams({ [param]: event.currentTarget.value, page: undefined })}
    >
      <Options choices={choices} />
    </select>
  );
}
