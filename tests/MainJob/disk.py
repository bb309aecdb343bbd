"""The leg `disk`: an operator replaces disks as docs/recover/failures.md says, while one producer sends the text."""

import pathlib
import re
import shutil
import subprocess
import time

from clients import SteadyProducer
from harness.commands import barnabas
from harness.foreign_clients import produce, read_plainly
from harness.nodes import PARTITIONS
from harness.processes import run
from harness.waiting import Failed, Wrong
from judge import judge

WAIT_SECONDS = 120
# With Kafka's default of min.insync.replicas=1, the node that stops last is the only replica known to be complete.
# Nothing is sent to this topic during the faults, since one node alone could acknowledge it and then lose its disk.
ARCHIVE, ARCHIVE_LINES = "archive", 3000


def produce_through_replacements(cluster, topic, lines, seconds):
    """Returns what was done, in words. The producer is held back between the steps, so that each step has
    records before and after it however slow the machine is."""
    cluster.create_topic(ARCHIVE, "min.insync.replicas=1")
    path = cluster.log_path("archive-input")
    pathlib.Path(path).write_bytes(b"".join(line + b"\n" for line in lines[:ARCHIVE_LINES]))
    produce(cluster, ARCHIVE, "none", path)

    producer = SteadyProducer(cluster, topic, "lz4", lines, seconds, limit=0.3)
    try:
        wait_until_stored(cluster, topic, 0.2 * len(lines))
        failed = cluster.leader(topic)
        producer.limit = 0.5
        failed.kill()
        wait_until_stored(cluster, topic, 0.4 * len(lines))
        replace_disk(failed)
        producer.limit = 0.7
        failed.start("barnabas")
        wait_until_replicated(cluster)

        wait_until_stored(cluster, topic, 0.6 * len(lines))
        # The active controller stops last, so that the others can hand all their partitions over to it.
        last = cluster.active_controller()
        producer.limit = 0.8
        others = [node for node in cluster.nodes if node is not last]
        for node in [*others, last]:
            node.stop()
        for node in others:
            node.launch("barnabas")
        replace_disk(last)
        for node in others:
            node.wait_to_serve()
        last.start("barnabas")
        wait_until_replicated(cluster)

        producer.limit = 1
        producer.finish()
    finally:
        producer.stop()
    judge([read_plainly(cluster, ARCHIVE)], lines[:ARCHIVE_LINES], first_offset=0)
    return f"new disk for node {failed.number} after a kill, and for node {last.number} after a full stop"


def replace_disk(node):
    shutil.rmtree(node.data)
    node.format("barnabas")


def wait_until_replicated(cluster):
    """Ends with the check that docs/recover/failures.md gives to operators."""
    cluster.wait_in_sync()
    path = cluster.log_path("under-replicated")
    deadline = time.monotonic() + WAIT_SECONDS
    while True:
        cluster.check_running()
        run([*barnabas(), "topics", "--bootstrap-server", cluster.address, "--describe",
             "--under-replicated-partitions"], path)
        if not (printed := pathlib.Path(path).read_text().strip()):
            return
        if time.monotonic() > deadline:
            raise Wrong(f"after {WAIT_SECONDS} s these partitions are under-replicated: {printed}")
        time.sleep(1)


def wait_until_stored(cluster, topic, count):
    """Waits until the high watermarks of the topic add up to `count`."""
    query = ["kcat", "-Q", "-b", cluster.address, *(f"-t{topic}:{partition}:-1" for partition in range(PARTITIONS))]
    deadline = time.monotonic() + WAIT_SECONDS
    while True:
        cluster.check_running()
        printed = subprocess.run(query, capture_output=True, text=True, check=False).stdout
        if (stored := sum(map(int, re.findall(r"offset (\d+)", printed)))) >= count:
            return
        if time.monotonic() > deadline:
            raise Failed(f"after {WAIT_SECONDS} s only {stored} of {count:.0f} records are stored")
        time.sleep(0.2)
