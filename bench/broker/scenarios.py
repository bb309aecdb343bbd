"""What is measured. A group of scenarios shares brokers: load needs warm ones, starts and compaction fresh ones."""
import json
import os
import signal
import statistics
import subprocess
import time
from dataclasses import dataclass

from kit.target import Broker, Failure
from kit.tools import measured

from side_by_side import say
from warm_up import describe, warm_up

# For every target: compaction begins at once, and reaches nearly the end of the log, of which nothing else is deleted.
PROPERTIES = {
    "log.cleaner.backoff.ms": "200",
    "log.retention.ms": "-1",
    "log.segment.bytes": str(64 << 20),
}
# Millions of offsets do not fit the default heap of a virtual machine, 1 GB.
ENVIRONMENT = {"KAFKA_HEAP_OPTS": "-Xmx4G -Xms1G"}


@dataclass(frozen=True)
class Size:
    warm_up_s: float = 100  # at most
    seconds: float = 4
    keys: int = 5_000_011  # a prime number
    value_bytes: int = 100
    offset_groups: int = 50_000
    offset_partitions: int = 100

    @staticmethod
    def small():
        return Size(warm_up_s=5, seconds=1.5, keys=1_000_003, offset_groups=5_000)


class Load:
    """The load generator, and the command line that changes configurations, for every target alike."""

    def __init__(self, binary, barnabas):
        self.binary, self.barnabas = binary, barnabas

    def run(self, mode, address, timeout=300, **options):
        words = [word for name, value in options.items() for word in ("--" + name.replace("_", "-"), str(value))]
        return json.loads(self._call([self.binary, mode, "--brokers", address, *words], timeout))

    def configure(self, address, topic, values):
        self._call([self.barnabas, "configs", "--bootstrap-server", address, "--alter", "--entity-type", "topics", "--entity-name", topic,
                    "--add-config", values], 60)

    @staticmethod
    def _call(words, timeout):
        try:
            done = subprocess.run(words, capture_output=True, text=True, timeout=timeout)
        except subprocess.TimeoutExpired:
            raise Failure(f"{' '.join(words[1:3])}: not done after {timeout} s")
        if done.returncode:
            raise Failure(f"{' '.join(words[1:3])}: {(done.stderr or done.stdout).strip()[-300:]}")
        return done.stdout


class Standing:
    """A broker of each target."""
    rounds = 5

    def __init__(self, targets, work, tools, load, size):
        self.brokers = {target.name: Broker(target, os.path.join(work, target.name), tools) for target in targets}
        self.load, self.size, self.turn = load, size, 0

    def __enter__(self):
        try:
            for broker in self.brokers.values():
                self.prepare(broker)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for broker in self.brokers.values():
            broker.discard()

    def measure(self, scenario, target):
        self.turn += 1
        return getattr(self, scenario.split("-")[0])(self.brokers[target.name], *scenario.split("-")[1:])


class Coordinators(Standing):
    """Transactions, rebalances and commits on warm brokers."""
    scenarios = ["transactions-1", "transactions-10", "transactions-100", "rebalance-classic", "rebalance-consumer", "commits"]

    def prepare(self, broker):
        broker.format()
        broker.start()

        def cycle():
            for records in (1, 10, 100):
                self.transactions(broker, records, 2)
            self.rebalance(broker, "classic", 5)
            self.commits(broker, 3)

        say(f"{broker.target.name}: {describe(warm_up(broker.tree, cycle, self.size.warm_up_s))}")

    def transactions(self, broker, records, seconds=None):
        return self.per_item(broker, "transactions", seconds, connections=8, partitions=8, records=records, record_bytes=100)

    def commits(self, broker, seconds=None):
        return self.per_item(broker, "commits", seconds, connections=8, partitions=8)

    def per_item(self, broker, mode, seconds, **options):
        result = measured(broker, lambda: self.load.run(mode, broker.address, topic=mode, seconds=seconds or self.size.seconds, **options))
        return {**result, "cpu_us": 1e6 * result["broker_cpu_s"] / result["done"]}

    def rebalance(self, broker, protocol, rounds=None):
        # A round of the consumer protocol takes seconds.
        rounds = rounds or {"classic": 10, "consumer": 1}[protocol]
        result = measured(broker, lambda: self.load.run(protocol, broker.address, topic=protocol, members=100, partitions=100, rounds=rounds))
        return {**result, "seconds": statistics.median(result["seconds"]), "slowest_s": max(result["seconds"])}


class Compaction(Standing):
    """A topic in which each key occurs twice is filled, and then compacted."""
    scenarios = ["compaction"]
    rounds = 3
    PATIENCE_S = 240

    def prepare(self, broker):
        broker.format()
        broker.start()

    def compaction(self, broker):
        topic, size = f"keys-{self.turn}", self.size
        self.load.run("fill-keys", broker.address, topic=topic, keys=size.keys, record_bytes=size.value_bytes, batch_bytes=16384,
                      total_bytes=2 * size.keys * size.value_bytes)
        log = os.path.join(broker.directory, "data", f"{topic}-0")
        before, memory = bytes_in(log), broker.tree.memory_mb("RssAnon")

        def compact():
            self.load.configure(broker.address, topic, "cleanup.policy=compact,min.cleanable.dirty.ratio=0.01")
            peak, end = memory, time.monotonic() + self.PATIENCE_S
            while not is_clean(broker, topic):
                if time.monotonic() > end:
                    raise Failure(f"{topic} is not compacted after {self.PATIENCE_S} s")
                peak = max(peak, broker.tree.memory_mb("RssAnon"))
                time.sleep(0.05)
            return {"memory_mb": peak - memory}

        result = measured(broker, compact)
        after = bytes_in(log)
        # What was written since the last segment began is not compacted.
        if after > 0.75 * before:
            raise Failure(f"{topic} has {after} bytes after compaction, {before} before")
        self.load.configure(broker.address, topic, "cleanup.policy=delete")
        return {**result, "mb": before / 1e6, "mb_per_cpu_s": before / 1e6 / result["broker_cpu_s"], "kept": after / before}


def bytes_in(log):
    return sum(entry.stat().st_size for entry in os.scandir(log) if entry.name.endswith(".log"))


def is_clean(broker, topic):
    """Whether the cleaner has noted the beginning of the topic's last segment."""
    data = os.path.join(broker.directory, "data")
    last = max(int(name[:-4]) for name in os.listdir(os.path.join(data, f"{topic}-0")) if name.endswith(".log"))
    try:
        with open(os.path.join(data, "cleaner-offset-checkpoint")) as checkpoint:
            return any(line.split() == [topic, "0", str(last)] for line in checkpoint)
    except FileNotFoundError:
        return False


class Starts(Standing):
    """A broker with millions of committed offsets starts after an orderly stop."""
    scenarios = ["start"]
    rounds = 3

    def prepare(self, broker):
        broker.format()
        broker.start()
        self.load.run("fill-offsets", broker.address, topic="offsets", partitions=self.size.offset_partitions, groups=self.size.offset_groups,
                      connections=4)

    def start(self, broker):
        broker.stop(signal.SIGTERM)
        began = broker.launch()
        known = self.load.run("await-offsets", broker.address, topic="offsets", partitions=self.size.offset_partitions,
                              groups=min(1000, self.size.offset_groups))
        return {"seconds": known["at"] - began, "broker_cpu_s": broker.tree.cpu_seconds(), "rss_mb": broker.tree.memory_mb()}


GROUPS = [Coordinators, Compaction, Starts]
