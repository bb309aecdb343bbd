"""The rules. Each takes a history and yields what is wrong, as text; a sound history yields nothing."""

from collections.abc import Iterator

from harness.history import Clients, History


def number(value: str) -> tuple[str, int]:
    """Producer and place of a value in its order: `name.generation:number`."""
    producer, _, place = value.partition(":")
    return producer, int(place)


def lost(history: History) -> Iterator[str]:
    """What was acknowledged is there."""
    stored = {value for records in history.source.values() for _, value in records}
    for value in history.acked.keys() - stored:
        yield f"{value} was acknowledged as {history.acked[value][1:]} and is not there"


def twice(history: History) -> Iterator[str]:
    """Each value has one offset: producers are idempotent."""
    places: dict[str, tuple[int, int]] = {}
    for partition, records in history.source.items():
        for offset, value in records:
            if value in places:
                yield f"{value} is at {places[value]} and at {(partition, offset)}"
            places[value] = (partition, offset)


def never_sent(history: History) -> Iterator[str]:
    for partition, records in history.source.items():
        for offset, value in records:
            if value not in history.sent or history.sent[value][1] != partition:
                yield f"{value} at {(partition, offset)} was not sent there"


def order(history: History) -> Iterator[str]:
    """The values of one producer lie in the order in which it sent them."""
    for partition, records in history.source.items():
        last: dict[str, int] = {}
        for offset, value in records:
            producer, place = number(value)
            if last.get(producer, -1) >= place:
                yield f"{value} at {(partition, offset)} follows {last[producer]}"
            last[producer] = place


def moved(history: History) -> Iterator[str]:
    """An offset that was reported once, in an acknowledgement or to a reader, has that value for ever."""
    stored = {(partition, offset): value for partition, records in history.source.items() for offset, value in records}
    for value, (_, partition, offset) in history.acked.items():
        if offset is not None and stored.get((partition, offset), value) != value:
            yield f"{value} was acknowledged at {(partition, offset)}, where {stored[partition, offset]} is"
    for client, _, partition, position, value in history.reads():
        if stored.get((partition, position)) != value:
            yield f"{client} read {value} at {(partition, position)}, where {stored.get((partition, position))} is"


def real_time(history: History) -> Iterator[str]:
    """A value that is sent after another was acknowledged has a higher offset."""
    for partition in history.source:
        placed = [(value, time, offset) for value, (time, at, offset) in history.acked.items()
                  if at == partition and offset is not None]
        acks = sorted((time, offset) for _, time, offset in placed)
        sends = sorted((history.sent[value][0], offset, value) for value, _, offset in placed if value in history.sent)
        highest, position = -1, 0
        for time, offset, value in sends:
            while position < len(acks) and acks[position][0] < time:
                highest, position = max(highest, acks[position][1]), position + 1
            if offset <= highest:
                yield f"{value} was sent when offset {highest} had been acknowledged, and lies at {(partition, offset)}"


def skipped(history: History) -> Iterator[str]:
    """Each group reads everything at least once."""
    for group, members in history.groups().items():
        read = {(what[0], what[1]) for events in members.values() for _, kind, *what in events if kind == "read"}
        for partition, records in history.source.items():
            for offset, value in records:
                if (partition, offset) not in read:
                    yield f"the {group} never read {value} at {(partition, offset)}"


def gone_back(history: History) -> Iterator[str]:
    """A partition's new owner begins no earlier than the offset that its group committed last."""
    for members in history.groups().values():
        yield from gone_back_in(members)


def gone_back_in(members: Clients) -> Iterator[str]:
    commits = sorted((time, *what) for events in members.values() for time, kind, *what in events if kind == "commit")
    for client, events in members.items():
        awaited = {}
        for time, kind, *what in events:
            if kind == "assign":
                # The consumer protocol tells only what is new.
                awaited.update(dict.fromkeys(what[0], time))
            elif kind == "read" and what[0] in awaited:
                since = awaited.pop(what[0])
                committed = max((offset for at, partition, offset in commits
                                 if at < since and partition == what[0]), default=0)
                if what[1] < committed:
                    yield f"{client} began at {(what[0], what[1])} where {committed} had been committed"


def aborted_read(history: History) -> Iterator[str]:
    """read_committed shows nothing of a transaction that was aborted."""
    for partition, records in history.copies.items():
        for offset, value in records:
            if history.outcomes.get(value.partition("#")[2]) == "aborted":
                yield f"{value} at {(partition, offset)} was aborted"


def torn(history: History) -> Iterator[str]:
    """Of a transaction one sees all or nothing, and all if its commit was acknowledged."""
    seen = {value for records in history.copies.values() for _, value in records}
    for transaction, values in history.copied.items():
        found = sum(value in seen for value in values)
        if 0 < found < len(values) or (found == 0 and history.outcomes[transaction] == "committed"):
            yield f"{transaction} ({history.outcomes[transaction]}): {found} of its {len(values)} records are there"


def exactly_once(history: History) -> Iterator[str]:
    """Each record has one committed copy."""
    copies: dict[str, int] = {}
    for records in history.copies.values():
        for _, value in records:
            original = value.partition("#")[0]
            copies[original] = copies.get(original, 0) + 1
    for partition, records in history.source.items():
        for offset, value in records:
            if history.outcomes and copies.get(value, 0) != 1:
                yield f"{value} at {(partition, offset)} has {copies.get(value, 0)} copies"


def compacted_away(history: History) -> Iterator[str]:
    """Each key has its last acknowledged value or a later one. Only a deleted key may be missing."""
    for key, (offset, value) in history.kept.items():
        found, left = history.table.get(key, (None, None))
        if found is None and value is not None:
            yield f"{key} is gone, {value} at {offset} was acknowledged"
        elif found is not None and (found < offset or (found == offset and left != value)):
            yield f"{key} has {left} at {found}, where {value} at {offset} was acknowledged"
        elif left is not None and left not in history.puts[key]:
            yield f"{key} has {left} at {found}, which was never sent"


RULES = [lost, twice, never_sent, order, moved, real_time, skipped, gone_back, aborted_read, torn, exactly_once,
         compacted_away]


def check(history: History, examples_max: int = 5) -> list[str]:
    """All findings: one text per broken rule, with its first examples."""
    findings = []
    for rule in RULES:
        wrong = list(rule(history))
        if wrong:
            name = rule.__name__.replace("_", " ")
            findings.append("\n    ".join([f"{name}: {len(wrong)}", *wrong[:examples_max]]))
    return findings
