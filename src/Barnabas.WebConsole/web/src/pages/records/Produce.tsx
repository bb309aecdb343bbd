import { post } from "../../api/http";
import type { TopicRow } from "../../api/topics";
import { FormDialog } from "../../ui/FormDialog";
import type { FormValues } from "../../ui/FormValues";
import { Check, Input, Row, Select, TextArea } from "../../ui/fields";
import { formats } from "./selection";

export function Produce({ topic }: { topic: TopicRow }) {
  async function produce(values: FormValues) {
    const { partition, offset } = await post<{ partition: number; offset: string }>("records/produce", {
      topic: topic.name,
      partition: values.number("partition"),
      key: values.text("key") || null,
      keyFormat: values.text("keyFormat"),
      value: values.checked("tombstone") ? null : values.text("value"),
      valueFormat: values.text("valueFormat"),
      headers: values.pairs("headers").map(([name, value]) => ({ name, value })),
    });
    return `Wrote offset ${offset} of partition ${partition}.`;
  }
  return (
    <FormDialog title={`Produce to ${topic.name}`} action="Produce" shape="wide" onSubmit={produce}>
      <Input name="key" label="Key" placeholder="No key" />
      <TextArea name="value" label="Value" rows={6} />
      <Check name="tombstone" label="Write null instead (a tombstone)" />
      <TextArea name="headers" label="Headers" hint="Optional: one name=value on each line." rows={2} />
      <Row>
        <Select name="keyFormat" label="Key is" choices={formats} />
        <Select name="valueFormat" label="Value is" choices={formats} />
        <Input
          name="partition"
          label="Partition"
          type="number"
          min={0}
          max={topic.partitions - 1}
          placeholder="By key"
        />
      </Row>
    </FormDialog>
  );
}
