import { useState } from "preact/hooks";
import { Failure } from "../../api/failure";
import type { Group, ResetPreview } from "../../api/groups";
import { post } from "../../api/http";
import { count, plural } from "../../text/format";
import { Dialog } from "../../ui/Dialog";
import { FormDialog } from "../../ui/FormDialog";
import { type FormValues, numbersPattern } from "../../ui/FormValues";
import { Input, Row, Select } from "../../ui/fields";
import { Notice } from "../../ui/Notice";
import { Table } from "../../ui/Table";

const title = "Reset offsets";
const rowsMax = 500;

const targets = [
  ["earliest", "The earliest offset"],
  ["latest", "The latest offset"],
  ["time", "A time"],
  ["offset", "An offset"],
  ["shift", "The current offset, shifted"],
] as const;

/** First a preview, which changes nothing; then exactly the offsets of the preview are committed. */
export function ResetOffsets({ group }: { group: Group }) {
  const [preview, setPreview] = useState<ResetPreview>();
  if (!preview) {
    return <Choice group={group} onPreview={setPreview} />;
  }
  if (preview.blocked) {
    return (
      <Dialog title={title} shape="wide">
        <Notice tone="warning">{preview.blocked}</Notice>
        <Changes of={preview} />
      </Dialog>
    );
  }
  const apply = async () => {
    const offsets = preview.changes.map(({ topic, partition, target }) => ({ topic, partition, target }));
    await post("groups/set-offsets", { id: group.id, confirm: group.id, offsets });
    return `Reset ${plural(offsets.length, "offset")}.`;
  };
  return (
    <FormDialog title={title} action={title} confirm={group.id} shape="wide" onSubmit={apply}>
      <Changes of={preview} />
    </FormDialog>
  );
}

function Choice({ group, onPreview }: { group: Group; onPreview: (preview: ResetPreview) => void }) {
  const [to, setTo] = useState("earliest");
  const [topic, setTopic] = useState("");

  async function preview(values: FormValues) {
    const answer = await post<ResetPreview>("groups/reset", {
      id: group.id,
      topic: topic || undefined,
      partitions: values.numbers("partitions"),
      to,
      value: to === "time" ? String(values.time("time")) : values.text("value") || undefined,
    });
    if (answer.changes.length === 0) {
      throw new Failure("invalid", answer.blocked ?? "The group has no offsets to reset.");
    }
    onPreview(answer);
    return undefined;
  }

  return (
    <FormDialog title={title} action="Preview" onSubmit={preview}>
      <Row>
        <Select name="topic" label="Topic" choices={[["", "All topics"], ...group.topics]} onChange={setTopic} />
        {topic && <Input name="partitions" label="Partitions" placeholder="All, or 0, 1, 2" pattern={numbersPattern} />}
      </Row>
      <Select name="to" label="Reset to" choices={targets} onChange={setTo} />
      {to === "time" && <Input name="time" label="Local time" type="datetime-local" required />}
      {to === "offset" && <Input name="value" label="Offset" pattern="\d+" required />}
      {to === "shift" && (
        <Input name="value" label="Shift by" hint="A negative number goes back." pattern="-?\d+" required />
      )}
      <p class="muted">Nothing changes until you confirm the preview.</p>
    </FormDialog>
  );
}

function Changes({ of: { changes } }: { of: ResetPreview }) {
  return (
    <>
      <Table
        label="Preview"
        rows={changes.slice(0, rowsMax)}
        rowKey={(change) => `${change.topic} ${change.partition}`}
        columns={[
          { title: "Partition", cell: (change) => `${change.topic}-${change.partition}` },
          { title: "Now", kind: "number", cell: (change) => count(change.current) },
          { title: "After", kind: "number", cell: (change) => count(change.target) },
          { title: "Lag after", kind: "number", cell: (change) => count(change.lagAfter) },
        ]}
      />
      {changes.length > rowsMax && (
        <p class="muted">
          These are the first {rowsMax} of {count(changes.length)} partitions.
        </p>
      )}
    </>
  );
}
