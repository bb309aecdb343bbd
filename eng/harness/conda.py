"""Programs from conda-forge."""

import os
import platform
import shutil
import subprocess

from harness.systems import CACHE


def install(name: str, *packages: str) -> bool:
    """Puts the packages on PATH, from the user's cache. False if that needs micromamba and there is none."""
    prefix = CACHE / (name + platform.machine())
    if not (prefix / "complete").exists():
        if not shutil.which("micromamba"):
            return False
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--prefix", str(prefix), "--override-channels",
                        "--channel", "conda-forge", *packages], timeout=900, check=True)
        (prefix / "complete").touch()
    os.environ["PATH"] = f"{prefix}/bin:{os.environ['PATH']}"
    return True
