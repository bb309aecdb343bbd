"""The nodes of one cluster. To the clients it looks like one node: it has an address and a folder."""

import os
import re
import subprocess
import time
from pathlib import Path

from harness.commands import barnabas
from harness.nodes import PARTITIONS, Node, Places, Settings, loopback, numbered
from harness.processes import run, tail
from harness.systems import System
from harness.waiting import Failed, Wrong

IN_SYNC_SECONDS = 90


class Cluster:
    def __init__(self, folder: str | Path, rebalance_delay_ms: int = 0, places: Places | None = None,
                 enter: tuple[str, ...] = (), *, settings: Settings | None = None, zookeeper: str = "") -> None:
        """By default three combined nodes on loopback. `enter` is a prefix for the commands of clients, which puts
        them where they reach the nodes. The other arguments are those of Node."""
        self.folder, self.enter = os.path.abspath(folder), enter
        places = numbered(places or [loopback() for _ in range(3)])
        self.nodes = [Node(Path(folder, f"node-{number}"), rebalance_delay_ms, places, number, settings=settings,
                           zookeeper=zookeeper) for number in places]
        self.address = ",".join(node.address for node in self.brokers.values() or self.nodes)
        # The processes of its workload, which end when it is closed.
        self.load_processes: list[subprocess.Popen[bytes]] = []

    @property
    def by_id(self) -> dict[int, Node]:
        return {node.number: node for node in self.nodes}

    @property
    def brokers(self) -> dict[int, Node]:
        return {node.number: node for node in self.nodes if "broker" in node.place.roles}

    @property
    def served(self) -> list[str]:
        return [system for node in self.nodes for system in node.served]

    def configure(self, changes: Settings) -> None:
        for node in self.nodes:
            node.configure(changes)

    def format(self, system: System | str | None = None) -> None:
        for node in self.nodes:
            node.format(system)

    def launch(self, system: System | str | None = None) -> None:
        for node in self.nodes:
            node.peers = self.nodes
            node.launch(system)

    def start(self, system: System | str | None = None) -> None:
        self.launch(system)
        for node in self.brokers.values():
            node.wait_to_serve()

    def stop(self) -> None:
        for node in self.nodes:
            node.stop()

    def kill(self) -> None:
        for node in self.nodes:
            node.kill()

    def close(self, keep_disks: bool = False) -> None:
        for process in self.load_processes:
            process.kill()
            process.wait()
        self.kill()
        for node in self.nodes:
            for disk in node.disks.values():
                disk.unmount(keep_disks)

    def check_running(self) -> None:
        for node in self.nodes:
            node.check_running()

    def create_topic(self, topic: str, *configs: str) -> None:
        next(iter(self.brokers.values())).create_topic(topic, *configs)

    def log_path(self, name: str) -> str:
        return os.path.join(self.folder, f"{name}.log")

    def leader(self, topic: str, partition: int = 0) -> Node | None:
        """The node that leads a partition; None if it has no leader, or nobody can be asked."""
        for node in self.brokers.values():
            for found in (node.metadata() or {"topics": []})["topics"]:
                if found["topic"] == topic:
                    leader = found["partitions"][partition]["leader"]
                    return self.by_id[leader] if leader > 0 else None
        return None

    def active_controller(self) -> Node:
        """In KRaft mode."""
        path = self.log_path("quorum")
        run([*self.enter, *barnabas(), "metadata-quorum", "--bootstrap-server", self.address, "describe", "--status"],
            path)
        return self.by_id[int(re.findall(r"LeaderId:\s+(\d+)", Path(path).read_text())[0])]

    def wait_in_sync(self, seconds: float = IN_SYNC_SECONDS) -> float:
        """Until every replica of every partition is in sync. Returns how long that took."""
        began = time.monotonic()
        while behind := self.behind():
            self.check_running()
            if time.monotonic() > began + seconds:
                raise Failed(f"after {seconds} s not in sync: {behind}")
            time.sleep(0.2)
        return time.monotonic() - began

    def compare_replicas(self, topic: str) -> None:
        """After a clean stop the logs of a partition are the same on all nodes, byte for byte."""
        for partition in range(PARTITIONS):
            folders = [os.path.join(directory, f"{topic}-{partition}")
                       for node in self.nodes for directory in node.directories]
            logs = [b"".join(path.read_bytes() for path in sorted(Path(folder).glob("*.log")))
                    for folder in folders if os.path.isdir(folder)]
            if len(logs) != 3 or len(set(logs)) != 1:
                raise Wrong(f"{topic}-{partition}: the replicas differ: {[len(log) for log in logs]} bytes")

    def behind(self) -> str | None:
        """Describes the first missing broker or replica that is out of sync. None if there is none."""
        for node in self.brokers.values():
            metadata = node.metadata()
            if metadata is None:
                return f"node {node.number} does not answer; {tail(node.server_log())}"
            if len(metadata["brokers"]) != len(self.brokers):
                return f"node {node.number} knows {len(metadata['brokers'])} brokers"
            for topic in metadata["topics"]:
                for partition in topic["partitions"]:
                    if partition["leader"] < 1 or len(partition["isrs"]) != len(partition["replicas"]):
                        return f"{topic['topic']}-{partition['partition']} to node {node.number}: {partition}"
        return None
