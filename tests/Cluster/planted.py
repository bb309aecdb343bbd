"""The checker is checked: a sound history passes, and each anomaly that is planted into it is found by its rule."""

import copy
from contextlib import suppress

from harness.checker import RULES, check
from harness.history import History
from harness.waiting import Wrong
from harness.workload import judge

PARTITIONS = 3


def sound():
    """Two producers, a copier with a commit and an abort in turn, a group that changes hands once and one that does not, and a table."""
    clients = {"p1": [], "p2": [], "copier": [], "r1": [], "r2": [], "m1": [], "k1": []}
    source, copies = {p: [] for p in range(PARTITIONS)}, {p: [] for p in range(PARTITIONS)}
    clock = 0.0
    for number in range(300):
        for producer in ("p1", "p2"):
            partition, value, clock = number % PARTITIONS, f"{producer}.0:{number}", clock + 1
            offset = len(source[partition])
            source[partition].append((offset, value))
            clients[producer] += [[clock, "send", partition, value], [clock + 0.5, "ack", partition, offset, value]]
    for partition, records in source.items():
        for transaction in range(0, len(records), 20):
            for outcome in ("aborted", "committed"):
                name, clock = f"copier.{partition}.{transaction}.{outcome}", clock + 1
                values = [f"{value}#{name}" for _, value in records[transaction:transaction + 20]]
                clients["copier"] += [[clock, "begin", name], *([clock, "copy", partition, v] for v in values),
                                      [clock, outcome, name]]
                if outcome == "committed":
                    copies[partition] += [(len(copies[partition]) + at, value) for at, value in enumerate(values)]
        for reader, first, end in (("r1", 0, 100), ("r2", 90, len(records))):
            clock += 1
            clients[reader] += [[clock, "assign", [partition]],
                                *([clock, "read", partition, offset, value] for offset, value in records[first:end]),
                                [clock, "commit", partition, 90 if end == 100 else end]]
        clients["m1"] += [[clock, "assign", [partition]], *([clock, "read", partition, offset, value] for offset, value in records)]
    table = {}
    for number in range(100):
        key, value = f"key {number % 10}", f"k1:{number}" if number % 7 else None
        clients["k1"] += [[clock, "put", key, value], [clock, "kept", key, number, value]]
        table[key] = number, value
    return clients, source, copies, table



def plant_lost(clients, source, copies, table):
    del source[0][50]


def plant_twice(clients, source, copies, table):
    source[0].append((len(source[0]), source[0][-1][1]))


def plant_never_sent(clients, source, copies, table):
    source[1].append((len(source[1]), "p9.0:1"))


def plant_order(clients, source, copies, table):
    (first, one), (second, other) = source[0][10], source[0][12]
    source[0][10], source[0][12] = (first, other), (second, one)


def plant_moved(clients, source, copies, table):
    next(event for event in clients["r1"] if event[1] == "read")[4] = "p1.0:299"


def plant_real_time(clients, source, copies, table):
    """An early send that was acknowledged late lies behind; the reverse is impossible."""
    next(event for event in clients["p1"] if event[1] == "send" and event[3] == "p1.0:30")[0] = 10_000


def plant_skipped(clients, source, copies, table):
    clients["r2"] = [event for event in clients["r2"] if event[1] != "read" or event[3] != 150]


def plant_gone_back(clients, source, copies, table):
    """The second member begins at 80, where 90 was committed."""
    at = next(place for place, event in enumerate(clients["r2"]) if event[1] == "read")
    clients["r2"].insert(at, [clients["r2"][at][0], "read", 0, 80, source[0][80][1]])


def plant_aborted_read(clients, source, copies, table):
    value = next(event for event in clients["copier"] if event[1] == "copy")[3]
    copies[0].append((len(copies[0]), value))


def plant_torn(clients, source, copies, table):
    del copies[2][7]


def plant_exactly_once(clients, source, copies, table):
    """A whole transaction is there twice, under two names."""
    first = [value.partition("#")[0] for _, value in copies[0][:20]]
    values = [f"{value}#copier.again" for value in first]
    clients["copier"] += [[9e9, "begin", "copier.again"], *([9e9, "copy", 0, value] for value in values),
                          [9e9, "committed", "copier.again"]]
    copies[0] += [(len(copies[0]) + at, value) for at, value in enumerate(values)]


def plant_compacted_away(clients, source, copies, table):
    """An older value of a key is left."""
    table["key 5"] = 85, "k1:85"


def run():
    """Raises unless every rule finds its anomaly and says nothing about the sound history."""
    clean = sound()
    if findings := check(History(*clean)):
        raise AssertionError(f"findings in a sound history: {findings}")
    with suppress(Wrong):
        judge(History({}, {}, {}, {}))
        raise AssertionError("an empty history passes")
    for rule in RULES:
        history = copy.deepcopy(clean)
        globals()[f"plant_{rule.__name__}"](*history)
        if not list(rule(History(*history))):
            raise AssertionError(f"the rule `{rule.__name__}` does not find its anomaly")
    return f"{len(RULES)} planted anomalies found, none in a sound history"
