import type { Transaction } from "../../api/topics";
import { ago, duration, words } from "../../text/format";
import { visible } from "../../text/invisible";
import { Badge } from "../../ui/Badge";
import { Button } from "../../ui/Button";
import { Confirm } from "../../ui/Confirm";
import { openDialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { List } from "../../ui/List";
import { Links } from "../../ui/links";
import { PageHeader } from "../../ui/PageHeader";
import type { Column } from "../../ui/Table";

const columns: Column<Transaction>[] = [
  { title: "Transactional id", cell: (row) => row.id },
  { title: "State", cell: (row) => <Badge tone="info">{words(row.state)}</Badge> },
  { title: "Started", kind: "number", cell: (row) => ago(row.started) },
  { title: "Timeout", kind: "number", minor: true, cell: (row) => duration(row.timeoutMs / 1000) },
  { title: "Producer", kind: "nowrap", minor: true, cell: (row) => `${row.producerId}, epoch ${row.producerEpoch}` },
  { title: "Partitions", kind: "number", minor: true, cell: (row) => row.partitions.length },
  {
    title: "Topics",
    minor: true,
    cell: (row) => <Links to="topics" names={[...new Set(row.partitions.map(({ topic }) => topic))]} />,
  },
  {
    title: "Actions",
    kind: "row-actions",
    cell: ({ id }) => (
      <Button kind="quiet danger" label={`Abort ${visible(id)}`} onClick={() => abort(id)}>
        Abort
      </Button>
    ),
  },
];

export function TransactionsPage() {
  return (
    <>
      <PageHeader
        title="Transactions"
        about="Open transactions, oldest first. Consumers with read_committed wait for them."
      />
      <List
        label="Transactions"
        path="transactions"
        columns={columns}
        rowKey={(row) => row.id}
        empty={<Empty icon="transactions" title="No open transactions" />}
      />
    </>
  );
}

function abort(id: string) {
  openDialog(
    <Confirm action="Abort transaction" name={id} path="transactions/abort" body={{ id }} report={`Aborted ${id}.`}>
      Its records are discarded, and its producer is fenced and has to start again.
    </Confirm>,
  );
}
