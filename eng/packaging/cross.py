"""Builds the binary for arm64 on an x86-64 machine."""

from pathlib import Path

from apt import Apt
from release import ROOT, Architecture, Release, need_packages, run

CODECS = ["libzstd-dev", "liblz4-dev", "libsnappy-dev"]


def build(release: Release, architecture: Architecture) -> Path:
    triplet = f"{architecture.machine}-linux-gnu"
    need_packages(f"g++-{triplet}")
    work = release.work / "cross"
    for package in Apt(architecture).download(work, CODECS, with_dependencies=False):
        run("dpkg-deb", "--extract", package, work)
    run("dotnet", "publish", ROOT / "src/Barnabas.Cli/Barnabas.Cli.csproj", "--configuration", "Release", "--runtime",
        architecture.runtime, "-v", "quiet", "--nologo", "--output", work / "publish", "-p:BinaryKind=native",
        "-p:RunAnalyzers=false", f"-p:SourceCommit={release.commit}", f"-p:ObjCopyName={triplet}-objcopy",
        f"-p:CodecArchives={work}/usr/lib/{triplet}", f"-p:CodecCompilers=/usr/lib/gcc-cross/{triplet}")
    return work / "publish/barnabas"
