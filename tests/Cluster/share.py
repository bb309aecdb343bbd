"""A share group of Java's consumer and ours: under kills, and while Apache Kafka's nodes are replaced and come back."""

import json
import os
import pathlib
import random
import subprocess
import time

import streams
from harness.commands import barnabas, environment, kafka
from harness.foreign_clients import read_plainly
from harness.history import read_events, read_topic
from harness.processes import run, spawn, tail
from harness.waiting import Failed, Wrong
from harness.workload import LOAD
from share_checker import RULES, ShareHistory

TOPIC, GROUP = "jobs", "workers"
# Fewer than members, so that they share partitions.
PARTITIONS = 3
PATIENCE_SECONDS = 180
PROPERTIES = """\
share.coordinator.state.topic.num.partitions=4
share.coordinator.snapshot.update.records.per.snapshot=50
share.coordinator.state.topic.prune.interval.ms=2000
share.coordinator.cold.partition.snapshot.interval.ms=3000
group.share.delivery.count.limit=10
group.share.min.heartbeat.interval.ms=1000
group.share.heartbeat.interval.ms=1000
"""


class Queue:
    """A producer, and the members of the group."""

    def __init__(self, cluster, rate):
        self.cluster, self.first_fault = cluster, float("inf")
        self.tool("topics", "--create", "--topic", TOPIC, "--partitions", str(PARTITIONS))
        self.tool("configs", "--alter", "--group", GROUP, "--add-config", "share.auto.offset.reset=earliest")
        self.producer = self.start("producer", [
            "/usr/bin/python3", LOAD, "produce", "p", cluster.address, TOPIC, str(PARTITIONS), str(rate), "1"])
        self.members = {}
        self.join("java", kafka("org.apache.kafka.tools.VerifiableShareConsumer"), "sync")
        for mode in ("async", "auto"):
            self.join_ours(mode)
        # It renews its locks for a while, so that it holds records when a fault comes.
        self.join("slow", [*barnabas(), "verifiable-share-consumer", "--ack-pattern", "renew," * 15 + "accept"], "sync",
                  "share.acquire.mode=record_limit\nmax.poll.records=2\n")
        self.wait("each member gets records", lambda: all(
            "offsets_acknowledged" in pathlib.Path(cluster.log_path(name)).read_text() for name in self.members))

    def tool(self, name, *arguments):
        run([*barnabas(), name, "--bootstrap-server", self.cluster.address, *arguments], self.cluster.log_path(name))

    def start(self, name, command):
        path = self.cluster.log_path(name)
        with open(path, "wb") as out, open(path + ".err", "wb") as err:
            return spawn(command, stdout=out, stderr=err, env=environment("kafka"))

    def join(self, name, command, mode, properties=""):
        config = pathlib.Path(self.cluster.folder, f"{name}.properties")
        config.write_text("fetch.max.wait.ms=100\n" + properties)
        self.members[name] = self.start(name, [
            *command, "--bootstrap-server", self.cluster.address, "--topic", TOPIC, "--group-id", GROUP, "--verbose",
            "--acknowledgement-mode", mode, "--command-config", str(config)])

    def join_ours(self, mode):
        self.join(f"member-{len(self.members)}", [*barnabas(), "verifiable-share-consumer"], mode)

    def begin_fault(self):
        self.first_fault = min(self.first_fault, time.time())

    def replace_member(self, choice):
        """Kills one of ours; another takes its place."""
        self.begin_fault()
        victim = self.members[choice.choice(sorted(self.living().keys() - {"java", "slow"}))]
        victim.kill()
        victim.wait()
        self.join_ours(choice.choice(["sync", "async", "auto"]))

    def living(self):
        for name, process in self.members.items():
            if process.poll() not in (None, -9):
                raise Failed(f"{name} ended with {process.returncode}; {tail(self.cluster.log_path(name) + '.err')}")
        return {name: process for name, process in self.members.items() if process.returncode is None}

    def wait(self, what, condition):
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not condition():
            self.living()
            if time.monotonic() > deadline:
                raise Wrong(f"not within {PATIENCE_SECONDS} s: {what}")
            time.sleep(0.5)

    def wait_for_progress(self):
        """Until records of each partition have been accepted, and stored as such, by the nodes as they are now."""
        before = {}

        def has_advanced():
            offsets = {found["partition"]: found["startOffset"] for found in self.offsets() if found["startOffset"]}
            return sum(before.setdefault(number, start) < start for number, start in offsets.items()) == PARTITIONS

        self.wait("the start offsets advance", has_advanced)

    def offsets(self):
        told = subprocess.run(
            [*barnabas(), "share-groups", "--bootstrap-server", self.cluster.address, "--describe", "--group", GROUP,
             "--output", "json"], capture_output=True, text=True, check=False)
        return json.loads(told.stdout) if told.returncode == 0 else []

    def finish(self):
        """Ends the clients, and judges what they did."""
        self.producer.terminate()
        self.producer.wait(240)
        self.wait("the group has no lag", lambda: [found["lag"] for found in self.offsets()] == [0] * PARTITIONS)
        living = self.living().values()
        for process in living:
            process.terminate()
        for process in living:
            process.wait(60)
        stored = read_topic(read_plainly(self.cluster, TOPIC))
        history = ShareHistory(
            {(partition, offset): value for partition, records in stored.items() for offset, value in records},
            {event[-1] for event in read_events(self.cluster.log_path("producer")) if event[1] == "ack"},
            self.first_fault)
        for name in self.members:
            # A member that was killed may have left half a line.
            lines = pathlib.Path(self.cluster.log_path(name)).read_text().split("\n")[:-1]
            history.add(name, map(json.loads, lines))
        if findings := [f"{rule.__name__}: {len(wrong)}, such as {wrong[0]}"
                        for rule in RULES if (wrong := list(rule(history)))]:
            raise Wrong("\n    ".join([history.summary(), *findings]))
        return history.summary()


def prepare(cluster, who):
    for node in cluster.nodes:
        with open(node.properties, "a", encoding="utf-8") as file:
            file.write(PROPERTIES)
    cluster.format(who)
    cluster.start(who)


def under_kills(cluster, options):
    """A round kills each node, which is leader and coordinator of something, and a member; then all nodes at once."""
    prepare(cluster, options.server)
    queue, choice, kills = Queue(cluster, options.rate), random.Random(options.seed), 0
    for _ in range(1 if options.ci else 4):
        for nodes in [*([node] for node in choice.sample(cluster.nodes, len(cluster.nodes))), cluster.nodes]:
            queue.replace_member(choice)
            for node in nodes:
                node.kill()
            time.sleep(choice.uniform(0, 2 * options.rest))
            for node in nodes:
                node.launch(options.server)
            cluster.wait_in_sync()
            queue.wait_for_progress()
            kills += len(nodes)
    return f"seed {options.seed}: {queue.finish()}, {kills} kills of nodes"


class WordCount:
    """An application of Java's Kafka Streams in a streams group, and the producer of its words."""

    def __init__(self, cluster, rate):
        self.cluster, self.log = cluster, cluster.log_path("application")
        for topic in ("words", "words-counts", "words-minutes"):
            cluster.create_topic(topic)
        # Kafka Streams needs the client of its own release, which is not that of the brokers.
        libraries = {key: value for key, value in environment("kafka").items() if key != "KAFKA_VERSION"}
        arguments = [cluster.address, "counter", "words", os.path.join(cluster.folder, "state"), "streams"]
        with open(self.log, "wb") as out:
            self.process = spawn(
                [*kafka(streams.SOURCE), *arguments], stdin=subprocess.PIPE, stdout=out, stderr=out, env=libraries)
        self.writer = streams.Writer(cluster.address, rate)
        self.writer.start()
        streams.await_counts(cluster, {}, self.process, self.log)

    def finish(self):
        expected = self.writer.finish()
        streams.await_counts(self.cluster, expected, self.process, self.log)
        self.process.stdin.close()
        if code := self.process.wait(60):
            raise Failed(f"the application ended with {code}; {tail(self.log)}")
        return f"{sum(expected.values())} words counted once"


def rolling(cluster, options, has_streams):
    """Each mix of nodes has to make progress, so that leaders and coordinators of both kinds work together."""
    prepare(cluster, "kafka")
    loads = [WordCount(cluster, options.rate)] if has_streams else []
    queue = Queue(cluster, options.rate)
    queue.begin_fault()
    for who in ("barnabas", "kafka"):
        for node in cluster.nodes:
            node.stop()
            node.start(who)
            cluster.wait_in_sync()
            queue.tool("leader-election", "--election-type", "preferred", "--all-topic-partitions")
            queue.wait_for_progress()
            time.sleep(options.rest)
    return "; ".join(load.finish() for load in [*loads, queue])
