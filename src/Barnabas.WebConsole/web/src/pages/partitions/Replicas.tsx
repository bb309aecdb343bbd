import { useRef } from "preact/hooks";
import type { Partition, Replica } from "../../api/cluster";
import { count } from "../../text/format";
import { NodeLink } from "../../ui/links";

const roleNames = { leader: "leader", "in-sync": "in sync", behind: "out of sync", down: "offline" };

export function Replicas({ of }: { of: Partition }) {
  return (
    <span class="replicas">
      {of.replicas.map((replica) => {
        const role = roleOf(replica, of.leader);
        return (
          <span key={replica.broker} class={`replica ${role}`} title={`Node ${replica.broker}: ${roleNames[role]}`}>
            <b>{replica.broker}</b>
            <span class="for-screen-readers"> {roleNames[role]}, log end </span>
            <span>{count(replica.logEnd)}</span>
          </span>
        );
      })}
    </span>
  );
}

export function ReplicaLegend() {
  return (
    <span class="replicas replica-legend minor" aria-hidden="true">
      {Object.entries(roleNames).map(([role, name]) => (
        <span key={role} class={`replica ${role}`}>
          <b>{name}</b>
        </span>
      ))}
    </span>
  );
}

/** Lights up for a moment when the leader changes. */
export function Leader({ id }: { id: number | null }) {
  const seen = useRef({ id, changed: false });
  if (seen.current.id !== id) {
    seen.current = { id, changed: true };
  }
  return (
    <span key={id} class={seen.current.changed ? "changed" : undefined}>
      {id === null ? "none" : <NodeLink id={id} />}
    </span>
  );
}

function roleOf(replica: Replica, leader: number | null): keyof typeof roleNames {
  if (!replica.online) {
    return "down";
  }
  return replica.broker === leader ? "leader" : replica.inSync ? "in-sync" : "behind";
}
