"""What the actions of a step do. README.md lists them."""

import shutil
from collections.abc import Callable
from pathlib import Path

from sequences import TOPICS
from subject import History, Subject

from harness import client, records
from harness.disks import Health
from harness.layouts import BROKERS, DATA_DISKS, METADATA_DISK, Layout
from harness.processes import State
from harness.waiting import Failed, holds_within, wait_for

LOST_BATCHES = 2
REQUEST_SECONDS = 60


class Operator:
    def __init__(self, subject: Subject) -> None:
        self.subject, self.nodes = subject, subject.cluster.by_id
        # The size of each segment when its node was started. A power failure does not take that much.
        self.flushed: dict[Path, int] = {}

    def create_topics(self) -> None:
        def is_up() -> bool:
            self.subject.cluster.check_running()
            return all(client.metadata(self.nodes[broker].port).brokers == set(BROKERS) for broker in BROKERS)

        wait_for(f"{self.subject.name} starts", is_up, 240)
        for topic, min_isr in TOPICS.items():
            self.create(topic, tuple(map(int, topic[1:])), {"min.insync.replicas": str(min_isr)})

    def run(self, step: str) -> None:
        self.subject.step += 1
        for number in self.subject.exited():
            if all(disk.health == Health.OK for disk in self.nodes[number].disks.values()):
                self.on_node("kill", number)
                self.on_node("start", number)
        for action in step.split(","):
            self.act(action.split())

    def act(self, action: list[str]) -> None:
        match action:
            case ["stop" | "kill" | "power-off" | "start" | "freeze" | "thaw" as verb, *numbers]:
                for number in numbers:
                    self.on_node(verb, int(number))
            case ["fail" | "repair" | "fill" | "free" | "empty" as verb, number, disk]:
                self.on_disk(verb, int(number), disk)
            case ["delete-folder" | "delete-segments" as verb, number, topic]:
                self.delete_files(int(number), topic, whole_folder=verb == "delete-folder")
            case ["elect", "preferred" | "unclean" as kind]:
                self.request(action, lambda port: client.elect_leaders(port, list(TOPICS), kind == "unclean"))
                for history in self.subject.topics.values() if kind == "unclean" else ():
                    history.unclean_election = self.subject.step
            case ["reassign", topic, *replicas]:
                self.request(action, lambda port: client.reassign(port, topic, tuple(map(int, replicas))))
            case ["set", topic, key, value]:
                self.request(action, lambda port: client.set_config(port, topic, key, value))
                self.subject.topics[topic].configs[key] = value
            case ["recreate", topic, *replicas]:
                self.request(action, lambda port: client.delete_topic(port, topic), client.UNKNOWN_TOPIC_OR_PARTITION)
                wait_for(f"{topic} is deleted", lambda: topic not in client.metadata(self.admin_port()).partitions)
                self.create(topic, tuple(map(int, replicas)), self.subject.topics[topic].configs)
            case _:
                raise ValueError(f"unknown action: {' '.join(action)}")

    def on_node(self, verb: str, number: int) -> None:
        node = self.nodes[number]
        if verb == "start":
            self.flushed |= {segment: segment.stat().st_size for segment in self.segments(number)}
            node.launch()
        elif verb == "freeze":
            node.server.freeze()
        elif verb == "thaw":
            node.server.thaw()
        elif verb != "stop" or not node.server.stop():
            node.kill()
            for history in self.subject.topics.values():
                history.complete.discard(number)
        if verb == "power-off":
            for segment in self.segments(number):
                records.lose_tail(segment, LOST_BATCHES, self.flushed.get(segment, 0))
            self.forget_destroyed_records()

    def on_disk(self, verb: str, number: int, name: str) -> None:
        node = self.nodes[number]
        disks = list(node.disks.values()) if name == "all" else [node.disks[name]]
        affected = [history for topic, history in self.subject.topics.items()
                    if name in ("all", self.subject.disk(number, topic))]
        for disk in disks:
            {"fail": disk.fail, "fill": disk.fill, "empty": disk.empty}.get(verb, disk.repair)()
        for history in affected if verb in ("fail", "empty") else ():
            history.complete.discard(number)
            if verb == "empty":
                history.lost.add(number)
                history.emptied.add(number)
        if verb == "empty":
            self.subject.cluster.format_empty_disks(node)
            self.forget_destroyed_records()
        elif verb == "fill" and name == METADATA_DISK:
            # A change of more than a page makes the node notice. This throttle is for partitions that do not exist.
            replicas = ",".join(f"{partition}:{self.subject.step}" for partition in range(1000, 2000))
            self.act(["set", next(iter(TOPICS)), "follower.replication.throttled.replicas", replicas])
        elif verb == "free" and (self.subject.name == "kafka" or node.server.state == State.EXITED):
            # Apache Kafka gives a full disk up until its next start.
            self.on_node("kill", number)
            self.on_node("start", number)

    def delete_files(self, number: int, topic: str, whole_folder: bool) -> None:
        if folder := self.subject.folder(number, topic):
            history = self.subject.topics[topic]
            if deleted := self.subject.on_disk(number, topic) & history.acknowledged:
                history.in_deleted_segments[number] = deleted
            for file in folder.glob("0*"):
                file.unlink()
            if whole_folder:
                shutil.rmtree(folder)
            history.complete.discard(number)
            history.lost.add(number)
            self.forget_destroyed_records()

    def forget_destroyed_records(self) -> None:
        for topic, history in self.subject.topics.items():
            history.acknowledged &= {number for broker in BROKERS for number in self.subject.on_disk(broker, topic)}

    def segments(self, number: int) -> list[Path]:
        disks = (disk for name, disk in self.nodes[number].disks.items() if name in DATA_DISKS)
        return [segment for disk in disks for segment in disk.directory.glob("t*-0/*.log")]

    def create(self, topic: str, replicas: tuple[int, ...], configs: dict[str, str]) -> None:
        def exists() -> bool:
            port = self.admin_port()
            client.create_topic(port, topic, replicas, configs)
            return topic in client.metadata(port).partitions

        wait_for(f"{self.subject.name} creates {topic}", exists, REQUEST_SECONDS)
        self.subject.topics[topic] = History(configs, created=self.subject.step)

    def request(self, action: list[str], send: Callable[[int], int], also_accepted: int = client.NONE) -> None:
        errors = set()

        def is_accepted() -> bool:
            errors.add(error := send(self.admin_port()))
            return error in (client.NONE, also_accepted)

        if not holds_within(REQUEST_SECONDS, is_accepted):
            raise Failed(f"{self.subject.name} does not accept '{' '.join(action)[:80]}': errors {sorted(errors)}")

    def admin_port(self) -> int:
        if not (serving := self.subject.serving_brokers()):
            raise Failed(f"{self.subject.name} has no broker left")
        port = self.nodes[serving[0]].port
        if self.subject.cluster.layout != Layout.ZOOKEEPER:
            return port
        return self.nodes.get(client.metadata(port).controller, self.nodes[serving[0]]).port


def align_disks(kafka: Subject, ours: Subject) -> None:
    """Moves Kafka's replicas to the disks that Barnabas has chosen, so that a fault hits the same ones in both."""
    def is_aligned() -> bool:
        moves = [(broker, topic, disk) for broker in BROKERS for topic in TOPICS
                 if (disk := ours.disk(broker, topic)) and kafka.disk(broker, topic) not in (None, disk)
                 and kafka.cluster.by_id[broker].server.state == State.RUNNING
                 and all(each.health == Health.OK for each in kafka.cluster.by_id[broker].disks.values())]
        for broker, topic, disk in moves:
            node = kafka.cluster.by_id[broker]
            client.move_replica(node.port, topic, node.disks[disk].directory)
        return not moves

    # If a move does not end, rules.py leaves that partition out while it matters.
    holds_within(15, is_aligned)
