"""Runs parts side by side, as many as fit the machine."""

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Generator
from dataclasses import dataclass

from parts import RESULTS, ROOT, Part

# How long a part has to end its own processes after SIGTERM.
GRACE_SECONDS = 30


@dataclass(frozen=True)
class Exit:
    part: Part
    code: int
    seconds: float
    # User and system time of the part and of all processes that it has waited for.
    cpu_seconds: float
    timed_out: bool


class Running:
    """A part in a process group of its own, with its output in test-results/NAME.log."""

    def __init__(self, part: Part) -> None:
        self.part = part
        self.started = time.monotonic()
        self.terminated: float | None = None
        (RESULTS / f"{part.name}.trx").unlink(missing_ok=True)
        with (RESULTS / f"{part.name}.log").open("wb") as log:
            self.process = subprocess.Popen(
                part.command, cwd=ROOT, env={**os.environ, **part.environment}, stdin=subprocess.DEVNULL, stdout=log,
                stderr=log, start_new_session=True)

    def poll(self) -> Exit | None:
        now = time.monotonic()
        pid, status, usage = os.wait4(self.process.pid, os.WNOHANG)
        if pid:
            self.process.returncode = os.waitstatus_to_exitcode(status)
            return Exit(self.part, self.process.returncode, now - self.started, usage.ru_utime + usage.ru_stime,
                        timed_out=self.terminated is not None)
        if self.terminated is None and now > self.started + self.part.timeout_minutes * 60:
            self.terminate()
        elif self.terminated is not None and now > self.terminated + GRACE_SECONDS:
            self.send(signal.SIGKILL)
        return None

    def terminate(self) -> None:
        self.terminated = time.monotonic()
        self.send(signal.SIGTERM)

    def send(self, number: signal.Signals) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, number)


def run(parts: list[Part], capacity: float) -> Generator[Exit, None, None]:
    """Yields each part as it ends. A part waits for those that it needs, and does not run if one of them fails."""
    waiting = list(parts)
    running: list[Running] = []
    missing = {part.name for part in parts}
    try:
        while True:
            for part in list(waiting):
                fits = not running or sum(other.part.load for other in running) + part.load <= capacity
                if fits and missing.isdisjoint(part.needs):
                    waiting.remove(part)
                    running.append(Running(part))
            if not running:
                return
            time.sleep(0.1)
            for one in list(running):
                if ended := one.poll():
                    running.remove(one)
                    if ended.code == 0:
                        missing.remove(one.part.name)
                    yield ended
    finally:
        for one in running:
            one.terminate()
        for one in running:
            while one.poll() is None:
                time.sleep(0.1)
