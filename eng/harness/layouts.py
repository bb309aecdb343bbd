"""Clusters that several scripts use: one in ZooKeeper mode, and one on disks that can fail."""

from collections.abc import Mapping
from enum import Enum
from pathlib import Path

from harness.cluster import Cluster
from harness.disks import mount_disks
from harness.ensemble import Ensemble
from harness.nodes import Node, Settings, loopback
from harness.systems import System
from harness.waiting import wait_until
from harness.workload import Workload

BROKERS = (1, 2, 3)
CONTROLLER = 9
DATA_DISKS = ("a", "b")
METADATA_DISK = "meta"


class ZooKeeperCluster(Cluster):
    """Here `kafka` is 3.9.2. As a context manager it starts the ensemble, and in the end kills everything."""

    def __init__(self, folder: str, ensemble_size: int = 1, brokers: int = 3, settings: Settings | None = None) -> None:
        """`settings` are added to the usual ones."""
        self.ensemble = Ensemble(folder, ensemble_size)
        super().__init__(folder, rebalance_delay_ms=1000, places=[loopback() for _ in range(brokers)],
                         zookeeper=self.ensemble.connect)
        # Apache Kafka's default buffer alone would take a third of its heap.
        self.configure({"inter.broker.protocol.version": "3.9", "log.cleaner.dedupe.buffer.size": 16 << 20,
                        **(settings or {})})
        for node in self.nodes:
            node.kafka_environment = {"KAFKA_VERSION": "3.9.2", "KAFKA_LOG_LEVEL": "INFO"}

    def __enter__(self) -> "ZooKeeperCluster":
        self.ensemble.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
        self.ensemble.kill()

    def load(self, rate: int, has_kafka: bool) -> Workload:
        """ZooKeeper mode has only the classic group protocol."""
        return Workload(self, rate, has_kafka, group_protocol="classic")

    def controller(self) -> Node:
        """The broker that owns /controller. Waits until one does."""
        def owner() -> Node | None:
            return self.by_id.get((self.ensemble.get("/controller") or {}).get("brokerid", -1))

        return wait_until(owner, "a controller")


class Layout(Enum):
    COMBINED = "combined"  # KRaft; each broker is also a controller
    SEPARATE = "separate"  # KRaft; node 9 is the only controller
    ZOOKEEPER = "zookeeper"


class DiskCluster(Cluster):
    """Three brokers with two data disks each, and in KRaft mode a disk for the metadata. Needs a mount namespace."""

    def __init__(self, system: System, layout: Layout, folder: Path, library: Path, megabytes: int = 32) -> None:
        self.system, self.layout = system, layout
        self.zookeeper = Ensemble(folder, chroot="") if layout == Layout.ZOOKEEPER else None
        if self.zookeeper:
            self.zookeeper.members[0].configure({"tickTime": 500, "maxSessionTimeout": 10_000, "forceSync": "no"})
        places = {number: loopback() if layout == Layout.COMBINED else loopback("broker") for number in BROKERS}
        if layout == Layout.SEPARATE:
            places[CONTROLLER] = loopback("controller")
        disks = {}
        for number, place in places.items():
            data = DATA_DISKS if number in BROKERS else ()
            names = data if self.zookeeper else (*data, METADATA_DISK)
            disks[number], prefix = mount_disks(folder / f"node-{number}", names, library, megabytes)
            places[number] = place._replace(enter=prefix, directories=tuple(f"{name}/data" for name in data or names))
        super().__init__(folder, places=places, settings={}, zookeeper=self.zookeeper.connect if self.zookeeper else "")
        for node in self.nodes:
            node.system, node.disks = system, disks[node.number]
            if not self.zookeeper:
                node.configure({"metadata.log.dir": node.disks[METADATA_DISK].directory})

    def set_up(self, settings: Settings, by_node: Mapping[int, Settings] | None = None) -> None:
        """Configures, formats and launches the nodes. Does not wait for them."""
        if self.zookeeper:
            self.zookeeper.start()
        for node in self.nodes:
            node.configure({**settings, **(by_node or {}).get(node.number, {})})
            self.format_empty_disks(node)
        self.launch()

    def format_empty_disks(self, node: Node) -> None:
        if not self.zookeeper:
            node.format(node.system, "--ignore-formatted")

    def check_running(self) -> None:
        super().check_running()
        if self.zookeeper:
            self.zookeeper.members[0].check_not_exited()

    def close(self, keep_disks: bool = False) -> None:
        super().close(keep_disks)
        if self.zookeeper:
            self.zookeeper.kill()
