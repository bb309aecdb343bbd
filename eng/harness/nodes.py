"""Server processes of either system, and clusters of them."""

import signal
import subprocess
from enum import Enum
from pathlib import Path

from harness import ports, systems
from harness.disks import mount_disks
from harness.waiting import Failed

CLUSTER_ID = "aGFybmVzcy1jbHVzdGVyMQ"
BROKERS = (1, 2, 3)
CONTROLLER = 9
DATA_DISKS = ("a", "b")
METADATA_DISK = "meta"
STOP_SECONDS = 60


class Layout(Enum):
    COMBINED = "combined"  # KRaft; each broker is also a controller
    SEPARATE = "separate"  # KRaft; node 9 is the only controller
    ZOOKEEPER = "zookeeper"


class State(Enum):
    STOPPED = "stopped"
    RUNNING = "running"
    FROZEN = "frozen"
    EXITED = "exited"  # by itself


class Server:
    def __init__(self, folder: Path, command: tuple[str, ...]) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.folder, self.command, self.log = folder, command, folder / "server.log"
        self._process: subprocess.Popen[bytes] | None = None
        self._state = State.STOPPED

    @property
    def state(self) -> State:
        return State.EXITED if self._process and self._process.poll() is not None else self._state

    @property
    def pid(self) -> int:
        if self._process is None:
            raise Failed(f"the server in {self.folder} is stopped")
        return self._process.pid

    def start(self) -> None:
        self.kill()
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                             cwd=self.folder)
        self._state = State.RUNNING

    def stop(self) -> bool:
        """SIGTERM, then SIGKILL, like a service manager. Returns whether the shutdown was clean."""
        try:
            if self._process is None or self.state != State.RUNNING:
                return False
            self._process.terminate()
            return self._process.wait(STOP_SECONDS) in (0, 128 + signal.SIGTERM)
        except subprocess.TimeoutExpired:
            return False
        finally:
            self.kill()

    def kill(self) -> None:
        if process := self._process:
            process.kill()
            process.wait()
        self._process, self._state = None, State.STOPPED

    def freeze(self) -> None:
        self._signal(signal.SIGSTOP, State.FROZEN)

    def thaw(self) -> None:
        self._signal(signal.SIGCONT, State.RUNNING)

    def check_not_exited(self) -> None:
        if self.state == State.EXITED:
            last_lines = "\n  ".join(self.log.read_text(errors="replace").splitlines()[-8:])
            raise Failed(f"a server has exited; {self.log} ends with:\n  {last_lines}")

    def _signal(self, number: signal.Signals, state: State) -> None:
        if self._process:
            self._process.send_signal(number)
            self._state = state


class ZooKeeper(Server):
    def __init__(self, folder: Path) -> None:
        self.port = ports.take()
        main_class = "org.apache.zookeeper.server.ZooKeeperServerMain"
        super().__init__(folder, (*systems.java("3.9.2", main_class), str(folder / "zoo.cfg")))
        write_properties(folder / "zoo.cfg", {
            "dataDir": str(folder / "data"), "clientPortAddress": "127.0.0.1", "clientPort": str(self.port),
            "admin.enableServer": "false", "tickTime": "500", "forceSync": "no", "preAllocSize": "1024"})


class Node(Server):
    def __init__(self, system: systems.System, folder: Path, disk_names: tuple[str, ...], library: Path,
                 megabytes: int = 32) -> None:
        self.system, self.properties = system, folder / "server.properties"
        self.port, self.controller_port = ports.take(), ports.take()
        self.disks, prefix = mount_disks(folder, disk_names, library, megabytes)
        super().__init__(folder, (*prefix, *system.server, str(self.properties)))

    def format(self) -> None:
        """Formats the disks that are empty. ZooKeeper mode needs no such step."""
        if METADATA_DISK in self.disks:
            command = (*self.system.storage_tool, "format", "--ignore-formatted", "--cluster-id", CLUSTER_ID,
                       "--config", str(self.properties))
            done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
            if done.returncode != 0:
                raise Failed(f"{self.properties} cannot be formatted: {done.stdout}{done.stderr}")


class Cluster:
    """Three brokers with two data disks each, and in KRaft mode a disk for the metadata. Needs a mount namespace."""

    def __init__(self, system: systems.System, layout: Layout, folder: Path, library: Path,
                 megabytes: int = 32) -> None:
        self.system, self.layout = system, layout
        disks = DATA_DISKS if layout == Layout.ZOOKEEPER else (*DATA_DISKS, METADATA_DISK)
        self.brokers = {number: Node(system, folder / f"node-{number}", disks, library, megabytes)
                        for number in BROKERS}
        self.nodes = dict(self.brokers)
        if layout == Layout.SEPARATE:
            self.nodes[CONTROLLER] = Node(system, folder / f"node-{CONTROLLER}", (METADATA_DISK,), library, megabytes)
        self.zookeeper = ZooKeeper(folder / "zookeeper") if layout == Layout.ZOOKEEPER else None

    def start(self, settings: dict[str, str], by_node: dict[int, dict[str, str]] | None = None) -> None:
        """Does not wait for the nodes."""
        if self.zookeeper:
            self.zookeeper.start()
        for number, node in self.nodes.items():
            write_properties(node.properties, self._settings(number) | settings | (by_node or {}).get(number, {}))
            node.format()
        for node in self.nodes.values():
            node.start()

    def check_not_exited(self) -> None:
        for server in self._servers():
            server.check_not_exited()

    def close(self, keep_disks: bool = False) -> None:
        for server in self._servers():
            server.kill()
        for node in self.nodes.values():
            for disk in node.disks.values():
                disk.unmount(keep_disks)

    def _servers(self) -> list[Server]:
        return [*self.nodes.values(), *([self.zookeeper] if self.zookeeper else [])]

    def _settings(self, number: int) -> dict[str, str]:
        node = self.nodes[number]
        data = [str(disk.directory) for name, disk in node.disks.items() if name != METADATA_DISK]
        listeners = {"broker": f"PLAINTEXT://127.0.0.1:{node.port}"} if data else {}
        if self.zookeeper:
            return {"broker.id": str(number), "listeners": listeners["broker"], "log.dirs": ",".join(data),
                    "zookeeper.connect": f"127.0.0.1:{self.zookeeper.port}"}
        voters = BROKERS if self.layout == Layout.COMBINED else (CONTROLLER,)
        if number in voters:
            listeners["controller"] = f"CONTROLLER://127.0.0.1:{node.controller_port}"
        metadata = str(node.disks[METADATA_DISK].directory)
        return {
            "node.id": str(number), "process.roles": ",".join(listeners), "listeners": ",".join(listeners.values()),
            "log.dirs": ",".join(data) or metadata, "metadata.log.dir": metadata,
            "controller.listener.names": "CONTROLLER",
            "controller.quorum.voters": ",".join(f"{voter}@127.0.0.1:{self.nodes[voter].controller_port}"
                                                 for voter in voters)}


def write_properties(path: Path, settings: dict[str, str]) -> None:
    path.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))
