"""Faults for the nodes of a cluster, one at a time, chosen by a seed."""

import os
import random
import subprocess
import time

from harness.cluster import Cluster
from harness.disks import FAILURES, Disk, FaultControl, error_message
from harness.network import Network
from harness.nodes import Node
from harness.processes import tail
from harness.waiting import Wrong

MENU = ["kill", "kill", "pause", "cut", "isolate", "fill", "fail_disk", "fail_disk", "kill_all"]
# A server that has lost a log directory logs that and hands the partitions over within this time.
DISK_SECONDS = 30


class Faults:
    """Faults of processes. `menu` names methods; one that is named twice is chosen twice as often."""

    def __init__(self, cluster: Cluster, server: str, seed: int, menu: list[str]) -> None:
        self.cluster, self.server = cluster, server
        self.random = random.Random(seed)
        self.menu = [getattr(self, name) for name in menu]
        self.counts: dict[str, int] = {}

    def go_on(self, seconds: float) -> None:
        """Faults until the time is over, then everything is healed and the cluster has to be whole again."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            # A restart would hide that a node has crashed.
            self.cluster.check_running()
            fault = self.random.choice(self.menu)
            self.counts[fault.__name__] = self.counts.get(fault.__name__, 0) + 1
            node = self.random.choice(self.cluster.nodes)
            print(f"      {time.strftime('%H:%M:%S')} {fault.__name__} {node.number}", flush=True)
            fault(node)
            # Sometimes the next fault meets a cluster that has not recovered from this one.
            if self.random.random() < 0.7:
                self.cluster.wait_in_sync()
        self.cluster.wait_in_sync()
        # The replicas can be in sync although a controller has crashed.
        self.cluster.check_running()

    def told(self) -> str:
        return ", ".join(f"{count} x {name.replace('_', ' ')}" for name, count in sorted(self.counts.items()))

    def some_seconds(self, most: float) -> None:
        time.sleep(self.random.uniform(0.2, most))

    def kill(self, node: Node) -> None:
        node.kill()
        self.some_seconds(4)
        node.launch(self.server)

    def kill_all(self, _: Node) -> None:
        """What was acknowledged is in the page cache of at least two, and that survives a process."""
        for node in self.cluster.nodes:
            node.kill()
        for node in self.cluster.nodes:
            node.launch(self.server)
        for node in self.cluster.nodes:
            node.wait_to_serve()

    def pause(self, node: Node) -> None:
        """Up to longer than the session of a broker."""
        node.server.freeze()
        self.some_seconds(14)
        node.server.thaw()


class MachineFaults(Faults):
    """Adds faults of the network and of the disks. `disks` has one for each node."""

    def __init__(self, cluster: Cluster, server: str, seed: int, menu: list[str], network: Network,
                 disks: list[Disk]) -> None:
        super().__init__(cluster, server, seed, menu)
        self.network, self.disks = network, disks

    def cut(self, node: Node) -> None:
        """One direction between two nodes."""
        other = self.random.choice([other for other in self.cluster.nodes if other is not node])
        self.network.cut(node.number, other.number)
        self.some_seconds(14)
        self.network.heal()

    def isolate(self, node: Node) -> None:
        """A node from the others, or the others from it, or both; clients reach all."""
        ways = self.random.choice([(True, False), (False, True), (True, True)])
        for other in self.cluster.nodes:
            if other is not node:
                for way, (sender, receiver) in zip(ways, ((node, other), (other, node)), strict=True):
                    if way:
                        self.network.cut(sender.number, receiver.number)
        self.some_seconds(14)
        self.network.heal()

    def fill(self, node: Node) -> None:
        """Its disk is full for a while. A server that has ended over it is started again, as an operator would."""
        disk = self.disks[node.number - 1]
        disk.fill()
        self.some_seconds(8)
        disk.repair()
        if (code := node.server.process.poll()) is not None:
            if code < 0 and self.server == "barnabas":
                raise Wrong(f"node {node.number} crashed with signal {-code} on a full disk; {tail(node.server_log())}")
            node.launch(self.server)

    def fail_disk(self, node: Node) -> None:
        """One log directory fails, at times before a start. A server that loses the metadata must exit, any other
        must go on, and both must log why. Later the disk is repaired and the server is started again."""
        disk, directory = self.disks[node.number - 1].control, self.random.choice(node.directories)
        what = self.random.choice(list(FAILURES))
        # Apache Kafka does not always start then.
        finds_it = self.server == "barnabas" and self.random.random() < 0.3
        print(f"               {os.path.basename(directory)} {what}{' before a start' if finds_it else ''}", flush=True)
        node.wait_to_serve()
        was_whole = self.cluster.behind() is None
        if finds_it:
            node.kill()
        heard = os.path.getsize(node.server_log())
        disk.set(directory, FAILURES[what])
        if finds_it:
            node.launch(self.server)
            heard = 0
        if directory == node.data:
            self.wait_for_end(node)
        self.wait_for_words(node, heard, directory, error_message(FAILURES[what]))
        if was_whole:
            self.wait_for_leaders(node)
        self.some_seconds(8)
        if directory != node.data:
            self.take_down(node, disk, directory)
        disk.set(directory, 0)
        node.launch(self.server)

    def take_down(self, node: Node, disk: FaultControl, directory: str) -> None:
        """A server that goes on without a directory."""
        if self.random.random() < 0.5:
            # The disk may not be used again before the next start: what was written meanwhile is missing there.
            disk.set(directory, 0)
            self.some_seconds(4)
        if (code := node.server.process.poll()) is not None:
            raise Wrong(f"node {node.number} ended with {code}, but only {directory} had failed; "
                        f"{tail(node.server_log())}")
        self.random.choice([node.stop, node.kill])()

    @staticmethod
    def wait_for_end(node: Node) -> None:
        try:
            code = node.server.process.wait(DISK_SECONDS)
        except subprocess.TimeoutExpired:
            raise Wrong(f"node {node.number} goes on without its metadata; {tail(node.server_log())}") from None
        if code <= 0:
            raise Wrong(f"node {node.number} ended with {code} when its disk failed; {tail(node.server_log())}")

    @staticmethod
    def wait_for_words(node: Node, position: int, *words: str) -> None:
        deadline = time.monotonic() + DISK_SECONDS
        while time.monotonic() < deadline:
            with open(node.server_log(), "rb") as log:
                log.seek(position)
                said = log.read().decode("utf-8", "replace")
            if all(word in said for word in words):
                return
            time.sleep(0.2)
        raise Wrong(f"node {node.number} does not say {words}; {tail(node.server_log())}")

    def wait_for_leaders(self, failed: Node) -> None:
        """The others lead what the failed directory had."""
        other = next(node for node in self.cluster.nodes if node is not failed)
        deadline = time.monotonic() + DISK_SECONDS
        while time.monotonic() < deadline:
            topics = (other.metadata() or {"topics": []})["topics"]
            lost = [f"{topic['topic']}-{partition['partition']}" for topic in topics
                    for partition in topic["partitions"] if partition["leader"] < 1]
            if topics and not lost:
                return
            time.sleep(0.2)
        raise Wrong(f"without a directory of node {failed.number} these have no leader: {', '.join(lost) or 'all'}")
