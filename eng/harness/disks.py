"""Small disks in memory that can be filled, emptied, or made to fail or hang."""

import errno
import os
import shutil
import subprocess
import sys
from enum import Enum
from pathlib import Path

NAMESPACE_MARK = "BARNABAS_HARNESS_MOUNTS"
# The bits of disks.c.
READS, CHANGES, SYNCS, IS_READ_ONLY, TEARS, WRITES_HANG, SYNCS_HANG = 1, 2, 4, 8, 16, 32, 64
FAILURES = {
    "is dead": READS | CHANGES | SYNCS,
    "has become read-only": CHANGES | SYNCS | IS_READ_ONLY,
    "syncs nothing": SYNCS,
    "tears writes": CHANGES | SYNCS | TEARS,
}
MISSING = "failing disks need a C compiler"


class Health(Enum):
    OK = "ok"
    FULL = "full"
    FAILED = "failed"
    HANGING = "hanging"


def enter_mount_namespace() -> str | None:
    """Starts this script again in a mount namespace, so that no mount outlives it. Returns why it cannot, or None."""
    if os.environ.get(NAMESPACE_MARK) == str(os.getpid()):
        return None
    if not compiler():
        return MISSING
    unshare = ["unshare", "--mount", *(["--map-root-user"] if os.getuid() else [])]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode != 0:
        return "small disks need a mount namespace, which this user may not create"
    os.execvpe("unshare", [*unshare, sys.executable, *sys.argv], {**os.environ, NAMESPACE_MARK: str(os.getpid())})


def compiler() -> str | None:
    return next((name for name in ("cc", "gcc", "clang") if shutil.which(name)), None)


def build_library(folder: str | Path) -> Path:
    library = Path(folder, "disks.so")
    source = Path(__file__).with_name("disks.c")
    subprocess.run([compiler() or "cc", "-shared", "-fPIC", "-O2", "-o", library, source, "-ldl"], check=True)
    return library


def error_message(faults: int) -> str:
    """That of a call which has failed because of these bits."""
    return os.strerror(errno.EROFS if faults & IS_READ_ONLY else errno.EIO)


class FaultControl:
    """Makes calls in log directories fail, for a process whose command begins with `prefix`."""

    def __init__(self, file: Path, directories: list[Path], library: Path) -> None:
        self._file, self._directories = file, directories
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(bytes(len(directories)))
        self.prefix = ("env", f"LD_PRELOAD={library}", "FAILING_DISKS=" + ":".join(map(str, [file, *directories])))

    def set(self, directory: str | Path, faults: int) -> None:
        with self._file.open("r+b", buffering=0) as file:
            file.seek(self._directories.index(Path(directory)))
            file.write(bytes([faults]))


class Disk:
    """A tmpfs with the log directory `data`."""

    def __init__(self, mount: Path, megabytes: int, control: FaultControl) -> None:
        self.mount, self.directory, self.health, self.control = mount, mount / "data", Health.OK, control
        mount.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={megabytes}m", "disk", mount], check=True)

    def fill(self) -> None:
        self.health = Health.FULL
        try:
            with (self.mount / "ballast").open("ab", buffering=0) as ballast:
                while True:
                    ballast.write(bytes(1 << 20))
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise

    def fail(self) -> None:
        self.health = Health.FAILED
        self.control.set(self.directory, FAILURES["is dead"])

    def hang(self, only_syncs: bool = False) -> None:
        """Calls that change the disk do not return until it is repaired."""
        self.health = Health.HANGING
        self.control.set(self.directory, SYNCS_HANG if only_syncs else WRITES_HANG)

    def repair(self) -> None:
        """Ends a failure and makes room. The files stay."""
        self.health = Health.OK
        self.control.set(self.directory, 0)
        (self.mount / "ballast").unlink(missing_ok=True)

    def empty(self) -> None:
        self.repair()
        shutil.rmtree(self.directory, ignore_errors=True)

    def unmount(self, keep: bool = False) -> None:
        """With `keep`, the log directory is copied to the real disk."""
        kept = self.mount.with_suffix(".kept")
        if keep and self.directory.exists():
            shutil.copytree(self.directory, kept)
        subprocess.run(["umount", "--lazy", self.mount], check=True)


def mount_disks(folder: Path, names: tuple[str, ...], library: Path,
                megabytes: int = 32) -> tuple[dict[str, Disk], tuple[str, ...]]:
    """The disks of a node, and the prefix for the command of a process that notices when they fail."""
    control = FaultControl(folder / "faults", [folder / name / "data" for name in names], library)
    return {name: Disk(folder / name, megabytes, control) for name in names}, control.prefix


def mount_shared_disk(folder: Path, directories: tuple[str, ...], library: Path, megabytes: int = 400) -> Disk:
    """One disk for the whole folder of a node. Its `control` makes the log directories fail one by one."""
    control = FaultControl(folder.with_suffix(".faults"), [folder / name for name in directories], library)
    return Disk(folder, megabytes, control)
