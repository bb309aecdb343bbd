import type { Diagnosis } from "../../api/common";
import type { Params } from "../../api/http";
import { useQuery } from "../../api/useQuery";
import { ago } from "../../text/format";
import { Dialog } from "../../ui/Dialog";
import { Findings } from "../../ui/Findings";
import { Loaded } from "../../ui/Loaded";
import { Notice } from "../../ui/Notice";
import { Table } from "../../ui/Table";
import { Text } from "../../ui/Text";

/** The diagnosis of a topic, a partition or a group, as `barnabas why` gives it. */
export function Why({ name, about }: { name: string; about: Params }) {
  const query = useQuery<Diagnosis>("why", about, 0);
  return (
    <Dialog title={`Diagnosis of ${name}`} shape="wide">
      {query.loading && <p class="muted">This takes a few seconds if rates have to be measured.</p>}
      <Loaded query={query}>{(diagnosis) => <Report of={diagnosis} />}</Loaded>
    </Dialog>
  );
}

function Report({ of: { findings, facts, events } }: { of: Diagnosis }) {
  return (
    <>
      {findings.length > 0 ? (
        <Findings of={findings} />
      ) : (
        <Notice tone="ok">
          No problem found. This check cannot see damaged records, or a fault that no broker has noticed yet.
        </Notice>
      )}
      {facts.length > 0 && (
        <section>
          <h3>Current state</h3>
          {facts.map((fact) => (
            <p key={fact} class="muted">
              <Text>{fact}</Text>
            </p>
          ))}
        </section>
      )}
      {events.length > 0 && (
        <Table
          label="Recent events"
          rows={[...events.entries()].sort(([, a], [, b]) => b.time - a.time)}
          rowKey={([index]) => index}
          columns={[
            { title: "When", kind: "nowrap", cell: ([, event]) => ago(event.time) },
            { title: "Subject", cell: ([, event]) => event.subject },
            { title: "Recent event", cell: ([, event]) => event.text },
          ]}
        />
      )}
      {events.length > 0 && (
        <small class="muted">Times and reasons are as a broker saw them when it learned of the change.</small>
      )}
    </>
  );
}
