"""Files with their modes and owners, kept in memory: so archives are built without root rights, and reproducibly."""

import gzip
import io
import tarfile
from dataclasses import dataclass
from pathlib import Path, PurePosixPath


@dataclass(frozen=True)
class Entry:
    """A file if it has content, a symbolic link if it has a target, and else a directory."""

    content: bytes | None = None
    target: str = ""
    mode: int = 0o755
    user: int = 0


class Tree:
    def __init__(self) -> None:
        self.entries: dict[str, Entry] = {}

    def add(self, path: str, entry: Entry) -> None:
        for parent in PurePosixPath(path).parents[:-1]:
            self.entries.setdefault(str(parent), Entry())
        self.entries[path] = entry

    def file(self, path: str, content: bytes | str | Path, mode: int = 0o644) -> None:
        data = content.read_bytes() if isinstance(content, Path) else content
        self.add(path, Entry(data.encode() if isinstance(data, str) else data, mode=mode))

    def link(self, path: str, target: str) -> None:
        self.add(path, Entry(target=target, mode=0o777))

    def include(self, folder: str, other: "Tree") -> None:
        for path, entry in other.entries.items():
            self.add(f"{folder}/{path}", entry)

    def to_tar(self, timestamp: int) -> bytes:
        output = io.BytesIO()
        with tarfile.open(fileobj=output, mode="w", format=tarfile.GNU_FORMAT) as archive:
            for path, entry in sorted(self.entries.items()):
                info = tarfile.TarInfo(path)
                info.mode, info.uid, info.mtime, info.linkname = entry.mode, entry.user, timestamp, entry.target
                info.size = len(entry.content or b"")
                info.type = (tarfile.REGTYPE if entry.content is not None
                             else tarfile.SYMTYPE if entry.target else tarfile.DIRTYPE)
                archive.addfile(info, io.BytesIO(entry.content or b""))
        return output.getvalue()

    def write(self, folder: Path) -> None:
        folder.mkdir(parents=True)
        folder.chmod(0o755)
        for name, entry in sorted(self.entries.items()):
            path = folder / name
            if entry.target:
                path.symlink_to(entry.target)
                continue
            if entry.content is None:
                path.mkdir()
            else:
                path.write_bytes(entry.content)
            path.chmod(entry.mode)


def compress(content: bytes | str, level: int = 9) -> bytes:
    return gzip.compress(content.encode() if isinstance(content, str) else content, level, mtime=0)
