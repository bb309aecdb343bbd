import type { Cluster, ClusterNode } from "../../api/cluster";
import { useQuery } from "../../api/useQuery";
import { bytes, count, unknown } from "../../text/format";
import { Button } from "../../ui/Button";
import { Card } from "../../ui/Card";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { Loaded } from "../../ui/Loaded";
import { PageHeader } from "../../ui/PageHeader";
import { Stat, Stats } from "../../ui/Stats";
import { Tabs } from "../../ui/Tabs";
import { Text } from "../../ui/Text";
import { Configuration } from "../configuration/Configuration";
import { PlanDialog } from "../moves/PlanDialog";
import { PartitionList } from "../partitions/PartitionList";
import { DiskTable } from "./DiskTable";
import { NodeState, roles } from "./NodeTable";
import { SafeToStop } from "./SafeToStop";

export function NodePage({ id }: { id: string }) {
  const query = useQuery<Cluster>("cluster");
  const node = query.data?.nodes.find((candidate) => String(candidate.id) === id);
  const about = node && query.data && (
    <>
      <NodeState node={node} />
      <Text>{[roles(node, query.data), node.address].filter(Boolean).join(" · ")}</Text>
    </>
  );
  return (
    <>
      <PageHeader title={`Node ${id}`} parent="Nodes" about={about}>
        {node && <Button onClick={() => openDialog(<SafeToStop node={node.id} />)}>Safe to stop?</Button>}
        {node?.roles.includes("broker") && (
          <Button onClick={() => openDialog(<PlanDialog drain={node.id} />)}>Drain</Button>
        )}
      </PageHeader>
      <Loaded query={query}>
        {() => (node ? <Details node={node} /> : <Empty icon="search" title="The cluster has no such node" />)}
      </Loaded>
    </>
  );
}

function Details({ node }: { node: ClusterNode }) {
  if (!node.roles.includes("broker")) {
    return (
      <Empty icon="info" title="This node is only a controller">
        It stores no partitions.
      </Empty>
    );
  }
  return (
    <>
      <Stats>
        <Stat label="Leaders">{count(node.leaders)}</Stat>
        <Stat label="Replicas">{count(node.replicas)}</Stat>
        <Stat label="Stored">{bytes(node.bytes)}</Stat>
        <Stat label="Rack">
          <Text>{node.rack ?? unknown}</Text>
        </Stat>
      </Stats>
      <Tabs
        tabs={{
          Partitions: <PartitionList broker={node.id} />,
          Disks: (
            <Card>
              <DiskTable nodes={[node]} />
            </Card>
          ),
          Configuration: <Configuration type="broker" name={String(node.id)} />,
        }}
      />
    </>
  );
}
