"""Waits until a cluster has reacted to a step, and finds out which partitions take writes and serve which records."""

import contextlib
import time
from dataclasses import dataclass, field

from subject import Subject

from harness import client, records
from harness.disks import Health
from harness.layouts import BROKERS
from harness.processes import State

# No signal says that a partition will stay without a leader. It counts as final once it has not changed for so long.
STABLE_SECONDS = 1.5
# These limits are reached only if something is wrong.
START_SECONDS = 150
SETTLE_SECONDS = 45


@dataclass
class Observation:
    partition: client.Partition
    writable: bool
    # None if it cannot be read.
    records: set[int] | None
    # What the cluster should still do.
    pending: str | None

    def __str__(self) -> str:
        served = "not readable" if self.records is None else f"records {sorted(self.records)}"
        return (f"leader {self.partition.leader}, replicas {self.partition.replicas}, ISR {self.partition.isr}, "
                f"{'' if self.writable else 'not '}writable, {served}")


@dataclass
class Snapshot:
    # Why the brokers give no usable picture.
    problem: str | None = None
    topics: dict[str, Observation] = field(default_factory=dict)


class Probe:
    """For one step. It writes that step's record to each partition until it is acknowledged."""

    def __init__(self, subject: Subject) -> None:
        self.subject = subject
        self.unchanged_since: dict[str, tuple[client.Partition, float]] = {}

    def settle(self) -> Snapshot:
        start_deadline = time.monotonic() + START_SECONDS
        deadline = time.monotonic() + SETTLE_SECONDS
        while True:
            snapshot, now = self.observe(), time.monotonic()
            if snapshot.problem:
                deadline = now + SETTLE_SECONDS if now < start_deadline else 0
            elif not any(seen.pending for seen in snapshot.topics.values()):
                return snapshot
            if now > deadline:
                return snapshot
            time.sleep(0.3)

    def observe(self) -> Snapshot:
        subject, views = self.subject, []
        for node in subject.cluster.nodes:
            for disk in node.disks.values():
                if disk.health == Health.FULL:
                    disk.fill()
        subject.restart_refused_brokers()
        serving = subject.serving_brokers()
        for broker in serving:
            try:
                views.append(view := client.metadata(subject.cluster.brokers[broker].port))
            except OSError as error:
                return Snapshot(f"broker {broker} does not answer: {error}")
            absent = {number for number in BROKERS if subject.cluster.brokers[number].server.state != State.RUNNING}
            if not view.brokers >= set(serving) or view.brokers & absent:
                return Snapshot(f"broker {broker} lists the brokers {sorted(view.brokers)}")
        if not views or any(view.partitions != views[0].partitions for view in views):
            return Snapshot("the brokers have different metadata" if views else "no broker is left")
        if missing := set(subject.topics) - set(views[0].partitions):
            return Snapshot(f"the metadata lack {sorted(missing)}")
        partitions = {topic: views[0].partitions[topic] for topic in subject.topics}
        pending = {topic: self.pending(topic, partition) for topic, partition in partitions.items()}
        self.write({topic: partitions[topic] for topic in partitions if not pending[topic]})
        self.touch_failed_disks(partitions)
        return Snapshot(topics={topic: self.look_at(topic, partitions[topic], pending[topic]) for topic in partitions})

    def pending(self, topic: str, partition: client.Partition) -> str | None:
        before, since = self.unchanged_since.get(topic, (None, 0.0))
        if before != partition:
            self.unchanged_since[topic] = partition, (since := time.monotonic())
        health = {broker: self.subject.health(broker, topic) for broker in partition.replicas}
        if partition.leader >= 0:
            for broker in partition.replicas:
                if health[broker] == Health.FAILED and broker in partition.isr:
                    return f"replica {broker} is offline and in the ISR"
                if health[broker] == Health.OK and broker not in partition.isr:
                    return f"replica {broker} does not join the ISR"
        return "its state keeps changing" if time.monotonic() < since + STABLE_SECONDS else None

    def touch_failed_disks(self, partitions: dict[str, client.Partition]) -> None:
        """A failure is noticed on use. Only one partition of the disk is written, since idle ones must follow too."""
        for broker in self.subject.serving_brokers():
            failed = [topic for topic, partition in partitions.items()
                      if broker in partition.replicas and self.subject.health(broker, topic) == Health.FAILED]
            in_sync = [topic for topic in failed if broker in partitions[topic].isr and partitions[topic].leader >= 0]
            if all(partitions[topic].leader < 0 or topic in in_sync for topic in failed):
                self.write({topic: partitions[topic] for topic in in_sync[:1]})

    def write(self, partitions: dict[str, client.Partition]) -> None:
        subject = self.subject
        for broker, node in subject.cluster.brokers.items():
            values = {topic: records.value(subject.step) for topic, partition in partitions.items()
                      if partition.leader == broker and subject.step not in subject.topics[topic].acknowledged}
            if values and node.server.state == State.RUNNING:
                with contextlib.suppress(OSError):
                    for topic, error in client.produce(node.port, values).items():
                        if error == client.NONE:
                            subject.topics[topic].acknowledged.add(subject.step)

    def look_at(self, topic: str, partition: client.Partition, pending: str | None) -> Observation:
        subject, history = self.subject, self.subject.topics[topic]
        writable, served = subject.step in history.acknowledged, None
        leader = subject.cluster.brokers.get(partition.leader)
        if leader and leader.server.state == State.RUNNING and not pending:
            with contextlib.suppress(OSError):
                if (batches := client.fetch(leader.port, topic)) is not None:
                    served = records.numbers_in(batches)
            healthy = sum(subject.health(broker, topic) == Health.OK for broker in partition.replicas)
            if not writable and healthy >= history.min_isr(partition):
                pending = "it has enough replicas and takes no writes"
            elif served is None or (writable and subject.step not in served):
                pending = "its leader does not serve it"
        return Observation(partition, writable, served, pending)


def remember(subject: Subject, snapshot: Snapshot) -> None:
    """Adds the final observations of a step to the history."""
    for topic, seen in snapshot.topics.items():
        history = subject.topics[topic]
        for broker in BROKERS:
            history.held[broker] |= subject.on_disk(broker, topic)
        if seen.records is not None:
            in_sync = {broker for broker in seen.partition.isr if subject.health(broker, topic) == Health.OK}
            history.complete = in_sync if seen.writable else history.complete | in_sync
            history.last_isr = set(seen.partition.isr)
            history.lost -= in_sync
            history.emptied -= in_sync
            history.in_deleted_segments.clear()
            history.acknowledged &= seen.records | subject.on_disk(seen.partition.leader, topic)
            history.unclean_election = None
