import type { TopicRow } from "../../api/topics";
import { count } from "../../text/format";
import { Badge } from "../../ui/Badge";

export function TopicState({ of }: { of: TopicRow }) {
  if (of.offline > 0) {
    return <Badge tone="critical">{count(of.offline)} offline</Badge>;
  }
  if (of.underReplicated > 0) {
    return <Badge tone="warning">{count(of.underReplicated)} under-replicated</Badge>;
  }
  return <Badge tone="ok">In sync</Badge>;
}
