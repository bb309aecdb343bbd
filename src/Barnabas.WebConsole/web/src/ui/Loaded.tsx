import type { ComponentChildren } from "preact";
import type { Failure } from "../api/failure";
import type { Query } from "../api/useQuery";
import { Empty } from "./Empty";
import type { IconName } from "./Icon";
import { Notice } from "./Notice";
import { Text } from "./Text";

const headings: Record<string, [IconName, string]> = {
  forbidden: ["lock", "Not allowed"],
  "not-found": ["search", "Not found"],
  unsupported: ["info", "Not available on this cluster"],
  invalid: ["warning", "Check your input"],
  limit: ["warning", "Limit reached"],
  unavailable: ["warning", "The cluster does not answer"],
  unreachable: ["warning", "No connection"],
};

/** The data of a query, or that it is loading, or why it failed. */
export function Loaded<T>({ query, children }: { query: Query<T>; children: (data: T) => ComponentChildren }) {
  const { data, failure } = query;
  if (data === undefined) {
    return failure ? <Failed failure={failure} /> : <Loading />;
  }
  return (
    <>
      {failure?.code === "unavailable" && <Notice tone="warning">{`Showing earlier data. ${failure.message}`}</Notice>}
      {children(data)}
    </>
  );
}

export function Failed({ failure }: { failure: Failure }) {
  const [icon, title] = headings[failure.code] ?? ["critical", "The request failed"];
  return (
    <Empty icon={icon} title={title}>
      <Text>{failure.message}</Text>
    </Empty>
  );
}

export function Loading() {
  return (
    <div class="loading" role="status" aria-label="Loading">
      <i />
      <i />
      <i />
    </div>
  );
}
