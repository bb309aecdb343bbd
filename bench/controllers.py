#!/usr/bin/env python3
"""What many partitions cost the controllers: memory, failover and restart of a quorum of three.

    controllers.py                                # Barnabas and Apache Kafka 4.4, 100,000 partitions
    controllers.py --partitions 20000 barnabas

Three controllers run on loopback. This script plays the brokers, so that no partition needs a log. It prints a line of
JSON for each target: the time to create the partitions, the RSS of each process (the active controller first),
`failover` (from kill -9 of the active controller until another has created a topic), and `restart` (the same after all
three were killed and started again).
"""
import argparse
import json
import os
import shutil
import socket
import statistics
import struct
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).resolve().parents[1] / "eng"))

from harness import ports, systems  # noqa: E402
from harness.cluster import Cluster  # noqa: E402
from harness.nodes import CLUSTER_ID, Node, loopback  # noqa: E402
from harness.processes import State  # noqa: E402

BROKERS = {broker: ports.take() for broker in (100, 101, 102)}
FEATURES = {"metadata.version": (7, 33), "kraft.version": (0, 1), "transaction.version": (0, 2),
            "group.version": (0, 1), "eligible.leader.replicas.version": (0, 1), "share.version": (0, 2),
            "streams.version": (0, 1)}


def compact(text: str) -> bytes:
    return bytes([len(text) + 1]) + text.encode()


def call(port: int, api: int, version: int, body: bytes, flexible: bool, timeout: float = 60) -> bytes:
    """One request on a connection of its own; gives the body of the response."""
    header = struct.pack(">hhih", api, version, 7, 1) + b"b" + (b"\0" if flexible else b"")
    with socket.create_connection(("127.0.0.1", port), timeout) as connection:
        frame = header + body
        connection.sendall(struct.pack(">i", len(frame)) + frame)
        size = struct.unpack(">i", take(connection, 4))[0]
        return take(connection, size)[5 if flexible else 4:]


def take(connection: socket.socket, count: int) -> bytes:
    parts = b""
    while len(parts) < count:
        part = connection.recv(count - len(parts))
        if not part:
            raise ConnectionError("closed")
        parts += part
    return parts


class Quorum(Cluster):
    def __init__(self, folder: str) -> None:
        super().__init__(folder, places=[loopback("controller") for _ in range(3)],
                         settings={"listener.security.protocol.map": "CONTROLLER:PLAINTEXT"})
        self.epochs: dict[int, int] = {}
        self.stopping = False
        # A controller that takes over looks whether its brokers still live.
        self.listeners = [socket.create_server(("127.0.0.1", port)) for port in BROKERS.values()]

    def running(self) -> list[Node]:
        return [node for node in self.nodes if node.server.state == State.RUNNING]

    def active(self) -> Node | None:
        for node in self.running():
            try:
                request = b"\x02" + compact("__cluster_metadata") + b"\x02\0\0\0\0\0\0\0"
                body = call(node.controller_port, 55, 0, request, True, 5)
                if struct.unpack_from(">h", body, 2 + 1 + 19 + 1 + 4)[0] == 0:
                    return node
            except (OSError, struct.error):
                pass
        return None

    def create(self, topic: str, partitions: int) -> None:
        """Asks whoever answers until the topic is there."""
        body = (struct.pack(">ih", 1, len(topic)) + topic.encode() + struct.pack(">ihii", partitions, 3, 0, 0)
                + struct.pack(">i?", 60000, False))
        deadline = time.monotonic() + 300
        error = None
        while time.monotonic() < deadline:
            for node in self.running():
                try:
                    answer = call(node.controller_port, 19, 4, body, False)
                    error = struct.unpack_from(">h", answer, 4 + 4 + 2 + len(topic))[0]
                    if error in (0, 36):
                        return
                except (OSError, struct.error) as failure:
                    error = failure
            time.sleep(0.01)
        raise RuntimeError(f"{topic} could not be created: {error}")

    def live(self, broker: int) -> None:
        """Registers a broker and keeps its session."""
        features = b"".join(compact(name) + struct.pack(">hh", *levels) + b"\0" for name, levels in FEATURES.items())
        listener = compact("PLAINTEXT") + compact("127.0.0.1") + struct.pack(">Hh", BROKERS[broker], 0) + b"\0"
        registration = (struct.pack(">i", broker) + compact(CLUSTER_ID) + os.urandom(16) + b"\x02" + listener
                        + bytes([len(FEATURES) + 1]) + features + b"\0\0\x02" + os.urandom(15) + b"\1"
                        + struct.pack(">q", -1) + b"\0")
        while not self.stopping:
            for node in self.running():
                try:
                    if broker not in self.epochs:
                        response = call(node.controller_port, 62, 4, registration, True, 10)
                        _, error, epoch = struct.unpack_from(">ihq", response)
                        if error == 0:
                            self.epochs[broker] = epoch
                    else:
                        beat = struct.pack(">iqq??", broker, self.epochs[broker], 1 << 40, False, False) + b"\0"
                        call(node.controller_port, 63, 1, beat, True, 10)
                except (OSError, struct.error, KeyError):
                    pass
            time.sleep(1 if broker in self.epochs else 0.1)

    def memory(self) -> list[int]:
        active = self.active()
        sizes = {}
        for node in self.running():
            with open(f"/proc/{node.server.pid}/status") as status:
                sizes[node] = next(int(line.split()[1]) // 1024 for line in status if line.startswith("VmRSS"))
        return [sizes.pop(active)] + sorted(sizes.values(), reverse=True) if active else list(sizes.values())

    def close(self, keep_disks: bool = False) -> None:
        self.stopping = True
        super().close(keep_disks)
        for listener in self.listeners:
            listener.close()


def timed(action: Callable[[], None]) -> float:
    began = time.monotonic()
    action()
    return round(time.monotonic() - began, 3)


def measure(name: str, arguments: argparse.Namespace) -> dict[str, object]:
    folder = tempfile.mkdtemp(prefix="controllers-", dir=arguments.work)
    quorum = Quorum(os.path.abspath(folder))
    try:
        quorum.format(systems.for_benchmarks(name))
        quorum.launch()
        for broker in BROKERS:
            threading.Thread(target=quorum.live, args=(broker,), daemon=True).start()
        quorum.create("first", 1)
        idle = quorum.memory()
        count = arguments.partitions // 1000
        created = round(sum(timed(partial(quorum.create, f"topic-{topic}", 1000)) for topic in range(count)), 3)
        time.sleep(5)
        result = {"target": name, "partitions": count * 1000, "create_s": created, "idle_mb": idle,
                  "memory_mb": quorum.memory()}
        failovers = []
        for number in range(arguments.rounds):
            if (active := quorum.active()) is None:
                raise RuntimeError("there is no active controller")
            active.kill()
            failovers.append(timed(partial(quorum.create, f"after-failover-{number}", 1)))
            active.launch()
            time.sleep(arguments.pause)
        result["failover_s"] = statistics.median(failovers)
        quorum.kill()
        quorum.launch()
        result["restart_s"] = timed(lambda: quorum.create("after-restart", 1))
        time.sleep(5)
        result["memory_after_restart_mb"] = quorum.memory()
        return result
    finally:
        quorum.close()
        if arguments.keep:
            print(folder, file=sys.stderr)
        else:
            shutil.rmtree(folder, ignore_errors=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("targets", nargs="*", help="barnabas, kafka (default: both)")
    parser.add_argument("--partitions", type=int, default=100_000)
    parser.add_argument("--rounds", type=int, default=3, help="failovers")
    parser.add_argument("--pause", type=float, default=15, help="seconds for a killed controller to come back")
    parser.add_argument("--work", help="where data goes (default: the temporary folder)")
    parser.add_argument("--keep", action="store_true", help="leave the data and the logs there")
    arguments = parser.parse_args()
    for target in arguments.targets or ["barnabas", "kafka"]:
        print(json.dumps(measure(target, arguments)), flush=True)


if __name__ == "__main__":
    main()
