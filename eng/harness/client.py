"""Single requests to one broker, for topics of one partition.

Unlike a real client, it has no retries, caches or threads, so a response shows what that broker does at that moment.
Functions that return an int return Kafka's error code.
"""

import struct
from dataclasses import dataclass
from pathlib import Path

from harness.wire import array, batch, int32, send, string, varint

NONE, UNKNOWN_TOPIC_OR_PARTITION, TOPIC_ALREADY_EXISTS = 0, 3, 36
TIMEOUT = int32(3000)
FETCH_BYTES = 16 << 20
TOPIC_RESOURCE = b"\2"


@dataclass(frozen=True)
class Partition:
    leader: int
    replicas: tuple[int, ...]
    isr: tuple[int, ...]


@dataclass(frozen=True)
class Metadata:
    brokers: set[int]
    controller: int
    partitions: dict[str, Partition]


def metadata(port: int) -> Metadata:
    response = send(port, 3, 1, int32(-1))
    brokers = response.array(lambda: (response.int32(), response.string(), response.int32(), response.string())[0])
    controller = response.int32()
    partitions = {}
    for _ in range(response.int32()):
        _, topic, _ = response.int16(), response.string(), response.take(1)
        for _ in range(response.int32()):
            response.take(6)
            partitions[topic] = Partition(
                response.int32(), tuple(response.array(response.int32)), tuple(sorted(response.array(response.int32))))
    return Metadata(set(brokers), controller, partitions)


def produce(port: int, values: dict[str, bytes]) -> dict[str, int]:
    """One record for each topic, with acks=all."""
    batches = {topic: batch(value) for topic, value in values.items()}
    topics = (string(topic) + array([int32(0) + int32(len(data)) + data]) for topic, data in batches.items())
    response = send(port, 0, 3, struct.pack(">hh", -1, -1) + TIMEOUT + array(topics))
    errors = {}
    for _ in range(response.int32()):
        topic, _ = response.string(), response.take(8)
        errors[topic], _ = response.int16(), response.take(16)
    return errors


def fetch(port: int, topic: str) -> bytes | None:
    """The committed batches of the first segment. None if the broker refuses."""
    partition = struct.pack(">iqi", 0, 0, FETCH_BYTES)
    response = send(port, 1, 4, struct.pack(">iiiib", -1, 0, 0, FETCH_BYTES, 0)
                    + array([string(topic) + array([partition])]))
    _, _, _, error, _ = response.take(8), response.string(), response.take(8), response.int16(), response.take(16)
    response.array(lambda: response.take(16))
    return None if error else response.take(response.int32())


def create_topic(port: int, topic: str, replicas: tuple[int, ...], configs: dict[str, str]) -> int:
    request = (string(topic) + struct.pack(">ih", -1, -1) + array([int32(0) + array(map(int32, replicas))])
               + array(string(key) + string(value) for key, value in configs.items()))
    response = send(port, 19, 4, array([request]) + TIMEOUT + b"\0")
    response.take(8 + len(string(topic)))
    return response.int16()


def delete_topic(port: int, topic: str) -> int:
    response = send(port, 20, 3, array([string(topic)]) + TIMEOUT)
    response.take(8 + len(string(topic)))
    return response.int16()


def commit(port: int, group: str, topic: str, offset: int) -> int:
    partition = struct.pack(">iq", 0, offset) + string("")
    response = send(port, 8, 5, string(group) + int32(-1) + string("") + array([string(topic) + array([partition])]))
    response.take(16 + len(string(topic)))
    return response.int16()


def committed(port: int, group: str, topic: str) -> int | None:
    """-1 if the group has no offset. None if the broker refuses."""
    response = send(port, 9, 1, string(group) + array([string(topic) + array([int32(0)])]))
    response.take(12 + len(string(topic)))
    offset, _, error = int.from_bytes(response.take(8), "big", signed=True), response.string(), response.int16()
    return None if error else offset


def set_config(port: int, topic: str, key: str, value: str) -> int:
    resource = TOPIC_RESOURCE + string(topic) + array([string(key) + b"\0" + string(value)])
    response = send(port, 44, 0, array([resource]) + b"\0")
    response.take(8)
    return response.int16()


def elect_leaders(port: int, topics: list[str], unclean: bool) -> int:
    """The error of the request as a whole."""
    partitions = array(string(topic) + array([int32(0)]) for topic in topics)
    response = send(port, 43, 1, bytes([unclean]) + partitions + TIMEOUT)
    response.take(4)
    return response.int16()


def reassign(port: int, topic: str, replicas: tuple[int, ...]) -> int:
    # This API has only flexible versions: lengths are varints plus one, and each structure ends with a 0 for no tags.
    partition = int32(0) + varint(len(replicas) + 1) + b"".join(map(int32, replicas)) + b"\0"
    name = varint(len(topic) + 1) + topic.encode()
    response = send(port, 45, 0, b"\0" + TIMEOUT + b"\2" + name + b"\2" + partition + b"\0\0")
    response.take(5)
    if error := response.int16():
        return error
    response.take(response.take(1)[0] - 1)
    response.take(1 + len(name) + 5)
    return response.int16()


def move_replica(port: int, topic: str, directory: Path) -> None:
    send(port, 34, 1, array([string(str(directory)) + array([string(topic) + array([int32(0)])])]))
