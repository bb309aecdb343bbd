import type { Finding } from "../../api/common";
import { useQuery } from "../../api/useQuery";
import { Dialog } from "../../ui/Dialog";
import { Empty } from "../../ui/Empty";
import { Findings } from "../../ui/Findings";
import { Loaded } from "../../ui/Loaded";
import { Notice } from "../../ui/Notice";

export function SafeToStop({ node }: { node: number }) {
  const query = useQuery<{ safe: boolean; findings: Finding[] }>("cluster/safe-to-stop", { node });
  return (
    <Dialog title={`Is it safe to stop node ${node}?`} shape="wide">
      {/* An earlier approval must not outlive a failed check. */}
      <Loaded query={query.failure ? { ...query, data: undefined } : query}>
        {({ safe, findings }) => (
          <>
            {safe ? (
              <Empty icon="ok" title="Yes, it is safe">
                No partition would fall below its minimum ISR, and the quorum would keep its majority. This check cannot
                see damaged records, a disk that has only just begun to hang, or a gap that no broker has noticed at the
                start of a log, or in a topic that is or was compacted.
              </Empty>
            ) : (
              <Notice tone="critical">No, do not stop it now.</Notice>
            )}
            {findings.length > 0 && <Findings of={findings} />}
          </>
        )}
      </Loaded>
    </Dialog>
  );
}
