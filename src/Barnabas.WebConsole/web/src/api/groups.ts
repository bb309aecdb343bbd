import type { I64, Page } from "./common";

export interface GroupRow {
  id: string;
  type: string;
  state: string;
  members: number | null;
  topics: string[];
  lag: number | null;
  lagSeconds: number | null;
}

export interface Group {
  id: string;
  type: string;
  state: string;
  protocol: string;
  coordinator: number | null;
  epoch: number | null;
  lag: number | null;
  lagSeconds: number | null;
  consumedPerSecond: number | null;
  producedPerSecond: number | null;
  catchUpSeconds: number | null;
  trend: "unknown" | "caught-up" | "catching-up" | "falling-behind" | "stalled";
  lastRebalance: { reason: string; time: number | null } | null;
  topics: string[];
  members: Member[];
  offsets: Page<GroupOffset>;
  subtopologies: Subtopology[];
}

export interface Member {
  id: string;
  instanceId: string | null;
  clientId: string;
  host: string;
  assignment: { topic: string; partitions: number[] }[];
  processId: string | null;
  activeTasks: string[];
  standbyTasks: string[];
}

export interface GroupOffset {
  topic: string;
  partition: number;
  committed: I64 | null;
  end: I64 | null;
  lag: number | null;
  lagSeconds: number | null;
  member: string | null;
}

export interface Subtopology {
  id: string;
  sources: string[];
  repartitionSources: string[];
  repartitionSinks: string[];
  changelogs: string[];
}

export interface ResetPreview {
  blocked: string | null;
  changes: { topic: string; partition: number; current: I64 | null; target: I64; lagAfter: number }[];
}
