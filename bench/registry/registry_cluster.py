"""Nodes with a schema registry, and what is measured of them."""

import http.client
import json
import re
import subprocess
import time
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from pathlib import Path

from harness import client, ports, systems
from harness.nodes import Node, Place, loopback
from harness.waiting import Failed, wait_for

SECONDS = 300


class RegistryNode(Node):
    def __init__(self, binary: Path, folder: Path, places: list[Place], number: int, has_registry: bool) -> None:
        self.metrics_port, self.registry_port = ports.take(), ports.take()
        super().__init__(folder / f"node-{number}", places=places, number=number, settings={
            "offsets.topic.replication.factor": len(places),
            "barnabas.metrics.listener": f"127.0.0.1:{self.metrics_port}",
            "barnabas.schema.registry.listener": f"127.0.0.1:{self.registry_port}" if has_registry else None})
        self.binary, self.system = binary, systems.barnabas(binary)
        self._registry = http.client.HTTPConnection("127.0.0.1", self.registry_port, timeout=SECONDS)

    def tool(self, *arguments: str, text: str = "") -> None:
        done = subprocess.run([self.binary, *arguments], input=text, capture_output=True, text=True, timeout=SECONDS,
                              check=False)
        if done.returncode != 0:
            raise Failed(f"{arguments[0]} has failed: {done.stderr}")

    def add_topic(self, name: str, replicas: str, *configs: str) -> None:
        self.tool("topics", "--bootstrap-server", f"127.0.0.1:{self.port}", "--create", "--topic", name,
                  "--replica-assignment", replicas, *(f"--config={config}" for config in configs))
        wait_for(f"the topic {name}", lambda: client.fetch(self.port, name) is not None)

    def register(self, subject: str, schema: str) -> None:
        self._registry.request("POST", f"/subjects/{subject}/versions", json.dumps({"schema": schema}).encode())
        response = self._registry.getresponse()
        if (body := response.read()) and response.status != 200:
            raise Failed(f"{subject} was not registered: {body.decode()}")

    def store(self, schemas: Iterable[tuple[int, str]]) -> None:
        """Writes schemas with their ids to the registry's topic, which is faster than registering them."""
        def line(number: int, schema: str) -> str:
            version = {"subject": f"orders-{number}-value", "version": 1}
            return (json.dumps({"keytype": "SCHEMA", **version, "magic": 1}) + "\t"
                    + json.dumps({**version, "id": number, "schema": schema, "deleted": False}) + "\n")

        self.tool("console-producer", "--bootstrap-server", f"127.0.0.1:{self.port}", "--topic", "_schemas",
                  "--request-timeout-ms", "60000", "--property", "parse.key=true",
                  text="".join(line(*one) for one in schemas))

    def restart(self, registry_path: str | None = None) -> float:
        """The seconds from the start until it is ready, or until its registry has that path."""
        self.stop()
        began = time.perf_counter()
        self.launch()
        self.wait_until_served(registry_path)
        return time.perf_counter() - began

    def wait_until_served(self, registry_path: str | None = None) -> None:
        port, path = (self.registry_port, registry_path) if registry_path else (self.metrics_port, "/ready")
        deadline = time.monotonic() + SECONDS
        while not is_served(port, path):
            self.check_running()
            if time.monotonic() > deadline:
                raise Failed(f"{path} is not served")
            time.sleep(0.005)

    def cpu_of(self, work: Callable[[], None]) -> float:
        """The seconds of CPU time that the node uses meanwhile."""
        clock = (~self.server.pid << 3) | 2  # what clock_getcpuclockid returns on Linux
        before = time.clock_gettime(clock)
        work()
        return time.clock_gettime(clock) - before

    def private_megabytes(self) -> float:
        memory = Path(f"/proc/{self.server.pid}/status").read_text()
        return int(re.findall(r"RssAnon:\s*(\d+)", memory)[0]) * 1024 / 1e6


def is_served(port: int, path: str) -> bool:
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=SECONDS)
    try:
        connection.request("GET", path)
        return connection.getresponse().status == 200
    except ConnectionError:
        return False
    finally:
        connection.close()


def start_cluster(binary: Path, folder: Path, cleanup: ExitStack, size: int,
                  has_registry: bool = True) -> list[RegistryNode]:
    places = [loopback() for _ in range(size)]
    nodes = [RegistryNode(binary, folder, places, number, has_registry) for number in range(1, size + 1)]
    for node in nodes:
        node.format()
        cleanup.callback(node.kill)
        node.launch()
    for node in nodes:
        node.wait_until_served()
    return nodes
