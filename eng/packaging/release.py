"""What is packaged, and how the tools that do it are run."""

import platform
import re
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PROJECT = "src/Barnabas.Cli/Barnabas.Cli.csproj"
SUMMARY = "Event streaming server and tools, compatible with Apache Kafka"


class PackagingError(Exception):
    """Its message names the cause and the remedy."""


@dataclass(frozen=True)
class Architecture:
    dotnet: str
    debian: str
    machine: str
    # e_machine in the header of a binary.
    elf: int

    @property
    def runtime(self) -> str:
        return f"linux-{self.dotnet}"


ARCHITECTURES = {
    "x64": Architecture("x64", "amd64", "x86_64", 62),
    "arm64": Architecture("arm64", "arm64", "aarch64", 183),
}
HOST = next(one for one in ARCHITECTURES.values() if one.machine == platform.machine())


@dataclass(frozen=True)
class Release:
    # 1.2.3+4cd45203, or the number alone outside a git checkout.
    version: str
    # The time of the commit in seconds. All files have it, so that the same commit gives the same archives.
    timestamp: int
    # That of this machine is the first.
    binaries: dict[Architecture, Path]
    output: Path
    work: Path

    @property
    def number(self) -> str:
        return self.version.partition("+")[0]

    @property
    def commit(self) -> str:
        return self.version.partition("+")[2]

    def time(self, pattern: str) -> str:
        return time.strftime(pattern, time.gmtime(self.timestamp))

    def ask(self, *arguments: str) -> str:
        return run(self.binaries[HOST], *arguments)


def run(*command: str | Path, cwd: Path = ROOT) -> str:
    """The output of a command that must succeed."""
    try:
        done = subprocess.run(command, cwd=cwd, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    except OSError as failure:
        raise PackagingError(f"cannot run {command[0]}: {failure.strerror}. Install it, or correct PATH") from None
    if done.returncode != 0:
        raise PackagingError(f"{' '.join(map(str, command))} ended with {done.returncode}:\n"
                             f"{done.stdout[-4000:]}{done.stderr[-4000:]}")
    return done.stdout


def source_commit() -> str:
    """4cd45203 or 4cd45203.dirty; empty outside a git checkout."""
    return run("bash", "-c", ". eng/machine.sh && source_commit").strip()


def need_packages(*packages: str) -> None:
    """Installs the Debian packages that are missing."""
    script = '. eng/machine.sh && need_packages "$@"'
    if subprocess.run(["bash", "-c", script, "bash", *packages], cwd=ROOT, check=False).returncode != 0:
        raise PackagingError(f"these Debian packages are needed: {' '.join(packages)}")


def glibc_minimum(binary: Path) -> str:
    versions: list[bytes] = re.findall(rb"\0GLIBC_(2\.\d+)(?=\0)", binary.read_bytes())
    return max(versions, key=lambda version: int(version[2:])).decode()
