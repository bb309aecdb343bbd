"""What the table measures, each on a running cluster of three brokers. Importing this needs the kit in sys.path."""

import signal
import statistics
import time

from kit.cluster import Acknowledgements, Cluster  # type: ignore[import]
from kit.cluster_scenarios import PARTITIONS, under_load  # type: ignore[import]
from kit.target import Failure  # type: ignore[import]
from kit.tools import measured  # type: ignore[import]

Figures = dict[str, float]

PARTITIONS_PER_TOPIC = 1_000
PRODUCED_BYTES_MAX = 500e6


def create(cluster: Cluster, topic: str, partitions: int, replicas: int) -> None:
    """The kit's own way needs brokers that forward to the controller."""
    if hasattr(cluster, "run"):
        cluster.run("topics", "--create", "--topic", topic, "--partitions", partitions,
                    "--replication-factor", replicas, "--config", f"min.insync.replicas={min(2, replicas)}")
    else:
        cluster.tools.kload("create", cluster.address, topic=topic, partitions=partitions, replication_factor=replicas)
    cluster.tools.kload("probe", cluster.address, topic=topic, partitions=partitions, timeout=300)


def idle(cluster: Cluster) -> Figures:
    """The largest of the brokers, which is usually the controller."""
    time.sleep(2)
    return {"idle_mb": max(node.tree.memory_mb() for node in cluster.nodes)}


def records(cluster: Cluster, seconds: float) -> Figures:
    """Batches of 16 KiB with acks=all, and fetches of 1 MiB. The first run of each is discarded."""
    def cost(mode: str, **options: float) -> Figures:
        def load() -> Figures:
            return dict(cluster.tools.kload(mode, cluster.address, topic="records", partitions=PARTITIONS, **options))
        load()
        result = measured(cluster, load)
        return {f"{mode}_mb_per_s": result["mb_per_s"], f"{mode}_cpu_s_per_gb": result["cpu_s_per_gb"]}

    create(cluster, "records", PARTITIONS, 3)
    produced = cost("produce", batch_bytes=16384, record_bytes=1024, acks=-1, in_flight=5, seconds=seconds,
                    total_bytes=PRODUCED_BYTES_MAX)
    return produced | cost("fetch", max_bytes=1 << 20, seconds=seconds)


def kills(cluster: Cluster) -> Figures:
    """kill -9 of a broker and of the controller under load, which is read back in the end."""
    def failover(number: int, acknowledgements: Acknowledgements) -> float:
        killed = time.monotonic()
        cluster.node(number).stop(signal.SIGKILL)
        moments = acknowledgements.await_others(range(PARTITIONS), number, time.monotonic())
        start_until_in_sync(cluster, number)
        return float(max(moments) - killed)

    def events(acknowledgements: Acknowledgements) -> Figures:
        broker = cluster.controller_id() % len(cluster.nodes) + 1
        figures = {"broker_killed_s": failover(broker, acknowledgements)}
        cluster.run("leader-election", "--election-type", "preferred", "--all-topic-partitions")
        acknowledgements.await_flow()
        figures["controller_killed_s"] = failover(cluster.controller_id(), acknowledgements)
        acknowledgements.await_flow()
        broker = cluster.controller_id() % len(cluster.nodes) + 1
        cluster.node(broker).stop(signal.SIGKILL)
        return figures | {"restart_s": start_until_in_sync(cluster, broker)}

    create(cluster, "kills", PARTITIONS, 3)
    return dict(under_load(cluster, "kills", events))


def start_until_in_sync(cluster: Cluster, number: int) -> float:
    """Like a supervisor: Apache Kafka ends as long as its last process is registered, and is started again."""
    node = cluster.node(number)
    began = node.launch()
    while True:
        try:
            state = cluster.tools.kload("describe", cluster.address, topic="kills", partitions=PARTITIONS,
                                        in_sync=len(cluster.nodes), timeout=120, stop_if=lambda: not node.alive())
            return float(state["at"] - began)
        except Failure:
            if node.alive() or time.monotonic() > began + 120:
                raise
            node.launch()


def new_controller(cluster: Cluster, partitions: int, elections: int) -> Figures:
    """From the deletion of /controller until the next one has created a topic that takes a record.
    The first election is discarded."""
    for first in range(0, partitions, PARTITIONS_PER_TOPIC):
        create(cluster, f"many-{first}", min(PARTITIONS_PER_TOPIC, partitions - first), 1)
    seconds = []
    with cluster.ensemble.client() as client:
        for election in range(elections + 1):
            time.sleep(2)
            began = time.monotonic()
            client.delete(f"{cluster.chroot}/controller")
            topic = f"after-election-{election}"
            cluster.tools.kload("await-controller", cluster.address, topic=topic, partitions=1, timeout=120)
            served = cluster.tools.kload("probe", cluster.address, topic=topic, partitions=1, timeout=120)
            seconds.append(served["all_acked_at"] - began)
    return {"new_controller_s": statistics.median(seconds[1:])}
