import type { Remedy } from "../api/common";
import { href } from "../routing/route";

/** The label and the address of the page on which a remedy is carried out or checked; null if there is none. */
export function remedyLink({ kind, nodes: [node], topic, group }: Remedy): [string, string] | null {
  const ofNode = (label: string, ...tab: string[]): [string, string] =>
    node === undefined ? ["Nodes", href(["nodes"])] : [`${label} ${node}`, href(["nodes", node, ...tab])];
  const ofGroup = (label: string, tab: string): [string, string] | null =>
    group === null ? null : [label, href(["groups", group, tab])];
  const partitions = (): [string, string] =>
    topic === null
      ? ["Partitions with problems", href(["partitions"], { problems: "true" })]
      : ["Partitions of the topic", href(["topics", topic, "partitions"])];
  switch (kind) {
    case "StartNode":
    case "RestartNode":
    case "StopNode":
    case "CheckNode":
    case "UnregisterBroker":
    case "RaiseFileLimit":
      return ofNode("Node");
    case "DrainBroker":
      return ofNode("Drain node");
    case "FreeDiskSpace":
    case "CheckDisk":
    case "RepairDisk":
    case "ReplaceDisk":
      return ofNode("Disks of node", "disks");
    case "CheckNetwork":
    case "AddVoter":
    case "ReplaceVoter":
      return ["Nodes and quorum", href(["nodes"])];
    case "Balance":
    case "ListReassignments":
    case "RaiseThrottle":
    case "RemoveThrottles":
      return ["Reassignments", href(["reassignments"])];
    case "Diagnose":
      return ofGroup("The group", "offsets") ?? partitions();
    case "AddReplicas":
    case "AddPartitions":
      return partitions();
    case "GrantPermission":
      return ["ACLs", href(["acls"])];
    case "CheckClient":
    case "AddConsumers":
    case "ChangeClientConfig":
      return ofGroup("Members of the group", "members");
    case "ChangeGroupConfig":
      return ofGroup("Configuration of the group", "configuration");
    case "ChangeBrokerConfig":
      return ofNode("Configuration of node", "configuration");
    case "ResetOffsets":
    case "DeleteOffsets":
      return ofGroup("Offsets of the group", "offsets");
    case "ChangeTopicConfig":
      return topic === null ? null : ["Configuration of the topic", href(["topics", topic, "configuration"])];
    case "CreateTopic":
      return ["Topics", href(["topics"])];
    case "AbortTransaction":
      return ["Transactions", href(["transactions"])];
    default:
      return null;
  }
}
