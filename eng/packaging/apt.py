"""Downloads packages from the sources of this machine's apt, for any architecture, without installing them."""

import shutil
from pathlib import Path

from release import ROOT, Architecture, PackagingError, run


class Apt:
    def __init__(self, architecture: Architecture) -> None:
        if not shutil.which("apt-get"):
            raise PackagingError("apt-get is missing. The image takes packages from it: "
                                 "run ./package on Debian or Ubuntu, or leave it out with --only")
        self.folder = ROOT / "out/artifacts/apt" / architecture.debian
        (self.folder / "lists/partial").mkdir(parents=True, exist_ok=True)
        settings = {
            "Dir::State::Lists": self.folder / "lists", "Dir::State::status": "/dev/null", "Dir::Cache": self.folder,
            "Dir::Cache::pkgcache": "pkgcache.bin", "Dir::Cache::srcpkgcache": "srcpkgcache.bin",
            "APT::Architecture": architecture.debian, "APT::Architectures": architecture.debian,
            "Acquire::Languages": "none", "Debug::NoLocking": "true", "APT::Install-Recommends": "false",
        }
        # The hooks of this machine's apt would clean or index its own cache.
        configuration = self.folder / "apt.conf"
        configuration.write_text("#clear APT::Update::Post-Invoke;\n#clear APT::Update::Post-Invoke-Success;\n")
        self.command = ["apt-get", "-qq", f"--config-file={configuration}",
                        *(f"-o{name}={value}" for name, value in settings.items())]
        run(*self.command, "update")

    def download(self, folder: Path, packages: list[str], *, with_dependencies: bool) -> list[Path]:
        """All packages in the folder, after adding these."""
        (folder / "partial").mkdir(parents=True, exist_ok=True)
        if with_dependencies:
            run(*self.command, f"-oDir::Cache::archives={folder}", "install", "--download-only", "--yes", *packages)
        else:
            run(*self.command, "download", *packages, cwd=folder)
        return sorted(folder.glob("*.deb"))
