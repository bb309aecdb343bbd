#!/usr/bin/env python3
"""The latency of a client that has logged in, while another process tries wrong passwords as fast as it can.

That process keeps --connections logins going at once, on new connections without TLS. Stands on the kit of the
side-by-side comparison (--kit), and needs the binary from ./build. Loopback only.
"""

import base64
import collections
import functools
import multiprocessing
import os
import selectors
import signal
import socket
import struct
import sys
import tempfile
import time
from collections.abc import Iterator
from multiprocessing.connection import Connection
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from side_by_side import in_order, load_targets, parser, say  # type: ignore[import]  # noqa: E402
from tls_compare import table  # noqa: E402
from tls_load import Client, frame, require_no_error, text  # noqa: E402
from warm_up import Processes, describe, warm_up  # type: ignore[import]  # noqa: E402

MECHANISMS = ("PLAIN", "SCRAM-SHA-256")
# The SASL listener follows the port of the controller.
PORT_OFFSET = 2
PACKAGE = "org.apache.kafka.common.security"


def add_listener(properties: dict[str, str], port: int) -> None:
    listeners = f"PLAINTEXT://127.0.0.1:{{port}},SASL://127.0.0.1:{port}"
    properties.update({
        "listeners": listeners + ",CONTROLLER://127.0.0.1:{controller_port}",
        "advertised.listeners": listeners,
        "listener.security.protocol.map": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT",
        "sasl.enabled.mechanisms": ",".join(MECHANISMS),
        "listener.name.sasl.plain.sasl.jaas.config": f"{PACKAGE}.plain.PlainLoginModule required user_alice=right;",
        "listener.name.sasl.scram-sha-256.sasl.jaas.config": f"{PACKAGE}.scram.ScramLoginModule required;",
    })


def add_scram_user(port: int) -> None:
    """AlterUserScramCredentials, whose header and arrays are flexible. Nobody knows the password."""
    upsertion = b"\6alice\1" + struct.pack(">i", 4096) + b"\5salt\x21" + os.urandom(32) + b"\0"
    client = Client(port, None)
    require_no_error(client.ask(frame(51, 0, b"\0\1\2" + upsertion + b"\0")), 12)
    client.close()


def authenticate(message: bytes) -> bytes:
    return frame(36, 1, struct.pack(">i", len(message)) + message)


def guess(connection: socket.socket, mechanism: str) -> Iterator[None]:
    """One login. Yields while it waits for a response, which arrives whole on loopback."""
    connection.sendall(frame(17, 1, text(mechanism)))
    yield
    connection.recv(4096)
    if mechanism == "PLAIN":
        connection.sendall(authenticate(b"\0alice\0wrong"))
    else:
        connection.sendall(authenticate(b"n,,n=alice,r=guess"))
        yield
        nonce = connection.recv(4096).partition(b"r=guess")[2].partition(b",")[0]
        connection.sendall(authenticate(b"c=biws,r=guess" + nonce + b",p=" + base64.b64encode(bytes(32))))
    yield
    if connection.recv(4096)[8:10] != struct.pack(">h", 58):
        raise ConnectionError("a wrong password was not answered with SASL_AUTHENTICATION_FAILED")


def flood(port: int, mechanism: str, connections: int, pipe: Connection) -> None:
    """Says when all connections are open, runs until it is told to stop, and sends the number of refused logins."""
    # The healthy client and the broker compete with each other, not with this process.
    os.nice(19)
    selector = selectors.DefaultSelector()

    def begin() -> None:
        connection = socket.create_connection(("127.0.0.1", port), timeout=60)
        login = guess(connection, mechanism)
        next(login)
        selector.register(connection, selectors.EVENT_READ, (connection, login))

    for _ in range(connections):
        begin()
    pipe.send(None)
    refused = 0
    while not pipe.poll():
        for key, _ in selector.select(0.1):
            connection, login = key.data
            if next(login, "ended"):
                refused += 1
                selector.unregister(connection)
                connection.close()
                begin()
    pipe.send(refused)


def measure(broker: Processes, port: int, connections: int, seconds: float) -> dict[str, float]:
    healthy = Client(port, None)
    require_no_error(healthy.ask(frame(17, 1, text("PLAIN"))), 0)
    require_no_error(healthy.ask(authenticate(b"\0alice\0right")), 0)
    usual = healthy.p99_ms("ready", seconds)
    figures = {"p99 of a produce: ms": usual}
    for mechanism in MECHANISMS:
        ours, theirs = multiprocessing.Pipe()
        process = multiprocessing.Process(target=flood, args=(port, mechanism, connections, theirs), daemon=True)
        process.start()
        theirs.close()
        ours.recv()
        began, cpu = time.monotonic(), broker.cpu_seconds()
        beside = healthy.p99_ms("ready", seconds)
        ours.send(None)
        refused = ours.recv()
        figures |= {
            f"{mechanism}: refused logins a second": refused / (time.monotonic() - began),
            f"{mechanism}: p99 beside them: ms": beside,
            f"{mechanism}: p99 beside them: times the usual": beside / usual,
            f"{mechanism}: cores of the broker": (broker.cpu_seconds() - cpu) / (time.monotonic() - began),
        }
        process.join()
    healthy.close()
    return figures


def main() -> None:
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit(143))
    options = parser(__doc__)
    options.add_argument("--rounds", type=int, default=5)
    options.add_argument("--connections", type=int, default=800)
    options.add_argument("--small", action="store_true", help="one short round, without a warm-up")
    arguments = options.parse_args()
    sys.path.insert(0, arguments.kit)
    from kit.target import Broker  # type: ignore[import]
    from kit.tools import Tools  # type: ignore[import]

    results: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    brokers: list[Any] = []

    def cycle(processes: Processes, port: int) -> dict[str, float]:
        return measure(processes, port, arguments.connections, 1 if arguments.small else 4)

    with tempfile.TemporaryDirectory(prefix="barnabas-bench-") as work:
        tools = Tools(arguments.kit, os.path.join(work, "build"), "")
        tools.compile()
        try:
            for target in load_targets(arguments):
                port = target.controller_port + PORT_OFFSET
                add_listener(target.properties, port)
                brokers.append(broker := Broker(target, os.path.join(work, target.name), tools))
                broker.format()
                broker.start()
                add_scram_user(broker.port)
                if not arguments.small:
                    shares = warm_up(broker.tree, functools.partial(cycle, broker.tree, port), 120)
                    say(f"{target.name}: {describe(shares)}")
            for number in range(1 if arguments.small else arguments.rounds):
                for broker in in_order(brokers, number):
                    for figure, value in cycle(broker.tree, broker.target.controller_port + PORT_OFFSET).items():
                        results[figure][broker.target.name].append(value)
                say(f"round {number + 1} is done")
        finally:
            for broker in brokers:
                broker.discard()
    print(table(results, [broker.target.name for broker in brokers]))


if __name__ == "__main__":
    main()
