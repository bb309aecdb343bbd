import type { I64 } from "./common";
import type { GroupRow } from "./groups";

export interface TopicRow {
  name: string;
  internal: boolean;
  partitions: number;
  replicationFactor: number;
  underReplicated: number;
  offline: number;
  bytes: number | null;
  remoteBytes: number | null;
  records: number | null;
  groups: string[] | null;
  groupCount: number | null;
}

export interface Topic {
  topic: TopicRow;
  id: string;
  groups: GroupRow[];
  groupWarnings: string[];
}

export interface Transaction {
  id: string;
  state: string;
  producerId: I64;
  producerEpoch: number;
  started: number | null;
  timeoutMs: number;
  partitions: { topic: string; partition: number }[];
}
