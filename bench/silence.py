#!/usr/bin/env python3
"""The time until writes resume after a machine falls silent, for Barnabas and Apache Kafka in alternating rounds.

    silence.py                        both systems and both modes, three rounds
    silence.py --rounds 1 --mode kraft barnabas
    silence.py --false-alarms         Barnabas under three disturbances that must move no leader; jitter needs root

In KRaft mode the nodes are combined, and Apache Kafka is 4.4. In ZooKeeper mode it is 3.9.2.

Each measurement has a new cluster of three nodes with default timeouts. Each node leads one partition with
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
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "eng"))

from harness import client, systems  # noqa: E402
from harness.cluster import Cluster  # noqa: E402
from harness.ensemble import Ensemble  # noqa: E402
from harness.lossy_link import LossyLink  # noqa: E402
from harness.nodes import Node, loopback  # noqa: E402
from harness.waiting import Failed, wait_for  # noqa: E402

SYSTEMS = ("barnabas", "kafka")
CASES = ("broker", "active controller")
MODES = ("kraft", "zookeeper")
# With their durations in seconds: pauses of 300 ms; 50 ms of jitter with 2 % loss; eight busy processes.
DISTURBANCES = {"pauses": 40, "jitter": 120, "busy": 600}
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
    metadata = client.metadata(port)
    partition = metadata.partitions.get(topic)
    # In ZooKeeper mode only the controller takes these requests.
    port = cluster.by_id.get(metadata.controller, cluster.nodes[0]).port
    if partition is None:
        client.create_topic(port, topic, replicas, {"min.insync.replicas": "2"})
    elif partition.leader != replicas[0]:
        client.elect_leaders(port, [topic], unclean=False)
    return partition == client.Partition(replicas[0], replicas, (1, 2, 3))


def wait_until_balanced(cluster: Cluster) -> None:
    for topic in REPLICAS:
        wait_for(f"the preferred leader of {topic}", partial(leads_its_partition, cluster, topic))


@contextlib.contextmanager
def warm_cluster(system: systems.System, mode: str, seconds: float, link: LossyLink | None = None) -> Iterator[Cluster]:
    with tempfile.TemporaryDirectory(prefix="barnabas-silence-") as folder, contextlib.ExitStack() as stack:
        zookeeper = ""
        if mode == "zookeeper":
            stack.callback((ensemble := Ensemble(folder)).kill)
            ensemble.start()
            zookeeper = ensemble.connect
        places = [loopback()._replace(host=link.HOST) if link else loopback() for _ in REPLICAS]
        stack.callback((cluster := Cluster(folder, places=places, settings={}, zookeeper=zookeeper)).close)
        for node in cluster.nodes:
            if link:
                listeners = f"PLAINTEXT://{node.address}"
                listeners += "" if zookeeper else f",CONTROLLER://{link.HOST}:{node.controller_port}"
                node.configure({"listeners": listeners.replace(link.HOST, ""), "advertised.listeners": listeners})
            if zookeeper:
                node.kafka_environment = {"KAFKA_VERSION": "3.9.2"}
            else:
                node.format(system)
        cluster.start(system)
        wait_until_balanced(cluster)
        end = time.monotonic() + seconds + random.uniform(0, HEARTBEAT_SECONDS)
        while max(write(cluster.brokers, topic) for topic in REPLICAS) < end:
            time.sleep(POLL_SECONDS)
        wait_until_balanced(cluster)
        yield cluster


def count_moves(cluster: Cluster, seconds: float, pauses: bool) -> int:
    """Writes for this long, and returns how often a partition has changed its leader."""
    leaders = {topic: replicas[0] for topic, replicas in REPLICAS.items()}
    moves, end, in_turn = 0, time.monotonic() + seconds, itertools.cycle(cluster.nodes)
    while time.monotonic() < end:
        if pauses:
            os.kill(pid := next(in_turn).server.pid, signal.SIGSTOP)
            time.sleep(0.3)
            os.kill(pid, signal.SIGCONT)
        time.sleep(random.uniform(1, 2) if pauses else POLL_SECONDS)
        for topic, partition in client.metadata(cluster.nodes[0].port).partitions.items():
            write(cluster.brokers, topic)
            moves += partition.leader != leaders[topic]
            leaders[topic] = partition.leader
    return moves


def disturb(mode: str, disturbance: str, seconds: float, warm_up_seconds: float) -> int:
    """Prints a row of the table, and returns the number of leaders and controllers that were replaced."""
    link = LossyLink() if disturbance == "jitter" else None
    with warm_cluster(systems.barnabas(), mode, warm_up_seconds, link) as cluster, contextlib.ExitStack() as stack:
        starts = {node: len(node.server.log.read_text()) for node in cluster.nodes}
        if link:
            link.jitter_seconds, link.loss = 0.05, 0.02
        for _ in range(8 if disturbance == "busy" else 0):
            stack.callback(stack.enter_context(subprocess.Popen([sys.executable, "-c", "while True: pass"])).kill)
        moves = count_moves(cluster, seconds, pauses=disturbance == "pauses")
        logs = [node.server.log.read_text()[start:] for node, start in starts.items()]
    elections = max(log.count("is the active controller, epoch") for log in logs)
    alarms = sum(log.count(f"has not been {verb} for") for log in logs for verb in ("heard", "reached"))
    print(f"| {disturbance}, {mode} | {seconds:g} | {moves} | {elections} | {alarms} |", flush=True)
    return moves + elections


def measure(system: systems.System, mode: str, case: str, warm_up_seconds: float) -> float:
    with warm_cluster(system, mode, warm_up_seconds) as cluster:
        active = (cluster.active_controller() if mode == "kraft"
                  else cluster.by_id[client.metadata(cluster.nodes[0].port).controller])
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
    cases = list(next(iter(seconds.values())))
    columns = {f"{name}, s": by_case for name, by_case in seconds.items()}
    if len(seconds) == len(SYSTEMS):
        ours, kafka = seconds["barnabas"], seconds["kafka"]
        columns["kafka / barnabas"] = {
            case: [theirs / own for own, theirs in zip(ours[case], kafka[case], strict=True)] for case in cases}
    print(f"| writes resume after a silent | {' | '.join(columns)} |\n{'|---' * (len(columns) + 1)}|")
    for case in cases:
        print(f"| {case} | {' | '.join(spread(column[case]) for column in columns.values())} |")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("systems", nargs="*", default=SYSTEMS, help="barnabas, kafka; both by default")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--warm-up", type=float, default=10, help="seconds of writes before the signal")
    parser.add_argument("--mode", choices=MODES, help="both by default")
    parser.add_argument("--false-alarms", nargs="*", choices=DISTURBANCES, help="all by default; fails on any move")
    parser.add_argument("--seconds", type=float, help="another duration for each disturbance")
    options = parser.parse_intermixed_args()
    if not set(options.systems) <= set(SYSTEMS) or options.rounds < 1:
        parser.error("the systems are barnabas and kafka, and --rounds is at least 1")
    modes = [options.mode] if options.mode else MODES
    if options.false_alarms is not None:
        print(f"| disturbance | s | leader moves | controller elections | reports of witnesses |\n{'|---' * 5}|")
        replaced = sum(disturb(mode, name, options.seconds or DISTURBANCES[name], options.warm_up)
                       for name in options.false_alarms or DISTURBANCES for mode in modes)
        sys.exit(1 if replaced else 0)
    chosen = [systems.for_benchmarks(name) for name in SYSTEMS if name in options.systems]
    seconds: dict[str, dict[str, list[float]]] = {system.name: {} for system in chosen}
    for _ in range(options.rounds):
        for mode, case, system in itertools.product(modes, CASES, chosen):
            result = measure(system, mode, case, options.warm_up)
            seconds[system.name].setdefault(f"{case}, {mode}", []).append(result)
            print(f"{system.name}, {case}, {mode}: {result:.2f} s", file=sys.stderr)
        chosen.reverse()
    print_table(seconds)


if __name__ == "__main__":
    main()
