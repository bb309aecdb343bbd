import type { KafkaRecord, Payload } from "../../api/records";
import { hrefWith } from "../../routing/route";
import { bytes, timestamp } from "../../text/format";
import { type Column, Table } from "../../ui/Table";
import { Text } from "../../ui/Text";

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
  { title: "Value", cell: (record) => <Preview of={record.value} /> },
  {
    title: "Size",
    kind: "number",
    minor: true,
    cell: ({ key, value }) => bytes((key?.size ?? 0) + (value?.size ?? 0)),
  },
];

export function RecordTable({ records }: { records: KafkaRecord[] }) {
  return (
    <div class="records">
      <Table label="Records" columns={columns} rows={records} rowKey={position} />
    </div>
  );
}

export function Preview({ of, length = 200 }: { of: Payload | null; length?: number }) {
  if (!of || of.size === 0) {
    return <em class="muted">{of ? "empty" : "null"}</em>;
  }
  return (
    <code>
      {of.format !== "text" && of.format !== "json" && <span class="format">{of.format}</span>}
      <Text>{of.text.length > length ? `${of.text.slice(0, length)}…` : of.text}</Text>
    </code>
  );
}
