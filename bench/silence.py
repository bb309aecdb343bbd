#!/usr/bin/env python3
"""The time until writes resume after a machine falls silent, for Barnabas and Apache Kafka 4.4 in alternating rounds.

    silence.py                        both systems, three rounds
    silence.py --rounds 1 barnabas

Each measurement has a new cluster of three combined nodes with default timeouts. Each node leads one partition with
three replicas and min.insync.replicas=2. After some seconds of writes, one node gets SIGSTOP: a broker that is not the
active controller, or the active controller. The result is the time from the signal until every partition has
acknowledged a new record with acks=all.

The writer polls the other two nodes for the leaders and never waits for the silent one. A real client adds the time
that it needs to give up a request to that node.
"""

import argparse
import contextlib
import itertools
import os
import random
import signal
import statistics
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "eng"))

from harness import client, systems  # noqa: E402
from harness.cluster import Cluster  # noqa: E402
from harness.nodes import Node  # noqa: E402
from harness.waiting import Failed, wait_for  # noqa: E402

SYSTEMS = ("barnabas", "kafka")
CASES = ("broker", "active controller")
REPLICAS = {"first": (1, 2, 3), "second": (2, 3, 1), "third": (3, 1, 2)}
POLL_SECONDS = 0.01
TIMEOUT_SECONDS = 120
# The default interval of a broker's heartbeats. The signal comes at a random point of it.
HEARTBEAT_SECONDS = 2


def write(nodes: dict[int, Node], topic: str) -> float:
    """Retries until one of these nodes acknowledges a record, and returns when that was."""
    deadline, in_turn = time.monotonic() + TIMEOUT_SECONDS, itertools.cycle(nodes.values())
    while time.monotonic() < deadline:
        (node := next(in_turn)).check_running()
        with contextlib.suppress(OSError):
            partition = client.metadata(node.port).partitions.get(topic)
            leader = nodes.get(partition.leader) if partition else None
            if leader and client.produce(leader.port, {topic: bytes(100)})[topic] == client.NONE:
                return time.monotonic()
        time.sleep(POLL_SECONDS)
    raise Failed(f"{topic} takes no record within {TIMEOUT_SECONDS} s")


def leads_its_partition(cluster: Cluster, topic: str) -> bool:
    """Whether the preferred replica leads, with a full ISR. If not, it asks for the topic or an election."""
    port, replicas = cluster.nodes[0].port, REPLICAS[topic]
    partition = client.metadata(port).partitions.get(topic)
    if partition is None:
        client.create_topic(port, topic, replicas, {"min.insync.replicas": "2"})
    elif partition.leader != replicas[0]:
        client.elect_leaders(port, [topic], unclean=False)
    return partition == client.Partition(replicas[0], replicas, (1, 2, 3))


def wait_until_balanced(cluster: Cluster) -> None:
    for topic in REPLICAS:
        wait_for(f"the preferred leader of {topic}", partial(leads_its_partition, cluster, topic))


def measure(system: systems.System, case: str, warm_up_seconds: float) -> float:
    with tempfile.TemporaryDirectory(prefix="barnabas-silence-") as folder, \
            contextlib.closing(Cluster(folder, settings={})) as cluster:
        cluster.format(system)
        cluster.start()
        wait_until_balanced(cluster)
        end = time.monotonic() + warm_up_seconds + random.uniform(0, HEARTBEAT_SECONDS)
        while max(write(cluster.brokers, topic) for topic in REPLICAS) < end:
            time.sleep(POLL_SECONDS)
        wait_until_balanced(cluster)
        active = cluster.active_controller()
        silent = next(node for node in cluster.nodes if node is not active) if case == "broker" else active
        others = {node.number: node for node in cluster.nodes if node is not silent}
        began = time.monotonic()
        silent.server.freeze()
        # Until all its threads have stopped, it could still replicate a record.
        os.waitid(os.P_PID, silent.server.pid, os.WSTOPPED)
        with ThreadPoolExecutor(len(REPLICAS)) as pool:
            return max(pool.map(partial(write, others), REPLICAS)) - began


def spread(values: list[float]) -> str:
    return f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


def print_table(seconds: dict[str, dict[str, list[float]]]) -> None:
    columns = {f"{name}, s": by_case for name, by_case in seconds.items()}
    if len(seconds) == len(SYSTEMS):
        ours, kafka = seconds["barnabas"], seconds["kafka"]
        columns["kafka / barnabas"] = {
            case: [theirs / own for own, theirs in zip(ours[case], kafka[case], strict=True)] for case in CASES}
    print(f"| writes resume after a silent | {' | '.join(columns)} |\n{'|---' * (len(columns) + 1)}|")
    for case in CASES:
        print(f"| {case} | {' | '.join(spread(column[case]) for column in columns.values())} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("systems", nargs="*", default=SYSTEMS, help="barnabas, kafka; both by default")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--warm-up", type=float, default=10, help="seconds of writes before the signal")
    options = parser.parse_intermixed_args()
    if not set(options.systems) <= set(SYSTEMS) or options.rounds < 1:
        parser.error("the systems are barnabas and kafka, and --rounds is at least 1")
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit(143))
    chosen = [systems.for_benchmarks(name) for name in SYSTEMS if name in options.systems]
    seconds: dict[str, dict[str, list[float]]] = {system.name: {case: [] for case in CASES} for system in chosen}
    for _ in range(options.rounds):
        for case, system in itertools.product(CASES, chosen):
            seconds[system.name][case].append(result := measure(system, case, options.warm_up))
            print(f"{system.name}, {case}: {result:.2f} s", file=sys.stderr)
        chosen.reverse()
    print_table(seconds)


if __name__ == "__main__":
    main()
