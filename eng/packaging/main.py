"""Builds the packages of Barnabas, with their checksums. Nothing is published."""

import argparse
import hashlib
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import chart
import cross
import deb
import dotnet_tool
import image
import licenses
import nuget
import source_link
import tarball
from release import ARCHITECTURES, HOST, ROOT, Architecture, PackagingError, Release, run, source_commit

OF_A_BINARY = {"tarball": tarball.build, "deb": deb.build}
KINDS = (*OF_A_BINARY, "image", "chart", "tool", "nuget")
# What an earlier run has left. Other files in the output folder stay.
RESULTS = re.compile(r"(?i)barnabas.*\.(tar\.gz|tgz|deb|oci\.tar|s?nupkg)")
EXTRAS = ("Dockerfile", "compose.yaml", "LICENSE", "THIRD-PARTY-NOTICES")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./package", description=__doc__)
    parser.add_argument("--only", nargs="+", choices=KINDS, default=KINDS, help="build only these")
    parser.add_argument("--binary", type=Path, help="package this result of ./build instead of running it")
    parser.add_argument("--managed", type=Path, metavar="FOLDER", help="package this managed build in the tool")
    other = parser.add_mutually_exclusive_group()
    other.add_argument("--cross", choices=sorted(ARCHITECTURES.keys() - {HOST.dotnet}),
                       help="also compile and package for this architecture")
    other.add_argument("--cross-binary", type=Path, help="also package this result of an earlier --cross")
    parser.add_argument("--repository", metavar="URL", help="for Source Link; default: the origin, if it is on the web")
    parser.add_argument("--output", type=Path, default=ROOT / "out/packages", help="default: out/packages")
    return parser.parse_args()


def native_binary(given: Path | None) -> tuple[Path, str]:
    """The binary and its full version."""
    if given is None and subprocess.run([ROOT / "build"], check=False).returncode != 0:
        raise PackagingError("./build has failed")
    binary = (given or ROOT / "out/barnabas").resolve()
    if not binary.is_file():
        raise PackagingError(f"{binary} does not exist. Run ./build, or leave out --binary")
    line = run(binary, "version")
    if not line.startswith("barnabas ") or ", native, " not in line:
        raise PackagingError(f"{binary} is not a native binary of Barnabas; the last line of ./build says why")
    return binary, line.split()[1]


def other_binaries(arguments: argparse.Namespace, version: str, work: Path) -> dict[Architecture, Path]:
    if arguments.cross:
        architecture, commit = ARCHITECTURES[arguments.cross], source_commit()
        if version.partition("+")[2] not in ("", commit):
            raise PackagingError(f"the binary is of version {version}, but these sources are not. Leave out --binary")
        print(f"building out/{architecture.runtime}/barnabas", flush=True)
        binary = cross.build(architecture, commit, work)
    else:
        binary = arguments.cross_binary
    return {cross.architecture_of(binary, version): binary.resolve()} if binary else {}


def timestamp(version: str) -> int:
    if (given := os.environ.get("SOURCE_DATE_EPOCH")) is not None:
        if not given.isdecimal():
            raise PackagingError(f"SOURCE_DATE_EPOCH must be a number of seconds, not '{given}'")
        return int(given)
    commit = version.partition("+")[2]
    if not commit or commit.endswith(".dirty"):
        return int(time.time())
    return int(run("git", "log", "-1", "--format=%ct", commit, "--"))


def build(release: Release, kinds: list[str], managed: Path | None) -> None:
    notices = licenses.third_party_notices(HOST.runtime)
    for kind in (kind for kind in KINDS if kind in kinds):
        print(f"packaging: {kind}", flush=True)
        if kind == "nuget":
            nuget.build_libraries(release)
        elif kind == "chart":
            chart.build(release)
        elif kind == "tool":
            dotnet_tool.build(release, managed, notices)
        elif kind == "image":
            image.build(release, notices)
        else:
            for architecture, binary in release.binaries.items():
                OF_A_BINARY[kind](release, architecture, binary, notices)
    (release.output / "THIRD-PARTY-NOTICES").write_text(notices, encoding="utf-8")
    (release.output / "LICENSE").write_bytes((ROOT / "LICENSE").read_bytes())


def deliver(built: Path, output: Path) -> None:
    """Replaces the earlier results, which a run that fails leaves as they were."""
    for path in output.iterdir():
        if RESULTS.fullmatch(path.name) or path.name in EXTRAS:
            path.unlink()
    sums = ""
    for path in sorted(built.iterdir()):
        content = path.read_bytes()
        (output / path.name).write_bytes(content)
        sums += f"{hashlib.sha256(content).hexdigest()}  {path.name}\n"
        if RESULTS.fullmatch(path.name) and path.suffix != ".snupkg":
            print(f"{len(content) / 1e6:7.1f} MB  {path.name}")
    (output / "SHA256SUMS").write_text(sums)


def prepare(output: Path) -> None:
    try:
        output.mkdir(parents=True, exist_ok=True)
        tempfile.TemporaryFile(dir=output).close()
    except OSError as failure:
        raise PackagingError(
            f"cannot write to {output}: {failure.strerror}. Change its owner, or use --output") from None
    if not (output / "SHA256SUMS").exists() and any((output / name).exists() for name in EXTRAS):
        raise PackagingError(f"{output} has one of {', '.join(EXTRAS)}, which would be replaced. Use another folder")


def main() -> int:
    arguments = parse_arguments()
    output = arguments.output.resolve()
    try:
        prepare(output)
        source_link.configure(source_link.repository(arguments.repository))
        binary, version = native_binary(arguments.binary)
        with tempfile.TemporaryDirectory(prefix="barnabas-package-") as work:
            binaries = {HOST: binary, **other_binaries(arguments, version, Path(work))}
            release = Release(version, timestamp(version), binaries, Path(work, "results"), Path(work))
            release.output.mkdir()
            build(release, arguments.only, arguments.managed)
            deliver(release.output, output)
    except PackagingError as failure:
        print(f"error: {failure}", file=sys.stderr)
        return 1
    print(f"{output}: version {version}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
