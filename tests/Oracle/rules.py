"""Which differences between the systems are faults. The intended ones are in docs/move-from-kafka/differences.md."""

from dataclasses import dataclass, field

from probe import Observation, Snapshot
from subject import Subject

from harness.disks import Health
from harness.layouts import Layout


@dataclass
class Verdict:
    faults: list[str] = field(default_factory=list)
    # The topics of each intended difference.
    intended: dict[str, list[str]] = field(default_factory=dict)


def compare(ours: Subject, our_view: Snapshot, kafka: Subject, kafka_view: Snapshot) -> Verdict:
    verdict = Verdict([f"node {number} has exited, and Kafka's has not" for number in ours.exited() - kafka.exited()])
    if our_view.problem:
        verdict.faults.append(our_view.problem)
    for topic, here in our_view.topics.items():
        there = kafka_view.topics[topic]
        fault = wrong_records(topic, ours, here, there)
        if not fault and (shortfall := less_available(here, there)):
            if reason := excuse(topic, ours, here, kafka, there):
                verdict.intended.setdefault(reason, []).append(topic)
            else:
                fault = shortfall
        elif not fault and (here.writable, here.records is not None) > (there.writable, there.records is not None):
            verdict.intended.setdefault("more available than Kafka", []).append(topic)
        if there.pending and not fault:
            verdict.intended.setdefault(f"Kafka has not settled ({there.pending})", []).append(topic)
        if fault:
            verdict.faults.append(f"{topic}: {fault}\n  barnabas: {here}\n  kafka:    {there}")
    return verdict


def wrong_records(topic: str, ours: Subject, here: Observation, there: Observation) -> str | None:
    history = ours.topics[topic]
    if here.records is None:
        return None
    if stale := {number for number in here.records if number < history.created}:
        return f"it serves the records {sorted(stale)} of a deleted topic"
    missing = history.acknowledged - here.records
    if len(here.partition.isr) < history.min_isr(here.partition):
        # In both systems the high watermark stands still, possibly at a checkpoint that is a moment old.
        missing -= ours.on_disk(here.partition.leader, topic)
    if history.allows_unclean_leader:
        # Which replica returns first decides what is kept.
        return None
    if history.unclean_election is not None or ours.cluster.layout == Layout.ZOOKEEPER:
        missing &= there.records or set()
    return f"it has lost the acknowledged records {sorted(missing)}, which a disk had" if missing else None


def less_available(here: Observation, there: Observation) -> str | None:
    if here.pending and not there.pending and there.records is not None:
        return here.pending
    if there.writable and not here.writable:
        return "only Kafka takes writes"
    if there.records is not None and here.records is None:
        return "only Kafka serves reads"
    return None


def excuse(topic: str, ours: Subject, here: Observation, kafka: Subject, there: Observation) -> str | None:
    history, replicas = ours.topics[topic], set(here.partition.replicas)
    if replicas != set(there.partition.replicas):
        return "not comparable: a reassignment has ended in only one system"
    if any(ours.health(broker, topic) != Health.OK and kafka.health(broker, topic) == Health.OK
           and ours.disk(broker, topic) != kafka.disk(broker, topic) for broker in replicas):
        return "not comparable: a replica is on another disk"
    if here.records is not None or history.unclean_election == ours.step:
        return None
    if ours.cluster.layout == Layout.ZOOKEEPER and replicas <= history.lost and len(replicas) == 1:
        return None if history.allows_unclean_leader else "the only replica has lost its log"
    present = {broker for broker in replicas if ours.health(broker, topic) != Health.FAILED}
    if ours.cluster.layout == Layout.ZOOKEEPER:
        # Nobody formats a new disk in this mode, so it looks like one that is not mounted.
        present -= history.emptied
    if replicas <= history.lost:
        return "all replicas have lost their log"
    kafka_has_lost = history.acknowledged - (there.records or set())
    # Only the last in-sync replicas could have taken records, with acks=1, that no other replica has.
    last_in_sync_emptied = bool(history.last_isr) and history.last_isr <= replicas & history.emptied
    if ours.cluster.layout == Layout.ZOOKEEPER and last_in_sync_emptied and kafka_has_lost:
        return "waits for the empty disk of the last in-sync replica, where Kafka has lost acknowledged records"
    if present & history.complete or (history.allows_unclean_leader and present - history.lost):
        return None
    if replicas & history.lost and not any(history.held[broker] for broker in replicas - history.lost):
        # A reassignment adds only empty replicas.
        return "all replicas that had records have lost their log"
    at_hand = {number for broker in present for number in ours.on_disk(broker, topic)} & history.acknowledged
    if any(deleted - at_hand and ours.folder(broker, topic) for broker, deleted in history.in_deleted_segments.items()):
        return "waits for deleted segments with acknowledged records that no other replica has"
    for absent in replicas - present:
        # Only a record that the absent replica never had proves that it is behind.
        if at_hand <= history.held[absent] or (ours.on_disk(absent, topic) & history.acknowledged) - at_hand:
            return "waits for a replica that could have more committed records"
    return None
