#!/usr/bin/env python3
"""Tiered storage. Each figure is the median of the rounds, with its range.

    cpu        CPU for each GB that is uploaded to a directory and read from there, beside Apache Kafka 4.4,
               whose store does not sync and so leaves a part of its work to the kernel's threads
    s3         one consumer that reads from SeaweedFS, beside eight parallel GETs of the same objects
    latency    a producer's p99 during uploads and a remote read, beside the usual one
    replace    the time until a broker with a new disk is in sync, with five times --gb in the store
    restore    the time until --partitions tiered partitions with --gb in all are restored and serve
    segments   memory and start time with --segments remote segments, and ten times as many

For a cluster without tiering, compare two binaries: OTHER=... bench/run node.
"""

import argparse
import base64
import itertools
import json
import os
import re
import shutil
import signal
import statistics
import struct
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from datetime import datetime
from http.client import HTTPConnection
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "eng"))

from harness import client, commands, stores, systems, wire  # noqa: E402
from harness.cluster import Cluster  # noqa: E402
from harness.nodes import Node, Places, Settings, loopback  # noqa: E402
from harness.waiting import Failed, wait_for  # noqa: E402

KIT = Path(os.environ.get("KIT") or commands.ROOT / "../shared/bench").resolve()
LEGS = ("cpu", "s3", "latency", "replace", "restore", "segments")
RANGE_BYTES = 4 << 20
SEPARATOR = "|end|"
Figures = Iterator[tuple[str, float]]


def cpu_seconds(node: Node) -> float:
    fields = Path(f"/proc/{node.server.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def private_bytes(node: Node) -> int:
    return 1024 * int(re.findall(r"RssAnon:\s+(\d+)", Path(f"/proc/{node.server.pid}/status").read_text())[0])


def create(node: Node, topic: str, configs: dict[str, str], replicas: tuple[int, ...] = (1,)) -> None:
    wait_for(f"topic {topic}", lambda: client.create_topic(node.port, topic, replicas, configs) == client.NONE)
    wait_for(f"a leader of {topic}", lambda: client.fetch(node.port, topic) is not None)


def upload(node: Node, topic: str) -> None:
    if error := client.set_config(node.port, topic, "remote.storage.enable", "true"):
        raise Failed(f"tiering {topic} failed with error {error}")
    wait_for(f"the upload of {topic}", lambda: node.size(topic) == 0, 600)


def last_tiered_offset(node: Node, topic: str) -> int:
    """By version 9 of ListOffsets; -1 if the node does not know it yet."""
    name = bytes([len(topic) + 1]) + topic.encode()
    request = struct.pack(">xibB", -1, 0, 2) + name + struct.pack(">Biiqxxx", 2, 0, -1, -5)
    response = wire.send(node.port, 2, 9, request)
    response.take(21 + len(name))
    return int.from_bytes(response.take(8), "big", signed=True)


def segment_records(node: Node, topic: str, offsets: range) -> Iterator[bytes]:
    """The start and the end of the copy of one segment for each offset."""
    topic_id = Path(node.data, f"{topic}-0/partition.metadata").read_text().split()[-1]
    partition = bytes([len(topic) + 1]) + topic.encode() + base64.urlsafe_b64decode(topic_id + "==") + bytes(5)
    now = int(time.time() * 1000)
    for offset in offsets:
        segment = partition + struct.pack(">qqx", 1, offset)
        yield b"\1\0\0" + segment + struct.pack(">qqiqqBiqxixBx", offset, offset, 1, now, now, 2, 0, offset, 100, 0)
        yield b"\1\1\0" + segment + struct.pack(">iqxBx", 1, now, 1)


def restore_command(node: Node, *options: str) -> str:
    return subprocess.check_output(
        [*commands.barnabas(), "restore", "--config", node.properties, "--from", "first", *options], text=True)


def is_backed_up(node: Node, until: float) -> bool:
    time.sleep(3)
    plan = restore_command(node)
    times = [datetime.fromisoformat(word) for word in plan.split() if word.endswith("Z")]
    return "INCOMPLETE" not in plan and min(times).timestamp() > until


def plain_gets(store: stores.Seaweed) -> float:
    """Bytes per second."""
    ranges = [(path, start) for path, size in store.objects().items() if path.endswith(".log")
              for start in range(0, size, RANGE_BYTES)]

    def get(share: list[tuple[str, int]]) -> int:
        buffer, total = bytearray(RANGE_BYTES), 0
        with closing(HTTPConnection("127.0.0.1", store.ports["s3.port"], timeout=60)) as connection:
            for path, start in share:
                connection.request("GET", path, headers={"Range": f"bytes={start}-{start + RANGE_BYTES - 1}"})
                if (response := connection.getresponse()).status != 206:
                    raise Failed(f"GET {path}: {response.status}")
                total += response.readinto(buffer)
        return total

    began = time.monotonic()
    with ThreadPoolExecutor(8) as pool:
        return sum(pool.map(get, (ranges[first::8] for first in range(8)))) / (time.monotonic() - began)


class Bench:
    def __init__(self, folder: Path, options: argparse.Namespace) -> None:
        self.folder, self.options = folder, options
        subprocess.run(["cc", "-O2", "-march=native", KIT / "kload.c", "-o", folder / "kload", "-lpthread"], check=True)

    def kload(self, mode: str, node: Node, topic: str, **options: float) -> dict[str, float]:
        options.setdefault("partitions", 1)
        words = [f"--{name.replace('_', '-')}={value}" for name, value in options.items()]
        return dict(json.loads(subprocess.check_output([
            self.folder / "kload", mode, f"--brokers={node.address}", f"--topic={topic}",
            "--timeout=600", "--max-bytes=1048576", *words])))

    @contextmanager
    def cluster(self, system: str = "barnabas", store: Settings | None = None,
                places: Places | None = None) -> Iterator[Cluster]:
        with tempfile.TemporaryDirectory(dir=self.folder) as folder, \
                closing(Cluster(folder, places=places or [loopback()])) as cluster:
            cluster.configure({**stores.tiering(replicas=len(cluster.nodes)), "min.insync.replicas": 1,
                               "rlmm.config.remote.log.metadata.topic.num.partitions": 1,
                               **(store or stores.directory(Path(folder, "store")))})
            if system == "kafka":
                [jar] = KIT.parent.glob("kafka-tests/libs/kafka-storage-*-test.jar")
                cluster.configure({"remote.log.storage.manager.class.path": jar})
            cluster.format(systems.for_benchmarks(system))
            cluster.start()
            yield cluster

    def fill(self, node: Node, topic: str, gb: float, replicas: tuple[int, ...] = (1,)) -> None:
        create(node, topic, {"segment.bytes": str(128 << 20), "local.retention.ms": "1"}, replicas)
        self.kload("produce", node, topic, total_bytes=gb * 1e9, batch_bytes=65536, record_bytes=1024, acks=-1)
        os.sync()

    def cpu(self) -> Figures:
        costs: dict[str, dict[str, float]] = defaultdict(dict)
        self.options.systems.reverse()
        for system in self.options.systems:
            with self.cluster(system) as cluster:
                [node] = cluster.nodes
                for topic in ("warm-up", "measured"):
                    self.fill(node, topic, self.options.gb)
                    began = cpu_seconds(node)
                    upload(node, topic)
                    costs["uploaded"][system] = (cpu_seconds(node) - began) / self.options.gb
                    os.sync()
                    began = cpu_seconds(node)
                    gb = self.kload("fetch", node, topic, total_bytes=3e9 * self.options.gb)["gb"]
                    costs["read"][system] = (cpu_seconds(node) - began) / gb
        for what, cost in costs.items():
            yield from ((f"CPU s per GB {what}, {system}", seconds) for system, seconds in cost.items())
            if "kafka" in cost:
                yield f"CPU per GB {what}, barnabas / kafka", cost["barnabas"] / cost["kafka"]

    def s3(self) -> Figures:
        if not stores.install_seaweed():
            raise Failed("SeaweedFS needs micromamba")
        with tempfile.TemporaryDirectory(dir=self.folder) as folder, \
                closing(stores.Seaweed(Path(folder), anonymous_reads=True)) as store:
            store.start()
            with self.cluster(store=store.settings) as cluster:
                self.fill(node := cluster.nodes[0], "old", self.options.gb)
                upload(node, "old")
                os.sync()
                plain_gets(store)
                plain, began = plain_gets(store), time.monotonic()
                consumer = self.kload("fetch", node, "old")["gb"] * 1e9 / (time.monotonic() - began)
        yield "a consumer from S3, MB/s", consumer / 1e6
        yield "a consumer from S3 / parallel GETs", consumer / plain

    def latency(self) -> Figures:
        with self.cluster() as cluster, ThreadPoolExecutor(2) as pool:
            [node] = cluster.nodes

            def p99() -> float:
                return self.kload("produce", node, "hot", rate=500, in_flight=50, seconds=2)["p99_us"]

            create(node, "hot", {})
            self.fill(node, "old", self.options.gb)
            upload(node, "old")
            self.fill(node, "new", 3 * self.options.gb)
            usual = statistics.median(p99() for _ in range(3))
            uploading, busy = pool.submit(upload, node, "new"), []
            while not uploading.done():
                reading = pool.submit(self.kload, "fetch", node, "old", seconds=2)
                busy.append(p99())
                reading.result()
            uploading.result()
        yield "usual p99, µs", usual
        yield "p99 during uploads and a remote read / usual", statistics.median(busy) / usual

    def replace(self) -> Figures:
        with self.cluster(places=[loopback(), loopback("broker")]) as cluster:
            leader, replaced = cluster.nodes
            # The load generator needs a leader on each running broker.
            replaced.stop()
            self.fill(leader, "old", 5 * self.options.gb, replicas=(1, 2))
            replaced.start()
            cluster.wait_in_sync()
            upload(leader, "old")
            replaced.stop()
            shutil.rmtree(replaced.data)
            replaced.format()
            yield "a replaced broker is in sync, s", replaced.start() + cluster.wait_in_sync()

    def restore(self) -> Figures:
        partitions = self.options.partitions
        with self.cluster() as cluster:
            [node] = cluster.nodes
            node.stop()
            node.configure({"barnabas.backup.name": "first", "barnabas.backup.max.lag.ms": 10_000})
            node.start()
            subprocess.check_output([*commands.barnabas(), "topics", "--bootstrap-server", node.address, "--create",
                                     "--topic=old", f"--partitions={partitions}", "--config=local.retention.ms=1"])
            cluster.wait_in_sync()
            self.kload("produce", node, "old", partitions=partitions, total_bytes=self.options.gb * 1e9,
                       batch_bytes=65536, record_bytes=1024, acks=-1)
            upload(node, "old")
            uploaded = time.time()
            wait_for("the backup", lambda: is_backed_up(node, uploaded), 600)
            node.kill()
            shutil.rmtree(node.data)
            node.configure({"barnabas.backup.name": "second"})
            began = time.monotonic()
            restore_command(node, "--execute")
            node.start()
            cluster.wait_in_sync()
            wait_for("remote records", lambda: bool(client.fetch(node.port, "old")))
            yield f"{partitions:,} partitions are restored and serve, s", time.monotonic() - began

    def segments(self) -> Figures:
        with self.cluster() as cluster:
            [node], memory = cluster.nodes, []
            counts = [0, 1, self.options.segments, 10 * self.options.segments]
            create(node, "many", {"remote.storage.enable": "true", "retention.ms": "-1"})
            self.kload("produce", node, "many", record_bytes=16, batch_bytes=65536, total_bytes=40 * counts[-1])
            wait_for("the metadata topic", lambda: client.fetch(node.port, "__remote_log_metadata") is not None)
            for before, count in itertools.pairwise(counts):
                subprocess.run(["kcat", "-P", "-b", node.address, "-t", "__remote_log_metadata", "-D", SEPARATOR],
                               input=SEPARATOR.encode().join(segment_records(node, "many", range(before, count))),
                               check=True)
                yield f"start with {count:,} remote segments, s", self.restart(node, count)
                memory.append(private_bytes(node))
                if before:
                    yield f"bytes for each of {count:,} remote segments", (memory[-1] - memory[0]) / count

    @staticmethod
    def restart(node: Node, segments: int) -> float:
        node.stop()
        began = time.monotonic()
        node.launch()
        wait_for("the remote metadata", lambda: last_tiered_offset(node, "many") == segments - 1)
        return time.monotonic() - began


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("legs", nargs="*", default=LEGS, help="all by default")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--gb", type=float, default=1)
    parser.add_argument("--partitions", type=int, default=1000)
    parser.add_argument("--segments", type=int, default=100_000)
    parser.add_argument("--short", action="store_true", help="other defaults: one round, and a fifth of the data")
    parser.add_argument("--without-kafka", dest="systems", action="store_const", const=["barnabas"],
                        default=["barnabas", "kafka"])
    if parser.parse_intermixed_args().short:
        parser.set_defaults(rounds=1, gb=0.2, segments=20_000)
    options = parser.parse_intermixed_args()
    if not set(options.legs) <= set(LEGS):
        parser.error(f"the legs are {', '.join(LEGS)}")
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit(143))
    results = defaultdict(list)
    with tempfile.TemporaryDirectory(prefix="barnabas-tiered-") as folder:
        bench = Bench(Path(folder), options)
        for leg in list(options.legs) * options.rounds:
            for name, value in getattr(bench, leg)():
                results[name].append(value)
                print(f"{name}: {value:.2f}", file=sys.stderr)
    print("| measure | result |\n|---|---|")
    for name, values in results.items():
        print(f"| {name} | {statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f}) |")


if __name__ == "__main__":
    main()
