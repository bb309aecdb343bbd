import type { Partition } from "../../api/cluster";
import { route } from "../../routing/route";
import { bytes, count } from "../../text/format";
import { Badge, type Tone } from "../../ui/Badge";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { FlagFilter } from "../../ui/filters";
import { List } from "../../ui/List";
import { TopicLink } from "../../ui/links";
import type { Column } from "../../ui/Table";
import { Why } from "../diagnosis/Why";
import { MoveDialog } from "../moves/MoveDialog";
import { Leader, ReplicaLegend, Replicas } from "./Replicas";

const states: Record<Partition["state"], [Tone, string]> = {
  ok: ["ok", "In sync"],
  "under-replicated": ["warning", "Under-replicated"],
  "under-min-isr": ["critical", "Below minimum ISR"],
  offline: ["critical", "Offline"],
};

const topicColumn: Column<Partition> = { title: "Topic", sort: "topic", cell: (row) => <TopicLink name={row.topic} /> };

const columns: Column<Partition>[] = [
  { title: "Partition", sort: "partition", cell: (row) => row.partition },
  { title: "State", sort: "state", cell: ({ state }) => <Badge tone={states[state][0]}>{states[state][1]}</Badge> },
  { title: "Leader", sort: "leader", cell: (row) => <Leader id={row.leader} /> },
  { title: "Replicas and their log end", cell: (row) => <Replicas of={row} /> },
  { title: "Log start", kind: "number", minor: true, cell: (row) => count(row.logStart) },
  { title: "High watermark", kind: "number", cell: (row) => count(row.highWatermark) },
  { title: "Size", sort: "bytes", kind: "number", minor: true, cell: (row) => bytes(row.bytes) },
  { title: "Actions", kind: "row-actions", cell: (row) => <Actions of={row} /> },
];

/** The partitions of a topic, of a broker, or of the whole cluster. */
export function PartitionList({ topic, broker }: { topic?: string; broker?: number }) {
  const { problems, internal } = route.value.params;
  const none = <Empty title="No partitions">{!internal && "Those of internal topics are hidden."}</Empty>;
  return (
    <List
      label="Partitions"
      path="partitions"
      params={{ topic, broker, problems, hideInternal: !internal && !problems }}
      intervalMs={1000}
      columns={topic === undefined ? [topicColumn, ...columns] : columns}
      rowKey={(row) => `${row.topic} ${row.partition}`}
      empty={problems ? <Empty icon="ok" title="All partitions are in sync" /> : none}
      csv
    >
      <FlagFilter param="problems" label="Only with problems" />
      {topic === undefined && !problems && <FlagFilter param="internal" label="Internal topics" />}
      <ReplicaLegend />
    </List>
  );
}

function Actions({ of }: { of: Partition }) {
  const { topic, partition } = of;
  const name = `${topic}-${partition}`;
  const why = <Why name={name} about={{ topic, partition }} />;
  return (
    <>
      <Button kind="quiet" label={`Diagnose ${name}`} onClick={() => openDialog(why)}>
        Diagnose
      </Button>
      <Button kind="quiet" label={`Move ${name}`} onClick={() => openDialog(<MoveDialog of={of} />)}>
        Move
      </Button>
    </>
  );
}
