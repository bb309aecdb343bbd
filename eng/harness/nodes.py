"""A node: a configuration and log directories, which Barnabas and Apache Kafka can serve in turn."""

import json
import os
import signal
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from harness import commands, ports, systems
from harness.disks import Disk
from harness.processes import STOP_SECONDS, Server, run, tail
from harness.systems import System
from harness.waiting import Failed

CLUSTER_ID = "aGFybmVzcy1jbHVzdGVyMQ"
# Of the topics that create_topic makes.
PARTITIONS = 12
KRAFT_KEYS = ("process.roles", "node.id", "controller.quorum.voters", "controller.listener.names")

Settings = Mapping[str, object]


class Place(NamedTuple):
    """Where a node listens and stores its logs, and its roles."""

    host: str
    broker: int
    controller: int
    # A prefix for its commands, for example to enter a network namespace.
    enter: tuple[str, ...] = ()
    # Relative to its folder.
    directories: tuple[str, ...] = ("data",)
    roles: tuple[str, ...] = ("broker", "controller")


# By node id. The ids of a sequence start at 1.
Places = Sequence[Place] | Mapping[int, Place]


def loopback(*roles: str) -> Place:
    return Place("127.0.0.1", ports.take(), ports.take(), roles=roles or ("broker", "controller"))


def numbered(places: Places) -> Mapping[int, Place]:
    return places if isinstance(places, Mapping) else dict(enumerate(places, 1))


def write_properties(path: Path, settings: Settings) -> None:
    """Leaves out keys whose value is None."""
    path.write_text("".join(f"{key}={value}\n" for key, value in settings.items() if value is not None))


def usual_settings(nodes: int, rebalance_delay_ms: int) -> Settings:
    replicas, min_isr = min(3, nodes), min(2, nodes)
    return {
        "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
        "default.replication.factor": replicas, "min.insync.replicas": min_isr,
        "offsets.topic.replication.factor": replicas, "offsets.topic.num.partitions": 8,
        "transaction.state.log.replication.factor": replicas, "transaction.state.log.min.isr": min_isr,
        "transaction.state.log.num.partitions": 2,
        "group.initial.rebalance.delay.ms": rebalance_delay_ms, "log.cleaner.backoff.ms": 500}


class Node:
    """Methods take a system, or its name: `barnabas` or `kafka`. Without one they use the last."""

    def __init__(self, folder: str | Path, rebalance_delay_ms: int = 0, places: Places | None = None, number: int = 1,
                 *, settings: Settings | None = None, zookeeper: str = "") -> None:
        """`places` are those of the whole cluster. `settings` replace the usual ones, including the delay.
        `zookeeper` is the connect string for ZooKeeper mode."""
        places = numbered(places or [loopback()])
        folder = os.path.abspath(folder)
        self.number, self.place, self.folder = number, places[number], str(folder)
        self.enter, self.port, self.controller_port = self.place.enter, self.place.broker, self.place.controller
        self.address = f"{self.place.host}:{self.port if 'broker' in self.place.roles else self.controller_port}"
        self.directories = [os.path.join(folder, name) for name in self.place.directories]
        self.data = self.directories[0]
        self.properties = os.path.join(folder, "server.properties")
        self.server = Server(Path(folder))
        self.system: System | str = "barnabas"
        # The name of the system at each start.
        self.served: list[str] = []
        self.kafka_environment: Mapping[str, str] = {}
        self.disks: Mapping[str, Disk] = {}
        # The nodes of its cluster, once that has been started.
        self.peers: Sequence[Node] = ()
        settings = usual_settings(len(places), rebalance_delay_ms) if settings is None else settings
        write_properties(Path(self.properties), {
            **self._topology(places, zookeeper), "log.dirs": ",".join(self.directories), **settings})

    def configure(self, changes: Settings) -> None:
        """Changes server.properties for the next start. None removes a key."""
        path = Path(self.properties)
        lines = (line.partition("=") for line in path.read_text().splitlines())
        write_properties(path, {**{key: value for key, _, value in lines}, **changes})

    def environment(self, system: str) -> Mapping[str, str]:
        return {**commands.environment(system), **(self.kafka_environment if system == "kafka" else {})}

    def format(self, system: System | str | None = None, *options: str, cluster_id: str = CLUSTER_ID) -> None:
        system = self._choose(system)
        run([*system.storage_tool, "format", "-t", cluster_id, "-c", self.properties, *options],
            self.log_path("format"), self.environment(system.name))

    def launch(self, system: System | str | None = None) -> None:
        """Starts the process without waiting. Each start has its own log."""
        system = self._choose(system)
        self.served.append(system.name)
        self.server.command = (*self.enter, *system.server, self.properties)
        self.server.environment = self.environment(system.name)
        self.server.log = Path(self.log_path(f"{len(self.served):02d}-{system.name}"))
        self.server.start()

    def start(self, system: System | str | None = None) -> float:
        """Returns the seconds until it serves."""
        began = time.monotonic()
        self.launch(system)
        self.wait_to_serve()
        return time.monotonic() - began

    def wait_to_serve(self, seconds: float = 180) -> None:
        """Until it lists itself as a broker."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            for node in (self, *self.peers):
                node.check_running()
            if (metadata := self.metadata()) and any(broker["id"] == self.number for broker in metadata["brokers"]):
                return
            time.sleep(0.1)
        raise Failed(f"{self.served[-1]} does not serve after {seconds} s; {tail(self.server.log)}")

    def check_running(self) -> None:
        """Every wait calls this, so that it ends as soon as a server has exited by itself."""
        self.server.check_not_exited()

    def stop(self) -> None:
        """The shutdown must be clean."""
        code = self.server.terminate()
        if code is None:
            raise Failed(f"{self.served[-1]} does not end within {STOP_SECONDS} s of SIGTERM")
        if code not in (0, 128 + signal.SIGTERM, -signal.SIGTERM):
            raise Failed(f"{self.served[-1]} ended with {code} on SIGTERM")

    def kill(self) -> None:
        self.server.kill()

    def metadata(self) -> dict[str, Any] | None:
        """The cluster as this node describes it to kcat. None if it does not respond."""
        done = subprocess.run([*self.enter, "kcat", "-L", "-J", "-b", self.address, "-m", "2"],
                              capture_output=True, check=False)
        return dict(json.loads(done.stdout)) if done.returncode == 0 else None

    def create_topic(self, topic: str, *configs: str) -> None:
        """`configs`: KEY=VALUE."""
        options = (word for config in configs for word in ("--config", config))
        run([*self.enter, *commands.barnabas(), "topics", "--bootstrap-server", self.address, "--create",
             "--topic", topic, "--partitions", str(PARTITIONS), *options],
            self.log_path(f"create-{topic}"), watch=self.check_running)

    def size(self, topic: str) -> int:
        """The bytes in the segments of a topic."""
        return sum(path.stat().st_size for path in Path(self.data).glob("*/*.log")
                   if path.parent.name.rpartition("-")[0] == topic)

    def server_log(self) -> str:
        return str(self.server.log)

    def log_path(self, name: str) -> str:
        return os.path.join(self.folder, f"{name}.log")

    def _choose(self, system: System | str | None) -> System:
        self.system = system or self.system
        return systems.named(self.system) if isinstance(self.system, str) else self.system

    def _topology(self, places: Mapping[int, Place], zookeeper: str) -> Settings:
        listeners = {"broker": f"PLAINTEXT://{self.place.host}:{self.port}",
                     "controller": f"CONTROLLER://{self.place.host}:{self.controller_port}"}
        if zookeeper:
            return {"broker.id": self.number, "listeners": listeners["broker"], "zookeeper.connect": zookeeper}
        voters = (f"{number}@{place.host}:{place.controller}" for number, place in places.items()
                  if "controller" in place.roles)
        return {"node.id": self.number, "process.roles": ",".join(self.place.roles),
                "listeners": ",".join(listeners[role] for role in self.place.roles),
                "controller.listener.names": "CONTROLLER", "controller.quorum.voters": ",".join(voters)}
