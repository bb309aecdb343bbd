import type { TopicRow } from "../../api/topics";
import { bytes } from "../../text/format";

export function topicSize(topic: TopicRow): string {
  return bytes(topic.bytes) + (topic.remoteBytes === null ? "" : ` + ${bytes(topic.remoteBytes)} remote`);
}
