import type { TopicRow } from "../../api/topics";
import { route } from "../../routing/route";
import { count, unknown } from "../../text/format";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { FlagFilter } from "../../ui/filters";
import { List } from "../../ui/List";
import { Links, TopicLink } from "../../ui/links";
import { PageHeader } from "../../ui/PageHeader";
import type { Column } from "../../ui/Table";
import { CreateTopic } from "./dialogs";
import { TopicState } from "./TopicState";
import { topicSize } from "./topicSize";

const columns: Column<TopicRow>[] = [
  { title: "Name", sort: "name", cell: (row) => <TopicLink name={row.name} /> },
  { title: "State", sort: "underReplicated", cell: (row) => <TopicState of={row} /> },
  { title: "Partitions", sort: "partitions", kind: "number", minor: true, cell: (row) => count(row.partitions) },
  { title: "Replicas", sort: "replicationFactor", kind: "number", minor: true, cell: (row) => row.replicationFactor },
  { title: "Records", kind: "number", minor: true, cell: (row) => count(row.records) },
  { title: "Size", sort: "bytes", kind: "number", cell: topicSize },
  {
    title: "Groups",
    minor: true,
    cell: ({ groups, groupCount }) =>
      groups ? <Links to="groups" names={groups} total={groupCount ?? groups.length} /> : unknown,
  },
];

export function TopicsPage() {
  const { internal } = route.value.params;
  const hidden = internal ? "" : " Names that begin with _ are hidden as internal.";
  const about = `Sizes include all replicas that are online.${hidden}`;
  return (
    <>
      <PageHeader title="Topics" about={about}>
        <Button kind="primary" icon="plus" onClick={() => openDialog(<CreateTopic />)}>
          Create topic
        </Button>
      </PageHeader>
      <List
        label="Topics"
        path="topics"
        params={{ internal, hideInternal: !internal }}
        columns={columns}
        rowKey={(row) => row.name}
        empty={
          <Empty icon="topics" title="No topics">
            Create one to write your first record. Topics that you may not describe are not listed.
          </Empty>
        }
        csv
      >
        <FlagFilter param="internal" label="Internal topics" />
      </List>
    </>
  );
}
