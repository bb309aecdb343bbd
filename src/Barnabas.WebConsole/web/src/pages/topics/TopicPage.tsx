import type { Topic, TopicRow } from "../../api/topics";
import { useQuery } from "../../api/useQuery";
import { plural } from "../../text/format";
import { Badge } from "../../ui/Badge";
import { Button } from "../../ui/Button";
import { Card } from "../../ui/Card";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { Loaded } from "../../ui/Loaded";
import { Warnings } from "../../ui/Notice";
import { PageHeader } from "../../ui/PageHeader";
import { Table } from "../../ui/Table";
import { Tabs } from "../../ui/Tabs";
import { Configuration } from "../configuration/Configuration";
import { groupColumns } from "../groups/groupColumns";
import { PartitionList } from "../partitions/PartitionList";
import { Produce } from "../records/Produce";
import { Records } from "../records/Records";
import { AddPartitions, DeleteTopic, EmptyTopic } from "./dialogs";
import { TopicState } from "./TopicState";
import { topicSize } from "./topicSize";

export function TopicPage({ id: name }: { id: string }) {
  const query = useQuery<Topic>("topic", { name });
  const topic = query.data?.topic;
  const about = topic && (
    <>
      <TopicState of={topic} />
      {topic.internal && <Badge>Internal</Badge>}
      {facts(topic)}
    </>
  );
  return (
    <>
      <PageHeader title={name} parent="Topics" about={about}>
        {topic && !topic.internal && (
          <>
            <Button onClick={() => openDialog(<AddPartitions topic={topic} />)}>Add partitions</Button>
            <Button onClick={() => openDialog(<EmptyTopic name={name} />)}>Empty</Button>
            <Button onClick={() => openDialog(<DeleteTopic name={name} />)}>Delete</Button>
            <Button kind="primary" icon="plus" onClick={() => openDialog(<Produce topic={topic} />)}>
              Produce
            </Button>
          </>
        )}
      </PageHeader>
      <Loaded query={query}>
        {(data) => (
          <Tabs
            tabs={{
              Records: <Records topic={data.topic} />,
              Partitions: <PartitionList topic={name} />,
              Groups: <Readers of={data} />,
              Configuration: <Configuration type="topic" name={name} />,
            }}
          />
        )}
      </Loaded>
    </>
  );
}

function facts(topic: TopicRow): string {
  const { partitions, replicationFactor, records, bytes } = topic;
  const known = [records !== null && plural(records, "record"), bytes !== null && topicSize(topic)].filter(Boolean);
  return [plural(partitions, "partition"), plural(replicationFactor, "replica"), ...known].join(" · ");
}

function Readers({ of }: { of: Topic }) {
  const columns = groupColumns.filter(({ title }) => title !== "Topics").map(({ sort: _, ...column }) => column);
  return (
    <Card>
      <Warnings of={of.groupWarnings} />
      {of.groups.length > 0 ? (
        <Table label="Groups" columns={columns} rows={of.groups} rowKey={(row) => row.id} />
      ) : (
        <Empty
          icon="groups"
          title={of.groupWarnings.length > 0 ? "No group is known to read this topic" : "No group reads this topic"}
        />
      )}
    </Card>
  );
}
