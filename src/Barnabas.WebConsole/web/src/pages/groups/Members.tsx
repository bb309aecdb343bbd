import type { Group, Member } from "../../api/groups";
import { ranges, unknown } from "../../text/format";
import { Empty } from "../../ui/Empty";
import { ListView, listParams } from "../../ui/List";
import { TopicLink } from "../../ui/links";
import type { Column } from "../../ui/Table";

const identity: Column<Member>[] = [
  { title: "Member", kind: "code", cell: (member) => member.id },
  { title: "Client", cell: (member) => member.clientId },
  { title: "Instance", minor: true, cell: (member) => member.instanceId ?? unknown },
  { title: "Host", kind: "nowrap", minor: true, cell: (member) => member.host.replace(/^\//, "") },
];

const partitions: Column<Member> = {
  title: "Partitions",
  cell: ({ assignment }) =>
    assignment.length === 0
      ? unknown
      : assignment.map(({ topic, partitions }) => (
          <div key={topic}>
            <TopicLink name={topic} /> {ranges(partitions)}
          </div>
        )),
};

const tasks: Column<Member>[] = [
  { title: "Process", kind: "code", minor: true, cell: (member) => member.processId ?? unknown },
  { title: "Active tasks", cell: (member) => member.activeTasks.join(", ") || unknown },
  { title: "Standby tasks", cell: (member) => member.standbyTasks.join(", ") || unknown },
];

export function Members({ group }: { group: Group }) {
  const { q = "", offset, limit } = listParams();
  const matching = group.members.filter(({ id, clientId, instanceId, host }) =>
    [id, clientId, instanceId, host].some((name) => name?.toLowerCase().includes(q.toLowerCase())),
  );
  const page = { items: matching.slice(offset, offset + limit), total: matching.length, offset, warnings: [] };
  return (
    <ListView
      label="Members"
      query={{ data: page, loading: false }}
      columns={[...identity, ...(group.type === "streams" ? tasks : [partitions])]}
      rowKey={(member) => member.id}
      empty={
        <Empty icon="groups" title="No members">
          Nobody is reading with this group now.
        </Empty>
      }
    />
  );
}
