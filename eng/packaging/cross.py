"""Compiles the native binary for another processor than this machine's."""

from pathlib import Path

from apt import Apt
from release import ARCHITECTURES, HOST, PROJECT, ROOT, Architecture, PackagingError, need_packages, run

CODECS = ["libzstd-dev", "liblz4-dev", "libsnappy-dev"]


def build(architecture: Architecture, commit: str, work: Path) -> Path:
    triplet = f"{architecture.machine}-linux-gnu"
    # Clang links with the libraries and the linker of this toolchain.
    need_packages("clang", f"g++-{triplet.replace('_', '-')}")
    root = work / f"codecs-{architecture.debian}"
    for package in Apt(architecture).download(root / "packages", CODECS, with_dependencies=False):
        run("dpkg-deb", "--extract", package, root)
    output = ROOT / "out" / architecture.runtime
    run("dotnet", "publish", PROJECT, "--configuration", "Release", "--runtime", architecture.runtime, "-v", "quiet",
        "--nologo", "--output", output, "-p:BinaryKind=native", "-p:RunAnalyzers=false", f"-p:SourceCommit={commit}",
        f"-p:ObjCopyName={triplet}-objcopy", f"-p:CodecArchives={root}/usr/lib/{triplet}",
        f"-p:CodecCompilers=/usr/lib/gcc-cross/{triplet}")
    return output / "barnabas"


def architecture_of(binary: Path, version: str) -> Architecture:
    """Checks an existing binary without running it."""
    content = binary.read_bytes() if binary.is_file() else b""
    machine = int.from_bytes(content[18:20], "little") if content.startswith(b"\x7fELF") else None
    found = next((one for one in ARCHITECTURES.values() if one.elf == machine and one != HOST), None)
    if found is None:
        raise PackagingError(f"{binary} is not a binary for another architecture")
    if "+" in version and f"{version}\0".encode() not in content:
        raise PackagingError(f"{binary} is not of version {version}. Build both binaries from one commit")
    return found
