"""The checker of share groups is checked: a sound history passes, and each planted anomaly is found by its rule."""

from share_checker import RULES, Delivery, ShareHistory


def sound():
    """A member is killed with the last record, which another one then gets."""
    stored = {(0, offset): f"p:{offset}" for offset in range(10)}
    history = ShareHistory(stored, set(stored.values()), first_fault=109)

    def events(offset, time, is_confirmed=True):
        return [{"name": "record_data", "timestamp": time * 1000, "partition": 0, "offset": offset,
                 "value": f"p:{offset}"},
                {"name": "offsets_acknowledged", "timestamp": time * 1000 + 500, "success": is_confirmed,
                 "partitions": [{"partition": 0, "offsets": [offset]}]}]

    history.add("a", [event for offset in range(10) for event in events(offset, 100 + offset, offset < 9)])
    history.add("b", events(9, 150))
    return history


PLANTS = {
    "lost": lambda history: history.deliveries.pop((0, 3)),
    "invented": lambda history: history.deliveries.update({(0, 10): [Delivery("b", "p:10", 151, 152)]}),
    "held_by_two": lambda history: history.deliveries[0, 9].append(Delivery("c", "p:9", 150.2, 150.7)),
    "delivered_again": lambda history: history.deliveries[0, 3].append(Delivery("b", "p:3", 150)),
    "repeated_without_cause": lambda history: history.deliveries[0, 3].append(Delivery("b", "p:3", 103.2)),
}


def run():
    if findings := [finding for rule in RULES for finding in rule(sound())]:
        raise AssertionError(f"findings in a sound history: {findings}")
    for rule in RULES:
        history = sound()
        PLANTS[rule.__name__](history)
        if not list(rule(history)):
            raise AssertionError(f"the rule `{rule.__name__}` does not find its anomaly")
    return f"{len(RULES)} planted anomalies found, none in a sound history"
