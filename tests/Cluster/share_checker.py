"""The rules of a share group whose members accept every record. Each takes a history and yields what is wrong."""

from dataclasses import dataclass, field

# A member tells of a record when its poll returns, which can be this long after the broker has handed the record out.
DELIVERY_DELAY_SECONDS = 10


@dataclass
class Delivery:
    member: str
    value: str
    time: float
    # When the member heard that its acceptance was stored; None if it did not.
    confirmed: float | None = None


@dataclass
class ShareHistory:
    """`stored`: (partition, offset) -> value, as the topic has them at the end. `acked`: what the producer was told."""

    stored: dict
    acked: set
    first_fault: float
    deliveries: dict = field(default_factory=dict)

    def add(self, member, events):
        """What a verifiable share consumer has printed."""
        held = {}
        for event in events:
            time = event["timestamp"] / 1000
            if event["name"] == "record_data":
                place = event["partition"], event["offset"]
                held[place] = Delivery(member, event["value"], time)
                self.deliveries.setdefault(place, []).append(held[place])
            elif event["name"] == "offsets_acknowledged" and event["success"]:
                for partition in event["partitions"]:
                    for offset in partition["offsets"]:
                        held[partition["partition"], offset].confirmed = time

    def pairs(self):
        """Two deliveries of one record, the earlier one first."""
        for place, deliveries in self.deliveries.items():
            ordered = sorted(deliveries, key=lambda delivery: delivery.time)
            yield from ((place, first, later) for at, first in enumerate(ordered) for later in ordered[at + 1:])

    def summary(self):
        every = [delivery for deliveries in self.deliveries.values() for delivery in deliveries]
        confirmed = sum(delivery.confirmed is not None for delivery in every)
        return f"{len(self.stored)} records, {len(every)} deliveries, {confirmed} confirmed acceptances"


def lost(history):
    for value in history.acked - set(history.stored.values()):
        yield f"{value} was acknowledged to its producer and is not in the topic"
    for place in history.stored.keys() - history.deliveries.keys():
        yield f"{history.stored[place]} at {place} was never delivered"


def invented(history):
    for place, deliveries in history.deliveries.items():
        for delivery in deliveries:
            if delivery.value != history.stored.get(place):
                yield f"{delivery.member} got {delivery.value} at {place}, where {history.stored.get(place)} is"


def held_by_two(history):
    """Only the member that holds a record can have its acceptance confirmed."""
    for place, first, later in history.pairs():
        if first.confirmed and later.confirmed and later.time <= first.confirmed:
            yield f"{place}: {first} and {later}"


def delivered_again(history):
    for place, first, later in history.pairs():
        if first.confirmed and later.time > first.confirmed + (0 if later.confirmed else DELIVERY_DELAY_SECONDS):
            yield f"{place}: {first}, then {later}"


def repeated_without_cause(history):
    """Before the first fault no lock is lost."""
    for place, first, later in history.pairs():
        if later.time < history.first_fault:
            yield f"{place}: {first}, then {later}"


RULES = [lost, invented, held_by_two, delivered_again, repeated_without_cause]
