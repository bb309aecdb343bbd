#!/usr/bin/env python3
"""`barnabas start --secure --nodes 3`: who gets in, who may ping, and what the log and the debug bundle reveal.

The last line is: N passed, N failed, N skipped.
"""

import gzip
import http.client
import json
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
from collections.abc import Callable
from contextlib import closing, suppress
from pathlib import Path

sys.dont_write_bytecode = True
ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "eng"))

from harness import ports
from harness.commands import barnabas
from harness.processes import Server
from harness.tally import Tally
from harness.waiting import wait_until

NODES = 3
SECONDS = 180
PASSWORD = "correct-horse"
MISPLACED = "typed-into-the-name-field"
SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE, DESCRIBE_CLUSTER = 17, 18, 36, 60
CLUSTER_AUTHORIZATION_FAILED = 31
# Both begin with the header's empty tags. The first has tag 10002, the second has broker 1 in tag 10100.
CONTROLLER_PING = (API_VERSIONS, 3, bytes.fromhex("00 0261 0231 01 924e 01 01"))
WITNESS_PING = (DESCRIBE_CLUSTER, 0, bytes.fromhex("00 00 01 f44e 04 00000001"))


def ask(link: ssl.SSLSocket, api: int, version: int, body: bytes) -> bytes:
    """The response after its correlation id; empty if the node closes the connection."""
    with suppress(ConnectionError, ssl.SSLError), link.makefile("rb") as response:
        link.sendall(struct.pack(">ihhih", 10 + len(body), api, version, 1, -1) + body)
        return response.read(int.from_bytes(response.read(4), "big"))[4:]
    return b""


class SecureCluster(Server):
    """Besides `admin`, it has the PLAIN user `guest` without rights."""

    def __init__(self, folder: Path) -> None:
        self.data = folder / "data"
        first = ports.take(2 * NODES)
        self.ports = range(first, first + 2 * NODES, 2)
        options = f"--secure --nodes {NODES} --port {first} --schema-registry-port 0"
        super().__init__(folder, (*barnabas(), "start", *options.split(), "--data", str(self.data)))

    def until(self, condition: Callable[[], bool], what: str) -> None:
        wait_until(lambda: self.check_not_exited() or condition(), what, SECONDS)

    def output(self) -> str:
        return self.log.read_text(errors="replace")

    def is_ready(self) -> bool:
        return all(f"Node {number} is ready" in self.output() for number in range(1, NODES + 1))

    def password(self) -> str:
        return (self.data / "kcat.conf").read_text().partition("sasl.password=")[2].split()[0]

    def tool(self, *arguments: str, text: str = "") -> str:
        target = ("--bootstrap-server", f"localhost:{self.ports[0]}", "--command-config", "data/client.properties")
        done = subprocess.run([*barnabas(), *arguments, *target], input=text, cwd=self.folder, capture_output=True,
                              text=True, check=False, timeout=SECONDS)
        assert done.returncode == 0, f"{arguments[0]}: {done.stdout}{done.stderr}"
        return done.stdout

    def connect(self, port: int) -> ssl.SSLSocket:
        context = ssl.create_default_context(cafile=self.data / "ca.pem")
        return context.wrap_socket(socket.create_connection(("127.0.0.1", port), SECONDS), server_hostname="localhost")

    def ping_as(self, port: int, user: str, password: str) -> int | None:
        """The error code; None if the node closes the connection."""
        login = f"\0{user}\0{password}".encode()
        with self.connect(port) as link:
            ask(link, SASL_HANDSHAKE, 1, b"\0\5PLAIN")
            ask(link, SASL_AUTHENTICATE, 0, struct.pack(">i", len(login)) + login)
            response = ask(link, *WITNESS_PING)
        return int.from_bytes(response[5:7], "big") if response else None

    def console_login(self, user: str, password: str) -> int:
        """The HTTP status."""
        with closing(http.client.HTTPConnection("127.0.0.1", self.ports[0] + ports.METRICS_DISTANCE, SECONDS)) as link:
            link.request("GET", "/api/session")
            session = link.getresponse()
            link.request("POST", "/api/login", json.dumps({"username": user, "password": password}), {
                "Content-Type": "application/json",
                "Cookie": session.getheader("Set-Cookie", "").split(";")[0],
                "X-CSRF-Token": json.load(session).get("csrfToken") or "",
            })
            return link.getresponse().status


def start(cluster: SecureCluster) -> str:
    cluster.start()
    cluster.until(cluster.is_ready, "the first start")
    cluster.tool("topics", "--create", "--topic", "t", "--replica-assignment", "1:2:3",
                 "--config", f"min.insync.replicas={NODES}")
    cluster.tool("console-producer", "--topic", "t", text="kept\n")
    assert cluster.stop(), f"no clean shutdown; see {cluster.log}"
    users = cluster.data / "jaas.conf"
    users.write_text(users.read_text().replace("user_admin=", f'user_guest="{PASSWORD}" user_admin='))
    cluster.log = cluster.folder / "restart.log"
    cluster.start()
    cluster.until(cluster.is_ready, "the second start")
    read = cluster.tool("console-consumer", "--topic", "t", "--partition", "0", "--offset", "0", "--max-messages", "1")
    assert read == "kept\n", read
    return "a record is replicated to all nodes, and read after a restart"


def pings(cluster: SecureCluster) -> str:
    for port in cluster.ports:
        with cluster.connect(port + 1) as link:
            assert not ask(link, *CONTROLLER_PING), "a controller responds without a certificate"
        with cluster.connect(port) as link:
            assert ask(link, *CONTROLLER_PING).startswith(b"\0\0\1"), "the response to a ping is not empty"
            assert not ask(link, *WITNESS_PING), "a broker responds without a login"
        logins = (("admin", "wrong"), ("guest", PASSWORD), ("admin", cluster.password()))
        codes = [cluster.ping_as(port, *login) for login in logins]
        assert codes == [None, CLUSTER_AUTHORIZATION_FAILED, 0], codes
    return "each node requires a certificate, or a login with ClusterAction"


def reserved_names(cluster: SecureCluster) -> str:
    for user in ("node", "CN=node", "app"):
        cluster.tool("configs", "--alter", "--user", user, "--add-config", f"SCRAM-SHA-512=[password={PASSWORD}]")
    cluster.until(lambda: cluster.console_login("app", PASSWORD) == 200, "the login of a SCRAM user")
    statuses = [cluster.console_login(user, PASSWORD) for user in ("node", "CN=node")]
    assert statuses == [401, 401], statuses
    return "no SCRAM user logs in under the names of the nodes"


def secrets(cluster: SecureCluster) -> str:
    assert cluster.console_login(MISPLACED, PASSWORD) == 401, "an unknown user is not refused"
    assert cluster.console_login("admin", cluster.password()) == 200, "admin is refused"
    cluster.until(lambda: "logged in with PLAIN" in cluster.output(), "the login in the log")
    cluster.tool("debug", "bundle", "--file", "bundle.tar.gz", "--log", str(cluster.log),
                 "--metrics", f"http://127.0.0.1:{cluster.ports[0] + ports.METRICS_DISTANCE}/metrics")
    bundle = gzip.decompress((cluster.folder / "bundle.tar.gz").read_bytes()).decode(errors="replace")
    assert "logged in with PLAIN" in bundle, "the bundle lacks the log"
    for secret in (MISPLACED, PASSWORD, cluster.password()):
        assert secret not in cluster.output() + bundle, f"the log or the bundle contains {secret}"
    return "the log and the debug bundle have no password, and no unknown name"


def stored_trust(cluster: SecureCluster) -> str:
    def check() -> subprocess.CompletedProcess[str]:
        command = [*barnabas(), "storage", "info", "--config", cluster.data / "node1" / "server.properties"]
        return subprocess.run(command, capture_output=True, text=True, check=False, timeout=SECONDS)

    store, authority = cluster.folder / "trust.pem", (cluster.data / "ca.pem").read_text().strip()
    store.write_text(f"{authority}\n{authority}\n")
    cluster.tool("configs", "--alter", "--broker", "1",
                 "--add-config", f"listener.name.controller.ssl.truststore.location={store}")
    cluster.until(lambda: "trusts 2 certificates" in cluster.output(), "the dynamic trust store")
    assert cluster.stop(), f"no clean shutdown; see {cluster.log}"
    assert (usable := check()).returncode == 0, usable
    store.write_text(f"{(cluster.data / 'node.pem').read_text()} {authority}".replace("\n", " "))
    assert "skipped, as in Apache Kafka: 'CN=node'" in (partial := check()).stdout and partial.returncode == 1, partial
    store.write_text(authority[:100])
    assert "would trust no certificate" in (unusable := check()).stdout and unusable.returncode == 1, unusable
    return "`storage info` reports a dynamic trust store that the next start could not use"


def main() -> int:
    tally = Tally(tempfile.mkdtemp(prefix="barnabas-secure-"))
    cluster = SecureCluster(Path(tally.folder))
    try:
        # Repeated failures of one address are not logged, so the secrets come before the other failed logins.
        for leg in (start, secrets, pings, reserved_names, stored_trust):
            tally.leg(leg.__name__, lambda leg=leg: leg(cluster))
            if tally.failed:
                break
    finally:
        cluster.stop()
    return tally.finish()


if __name__ == "__main__":
    sys.exit(main())
