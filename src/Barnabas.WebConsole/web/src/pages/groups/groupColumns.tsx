import type { GroupRow } from "../../api/groups";
import { count, duration, words } from "../../text/format";
import { Badge } from "../../ui/Badge";
import { GroupLink, Links } from "../../ui/links";
import type { Column } from "../../ui/Table";

export const groupColumns: Column<GroupRow>[] = [
  { title: "Group", sort: "id", cell: (row) => <GroupLink id={row.id} /> },
  { title: "Type", sort: "type", minor: true, cell: (row) => words(row.type) },
  { title: "State", sort: "state", cell: (row) => <GroupState state={row.state} /> },
  { title: "Members", kind: "number", minor: true, cell: (row) => count(row.members) },
  { title: "Lag", sort: "lag", kind: "number", cell: (row) => count(row.lag) },
  { title: "Behind by", kind: "number", minor: true, cell: (row) => duration(row.lagSeconds) },
  { title: "Topics", minor: true, cell: (row) => <Links to="topics" names={row.topics} /> },
];

export function GroupState({ state }: { state: string }) {
  const name = words(state);
  return (
    <Badge tone={name === "Stable" ? "ok" : name === "Empty" || name === "Dead" ? "neutral" : "warning"}>{name}</Badge>
  );
}
