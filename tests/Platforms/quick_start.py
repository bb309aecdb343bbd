"""What a new user does with the command line. It needs only Python, so it also runs on Windows and macOS."""

import contextlib
import gzip
import os
import signal
import subprocess
import sys
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

from harness import ports
from harness.waiting import Failed, wait_for

SECONDS = 600


@dataclass(frozen=True)
class Program:
    command: tuple[str | Path, ...]
    variables: dict[str, str] = field(default_factory=dict)

    def run(self, *arguments: str | Path, text: str = "", code: int | None = 0, seconds: int = SECONDS) -> str:
        """Standard output and error. It must end with this exit code, unless that is None."""
        done = subprocess.run([*self.command, *arguments], input=text.encode(), stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, env=os.environ | self.variables, timeout=seconds, check=False)
        output = done.stdout.decode(errors="replace")
        if code not in (None, done.returncode):
            raise Failed(f"{' '.join(map(str, done.args))} ended with {done.returncode}:\n{output[-4000:]}")
        return output


def expect(text: str, *parts: str) -> None:
    if missing := [part for part in parts if part not in text]:
        raise Failed(f"{missing} is not in:\n{text[-4000:]}")


def interrupt(process: subprocess.Popen[bytes]) -> int:
    """Like Ctrl+C in a terminal, which reaches the children too."""
    if process.poll() is None:
        if sys.platform == "win32":
            process.send_signal(signal.CTRL_BREAK_EVENT)
        else:
            os.killpg(process.pid, signal.SIGINT)
    try:
        return process.wait(120)
    finally:
        process.kill()


@contextlib.contextmanager
def started(barnabas: Program, *arguments: str, nodes: int = 1) -> Iterator[int]:
    """Runs `barnabas start` in the current folder, and yields its port. It must stop cleanly."""
    port, log = ports.take(2 * nodes), Path("start.log")
    with log.open("wb") as output:
        process = subprocess.Popen(
            [*barnabas.command, "start", "--port", str(port), *arguments], env=os.environ | barnabas.variables,
            stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0))
    try:
        lines = [f"Node {node + 1} is ready" for node in range(nodes)] if nodes > 1 else ["Barnabas is ready"]
        wait_for("the start", lambda: process.poll() is not None or all(
            line in log.read_text(errors="replace") for line in lines), SECONDS)
        expect(log.read_text(errors="replace"), *lines)
        yield port
    except Failed:
        print(log.read_text(errors="replace")[-4000:])
        raise
    finally:
        code = interrupt(process)
    if code != 0 or len(list(Path().rglob(".kafka_cleanshutdown"))) != nodes:
        raise Failed(f"no clean stop, exit code {code}:\n{log.read_text(errors='replace')[-4000:]}")


def server(port: int) -> tuple[str, str]:
    return "--bootstrap-server", f"localhost:{port}"


def round_trip(barnabas: Program, topic: str, *options: str) -> None:
    barnabas.run("topics", "--create", "--topic", topic, *options)
    barnabas.run("console-producer", "--topic", topic, "--compression-codec", "zstd", *options, text="wörld\n")
    consume(barnabas, topic, *options)


def consume(barnabas: Program, topic: str, *options: str) -> None:
    expect(barnabas.run("console-consumer", "--topic", topic, "--from-beginning", "--max-messages", "1", *options),
           "wörld")


def page(port: int, path: str) -> str:
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://127.0.0.1:{port + ports.METRICS_DISTANCE}{path}", timeout=SECONDS) as response:
        content: bytes = response.read()
        return (gzip.decompress(content) if response.headers["Content-Encoding"] == "gzip" else content).decode()


def node(barnabas: Program) -> None:
    with started(barnabas) as port:
        round_trip(barnabas, "hello", *server(port))
        expect(page(port, "/"), "app.js")
        expect(page(port, "/api/topics"), "hello")
        expect(page(port, "/metrics"), "kafka_server")


def files(barnabas: Program) -> None:
    """A reserved and a long name, another spelling, a deletion, the lock, the tools for files, and a restart."""
    data, kept, long = Path("barnabas-data"), "con.orders.", "x" * 249
    with started(barnabas) as port:
        round_trip(barnabas, kept, *server(port))
        ignores_case = "win-" in barnabas.run("version") or (data / "META.properties").exists()
        expect(barnabas.run("topics", "--create", "--topic", kept.upper(), *server(port), code=int(ignores_case)),
               "ignores case" if ignores_case else "Created")
        barnabas.run("console-producer", "--topic", long, *server(port), text="gone\n")
        barnabas.run("topics", "--delete", "--topic", long, *server(port))
        wait_for("the deletion", lambda: any(data.glob("x*-delete")))
        expect(barnabas.run("start", "--port", str(ports.take(2)), code=1), "in use")
    barnabas.run("fsck", data)
    expect(barnabas.run("dump-log", "--print-data-log", "--files", data / f"{kept}-0/{0:020}.log"), "zstd", "wörld")
    with started(barnabas) as port:
        consume(barnabas, kept, *server(port))


def cluster(barnabas: Program) -> None:
    with started(barnabas, "--nodes", "3", nodes=3) as port:
        round_trip(barnabas, "hello", *server(port))
        expect(barnabas.run("topics", "--describe", "--topic", "hello", *server(port)), "ReplicationFactor: 3")


def secure(barnabas: Program, broker: Program | None = None) -> None:
    with started(broker or barnabas, "--secure") as port:
        round_trip(barnabas, "hello", *server(port), "--command-config", "barnabas-data/client.properties")


CHECKS: dict[str, Callable[[Program], None]] = {"node": node, "files": files, "cluster": cluster, "secure": secure}
