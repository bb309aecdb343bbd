"""Warms up a JVM until its just-in-time compiler has little left to do.

A fixed time is not enough: JVMs that share a few cores with the load need minutes, and every new kind of request makes
them compile again. So the load that will be measured is repeated until the compiler's share of the CPU is small.
"""

import os
import time
from collections.abc import Callable
from pathlib import Path
from typing import Protocol

WARM_SHARE = 0.05
COMPILER_THREADS = ("C1 Compiler", "C2 Compiler")


class Processes(Protocol):
    def pids(self) -> list[int]: ...

    def cpu_seconds(self) -> float: ...


def compiler_seconds(processes: Processes) -> float:
    """CPU time of HotSpot's compiler threads; 0 for other programs."""
    ticks = 0
    for pid in processes.pids():
        for path in Path(f"/proc/{pid}/task").glob("*/stat"):
            try:
                name, _, fields = path.read_text().partition("(")[2].rpartition(")")
            except OSError:  # The thread has ended.
                continue
            if name.startswith(COMPILER_THREADS):
                ticks += sum(map(int, fields.split()[11:13]))  # utime and stime
    return ticks / os.sysconf("SC_CLK_TCK")


def warm_up(processes: Processes, cycle: Callable[[], object], limit_seconds: float) -> list[float]:
    """Repeats `cycle` until the processes are warm or the time is up. Returns the compiler's share in each cycle."""
    shares: list[float] = []
    end = time.monotonic() + limit_seconds
    while not shares or (shares[-1] > WARM_SHARE and time.monotonic() < end):
        compiling, total = compiler_seconds(processes), processes.cpu_seconds()
        cycle()
        shares.append((compiler_seconds(processes) - compiling) / (processes.cpu_seconds() - total))
    return shares


def describe(shares: list[float]) -> str:
    verdict = "warm" if shares[-1] <= WARM_SHARE else "NOT WARM"
    return f"{verdict}; the compiler's share of the CPU was {', '.join(f'{share:.0%}' for share in shares)}"
