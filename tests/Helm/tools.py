"""Runs the programs of Helm and Kubernetes."""

import subprocess
from pathlib import Path

from harness.waiting import Failed

ROOT = Path(__file__).resolve().parents[2]


def sh(*command: str | Path, text: str = "", fails: bool = False, seconds: int = 300) -> str:
    """Standard output; for a command that must fail, standard error."""
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=seconds, check=False)
    if (done.returncode != 0) != fails:
        raise Failed(f"{' '.join(map(str, command))} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stderr if fails else done.stdout
