import type { Subtopology } from "../../api/groups";
import { unknown } from "../../text/format";
import { Card } from "../../ui/Card";
import { TopicLink } from "../../ui/links";
import { Table } from "../../ui/Table";

/** The subtopologies of a streams group, with the topics that connect them. */
export function Topology({ of }: { of: Subtopology[] }) {
  return (
    <Card>
      <Table
        label="Topology"
        rows={of}
        rowKey={(part) => part.id}
        columns={[
          { title: "Subtopology", cell: (part) => part.id },
          { title: "Reads", cell: (part) => topics([...part.sources, ...part.repartitionSources]) },
          { title: "Repartitions to", cell: (part) => topics(part.repartitionSinks) },
          { title: "Changelogs", cell: (part) => topics(part.changelogs) },
        ]}
      />
    </Card>
  );
}

function topics(names: string[]) {
  return names.length === 0
    ? unknown
    : names.map((name) => (
        <div key={name}>
          <TopicLink name={name} />
        </div>
      ));
}
