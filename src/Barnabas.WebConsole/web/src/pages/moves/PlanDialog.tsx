import { useState } from "preact/hooks";
import { post } from "../../api/http";
import type { Plan } from "../../api/moves";
import { href, navigate } from "../../routing/route";
import { byteRate, bytes, count, duration } from "../../text/format";
import { Dialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { FormDialog } from "../../ui/FormDialog";
import type { FormValues } from "../../ui/FormValues";
import { Input } from "../../ui/fields";
import { Warnings } from "../../ui/Notice";
import { Stat, Stats } from "../../ui/Stats";
import { Table } from "../../ui/Table";

/** Plans to drain a broker, or without one to balance the cluster, and carries the plan out once it is confirmed. */
export function PlanDialog({ drain }: { drain?: number }) {
  const [plan, setPlan] = useState<Plan>();
  const kind = drain === undefined ? "balance" : "drain";
  const title = drain === undefined ? "Balance the cluster" : `Drain broker ${drain}`;

  async function preview(values: FormValues) {
    const mebibytes = values.number("throttle");
    setPlan(await post<Plan>("plans/preview", { kind, broker: drain, throttle: mebibytes && mebibytes * 2 ** 20 }));
    return undefined;
  }

  async function execute() {
    await post("plans/execute", { id: plan?.id, confirm: kind });
    navigate(href(["reassignments"]));
    return "Started the plan.";
  }

  if (!plan) {
    return (
      <FormDialog key="input" title={title} action="Show the plan" onSubmit={preview}>
        <p>
          {drain === undefined
            ? "Evens out leaders first, which copies nothing, and then replicas by size."
            : "Moves every replica to other brokers, with respect to racks and free space."}{" "}
          Nothing changes until you confirm the plan.
        </p>
        <Input name="throttle" label="Throttle in MiB/s" type="number" min={1} placeholder="Default" />
      </FormDialog>
    );
  }
  return plan.moveCount === 0 ? (
    <Dialog title={title}>
      <Warnings of={plan.warnings} />
      <Empty icon="ok" title="Nothing to move" />
    </Dialog>
  ) : (
    <FormDialog key="plan" title={title} action="Carry out the plan" confirm={kind} shape="wide" onSubmit={execute}>
      <Moves plan={plan} />
    </FormDialog>
  );
}

function Moves({ plan }: { plan: Plan }) {
  return (
    <>
      <Warnings of={plan.warnings} />
      <Stats>
        <Stat label="Moves">{count(plan.moveCount)}</Stat>
        <Stat label="To copy">{bytes(plan.bytes)}</Stat>
        <Stat label="Throttle">{byteRate(plan.throttle)}</Stat>
        <Stat label="Estimated time">{duration(plan.estimatedSeconds)}</Stat>
      </Stats>
      <Table
        label="Moves"
        rows={plan.moves}
        rowKey={(move) => `${move.topic} ${move.partition} ${move.to}`}
        columns={[
          { title: "Partition", cell: (move) => `${move.topic}-${move.partition}` },
          { title: "Replicas", kind: "nowrap", cell: (move) => `${move.from.join(", ")} → ${move.to.join(", ")}` },
          { title: "To copy", kind: "number", cell: (move) => bytes(move.bytes) },
          { title: "Reason", cell: (move) => move.reason },
        ]}
      />
      {plan.moveCount > plan.moves.length && <p class="muted">These are the first {count(plan.moves.length)} moves.</p>}
    </>
  );
}
