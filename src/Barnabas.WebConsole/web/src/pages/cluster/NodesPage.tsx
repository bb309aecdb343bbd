import type { Cluster, Quorum } from "../../api/cluster";
import { useQuery } from "../../api/useQuery";
import { ago, count, words } from "../../text/format";
import { Badge } from "../../ui/Badge";
import { Card } from "../../ui/Card";
import { Empty } from "../../ui/Empty";
import { Loaded } from "../../ui/Loaded";
import { NodeLink } from "../../ui/links";
import { Warnings } from "../../ui/Notice";
import { PageHeader } from "../../ui/PageHeader";
import { Table } from "../../ui/Table";
import { DiskTable } from "./DiskTable";
import { NodeTable } from "./NodeTable";

export function NodesPage() {
  const query = useQuery<Cluster>("cluster", {}, 1000);
  return (
    <>
      <PageHeader title="Nodes" about="Brokers, the controller quorum and disks." />
      <Loaded query={query}>
        {(cluster) => (
          <>
            <Warnings of={cluster.warnings} />
            <Card>
              <NodeTable cluster={cluster} />
            </Card>
            <QuorumCard quorum={cluster.quorum} />
            <Card title="Disks">
              <DiskTable nodes={cluster.nodes} />
            </Card>
          </>
        )}
      </Loaded>
    </>
  );
}

function QuorumCard({ quorum }: { quorum: Quorum | null }) {
  if (!quorum) {
    return (
      <Card title="Controller quorum">
        <Empty icon="info" title="No quorum to show">
          It has no leader, you may not describe it, or the cluster runs on ZooKeeper.
        </Empty>
      </Card>
    );
  }
  return (
    <Card title="Controller quorum" aside={`Epoch ${quorum.epoch} · high watermark ${count(quorum.highWatermark)}`}>
      <Table
        label="Controller quorum"
        rows={quorum.members}
        rowKey={(member) => `${member.id} ${member.role}`}
        columns={[
          { title: "Node", cell: (member) => <NodeLink id={member.id} /> },
          {
            title: "Role",
            cell: ({ role }) => <Badge tone={role === "leader" ? "info" : "neutral"}>{words(role)}</Badge>,
          },
          { title: "Log end", kind: "number", cell: ({ logEnd }) => count(logEnd === "-1" ? null : logEnd) },
          { title: "Lag", kind: "number", cell: (member) => count(member.lag) },
          { title: "Last fetch", kind: "number", minor: true, cell: (member) => ago(member.lastFetch) },
        ]}
      />
    </Card>
  );
}
