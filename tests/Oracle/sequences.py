"""Sequences of operator actions and faults: read from a file, or generated from a seed."""

import random
from dataclasses import dataclass
from pathlib import Path

from harness.layouts import BROKERS, CONTROLLER, DATA_DISKS, METADATA_DISK, Layout

# The replicas of each topic are in its name at first. The number is its min.insync.replicas.
TOPICS = {"t123": 2, "t231": 2, "t312": 2, "t213": 1, "t12": 1, "t23": 1, "t31": 1, "t21": 1, "t32": 2,
          "t1": 1, "t3": 1}


@dataclass(frozen=True)
class Sequence:
    name: str
    layout: Layout
    # A step is one or more actions, separated by commas.
    steps: list[str]


def read(path: Path) -> list[Sequence]:
    sequences = []
    for line in path.read_text().splitlines():
        if line.startswith("["):
            name, layout = line.strip("[]").split()
            sequences.append(Sequence(name, Layout(layout), []))
        elif line.strip() and not line.startswith("#"):
            sequences[-1].steps.append(line.strip())
    return sequences


def words(numbers: list[int]) -> str:
    return " ".join(map(str, numbers))


class Generator:
    """Each impaired broker has one fault, and the step that ends it is noted when it begins."""

    def __init__(self, seed: int, zookeeper: bool) -> None:
        self.seed, self.random = seed, random.Random(seed)
        self.layout = Layout.ZOOKEEPER if zookeeper else (Layout.COMBINED, Layout.SEPARATE)[seed % 2]
        self.disks = DATA_DISKS if zookeeper else (*DATA_DISKS, METADATA_DISK)
        self.remedies: dict[int, str] = {}

    def sequence(self, length: int) -> Sequence:
        kinds = (self.impair, self.remedy, self.restart, self.damage, self.administer)
        steps: list[str] = []
        while len(steps) < length:
            if step := self.random.choices(kinds, weights=(5, 3, 3, 2, 3))[0]():
                steps.append(step)
        return Sequence(f"seed-{self.seed}", self.layout, [*steps, *self.remedies.values(), "elect unclean"])

    def healthy(self) -> list[int]:
        return [broker for broker in BROKERS if broker not in self.remedies]

    def some_healthy(self) -> list[int]:
        return self.random.sample(self.healthy(), self.random.randint(1, len(self.healthy())))

    def impair(self) -> str | None:
        # The controllers keep their majority, and one broker takes the operator's requests.
        if len(self.remedies) >= (1 if self.layout == Layout.COMBINED else 2):
            return None
        node, data, disk = (self.random.choice(self.healthy()), self.random.choice(DATA_DISKS),
                            self.random.choice(self.disks))
        step, self.remedies[node] = self.random.choice([
            (f"stop {node}", f"start {node}"),
            (f"kill {node}", f"start {node}"),
            (f"power-off {node}", f"start {node}"),
            (f"kill {node}", f"empty {node} all, start {node}"),
            (f"freeze {node}", f"thaw {node}"),
            (f"fill {node} {disk}", f"free {node} {disk}"),
            (f"fill {node} {disk}", f"free {node} {disk}"),
            (f"fail {node} {data}", f"stop {node}, repair {node} {data}, start {node}"),
            (f"fail {node} {data}", f"kill {node}, empty {node} {data}, start {node}")])
        return step

    def remedy(self) -> str | None:
        return self.remedies.pop(self.random.choice(list(self.remedies))) if self.remedies else None

    def restart(self) -> str:
        how, nodes = self.random.choice(("stop", "kill", "kill", "power-off")), self.some_healthy()
        if how == "stop" and self.layout == Layout.COMBINED:
            # A clean shutdown needs the majority of the controllers.
            how, nodes = ("kill", nodes) if self.remedies else (how, nodes[:1])
        if self.layout == Layout.SEPARATE and self.random.random() < 0.3:
            nodes.append(CONTROLLER)
        return f"{how} {words(nodes)}, start {words(nodes)}"

    def damage(self) -> str | None:
        if self.remedies and self.layout == Layout.COMBINED:
            return None
        node = self.random.choice(self.healthy())
        topic = self.random.choice([topic for topic in TOPICS if str(node) in topic])
        damage = self.random.choice((f"empty {node} all", f"empty {node} {self.random.choice(DATA_DISKS)}",
                                     f"delete-folder {node} {topic}", f"delete-segments {node} {topic}"))
        return f"{self.random.choice(('stop', 'kill'))} {node}, {damage}, start {node}"

    def administer(self) -> str | None:
        topic = self.random.choice(list(TOPICS))
        # In ZooKeeper mode, the deletion of a topic waits for all its replicas.
        can_delete = self.layout != Layout.ZOOKEEPER or not self.remedies
        return self.random.choice((
            "elect preferred", "elect unclean",
            f"reassign {topic} {words(self.some_healthy())}", f"reassign {topic} {words(self.some_healthy())}",
            f"set {topic} min.insync.replicas {self.random.randint(1, 3)}",
            f"set {topic} unclean.leader.election.enable true",
            f"recreate {topic} {words(self.some_healthy())}" if can_delete else None))
