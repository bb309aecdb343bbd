"""Child processes: commands that run to their end, and servers. Only SIGKILL lets one outlive the script."""

import atexit
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from enum import Enum
from pathlib import Path
from typing import Any

from harness.waiting import Failed

STOP_SECONDS = 60
_started: list[subprocess.Popen[Any]] = []


def spawn(command: Sequence[str | Path], **options: Any) -> subprocess.Popen[Any]:  # noqa: ANN401
    """Takes the options of Popen."""
    process = subprocess.Popen(command, **options)
    _started.append(process)
    return process


@atexit.register
def _kill_all() -> None:
    for process in _started:
        process.kill()
        process.wait()


# By default these signals end Python without its exit handlers.
for _number in (signal.SIGTERM, signal.SIGHUP):
    if signal.getsignal(_number) == signal.SIG_DFL:
        signal.signal(_number, lambda number, _frame: sys.exit(128 + number))


def run(command: Sequence[str], log_path: str, env: Mapping[str, str] | None = None, seconds: float = 120,
        watch: Callable[[], None] = lambda: None) -> None:
    """Runs a command, which must exit with 0. `watch` may end the wait by raising."""
    deadline = time.monotonic() + seconds
    with open(log_path, "wb") as log:
        process = spawn(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env=env,
                        cwd=os.path.dirname(log_path))
    try:
        while (code := process.poll()) is None:
            watch()
            if time.monotonic() > deadline:
                raise Failed(f"{' '.join(command[:3])} does not end within {seconds} s; {tail(log_path)}")
            time.sleep(0.01)
    finally:
        process.kill()
        process.wait()
    if code != 0:
        raise Failed(f"{' '.join(command[:3])} ended with {code}; {tail(log_path)}")


def tail(path: str | Path, lines: int = 12) -> str:
    last = Path(path).read_bytes()[-6000:].decode("utf-8", "replace").splitlines()[-lines:]
    return f"{path} ends with:\n  " + "\n  ".join(last)


class State(Enum):
    STOPPED = "stopped"
    RUNNING = "running"
    FROZEN = "frozen"
    EXITED = "exited"  # by itself


class Server:
    """A long-running process. Changes of `command`, `environment` and `log` apply at its next start."""

    def __init__(self, folder: Path, command: tuple[str, ...] = ()) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.folder, self.command, self.log = folder, command, folder / "server.log"
        self.environment: Mapping[str, str] = os.environ
        self._process: subprocess.Popen[bytes] | None = None
        self._state = State.STOPPED

    @property
    def state(self) -> State:
        return State.EXITED if self._state != State.STOPPED and self.process.poll() is not None else self._state

    @property
    def process(self) -> subprocess.Popen[bytes]:
        """That of the last start."""
        if self._process is None:
            raise Failed(f"the server in {self.folder} has not been started")
        return self._process

    @property
    def pid(self) -> int:
        if self._state == State.STOPPED:
            raise Failed(f"the server in {self.folder} is stopped")
        return self.process.pid

    def start(self) -> None:
        self.kill()
        with self.log.open("ab") as log:
            self._process = spawn(self.command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.folder,
                                  env=self.environment)
        self._state = State.RUNNING

    def terminate(self) -> int | None:
        """Sends SIGTERM and returns the exit code. None if it took too long and was killed."""
        try:
            self.process.terminate()
            if self._state == State.FROZEN:
                self.thaw()
            return self.process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            return None
        finally:
            self.kill()

    def stop(self) -> bool:
        """Ends it in any state, like a service manager. Returns whether the shutdown was clean."""
        is_clean = self.state == State.RUNNING and self.terminate() in (0, 128 + signal.SIGTERM)
        self.kill()
        return is_clean

    def kill(self) -> None:
        self._state = State.STOPPED
        if self._process:
            self._process.kill()
            self._process.wait()

    def freeze(self) -> None:
        self._signal(signal.SIGSTOP, State.FROZEN)

    def thaw(self) -> None:
        self._signal(signal.SIGCONT, State.RUNNING)

    def check_not_exited(self) -> None:
        if self.state == State.EXITED:
            raise Failed(f"a server has exited by itself with {self.process.returncode}; {tail(self.log)}")

    def _signal(self, number: signal.Signals, state: State) -> None:
        if self._state != State.STOPPED:
            self.process.send_signal(number)
            self._state = state
