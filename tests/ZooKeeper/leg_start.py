"""./run --zookeeper as a new user runs it: it starts, serves, stops everything, and has its data at the next start."""

import os
import pathlib
import signal
import socket
import subprocess

from harness import ports
from harness.commands import ROOT, barnabas
from harness.ensemble import DEBIAN_JAR
from harness.processes import spawn, tail
from harness.waiting import Failed, Wrong, wait_until

NEEDS_KAFKA = False
NEEDS_FILES = {DEBIAN_JAR: "libzookeeper-java"}
NODES = 3


def is_free(port):
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def tool(*arguments, text=""):
    ended = subprocess.run([*barnabas(), *arguments], input=text, capture_output=True, text=True, timeout=120)
    return ended.stdout + ended.stderr


def expect(text, wanted):
    if wanted not in text:
        raise Wrong(f"'{wanted}' is missing in: {text}")


class Script:
    """What ./run starts once it has built the binary."""

    def __init__(self, folder, port):
        self.log = pathlib.Path(folder, "run.log")
        self.ports = range(port, port + 2 * NODES)
        self.command = [f"{ROOT}/eng/run-with-zookeeper", barnabas()[-1].removesuffix(".dll"), "--zookeeper",
                        "--nodes", str(NODES), "--port", str(port), "--data", os.path.join(folder, "my data")]

    def __enter__(self):
        with self.log.open("wb") as log:
            # A test in the background inherits that SIGINT is ignored, which a shell cannot undo.
            self.process = spawn(
                ["env", "--default-signal=INT", *self.command], stdout=log, stderr=log, start_new_session=True)
        wait_until(lambda: self.process.poll() is not None or "nodes are ready" in self.log.read_text(), "./run")
        if self.process.poll() is not None:
            raise Failed(f"./run ended by itself; {tail(self.log)}")
        return self

    def __exit__(self, *_):
        # As Ctrl+C does.
        os.killpg(self.process.pid, signal.SIGINT)
        if self.process.wait(120) != 0 or not all(map(is_free, self.ports)):
            raise Wrong(f"./run ended with {self.process.returncode}, or has left a server; {tail(self.log)}")


def run(folder, _options):
    os.makedirs(folder)
    port = ports.take(2 * NODES)
    server = ("--bootstrap-server", f"localhost:{port}")
    shell = ("metadata-shell", "--zookeeper", f"localhost:{port + 1}")
    with Script(folder, port) as script:
        expect(tool("topics", *server, "--create", "--topic", "hello", "--partitions", "3"), "Created topic hello")
        tool("console-producer", *server, "--topic", "hello", text="kept\n")
        expect(tool(*shell, "ls", "/brokers/ids"), "1\n2\n3\n")
        expect(tool(*shell, text="cd /brokers/topics\ncat hello\ncat hello/partitions/*/state\n"), '"leader_epoch"')
        expect(subprocess.run(script.command, capture_output=True, text=True).stderr, "is in use")
    expect(tool(*shell, "ls"), f"localhost:{port + 1}: ")
    with Script(folder, port):
        expect(tool("console-consumer", *server, "--topic", "hello", "--from-beginning", "--max-messages=1"), "kept")
    return f"{NODES} brokers and ZooKeeper started and stopped twice"
