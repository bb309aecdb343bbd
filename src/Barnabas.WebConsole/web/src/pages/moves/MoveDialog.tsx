import type { Partition } from "../../api/cluster";
import { post } from "../../api/http";
import { bytes } from "../../text/format";
import { FormDialog } from "../../ui/FormDialog";
import { type FormValues, numbersPattern } from "../../ui/FormValues";
import { Input } from "../../ui/fields";

export function MoveDialog({ of }: { of: Partition }) {
  const { topic, partition } = of;
  async function move(values: FormValues) {
    await post("reassignments/start", { topic, partition, replicas: values.numbers("replicas") });
    return `Started to move ${topic}-${partition}.`;
  }
  return (
    <FormDialog title={`Move ${topic}-${partition}`} action="Move" onSubmit={move}>
      <Input
        name="replicas"
        label="Brokers"
        hint="Ids with commas between them. The first is the preferred leader."
        initial={of.replicas.map(({ broker }) => broker).join(", ")}
        pattern={numbersPattern}
        required
      />
      {of.bytes !== null && <p class="muted">Each new replica copies {bytes(of.bytes)}, without a throttle.</p>}
    </FormDialog>
  );
}
