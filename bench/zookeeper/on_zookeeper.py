"""Brokers of one target in ZooKeeper mode. Importing this needs the benchmark kit in sys.path."""

import itertools

from harness.ensemble import Ensemble
from harness.waiting import wait_until
from kit.cluster import Cluster  # type: ignore[import]
from kit.target import Target  # type: ignore[import]
from kit.tools import Tools  # type: ignore[import]
from nodes import BROKERS, Nodes  # type: ignore[import]

# The kit's settings for KRaft nodes, without the quorum. All timeouts are the defaults.
PROPERTIES = """\
broker.id={node}
zookeeper.connect={connect}
listeners=PLAINTEXT://127.0.0.1:{port}
log.dirs={dir}/data
auto.create.topics.enable=false
group.initial.rebalance.delay.ms=0
log.segment.delete.delay.ms=1000
"""

CHROOTS = itertools.count(1)


class ZooKeeperNodes(Nodes):  # type: ignore[misc]
    """Each cluster has a chroot of its own, so that all use the same, warm ensemble."""

    def __init__(self, target: Target, directory: str, tools: Tools, barnabas: str, ensemble: Ensemble,
                 brokers: int = BROKERS) -> None:
        Cluster.__init__(self, target, directory, tools, brokers)
        self.barnabas, self.ensemble, self.chroot = barnabas, ensemble, f"/cluster-{next(CHROOTS)}"
        for node in self.nodes:
            node.properties = PROPERTIES
            node.places["connect"] = ensemble.connect + self.chroot

    def start(self) -> None:
        for node in self.nodes:
            node.format()
            node.launch()
        wait_until(lambda: len(self.registered()) == len(self.nodes) and self.controller_id(), "the brokers")
        self.create("ready", len(self.nodes), len(self.nodes))
        self.await_in_sync("ready", len(self.nodes))

    def discard(self) -> None:
        Cluster.discard(self)

    def registered(self) -> list[int]:
        return [int(name) for name in self.ensemble.children(f"{self.chroot}/brokers/ids")]

    def controller_id(self) -> int | None:
        holder = self.ensemble.get(f"{self.chroot}/controller")
        return int(holder["brokerid"]) if holder else None
