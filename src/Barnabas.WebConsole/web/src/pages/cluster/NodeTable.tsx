import type { Cluster, ClusterNode } from "../../api/cluster";
import { bytes, count, unknown, words } from "../../text/format";
import { Badge } from "../../ui/Badge";
import { NodeLink } from "../../ui/links";
import { Table } from "../../ui/Table";
import { DiskUse } from "./DiskTable";

export function NodeTable({ cluster }: { cluster: Cluster }) {
  return (
    <Table
      label="Nodes"
      rows={cluster.nodes}
      rowKey={(node) => node.id}
      columns={[
        { title: "Node", cell: (node) => <NodeLink id={node.id} /> },
        { title: "State", cell: (node) => <NodeState node={node} /> },
        { title: "Roles", cell: (node) => roles(node, cluster) },
        { title: "Address", kind: "code", minor: true, cell: (node) => node.address ?? unknown },
        { title: "Rack", minor: true, cell: (node) => node.rack ?? unknown },
        { title: "Leaders", kind: "number", cell: (node) => count(node.leaders) },
        { title: "Replicas", kind: "number", minor: true, cell: (node) => count(node.replicas) },
        { title: "Stored", kind: "number", minor: true, cell: (node) => bytes(node.bytes) },
        { title: "Disk use", minor: true, cell: (node) => <DiskUse disks={node.disks} /> },
      ]}
    />
  );
}

export function NodeState({ node }: { node: ClusterNode }) {
  // It may be running, and only be cut off from the console.
  const label = node.state === "down" ? "down or unreachable" : node.state;
  return <Badge tone={node.state === "up" ? "ok" : "critical"}>{words(label)}</Badge>;
}

export function roles(node: ClusterNode, cluster: Cluster): string {
  const active = node.id === cluster.controller;
  const others = node.roles.filter((role) => !(active && role === "controller"));
  return words([...others, ...(active ? ["active controller"] : [])].join(", "));
}
