"""Failover, memory and throughput of three brokers in ZooKeeper mode, beside Apache Kafka 3.9.2 on the same ensemble
and beside Barnabas in KRaft mode: see README.md. Prints a table in Markdown."""

from __future__ import annotations

import argparse
import os
import statistics
import sys
import tempfile
from collections import defaultdict
from collections.abc import Callable
from typing import TYPE_CHECKING

from harness.ensemble import Ensemble
from side_by_side import PROJECT, in_order, load_targets, parser, say  # type: ignore[import]

if TYPE_CHECKING:
    from kit.target import Target  # type: ignore[import]
    from kit.tools import Tools  # type: ignore[import]

APACHE, OURS, KRAFT = "apache-kafka-3.9.2", "barnabas-zookeeper", "barnabas"

# The figure, its description, and the target that it is compared with.
ROWS = [
    ("broker_killed_s", "broker killed, until all partitions acknowledge (s)", APACHE),
    ("controller_killed_s", "controller killed, until all partitions acknowledge (s)", APACHE),
    ("restart_s", "killed broker started again at once, until in sync (s)", APACHE),
    ("new_controller_s", "new controller ready with {partitions:,} partitions (s)", APACHE),
    ("idle_mb", "idle broker (MB)", APACHE),
    ("produce_mb_per_s", "produce (MB/s)", KRAFT),
    ("produce_cpu_s_per_gb", "produce (CPU s/GB)", KRAFT),
    ("fetch_mb_per_s", "fetch (MB/s)", KRAFT),
    ("fetch_cpu_s_per_gb", "fetch (CPU s/GB)", KRAFT),
]


def parse() -> argparse.Namespace:
    options = parser(__doc__)
    files = [os.path.join(PROJECT, "bench", "targets", f"{name}.ini") for name in (APACHE, OURS, KRAFT)]
    options.set_defaults(targets=files)
    options.add_argument("--rounds", type=int, default=3)
    options.add_argument("--seconds", type=float, default=3, help="of one run of produce or fetch")
    options.add_argument("--partitions", type=int, default=10_000, help="that a new controller has to load")
    options.add_argument("--elections", type=int, default=3, help="in each round")
    options.add_argument("--only", type=lambda value: value.split(","), default=["idle", "records", "kills", "load"],
                         help="some of idle,records,kills,load")
    options.add_argument("--short", action="store_true", help="one small round without Apache Kafka")
    arguments: argparse.Namespace = options.parse_args()
    if arguments.short:
        vars(arguments).update(rounds=1, seconds=1, partitions=1000, elections=1, targets=files[1:])
    return arguments


def measure(target: Target, work: str, tools: Tools, ensemble: Ensemble,
            arguments: argparse.Namespace) -> dict[str, float]:
    import measures
    from kit.cluster import Cluster  # type: ignore[import]
    from on_zookeeper import ZooKeeperNodes

    directory, binary = os.path.join(work, target.name), os.path.join(PROJECT, "out", "barnabas")
    is_kraft = bool(target.controller_port)
    cluster = Cluster(target, directory, tools) if is_kraft else \
        ZooKeeperNodes(target, directory, tools, binary, ensemble, brokers=3)
    steps: dict[str, Callable[[], dict[str, float]]] = {
        "idle": lambda: measures.idle(cluster),
        "records": lambda: measures.records(cluster, arguments.seconds),
    }
    if not is_kraft:
        steps["kills"] = lambda: measures.kills(cluster)
        steps["load"] = lambda: measures.new_controller(cluster, arguments.partitions, arguments.elections)
    figures: dict[str, float] = {}
    try:
        cluster.start()
        for name in (name for name in steps if name in arguments.only):
            figures |= (more := steps[name]())
            say(f"{target.name}: " + ", ".join(f"{key} {value:.3f}" for key, value in more.items()))
    finally:
        cluster.discard()
    return figures


def print_table(results: dict[tuple[str, str], list[float]], names: list[str], partitions: int) -> None:
    def cell(values: list[float]) -> str:
        return f"{statistics.median(values):.4g}" if values else ""

    print(f"| median of the rounds | {' | '.join(names)} | ratio |\n|---|{'---|' * (len(names) + 1)}")
    for key, about, base in ROWS:
        ratios = [ours / theirs for ours, theirs in zip(results[key, OURS], results[key, base], strict=False)]
        ratio = f"{statistics.median(ratios):.3f} of {base}" if ratios else ""
        if any(cells := [cell(results[key, name]) for name in names]):
            print(f"| {about.format(partitions=partitions)} | {' | '.join(cells)} | {ratio} |")


def main() -> None:
    arguments = parse()
    sys.path.append(arguments.kit)
    from kit.tools import Tools

    results: dict[tuple[str, str], list[float]] = defaultdict(list)
    targets = load_targets(arguments)
    with tempfile.TemporaryDirectory(prefix="barnabas-bench-") as work:
        tools = Tools(arguments.kit, os.path.join(work, "build"), "")
        tools.compile()
        ensemble = Ensemble(work, chroot="")
        try:
            ensemble.start()
            for number in range(arguments.rounds):
                for target in in_order(targets, number):
                    for key, value in measure(target, work, tools, ensemble, arguments).items():
                        results[key, target.name].append(value)
        finally:
            ensemble.kill()
    print_table(results, [target.name for target in targets], arguments.partitions)


if __name__ == "__main__":
    main()
