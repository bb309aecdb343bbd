import type { Cluster } from "../../api/cluster";
import { useQuery } from "../../api/useQuery";
import { href } from "../../routing/route";
import { ago, bytes, count } from "../../text/format";
import { Card } from "../../ui/Card";
import { Loaded } from "../../ui/Loaded";
import { Warnings } from "../../ui/Notice";
import { PageHeader } from "../../ui/PageHeader";
import { Stat, Stats } from "../../ui/Stats";
import { Text } from "../../ui/Text";
import { Health, UnknownHealth } from "./Health";
import { NodeTable } from "./NodeTable";
import { Traffic } from "./Traffic";

export function OverviewPage() {
  const query = useQuery<Cluster>("cluster", {}, 1000);
  return (
    <>
      <PageHeader title="Overview" about={query.data && <Text>{`Cluster ${query.data.clusterId}`}</Text>} />
      <Loaded query={query}>
        {(cluster) => (
          <>
            {query.failure ? <UnknownHealth /> : <Health cluster={cluster} />}
            <Warnings of={cluster.warnings} />
            <Totals cluster={cluster} />
            <Traffic />
            <Card title="Nodes" aside={<a href={href(["nodes"])}>Quorum and disks</a>}>
              <NodeTable cluster={cluster} />
            </Card>
            <small class="muted">
              A failure takes some seconds to show here. Before stopping a node, use the check on its page.
            </small>
          </>
        )}
      </Loaded>
    </>
  );
}

function Totals({ cluster }: { cluster: Cluster }) {
  const up = cluster.nodes.filter((node) => node.state === "up").length;
  const problems = (value: number) =>
    value > 0 ? <a href={href(["partitions"], { problems: "true" })}>{count(value)}</a> : "0";
  return (
    <Stats>
      <Stat label="Nodes up" tone={up < cluster.nodes.length && "critical"}>
        {up} <small>of {cluster.nodes.length}</small>
      </Stat>
      <Stat label="Topics">{count(cluster.topics)}</Stat>
      <Stat label="Partitions">{count(cluster.partitions)}</Stat>
      <Stat label="Under-replicated" tone={cluster.underReplicated > 0 && "warning"}>
        {problems(cluster.underReplicated)}
      </Stat>
      <Stat label="Below minimum ISR" tone={cluster.underMinIsr > 0 && "critical"}>
        {problems(cluster.underMinIsr)}
      </Stat>
      <Stat label="Offline" tone={cluster.offline > 0 && "critical"}>
        {problems(cluster.offline)}
      </Stat>
      <Stat label={up < cluster.nodes.length ? "Stored, at least" : "Stored"}>{bytes(cluster.bytes)}</Stat>
      {cluster.backup && <Stat label="Last backup">{ago(cluster.backup.upTo)}</Stat>}
    </Stats>
  );
}
