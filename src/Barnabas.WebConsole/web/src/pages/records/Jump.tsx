import { useState } from "preact/hooks";
import { hrefWith, navigate, route } from "../../routing/route";
import { closeDialog } from "../../ui/Dialog";
import { FormDialog } from "../../ui/FormDialog";
import type { FormValues } from "../../ui/FormValues";
import { Input, Row, Select } from "../../ui/fields";

export const noPosition = { from: undefined, offset: undefined, time: undefined, cursor: undefined };

const targets = [
  ["offset", "An offset"],
  ["time", "A time"],
] as const;

export function Jump({ partitions }: { partitions: number }) {
  const [from, setFrom] = useState("offset");

  async function jump(values: FormValues) {
    const position =
      from === "time"
        ? { time: values.time("time") }
        : { partition: values.text("partition"), offset: values.text("offset") };
    navigate(hrefWith({ ...noPosition, from, ...position }));
    closeDialog();
    return undefined;
  }

  const partition = route.value.params.partition ?? 0;
  return (
    <FormDialog title="Jump to" action="Jump" onSubmit={jump}>
      <Select name="from" label="Position" choices={targets} onChange={setFrom} />
      {from === "time" ? (
        <Input name="time" label="Local time" type="datetime-local" required />
      ) : (
        <Row>
          <Input
            name="partition"
            label="Partition"
            type="number"
            min={0}
            max={partitions - 1}
            initial={partition}
            required
          />
          <Input name="offset" label="Offset" pattern="\d+" required />
        </Row>
      )}
    </FormDialog>
  );
}
