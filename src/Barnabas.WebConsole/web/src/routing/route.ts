import { signal } from "@preact/signals";

/** The address after "#": all that a shared link has to restore. */
export interface Route {
  path: string[];
  params: Record<string, string | undefined>;
}

type Changes = Record<string, string | number | undefined>;

export const route = signal(parse(location.hash));

addEventListener("hashchange", () => {
  route.value = parse(location.hash);
});

export function href(path: (string | number)[], params: Changes = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    if (value !== undefined && value !== "") {
      query.set(name, String(value));
    }
  }
  return `#/${path.map(encodeURIComponent).join("/")}${query.size > 0 ? `?${query}` : ""}`;
}

/** The current address with some parameters changed; an empty or undefined one is removed. */
export function hrefWith(params: Changes): string {
  return href(route.value.path, { ...route.value.params, ...params });
}

export function navigate(address: string): void {
  if (address !== location.hash) {
    history.pushState(null, "", address);
  }
  route.value = parse(address);
}

/** Changes parameters without a new entry in the history. */
export function setParams(params: Changes): void {
  const address = hrefWith(params);
  route.value = parse(address);
  history.replaceState(null, "", address);
}

function parse(hash: string): Route {
  const [, path = "", query = ""] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash) ?? [];
  return { path: path.split("/").map(decode), params: Object.fromEntries(new URLSearchParams(query)) };
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
