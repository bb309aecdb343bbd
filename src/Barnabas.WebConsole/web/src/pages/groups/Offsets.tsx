import type { Group, GroupOffset } from "../../api/groups";
import { count, duration, unknown } from "../../text/format";
import { Empty } from "../../ui/Empty";
import { ListView } from "../../ui/List";
import { TopicLink } from "../../ui/links";
import { Meter } from "../../ui/Meter";
import type { Column } from "../../ui/Table";

export function Offsets({ group, loading }: { group: Group; loading: boolean }) {
  const longest = Math.max(...group.offsets.items.map((row) => row.lag ?? 0));
  const columns: Column<GroupOffset>[] = [
    { title: "Topic", sort: "topic", cell: (row) => <TopicLink name={row.topic} /> },
    { title: "Partition", cell: (row) => row.partition },
    {
      title: group.type === "share" ? "Start offset" : "Committed",
      kind: "number",
      cell: (row) => count(row.committed),
    },
    { title: "End", kind: "number", minor: true, cell: (row) => count(row.end) },
    {
      title: "Lag",
      sort: "lag",
      kind: "number",
      cell: ({ lag }) => (
        <Meter label="Lag against the largest on this page" value={lag ?? 0} max={longest}>
          {count(lag)}
        </Meter>
      ),
    },
    { title: "Behind by", kind: "number", minor: true, cell: (row) => duration(row.lagSeconds) },
    { title: "Member", kind: "code", minor: true, cell: (row) => row.member ?? unknown },
  ];
  return (
    <ListView
      label="Offsets"
      query={{ data: group.offsets, loading }}
      columns={columns}
      rowKey={(row) => `${row.topic} ${row.partition}`}
      empty={<Empty title="No offsets">The group has not committed any yet.</Empty>}
    />
  );
}
