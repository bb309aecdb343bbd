"""Finds the clients of other projects, and writes and reads whole topics with kcat."""

import os
import shutil
import subprocess

from harness.cluster import Cluster
from harness.commands import ROOT
from harness.nodes import Node
from harness.processes import run
from harness.waiting import Failed

CONFLUENT = "import confluent_kafka"


def runs_python(code: str) -> bool:
    """Whether the system's Python can do this; asked of libraries that may not be installed."""
    return subprocess.run(["/usr/bin/python3", "-c", code], capture_output=True, check=False).returncode == 0


def install_kafkajs(cache: str) -> str | None:
    """Puts kafkajs and the main job's consumer into `cache`; None if it is there, else why it is missing."""
    if not shutil.which("node") or not shutil.which("npm"):
        return "there is no Node.js"
    for name in ("package.json", "consume.js"):
        shutil.copy(ROOT / "tests/MainJob" / name, cache)
    if os.path.isdir(os.path.join(cache, "node_modules", "kafkajs")):
        return None
    try:
        run(["npm", "install", "--prefix", cache, "--ignore-scripts", "--no-audit", "--no-fund"],
            os.path.join(cache, "npm.log"))
    except Failed as failure:
        return f"npm cannot install it: {failure}"
    return None


def produce(node: Node | Cluster, topic: str, codec: str, path: str) -> None:
    """kcat sends a whole file, keys and values; idempotent, for only so a retry keeps the order."""
    run(["kcat", "-P", "-b", node.address, "-t", topic, "-K", r"\t", "-z", codec, "-X", "enable.idempotence=true",
         "-l", path],
        node.log_path(f"produce-{topic}-{os.path.basename(path)}"), seconds=600, watch=node.check_running)


def read_plainly(node: Node | Cluster, topic: str, isolation: str = "read_committed") -> str:
    """kcat reads a topic from its beginning to its end, without a group."""
    path = node.log_path(f"plain-{topic}-{isolation}-{len(node.served)}")
    run([*node.enter, "kcat", "-C", "-q", "-e", "-b", node.address, "-o", "beginning", "-f", r"%p\t%o\t%k\t%s\n",
         "-t", topic, "-X", f"isolation.level={isolation}"], path, seconds=600, watch=node.check_running)
    return path


def values(path: str) -> list[str]:
    """The values that `read_plainly` found, sorted."""
    with open(path, encoding="utf-8") as file:
        return sorted(line.rstrip("\n").split("\t")[3] for line in file)
