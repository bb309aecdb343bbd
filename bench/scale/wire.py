"""The few requests of Kafka's protocol that fill a cluster, in old versions without tagged fields."""

import socket
import struct
import time
from collections.abc import Iterable, Sequence

PRODUCE, METADATA, OFFSET_COMMIT, FIND_COORDINATOR, API_VERSIONS, CREATE_TOPICS = 0, 3, 8, 10, 18, 19
TIMEOUT_MS = 120_000


def crc_entry(value: int) -> int:
    for _ in range(8):
        value = (value >> 1) ^ (0x82F63B78 if value & 1 else 0)
    return value


CRC_TABLE = [crc_entry(byte) for byte in range(256)]


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = CRC_TABLE[(crc ^ byte) & 0xFF] ^ (crc >> 8)
    return crc ^ 0xFFFFFFFF


def text(value: str) -> bytes:
    return struct.pack(">h", len(value)) + value.encode()


def array(items: Iterable[bytes]) -> bytes:
    listed = list(items)
    return struct.pack(">i", len(listed)) + b"".join(listed)


def batch(producer: int = -1, later_ms: int = 0, count: int = 1) -> bytes:
    """Up to 64 records of 50 bytes; with a producer id they are the first of that producer."""
    now = int(time.time() * 1000) + later_ms
    first = 0 if producer >= 0 else -1
    records = b"".join(bytes([2 * 56, 0, 0, 2 * delta, 1, 2 * 50]) + b"x" * 50 + b"\0" for delta in range(count))
    checked = struct.pack(">hiqqqhii", 0, count - 1, now, now, producer, first, first, count) + records
    return struct.pack(">qiibI", 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked


def produce(topic: str, partitions: Iterable[int], records: bytes) -> bytes:
    data = array(struct.pack(">ii", partition, len(records)) + records for partition in partitions)
    return struct.pack(">hhi", -1, -1, TIMEOUT_MS) + array([text(topic) + data])


def produce_errors(topic: str, response: bytes) -> dict[int, int]:
    """The partitions that have failed, with their error codes."""
    results = struct.iter_unpack(">ihqq", response[4 + len(text(topic)) + 4:-4])
    return {partition: error for partition, error, _, _ in results if error}


class Connection:
    def __init__(self, address: str) -> None:
        host, port = address.rsplit(":", 1)
        self.socket = socket.create_connection((host, int(port)), timeout=TIMEOUT_MS / 1000 + 10)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def ask(self, api: int, version: int, body: bytes) -> bytes:
        return self.ask_all(api, version, [body])[0]

    def ask_all(self, api: int, version: int, bodies: Sequence[bytes]) -> list[bytes]:
        header = struct.pack(">hhih", api, version, 0, 0)
        self.socket.sendall(b"".join(struct.pack(">i", len(header) + len(body)) + header + body for body in bodies))
        return [self.read(struct.unpack(">i", self.read(4))[0])[4:] for _ in bodies]

    def read(self, count: int) -> bytes:
        data = b""
        while len(data) < count:
            if not (more := self.socket.recv(count - len(data))):
                raise ConnectionError("the broker has closed the connection")
            data += more
        return data

    def create_topic(self, name: str, assignment: Sequence[Sequence[int]], *configs: tuple[str, str]) -> None:
        replicas = array(struct.pack(">i", partition) + array(struct.pack(">i", broker) for broker in brokers)
                         for partition, brokers in enumerate(assignment))
        settings = array(text(key) + text(value) for key, value in configs)
        topic = text(name) + struct.pack(">ih", -1, -1) + replicas + settings
        response = self.ask(CREATE_TOPICS, 2, array([topic]) + struct.pack(">ib", TIMEOUT_MS, 0))
        if error := struct.unpack_from(">h", response, 8 + len(text(name)))[0]:
            raise RuntimeError(f"creating {name} has failed with error {error}")

    def write(self, topic: str, partitions: Iterable[int], records: bytes) -> None:
        """Retries until the partitions are there and have taken the records."""
        left = list(partitions)
        deadline = time.monotonic() + TIMEOUT_MS / 1000
        while errors := produce_errors(topic, self.ask(PRODUCE, 3, produce(topic, left, records))):
            if time.monotonic() > deadline:
                raise RuntimeError(f"writing to {topic} fails with the errors {set(errors.values())}")
            left = list(errors)
            time.sleep(0.02)

    def write_all(self, topic: str, batches: Sequence[bytes]) -> None:
        """To partition 0, each in a request of its own."""
        for start in range(0, len(batches), 200):
            requests = [produce(topic, [0], records) for records in batches[start:start + 200]]
            for response in self.ask_all(PRODUCE, 3, requests):
                if errors := produce_errors(topic, response):
                    raise RuntimeError(f"writing to {topic} has failed with error {errors[0]}")

    def find_coordinator(self, group: str) -> int | None:
        error, node = struct.unpack_from(">hi", self.ask(FIND_COORDINATOR, 0, text(group)))
        return None if error else int(node)

    def commit(self, group: str, topic: str) -> bool:
        offsets = array([text(topic) + array([struct.pack(">iq", 0, 1) + text("")])])
        request = text(group) + struct.pack(">i", -1) + text("") + struct.pack(">q", -1) + offsets
        return self.ask(OFFSET_COMMIT, 2, request)[-2:] == b"\0\0"
