"""A real ZooKeeper ensemble on loopback, without its admin server. Tests read and write it with kazoo."""

import contextlib
import json
import logging
import os
import socket
import warnings
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from harness.commands import kafka_launcher
from harness.ports import free_ports
from harness.processes import Server, State
from harness.waiting import Failed, wait_until

MAIN_CLASS = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
DEBIAN_JAR = "/usr/share/java/zookeeper.jar"
JAVA_OPTIONS = ["-Xmx256M", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dzookeeper.jmx.log4j.disable=true"]

CONFIGURATION = """\
dataDir={data}
clientPortAddress=127.0.0.1
clientPort={port}
admin.enableServer=false
4lw.commands.whitelist=srvr
tickTime=1000
initLimit=30
syncLimit=10
maxSessionTimeout=60000
maxClientCnxns=0
preAllocSize=1024
"""


def kafka_libraries() -> Path | None:
    """The folder with the jars of Apache Kafka 3.9.2, or None."""
    launcher = kafka_launcher()
    folder = launcher.with_name("libs-3.9.2") if launcher else None
    return folder if folder and os.path.isdir(folder) else None


def java_options() -> list[str] | None:
    """Where ZooKeeper is: beside Apache Kafka 3.9.2, else in Debian's package. None if it is in neither."""
    if folder := kafka_libraries():
        return [f"-Dlog4j.configuration=file:{folder}/../log4j.properties", "-Dlog.level=INFO", "-cp", f"{folder}/*"]
    return ["-cp", f"{DEBIAN_JAR}:/usr/share/java/slf4j-simple.jar"] if os.path.exists(DEBIAN_JAR) else None


class Member(Server):
    def __init__(self, folder: Path, number: int, port: int, servers: str) -> None:
        super().__init__(folder)
        self.number, self.port, self.java_options = number, port, [*JAVA_OPTIONS]
        self.data, self.configuration = folder / "data", folder / "zoo.cfg"
        self.data.mkdir(exist_ok=True)
        (self.data / "myid").write_text(f"{number}\n")
        self.configuration.write_text(CONFIGURATION.format(data=self.data, port=port) + servers)

    def configure(self, settings: Mapping[str, object], *java_properties: str) -> None:
        """Adds lines to zoo.cfg and system properties to the JVM, for the next start."""
        with open(self.configuration, "a", encoding="utf-8") as file:
            file.writelines(f"{key}={value}\n" for key, value in settings.items())
        self.java_options += [f"-D{text}" for text in java_properties]

    def start(self) -> None:
        if (libraries := java_options()) is None:
            raise Failed("ZooKeeper is neither beside Apache Kafka nor in Debian's package libzookeeper-java")
        self.command = ("java", *self.java_options, *libraries, MAIN_CLASS, str(self.configuration))
        super().start()

    def mode(self) -> str | None:
        """leader, follower or standalone; None while it does not serve."""
        try:
            with socket.create_connection(("127.0.0.1", self.port), timeout=5) as connection:
                connection.sendall(b"srvr")
                lines = connection.makefile().read().splitlines()
        except OSError:
            return None
        return next((line.removeprefix("Mode: ") for line in lines if line.startswith("Mode: ")), None)

    def wait_to_serve(self) -> None:
        wait_until(lambda: self.process.poll() is not None or self.mode(), f"ZooKeeper, see {self.log}")
        self.check_not_exited()


class Ensemble:
    """Paths are relative to the chroot."""

    def __init__(self, folder: str | Path, size: int = 1, chroot: str = "/kafka") -> None:
        ports = free_ports(3 * size)
        servers = "".join(f"server.{index + 1}=127.0.0.1:{ports[size + index]}:{ports[2 * size + index]}\n"
                          for index in range(size)) if size > 1 else ""
        self.members = [Member(Path(folder, f"zookeeper-{index + 1}").absolute(), index + 1, ports[index], servers)
                        for index in range(size)]
        self.connect = ",".join(f"127.0.0.1:{member.port}" for member in self.members) + chroot

    def start(self) -> None:
        """Starts the members that do not run, and waits until all serve."""
        for member in self.members:
            if member.state in (State.STOPPED, State.EXITED):
                member.start()
        for member in self.members:
            member.wait_to_serve()

    def kill(self) -> None:
        for member in self.members:
            member.kill()

    def leader(self) -> Member | None:
        return next((member for member in self.members if member.mode() in ("leader", "standalone")), None)

    @contextlib.contextmanager
    def client(self) -> Iterator[Any]:
        """A KazooClient with a session of its own, which sees all earlier writes."""
        from kazoo.client import KazooClient  # type: ignore[import]
        logging.getLogger("kazoo").setLevel(logging.CRITICAL)
        warnings.filterwarnings("ignore", "No chroot path exists")
        client = KazooClient(self.connect, timeout=30)
        client.start(timeout=60)
        try:
            client.sync("/")
            yield client
        finally:
            client.stop()
            client.close()

    def get(self, path: str) -> Any:  # noqa: ANN401
        """The JSON in a znode; None if it is missing or empty."""
        from kazoo.exceptions import NoNodeError  # type: ignore[import]
        with self.client() as client, contextlib.suppress(NoNodeError):
            return json.loads(client.get(path)[0] or "null")
        return None

    def children(self, path: str) -> list[str]:
        with self.client() as client:
            return sorted(client.get_children(path)) if client.exists(path) else []

    def delete(self, path: str) -> None:
        with self.client() as client:
            client.delete(path, recursive=True)
