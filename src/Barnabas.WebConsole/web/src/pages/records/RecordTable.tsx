import { useState } from "preact/hooks";
import type { KafkaRecord, Payload } from "../../api/records";
import { hrefWith } from "../../routing/route";
import { bytes, plural, timestamp, words } from "../../text/format";
import { Badge } from "../../ui/Badge";
import { Button } from "../../ui/Button";
import { openDialog } from "../../ui/Dialog";
import { type Column, Table } from "../../ui/Table";
import { Text } from "../../ui/Text";
import { Resend } from "./Resend";

const previewMax = 200;

const position = (record: KafkaRecord) => `${record.partition}-${record.offset}`;

const columns: Column<KafkaRecord>[] = [
  { title: "Time", minor: true, cell: (record) => timestamp(record.timestamp) },
  { title: "Partition", kind: "number", minor: true, cell: (record) => record.partition },
  {
    title: "Offset",
    kind: "number",
    cell: (record) => (
      <a
        class="row-link"
        href={hrefWith({ record: position(record) })}
        aria-label={`Offset ${record.offset} of partition ${record.partition}`}
      >
        {record.offset}
      </a>
    ),
  },
  { title: "Key", cell: (record) => <Preview of={record.key} /> },
  { title: "Value", cell: (record) => <Preview of={record.value} transaction={record.transaction} /> },
  {
    title: "Size",
    kind: "number",
    minor: true,
    cell: ({ key, value }) => bytes((key?.size ?? 0) + (value?.size ?? 0)),
  },
];

export function RecordTable({ topic, records }: { topic: string; records: KafkaRecord[] }) {
  const [marked, setMarked] = useState<string[]>([]);
  const selected = records.filter((record) => marked.includes(position(record)));
  const selection: Column<KafkaRecord> = {
    title: "Select",
    kind: "row-actions",
    cell: (record) => (
      <label class="check">
        <input
          type="checkbox"
          aria-label={`Select offset ${record.offset} of partition ${record.partition}`}
          checked={selected.includes(record)}
          onChange={({ currentTarget: { checked } }) =>
            setMarked((checked ? [...selected, record] : selected.filter((one) => one !== record)).map(position))
          }
        />
      </label>
    ),
  };
  const resend = () => openDialog(<Resend topic={topic} records={selected} onSent={() => setMarked([])} />);
  return (
    <div class="records">
      <Table label="Records" columns={[...columns, selection]} rows={records} rowKey={position} />
      {selected.length > 0 && (
        <div class="status selection">
          <span>{plural(selected.length, "record")} selected</span>
          <Button kind="quiet" onClick={() => setMarked(records.map(position))}>
            Select all shown
          </Button>
          <Button kind="quiet" onClick={() => setMarked([])}>
            Select none
          </Button>
          <Button kind="primary" onClick={resend}>
            Resend…
          </Button>
        </div>
      )}
    </div>
  );
}

function Preview({ of, transaction }: { of: Payload | null; transaction?: KafkaRecord["transaction"] }) {
  const mark = (transaction === "aborted" || transaction === "pending") && (
    <>
      <Badge tone={transaction === "aborted" ? "critical" : "warning"}>{words(transaction)}</Badge>{" "}
    </>
  );
  if (!of || of.size === 0) {
    return (
      <>
        {mark}
        <em class="muted">{of ? "empty" : "null"}</em>
      </>
    );
  }
  return (
    <code>
      {mark}
      {of.format !== "text" && of.format !== "json" && <span class="format">{of.format}</span>}
      {of.format === "protobuf" && of.error && (
        <span title={of.error}>
          <Badge tone="warning">Ambiguous</Badge>{" "}
        </span>
      )}
      <Text>{of.text.length > previewMax ? `${of.text.slice(0, previewMax)}…` : of.text}</Text>
    </code>
  );
}
