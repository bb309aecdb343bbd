#!/usr/bin/env python3
"""How long a streams group (KIP-1071) of 50 members and 1,000 tasks takes to settle, beside Apache Kafka 4.4.

    streams_groups.py                    # Barnabas (out/barnabas, or BARNABAS) and Apache Kafka, five rounds each
    streams_groups.py --rounds 1         # the short form

Each server is one node with the default settings of groups. The members are played by this script: like Java's, they
send a heartbeat after the interval that they were told, and at once when their tasks have changed. A group has settled
when every member has its share and every task is on one member. `start`: all members join an empty group within a
second, which includes group.streams.initial.rebalance.delay.ms (3 s). `shrink`: half of them leave within a second.
`grow`: as many join again. Prints a line of JSON for each server with the medians in seconds, and one with their
ratios. Needs kcat.
"""
import argparse
import json
import os
import random
import shutil
import socket
import statistics
import struct
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "eng"))

from harness.nodes import Node  # noqa: E402

MEMBERS, SUBTOPOLOGIES, PARTITIONS = 50, 10, 100
TOPIC = "input"
HEARTBEAT_SECONDS = 5
SETTLE_SECONDS_MAX = 120
COORDINATOR_NOT_READY = (14, 15, 16)
Tasks = dict[str, list[int]]


def text(value: str) -> bytes:
    return array([bytes([byte]) for byte in value.encode()])


def array(items: list[bytes]) -> bytes:
    """Of fewer than 127 items, so that the length is one byte."""
    return bytes([len(items) + 1]) + b"".join(items)


class Response:
    def __init__(self, data: bytes) -> None:
        self.data, self.at = data, 0

    def fixed(self, form: str) -> int:
        self.at += struct.calcsize(form)
        return int(struct.unpack_from(form, self.data, self.at - struct.calcsize(form))[0])

    def length(self) -> int:
        """Of a compact string or array; -1 for null."""
        value = shift = 0
        while (byte := self.fixed("B")) >= 0x80:
            value, shift = value | (byte & 0x7F) << shift, shift + 7
        return (value | byte << shift) - 1

    def text(self) -> str:
        size = max(0, self.length())
        self.at += size
        return self.data[self.at - size:self.at].decode()


class Connection:
    def __init__(self, address: str) -> None:
        host, port = address.split(":")
        self.socket = socket.create_connection((host, int(port)), 60)
        self.input = self.socket.makefile("rb")

    def ask(self, api: int, version: int, body: bytes) -> Response:
        """A request of a flexible version. The response is positioned after its throttle time."""
        frame = struct.pack(">hhih", api, version, 1, -1) + b"\0" + body + b"\0"
        self.socket.sendall(struct.pack(">i", len(frame)) + frame)
        return Response(self.input.read(struct.unpack(">i", self.input.read(4))[0])[9:])

    def close(self) -> None:
        self.input.close()
        self.socket.close()


class Member(threading.Thread):
    def __init__(self, address: str, group: str, name: str) -> None:
        super().__init__(daemon=True, name=name)
        self.connection, self.group = Connection(address), group
        self.epoch, self.leaves, self.woken = 0, False, threading.Event()
        self.tasks: Tasks = {}

    def run(self) -> None:
        while not self.leaves:
            self.woken.wait(self.heartbeat())
            self.woken.clear()
        self.tasks, self.epoch = {}, -1
        self.heartbeat()
        self.connection.close()

    def heartbeat(self) -> float:
        """Returns the seconds until the next one."""
        response = self.connection.ask(88, 0, self.request())
        error, message = response.fixed(">h"), response.text()
        if error in COORDINATOR_NOT_READY:
            return 0.1
        if error:
            raise RuntimeError(f"{self.name}: error {error}: {message}")
        response.text()
        self.epoch, interval = response.fixed(">i"), response.fixed(">i")
        response.fixed(">q")
        for _ in range(response.length()):
            response.fixed("b")
            response.text()
            response.length()
        if (subtopologies := response.length()) < 0:
            return interval / 1000
        tasks = {}
        for _ in range(subtopologies):
            name = response.text()
            tasks[name] = [response.fixed(">i") for _ in range(response.length())]
            response.length()
        has_changed, self.tasks = tasks != self.tasks, tasks
        return 0 if has_changed else interval / 1000

    def request(self) -> bytes:
        none, empty, joins = b"\0", array([]), self.epoch == 0
        topology = b"\1" + struct.pack(">i", 0) + array(
            [text(str(number)) + array([text(TOPIC)]) + empty * 5 + none for number in range(SUBTOPOLOGIES)]) + none
        active = array([text(name) + array([struct.pack(">i", one) for one in partitions]) + none
                        for name, partitions in self.tasks.items()])
        return (text(self.group) + text(self.name) + struct.pack(">ii", self.epoch, 0) + none * 2
                + struct.pack(">i", 60_000 if joins else -1) + (topology if joins else b"\xff") + active + empty * 2
                + (text(self.name) if joins else none) + b"\xff" + none * 3 + b"\0")


def is_settled(members: list[Member]) -> bool:
    shares = [[(name, one) for name, partitions in member.tasks.items() for one in partitions] for member in members]
    total, distinct = SUBTOPOLOGIES * PARTITIONS, {task for share in shares for task in share}
    return len(distinct) == total and all(len(share) == total // len(members) for share in shares)


def change(members: list[Member], joining: list[Member], leaving: list[Member]) -> float:
    """Lets members join or leave within a second. Returns the seconds until `members` have settled."""
    began = time.monotonic()
    for member in joining + leaving:
        if member in leaving:
            member.leaves = True
            member.woken.set()
        else:
            member.start()
        time.sleep(1 / len(joining + leaving))
    while not is_settled(members):
        if time.monotonic() > began + SETTLE_SECONDS_MAX or not all(member.is_alive() for member in members):
            sys.exit("the group has not settled")
        time.sleep(0.01)
    return time.monotonic() - began


def drift(members: list[Member]) -> None:
    """Spreads the heartbeats over their interval, as in a group that has run for a while."""
    for member in random.sample(members, len(members)):
        time.sleep(HEARTBEAT_SECONDS / len(members))
        member.woken.set()


def one_round(address: str, group: str) -> dict[str, float]:
    members = [Member(address, group, f"member-{number}") for number in range(MEMBERS)]
    seconds = {"start": change(members, members, [])}
    drift(members)
    staying = members[:MEMBERS // 2]
    seconds["shrink"] = change(staying, [], members[MEMBERS // 2:])
    drift(staying)
    new = [Member(address, group, f"new-{number}") for number in range(MEMBERS // 2)]
    seconds["grow"] = change(staying + new, new, [])
    for member in staying + new:
        member.leaves = True
        member.woken.set()
        member.join()
    return seconds


def prepare(address: str) -> None:
    """Creates the topic, and waits until the coordinator serves."""
    connection = Connection(address)
    topic = text(TOPIC) + struct.pack(">ih", PARTITIONS, 1) + array([]) * 2 + b"\0"
    connection.ask(19, 5, array([topic]) + struct.pack(">i?", 60_000, False))
    deadline = time.monotonic() + SETTLE_SECONDS_MAX
    while connection.ask(10, 3, text("any") + b"\0").fixed(">h") and time.monotonic() < deadline:
        time.sleep(0.1)
    connection.close()
    member = Member(address, "warm-up", "only")
    change([member], [member], [])
    member.leaves = True
    member.woken.set()
    member.join()


def measure(server: str, rounds: int) -> dict[str, float]:
    folder = tempfile.mkdtemp(prefix="barnabas-streams-groups-")
    node = Node(folder, 0)
    try:
        node.format(server)
        node.start(server)
        prepare(node.address)
        results = [one_round(node.address, f"group-{number}") for number in range(rounds)]
        return {name: round(statistics.median(result[name] for result in results), 2) for name in results[0]}
    finally:
        node.kill()
        shutil.rmtree(folder)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=5)
    rounds = parser.parse_args().rounds
    results = {}
    for server in ("barnabas", "kafka"):
        results[server] = measure(server, rounds)
        print(json.dumps({"server": server, **results[server]}), flush=True)
    ratios = {name: round(ours / results["kafka"][name], 2) for name, ours in results["barnabas"].items()}
    print(json.dumps({"ratio": ratios}))


if __name__ == "__main__":
    main()
