import { useState } from "preact/hooks";
import type { Cluster } from "../../api/cluster";
import { href } from "../../routing/route";
import { plural } from "../../text/format";
import { Button } from "../../ui/Button";
import { Findings } from "../../ui/Findings";
import { Icon } from "../../ui/Icon";

const headlines = {
  ok: "The cluster is healthy",
  info: "The cluster is healthy as far as you may see",
  warning: "The cluster needs attention",
  critical: "The cluster has a critical problem",
};

const firstFindings = 4;

/** In place of the last answer, which may have been "healthy". */
export function UnknownHealth() {
  return (
    <section class="card health neutral">
      <header>
        <Icon name="info" />
        <h2>The health of the cluster is not known</h2>
      </header>
    </section>
  );
}

export function Health({ cluster: { status, complete, findings, reassignments } }: { cluster: Cluster }) {
  const [all, setAll] = useState(false);
  const tone = status === "ok" && !complete ? "info" : status;
  const setAside = findings.some((finding) => finding.remedies?.some((remedy) => remedy.kind === "BackUpFiles"));
  const doubt = status === "ok" && setAside ? ", but may lack records that were set aside" : "";
  return (
    <section class={`card health ${tone}`}>
      <header>
        <Icon name={tone} />
        <h2 aria-live="polite">{headlines[tone] + doubt}</h2>
        <div class="aside">
          {status === "ok" && <span>As the nodes report; files and connections are not tested</span>}
          {reassignments > 0 && <a href={href(["reassignments"])}>{plural(reassignments, "partition")} moving</a>}
          {findings.length > firstFindings && (
            <Button kind="quiet" onClick={() => setAll(!all)}>
              {all ? "Show fewer" : `Show all ${findings.length} findings`}
            </Button>
          )}
        </div>
      </header>
      {findings.length > 0 && <Findings of={all ? findings : findings.slice(0, firstFindings)} />}
    </section>
  );
}
