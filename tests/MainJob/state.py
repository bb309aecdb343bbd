"""What a directory holds beside plain records: compacted topics, transactions, and groups with their offsets. It has to be the same for
whoever serves the directory next."""

import json
import os
import time

from harness.commands import barnabas, kafka
from harness.foreign_clients import read_plainly, values
from harness.processes import run
from harness.waiting import Wrong

HERE = os.path.dirname(os.path.abspath(__file__))
# For a topic whose segments are compacted within seconds.
COMPACTED = ["cleanup.policy=compact", "segment.ms=100", "min.cleanable.dirty.ratio=0.01"]
COMPACTION_SECONDS = 60
# What a member of a consumer group reads in one turn.
READ = 50


def exchange(node, first):
    """The two servers take turns. Each finds what the other has left, with one transaction open; then it adds a turn of its own."""
    other = "kafka" if first == "barnabas" else "barnabas"
    node.format(first)
    expected, kept = {}, []
    for turn, who in enumerate((first, other, first)):
        node.start(who)
        if turn == 0:
            node.create_topic("text")
            node.create_topic("ends")
            node.create_topic("table", *COMPACTED)
            fill(node)
        elif (found := state(node)) != expected:
            raise Wrong(f"{who} finds another state than {other if who == first else first} has left: {differences(found, expected)}")
        run(["/usr/bin/python3", os.path.join(HERE, "commit.py"), node.address, str(turn)], node.log_path(f"commit-{turn}"))
        read_as_consumer_group(node, turn)
        kept.append(wait_for_compaction(node, turn))
        expected = state(node)
        check(expected, turn)
        node.stop()
    return f"served by {', '.join(node.served)}; compacted to {', '.join(map(str, kept))} records"


def fill(node):
    """Plain records for the consumer group."""
    path = node.log_path("plain")
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(f"key {number}\tplain {number}\n" for number in range(10 * READ))
    run(["kcat", "-P", "-b", node.address, "-t", "text", "-K", r"\t", "-l", path], node.log_path("fill"))


def read_as_consumer_group(node, turn):
    """A member of the new protocol (KIP-848) reads on where the one before has stopped, and commits."""
    run(kafka("org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", node.address, "--topic", "text", "--group", "modern",
              "--max-messages", str(READ), "--timeout-ms", "60000", "--command-property", "group.protocol=consumer",
              "--command-property", "auto.offset.reset=earliest", "--command-property", "max.poll.records=10"),
        node.log_path(f"modern-{turn}"))


def wait_for_compaction(node, turn):
    """Until fewer records are left than there were updates. The number of records."""
    deadline = time.monotonic() + COMPACTION_SECONDS
    while True:
        with open(read_plainly(node, "table"), encoding="utf-8") as file:
            left = sum(1 for _ in file)
        # A third of the keys' updates may still lie in segments that were not compacted.
        if left < 3000:
            return left
        if time.monotonic() > deadline:
            raise Wrong(f"turn {turn}: after {COMPACTION_SECONDS} s the compacted topic still has {left} records")
        time.sleep(1)


def state(node):
    """The last value of each key, the offsets of each group, and what the two kinds of readers see of the transactions."""
    last = {}
    with open(read_plainly(node, "table"), encoding="utf-8") as file:
        for line in file:
            _, _, key, value = line.rstrip("\n").split("\t")
            last[key] = value
    return {"table": last, "committed": values(read_plainly(node, "ends", "read_committed")), **groups(node)}


def groups(node):
    path = node.log_path(f"groups-{len(node.served)}")
    found = {}
    for group in ("classic", "exact", "modern"):
        run([*barnabas(), "consumer-groups", "--bootstrap-server", node.address, "--describe", "--group", group, "--output", "json"], path)
        with open(path, encoding="utf-8") as file:
            text = file.read()
        rows, _ = json.JSONDecoder().raw_decode(text[text.index("["):])
        found[group] = {row["partition"]: row["currentOffset"] for row in rows if row["currentOffset"] is not None}
    return found


def check(found, turn):
    """The state after a turn is what its clients were told."""
    last = 4 * turn + 3
    table = {f"key {key}": "" if key % 10 == last % 10 else f"{last} {key}" for key in range(1000)}
    wrong = [
        *(f"group {group} has {found[group]}" for group, first in (("classic", 100 * turn + 1), ("exact", 1000 * turn + 1))
          if found[group] != {partition: first + partition for partition in range(12)}),
        *(f"{key!r} is {found['table'].get(key)!r} instead of {value!r}" for key, value in table.items()
          # A tombstone may be gone, and its key with it.
          if found["table"].get(key, "") != value),
        *([f"read_committed sees {found['committed']}"] if found["committed"] != [f"ended {past}" for past in range(turn + 1)] else []),
    ]
    if sum(found["modern"].values()) != READ * (turn + 1):
        wrong.append(f"group modern has {found['modern']}, and read {READ * (turn + 1)} records")
    if wrong:
        raise Wrong(f"turn {turn}: {len(wrong)} findings, first {'; '.join(wrong[:3])}")


def differences(found, expected):
    return "; ".join(f"{part}: {str(found[part])[:200]} instead of {str(expected[part])[:200]}" for part in expected if found[part] != expected[part])
