import type { Finding, I64 } from "./common";

export interface Cluster {
  clusterId: string;
  controller: number | null;
  status: "ok" | "warning" | "critical";
  /** False if the status covers only a part, such as what the user may see. */
  complete: boolean;
  findings: Finding[];
  nodes: ClusterNode[];
  quorum: Quorum | null;
  topics: number;
  partitions: number;
  underReplicated: number;
  underMinIsr: number;
  offline: number;
  bytes: number | null;
  reassignments: number;
  warnings: string[];
  /** Null without a backup. Its time is null while that of a broker or a partition is unknown. */
  backup: { upTo: number | null } | null;
}

export interface ClusterNode {
  id: number;
  address: string | null;
  rack: string | null;
  roles: ("broker" | "controller")[];
  state: "up" | "fenced" | "down";
  leaders: number;
  replicas: number;
  bytes: number | null;
  disks: Disk[];
}

export interface Disk {
  path: string;
  error: string | null;
  totalBytes: number | null;
  usableBytes: number | null;
  bytes: number;
  replicas: number;
}

export interface Quorum {
  leader: number;
  epoch: number;
  highWatermark: I64;
  members: { id: number; role: string; logEnd: I64; lag: number; lastFetch: number | null }[];
}

export interface Sample {
  time: number;
  produceP99Ms: number | null;
  fetchP99Ms: number | null;
  nodes: { id: number; recordsPerSecond: number | null; bytesPerSecond: number | null; roundTripMs: number | null }[];
}

export interface Partition {
  topic: string;
  partition: number;
  leader: number | null;
  state: "ok" | "under-replicated" | "under-min-isr" | "offline";
  logStart: I64 | null;
  highWatermark: I64 | null;
  bytes: number | null;
  replicas: Replica[];
}

export interface Replica {
  broker: number;
  inSync: boolean;
  online: boolean;
  logEnd: I64 | null;
}
