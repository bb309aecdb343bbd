import type { ClusterNode, Disk } from "../../api/cluster";
import { bytes, count, unknown } from "../../text/format";
import { Badge } from "../../ui/Badge";
import { Empty } from "../../ui/Empty";
import { NodeLink } from "../../ui/links";
import { Meter } from "../../ui/Meter";
import { Table } from "../../ui/Table";

export function DiskTable({ nodes }: { nodes: ClusterNode[] }) {
  const disks = nodes.flatMap((node) => node.disks.map((disk) => ({ ...disk, node: node.id })));
  if (disks.length === 0) {
    return <Empty title="No disks to show">Only brokers that answer report their log directories.</Empty>;
  }
  return (
    <Table
      label="Disks"
      rows={disks}
      rowKey={(disk) => `${disk.node} ${disk.path}`}
      columns={[
        { title: "Node", cell: (disk) => <NodeLink id={disk.node} /> },
        { title: "Log directory", kind: "code", cell: (disk) => disk.path },
        {
          title: "State",
          cell: (disk) => <Badge tone={disk.error ? "critical" : "ok"}>{disk.error ?? "Online"}</Badge>,
        },
        { title: "Replicas", kind: "number", minor: true, cell: (disk) => count(disk.replicas) },
        { title: "Stored", kind: "number", minor: true, cell: (disk) => bytes(disk.bytes) },
        { title: "Free", kind: "number", cell: (disk) => bytes(disk.usableBytes) },
        { title: "Use", minor: true, cell: (disk) => <DiskUse disks={[disk]} /> },
      ]}
    />
  );
}

/** How full the fullest of some disks is. */
export function DiskUse({ disks }: { disks: Disk[] }) {
  const shares = disks.flatMap(({ totalBytes, usableBytes }) =>
    totalBytes && usableBytes !== null ? [Math.round(100 * (1 - usableBytes / totalBytes))] : [],
  );
  if (shares.length === 0) {
    return <span>{unknown}</span>;
  }
  const percent = Math.max(...shares);
  return (
    <Meter
      label="Disk use"
      value={percent}
      max={100}
      tone={percent >= 95 ? "critical" : percent >= 85 ? "warning" : "info"}
    >
      {percent} %
    </Meter>
  );
}
