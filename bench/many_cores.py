#!/usr/bin/env python3
"""What would limit a node on many cores: allocations, collections, lock contention, and the CPU of single threads.

One node runs as on a machine with eight processors, with eight reactors. Its clients are in another network namespace,
behind a link that carries packets of at most 1,500 bytes, so that requests arrive in parts. Each load has eight
connections and partitions. Pauses and threads are shares of the node's CPU time; pauses need a quiet machine.

The last column is computed: how many of 32 cores that load could keep busy, if collections stop them all and the
busiest thread that exists only once gets one. It ignores locks and the kernel. Reactors take turns at writing share
state, so that share shows only in a profile, under ShareStateRouter.RouteSubmitted. Needs root and the benchmark kit.
"""

import argparse
import collections
import contextlib
import json
import os
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
BENCH = Path(__file__).resolve().parent
sys.path += [str(folder) for folder in (BENCH.parent / "eng", BENCH / "tls", BENCH / "share")]

from harness import network  # noqa: E402
from harness.nodes import Node, Place  # noqa: E402
from share_wire import Member  # type: ignore[import]  # noqa: E402
from tls_compare import make_keys  # type: ignore[import]  # noqa: E402
from tls_load import Client  # type: ignore[import]  # noqa: E402

REACTORS = 8
CORES = 32
HOST = network.Network.host(1)
PLAIN, CONTROLLER, TLS, METRICS = 9092, 9093, 9094, 9404
COUNTERS = ("gc_allocated_bytes", "gc_collections", "gc_pause_seconds", "lock_contentions")
# A node has more of these on a larger machine.
SCALING_THREADS = ("reactor", "coordinator", "cold", "bulk")
COLUMNS = ("load", "operations", "CPU µs each", "bytes allocated each", "collections", "pauses", "lock contentions",
           "CPU by thread", f"busy cores of {CORES}")


class Loads:
    """Each returns its number of operations."""

    def __init__(self, folder: str, kit: Path, scale: float) -> None:
        self.scale, self.context, self.program = scale, make_keys(folder), os.path.join(folder, "load")
        self.members: list[Member] = []
        subprocess.run(["cc", "-std=gnu11", "-O1", "-march=native", "-I", kit, BENCH / "broker/load.c",
                        "-o", self.program, "-lpthread"], check=True)

    def transfer(self, verb: str, port: int, records: int, batches: int) -> int:
        """Produces or fetches batches, with a topic for each connection."""
        count = max(1, int(self.scale * batches))

        def run(number: int) -> None:
            with contextlib.closing(Client(port, self.context if port == TLS else None, HOST)) as client:
                getattr(client, verb)(f"t{number}-{records}", records, count)

        with ThreadPoolExecutor(REACTORS) as pool:
            return count * len(list(pool.map(run, range(REACTORS))))

    def coordinate(self, mode: str) -> int:
        options = {"brokers": f"{HOST}:{PLAIN}", "topic": mode, "connections": REACTORS, "partitions": REACTORS,
                   "records": 10, "record-bytes": 100, "seconds": 3 * self.scale}
        words = [word for name, value in options.items() for word in (f"--{name}", str(value))]
        return int(json.loads(subprocess.check_output([self.program, mode, *words], timeout=120))["done"])

    def share(self) -> int:
        """Each fetch acknowledges one record and acquires the next."""
        self.members = self.members or [join(number) for number in range(REACTORS)]
        count = int(self.scale * 5000)
        for _ in range(count):
            for member in self.members:
                member.fetch()
            for member in self.members:
                member.receive_fetch()
        return count * len(self.members)


def join(number: int) -> Member:
    group = f"g{number}"
    member = Member(PLAIN, group, "member", 1, 1200, HOST)
    member.start_at_earliest(group)
    member.find_coordinator(group)
    deadline = time.monotonic() + 60
    while not member.partitions:
        if time.monotonic() > deadline:
            raise SystemExit("A share consumer has got no partition.")
        time.sleep(0.1)
        member.heartbeat(f"t{number}-1")
    return member


def start(node: Node) -> None:
    node.configure({
        "listeners": f"PLAINTEXT://{HOST}:{PLAIN},CONTROLLER://{HOST}:{CONTROLLER},SSL://{HOST}:{TLS}",
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL",
        "ssl.keystore.type": "PEM", "ssl.keystore.location": f"{node.folder}/P-256.pem",
        "barnabas.reactor.threads": REACTORS, "barnabas.metrics.listener": f"{HOST}:{METRICS}",
        "transaction.state.log.num.partitions": REACTORS, "share.coordinator.state.topic.num.partitions": REACTORS,
        "share.coordinator.state.topic.replication.factor": 1, "share.coordinator.state.topic.min.isr": 1})
    node.format()
    node.start()
    for topic in (f"t{number}-{records}" for number in range(REACTORS) for records in (1, 16, 256)):
        # The first record creates the topic.
        subprocess.run(["kcat", "-P", "-b", node.address, "-t", topic], input=b"first", check=True, timeout=60)


def read_counters() -> list[float]:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{HOST}:{METRICS}/metrics") as page:
        values = dict(line.split() for line in page.read().decode().splitlines() if line.startswith("dotnet_"))
    return [float(values[f"dotnet_{name}_total"]) for name in COUNTERS]


def read_threads(node: Node) -> collections.Counter[str]:
    """Nanoseconds of CPU for each kind of thread."""
    threads: collections.Counter[str] = collections.Counter()
    for task in Path(f"/proc/{node.server.pid}/task").iterdir():
        with contextlib.suppress(OSError):
            name = (task / "comm").read_text().strip()
            kind = "markers" if name == f"coordinator-{REACTORS - 1}" else name.rstrip("-0123456789")
            threads[kind] += int((task / "schedstat").read_text().split()[0])
    # The last coordinator's thread also writes all transaction markers.
    usual = threads["coordinator"] // (REACTORS - 1)
    threads.update(markers=-usual, coordinator=usual)
    return threads


def measure(node: Node, load: Callable[[], int]) -> list[str]:
    load()
    # Reading the metrics allocates, too.
    earlier, before, threads = read_counters(), read_counters(), read_threads(node)
    operations = load()
    threads = read_threads(node) - threads
    allocated, collected, paused, contended = (end - begin for begin, end in zip(before, read_counters(), strict=True))
    allocated = max(0, allocated - (before[0] - earlier[0]))
    seconds = threads.total() / 1e9
    shares = {kind: used / threads.total() for kind, used in threads.most_common()}
    single = max((share for kind, share in shares.items() if not kind.startswith(SCALING_THREADS)), default=0)
    pauses = paused / seconds
    return [f"{operations:,}", f"{1e6 * seconds / operations:.1f}", f"{allocated / operations:,.0f}",
            f"{collected:.0f}", f"{pauses:.2%}", f"{contended:.0f}",
            ", ".join(f"{kind} {share:.0%}" for kind, share in shares.items() if share >= 0.01),
            f"{1 / (pauses + max(single, (1 - pauses) / CORES)):.0f}"]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--kit", type=Path, default=os.environ.get("KIT", BENCH / "../../shared/bench"))
    parser.add_argument("--scale", type=float, default=1, help="multiplies the length of each load")
    options = parser.parse_args()
    if not network.is_possible():
        raise SystemExit(f"It {network.MISSING}.")
    links = network.Network(1)
    links.split_packets()
    links.join_clients()
    place = Place(HOST, PLAIN, CONTROLLER, (*links.enter(1), "env", f"DOTNET_PROCESSOR_COUNT={REACTORS}"))
    with tempfile.TemporaryDirectory(prefix="barnabas-cores-") as folder, contextlib.ExitStack() as stack:
        loads, node = Loads(folder, options.kit, options.scale), Node(folder, places=[place])
        stack.callback(node.kill)
        start(node)
        # Fetches read what the loads before them have written.
        rows: dict[str, Callable[[], int]] = {
            "produce, single records": partial(loads.transfer, "produce", PLAIN, 1, 5000),
            "produce, 16 KiB": partial(loads.transfer, "produce", PLAIN, 16, 2000),
            "TLS produce, 256 KiB": partial(loads.transfer, "produce", TLS, 256, 200),
            "TLS fetch, for each 16 KiB": partial(loads.transfer, "fetch", TLS, 16, 4000),
            "share fetch": loads.share,
            "offset commit": partial(loads.coordinate, "commits"),
            "transaction": partial(loads.coordinate, "transactions")}
        print(f"| {' | '.join(COLUMNS)} |\n{'|---' * len(COLUMNS)}|")
        for name, load in rows.items():
            *cells, cores = measure(node, load)
            print(f"| {name} | {' | '.join(cells)} | {'unknown' if load == loads.share else cores} |", flush=True)


if __name__ == "__main__":
    main()
