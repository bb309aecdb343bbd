"""What clients did and what lies in the topics at the end: the input of the checker."""

import json
from collections.abc import Iterator
from operator import itemgetter
from pathlib import Path
from typing import Any

# The time, the kind, and the fields of that kind; see load.py.
Event = list[Any]
Clients = dict[str, list[Event]]
# The offsets and values of each partition, in order.
Topic = dict[int, list[tuple[int, str]]]
# The last offset and value of each key.
Table = dict[str, tuple[int, str | None]]

# The first letter of a client's name tells its group.
READERS = {"r": "readers (classic protocol)", "m": "members (consumer protocol)"}


class History:
    """Of a topic of plain records (`source`), one of transactional copies (`copies`) and a compacted one (`table`)."""

    def __init__(self, clients: Clients, source: Topic, copies: Topic, table: Table) -> None:
        """The topics are as they were read at the end."""
        self.clients, self.source, self.copies, self.table = clients, source, copies, table
        self.puts: dict[str, set[str | None]] = {}
        self.kept: Table = {}
        # By value: the time, the partition and, once acknowledged, the offset.
        self.sent: dict[str, tuple[float, int]] = {}
        self.acked: dict[str, tuple[float, int, int | None]] = {}
        self.unknown: set[str] = set()
        # By transaction.
        self.copied: dict[str, list[str]] = {}
        self.outcomes: dict[str, str] = {}
        for events in clients.values():
            transaction = ""
            for time, kind, *what in events:
                if kind == "send":
                    partition, value = what
                    self.sent[value] = (time, partition)
                elif kind == "ack":
                    # The offset is None if the broker told only that it had the record already.
                    partition, offset, value = what
                    self.acked[value] = (time, partition, offset)
                elif kind == "put":
                    self.puts.setdefault(what[0], set()).add(what[1])
                elif kind == "kept":
                    key, offset, value = what
                    self.kept[key] = max(self.kept.get(key, (-1, None)), (offset, value), key=itemgetter(0))
                elif kind == "unknown":
                    self.unknown.add(what[0])
                elif kind == "begin":
                    transaction = what[0]
                    self.outcomes[transaction] = "unknown"
                elif kind == "copy":
                    self.copied.setdefault(transaction, []).append(what[1])
                elif kind in ("committed", "aborted"):
                    self.outcomes[what[0]] = kind

    def groups(self) -> dict[str, Clients]:
        """The members of each group that reads `source`, with their events."""
        found: dict[str, Clients] = {}
        for client, events in self.clients.items():
            if client[0] in READERS:
                found.setdefault(READERS[client[0]], {})[client] = events
        return found

    def reads(self) -> Iterator[tuple[Any, ...]]:
        """Of the members of these groups: client, time, partition, offset, value."""
        for members in self.groups().values():
            for client, events in members.items():
                for time, kind, *what in events:
                    if kind == "read":
                        yield client, time, *what

    def summary(self) -> str:
        ends = list(self.outcomes.values())
        return (f"{len(self.sent)} sent, {len(self.acked)} acknowledged, {len(self.unknown)} unknown; "
                f"{len(ends)} transactions, {ends.count('committed')} committed, {ends.count('aborted')} aborted")


def read_events(path: str | Path) -> list[Any]:
    with open(path, encoding="utf-8") as file:
        return [json.loads(line) for line in file]


def read_consumer_events(path: str | Path) -> list[Event]:
    """What a verifiable consumer has printed, in the form that load.py has."""
    events = []
    for event in read_events(path):
        time, name = event["timestamp"] / 1000, event["name"]
        if name == "record_data":
            events.append([time, "read", event["partition"], event["offset"], event["value"]])
        elif name == "partitions_assigned":
            events.append([time, "assign", [place["partition"] for place in event["partitions"]]])
        elif name == "offsets_committed" and event["success"]:
            events += [[time, "commit", place["partition"], place["offset"]] for place in event["offsets"]]
    return events


def read_table(path: str | Path) -> tuple[Table, int]:
    """The last record of each key, from what kcat has printed; and the number of all records."""
    table: Table = {}
    count = 0
    with open(path, encoding="utf-8") as file:
        for line in file:
            _, offset, key, value = line.rstrip("\n").split("\t")
            table[key] = max(table.get(key, (-1, None)), (int(offset), value or None), key=itemgetter(0))
            count += 1
    return table, count


def read_topic(path: str | Path) -> Topic:
    """What kcat has printed: partition, offset, key, value."""
    topic: Topic = {}
    with open(path, encoding="utf-8") as file:
        for line in file:
            partition, offset, _, value = line.rstrip("\n").split("\t")
            topic.setdefault(int(partition), []).append((int(offset), value))
    return {partition: sorted(records) for partition, records in topic.items()}
