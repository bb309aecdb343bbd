#!/usr/bin/env python3
"""The cost of TLS in several brokers, in alternating rounds: CPU per GB, handshakes, memory, and stalled handshakes.

Each broker has a plain-text listener and two with TLS 1.3, one with a key on P-256 and one with RSA-2048. All use
the same cipher suite; the key exchange is on P-256. Needs the benchmark kit (--kit). Loopback only.
"""

import collections
import itertools
import os
import resource
import signal
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from side_by_side import in_order, load_targets, parser, say  # type: ignore[import]  # noqa: E402
from tls_load import Client, client_hello, stall  # noqa: E402
from warm_up import describe, warm_up  # type: ignore[import]  # noqa: E402

KEYS = {"P-256": ("ec", "-pkeyopt", "ec_paramgen_curve:P-256"), "RSA-2048": ("rsa:2048",)}
Figures = dict[str, float]
# The kit has no annotations.
KitTarget = Any
KitBroker = Any


def make_keys(folder: str) -> ssl.SSLContext:
    """Returns a client's context that trusts them."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    # The cost of a handshake depends on the group of its key exchange, which systems choose differently.
    context.set_ecdh_curve("prime256v1")
    for name, key in KEYS.items():
        path = os.path.join(folder, f"{name}.pem")
        pem = subprocess.run(
            ["openssl", "req", "-x509", "-newkey", *key, "-nodes", "-subj", f"/CN={name}", "-keyout", "-",
             "-addext", "subjectAltName=DNS:localhost"], capture_output=True, check=True).stdout
        with open(path, "wb") as file:
            file.write(pem)
        context.load_verify_locations(path)
    return context


def add_listeners(target: KitTarget, folder: str, cipher: str) -> dict[str, int]:
    """Returns the port for each key."""
    ports = {name: target.controller_port + 2 + number for number, name in enumerate(KEYS)}
    listeners = "PLAINTEXT://127.0.0.1:{port}" + "".join(f",T{port}://127.0.0.1:{port}" for port in ports.values())
    target.properties.update({
        "listeners": listeners + ",CONTROLLER://127.0.0.1:{controller_port}",
        "advertised.listeners": listeners,
        "listener.security.protocol.map":
            "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT" + "".join(f",T{port}:SSL" for port in ports.values()),
        "ssl.keystore.type": "PEM",
        "ssl.cipher.suites": cipher,
        **{f"listener.name.t{port}.ssl.keystore.location": f"{folder}/{name}.pem" for name, port in ports.items()},
    })
    return ports


class Subject:
    """A running broker and the scenarios."""

    def __init__(self, broker: KitBroker, ports: dict[str, int], context: ssl.SSLContext, scale: float) -> None:
        self.broker, self.ports, self.context, self.scale = broker, ports, context, scale
        self.topics = (f"load-{number}" for number in itertools.count())

    def connect(self, key: str = "P-256") -> Client:
        return Client(self.ports[key], self.context)

    def cipher(self) -> str:
        with self.connect().socket as connection:
            chosen = connection.cipher() if isinstance(connection, ssl.SSLSocket) else None
            return chosen[0] if chosen else "no cipher"

    def cpu_per(self, work: Callable[..., float], *arguments: object) -> float:
        """CPU seconds of the broker for each unit that `work` returns."""
        before: float = self.broker.tree.cpu_seconds()
        units = work(*arguments)
        after: float = self.broker.tree.cpu_seconds()
        return (after - before) / units

    def traffic(self) -> Figures:
        figures = {}
        for records, name in itertools.product((16, 256), ("TLS", "plain")):
            client = self.connect() if name == "TLS" else Client(self.broker.port, None)
            topic = next(self.topics)
            # Writes one record.
            self.broker.tools.kload("probe", self.broker.address, topic=topic, partitions=1, create=True, timeout=60)
            batches = int(self.scale * 500_000 / records)
            for verb, work in (("produce", client.produce), ("fetch", client.fetch)):
                figures[f"{verb}, batches of {records} KiB, {name}: CPU s per GB"] = \
                    1e9 * self.cpu_per(work, topic, records, batches)
            client.delete(topic)
            client.close()
        return figures

    def handshakes(self) -> Figures:
        def connect_many(key: str) -> int:
            count = int(self.scale * 1000)
            for _ in range(count):
                self.connect(key).close()
            return count

        return {f"handshakes per CPU second, {key}": 1 / self.cpu_per(connect_many, key) for key in KEYS}

    def idle(self) -> Figures:
        before = self.broker.tree.memory_mb()
        clients = [self.connect() for _ in range(int(self.scale * 4000))]
        time.sleep(1)
        after = self.broker.tree.memory_mb()
        for client in clients:
            client.close()
        return {"kB for each idle TLS connection": 1000 * (after - before) / len(clients)}

    def stalled(self) -> Figures:
        healthy = self.connect()
        usual = healthy.p99_ms("ready", 3 * self.scale)
        hello = client_hello(self.context)
        connections = [stall(self.ports["P-256"], hello) for _ in range(int(self.scale * 5000))]
        beside = healthy.p99_ms("ready", 3 * self.scale)
        for connection in connections:
            connection.close()
        healthy.close()
        return {"p99 of a produce: ms": usual, f"p99 beside {len(connections)} stalled handshakes: ms": beside,
                "p99 beside stalled handshakes: times the usual": beside / usual}

    def cycle(self) -> Figures:
        return self.traffic() | self.handshakes()


def table(results: dict[str, dict[str, list[float]]], names: list[str]) -> str:
    rows = [["median", *names, *(f"{name} : {names[0]}" for name in names[1:])]]
    rows.append(["---"] * len(rows[0]))
    for figure, values in results.items():
        ratios = [[own / base for own, base in zip(values[name], values[names[0]], strict=True) if base]
                  for name in names[1:]]
        rows.append([figure, *(f"{statistics.median(values[name]):.4g}" for name in names),
                     *(f"{statistics.median(one):.2f}" if one else "" for one in ratios)])
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit(143))
    options = parser(__doc__)
    options.add_argument("--rounds", type=int, default=5)
    options.add_argument("--small", action="store_true", help="one round of a tenth of the size, without a warm-up")
    options.add_argument("--cipher", default="TLS_AES_128_GCM_SHA256", help="of TLS 1.3 (default %(default)s)")
    options.add_argument("--warm-up", type=float, default=600, metavar="SECONDS", help="the longest warm-up")
    options.add_argument("--traffic", action="store_true", help="only the CPU per GB")
    arguments = options.parse_args()
    sys.path.insert(0, arguments.kit)
    from kit.target import Broker  # type: ignore[import]
    from kit.tools import Tools  # type: ignore[import]

    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    results: dict[str, dict[str, list[float]]] = collections.defaultdict(lambda: collections.defaultdict(list))
    subjects: list[Subject] = []

    def note(subject: Subject, figures: Figures) -> None:
        for figure, value in figures.items():
            results[figure][subject.broker.target.name].append(value)

    with tempfile.TemporaryDirectory(prefix="barnabas-bench-") as work:
        tools = Tools(arguments.kit, os.path.join(work, "build"), "")
        tools.compile()
        context = make_keys(work)
        try:
            for target in load_targets(arguments):
                ports = add_listeners(target, work, arguments.cipher)
                broker = Broker(target, os.path.join(work, target.name), tools)
                subjects.append(subject := Subject(broker, ports, context, 0.1 if arguments.small else 1))
                broker.format()
                broker.start()
                if (cipher := subject.cipher()) != arguments.cipher:
                    raise SystemExit(f"{target.name} uses {cipher}")
                if not arguments.traffic:
                    # Once, and first: later the process has memory that it can use again.
                    note(subject, subject.idle())
                cycle = subject.traffic if arguments.traffic else subject.cycle
                warmth = "NOT WARM" if arguments.small else describe(warm_up(broker.tree, cycle, arguments.warm_up))
                print(f"{target.name}: {cipher}, {warmth}\n", flush=True)
            for number in range(1 if arguments.small else arguments.rounds):
                for subject in in_order(subjects, number):
                    note(subject, subject.traffic() if arguments.traffic else subject.cycle() | subject.stalled())
                say(f"round {number + 1} is done")
        finally:
            for subject in subjects:
                subject.broker.discard()
    print(table(results, [subject.broker.target.name for subject in subjects]))


if __name__ == "__main__":
    main()
