"""The requests of a share consumer, and as little decoding as the load needs: the brokers get most of the processor."""
import socket
import struct
from typing import NamedTuple

LOOPBACK = "127.0.0.1"
ACCEPT = 1
# Of coordinators that are not there yet, or load.
RETRIABLE = {14, 15, 16}


class Acquired(NamedTuple):
    partition: int
    first: int
    last: int


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def text(value: str) -> bytes:
    return varint(len(value) + 1) + value.encode()


def array(items: list[bytes]) -> bytes:
    return varint(len(items) + 1) + b"".join(items)


def crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


class Reader:
    def __init__(self, data: memoryview) -> None:
        self.data, self.at = data, 0

    def take(self, layout: str) -> tuple[int, ...]:
        values = struct.unpack_from(layout, self.data, self.at)
        self.at += struct.calcsize(layout)
        return values

    def count(self) -> int:
        """Of a compact array, string or block of bytes; 0 for null."""
        return max(0, self.varint() - 1)

    def varint(self) -> int:
        byte = self.data[self.at]
        self.at += 1
        return byte if byte < 128 else byte & 127 | self.varint() << 7

    def block(self, count: int) -> memoryview:
        self.at += count
        return self.data[self.at - count:self.at]

    def skip_text(self) -> None:
        self.block(self.count())

    def skip_tags(self) -> None:
        for _ in range(self.varint()):
            self.varint()
            self.block(self.varint())


class Connection:
    def __init__(self, port: int, host: str = LOOPBACK) -> None:
        self.socket = socket.create_connection((host, port), timeout=60)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.buffer = bytearray(1 << 16)

    def send(self, api: int, version: int, body: bytes) -> None:
        request = struct.pack(">hhih", api, version, 0, 5) + b"bench\0" + body
        self.socket.sendall(struct.pack(">i", len(request)) + request)

    def receive(self) -> Reader:
        """Valid until the next response."""
        reader = Reader(self.read(struct.unpack(">i", self.read(4))[0]))
        reader.take(">i")
        reader.skip_tags()
        return reader

    def read(self, count: int) -> memoryview:
        if count > len(self.buffer):
            self.buffer = bytearray(2 * count)
        view, at = memoryview(self.buffer)[:count], 0
        while at < count:
            received = self.socket.recv_into(view[at:])
            if not received:
                raise SystemExit("The broker has closed a connection.")
            at += received
        return view

    def start_at_earliest(self, group: str) -> None:
        """IncrementalAlterConfigs version 1."""
        config = text("share.auto.offset.reset") + b"\0" + text("earliest") + b"\0"
        self.send(44, 1, array([bytes([32]) + text(group) + array([config]) + b"\0"]) + b"\0\0")
        reader = self.receive()
        if error := reader.take(">ibh")[2]:
            raise SystemExit(f"IncrementalAlterConfigs has failed with error {error}.")

    def find_coordinator(self, group: str) -> None:
        """Version 3. It makes the broker create the topic of groups."""
        self.send(10, 3, text(group) + b"\0\0")
        self.receive()


def produce_request(topic: str, value: bytes) -> bytes:
    """Version 9, with acks=1 and one record of less than 57 bytes for partition 0."""
    record = b"\0\0\0\1" + varint(2 * len(value)) + value + b"\0"
    checked = struct.pack(">hiqqqhii", 0, 0, -1, -1, -1, -1, -1, 1) + varint(2 * len(record)) + record
    batch = struct.pack(">qiibI", 0, len(checked) + 9, -1, 2, crc32c(checked)) + checked
    partition = struct.pack(">i", 0) + varint(len(batch) + 1) + batch + b"\0"
    return b"\0" + struct.pack(">hi", 1, 30_000) + array([text(topic) + array([partition]) + b"\0"]) + b"\0"


class Member(Connection):
    """It accepts the records of each fetch with the next one, as Java's consumer does by default."""

    def __init__(self, port: int, group: str, name: str, records_max: int, bytes_max: int,
                 host: str = LOOPBACK) -> None:
        super().__init__(port, host)
        self.names = text(group) + text(name)
        self.limits = struct.pack(">iiiiibb", 500, 1, bytes_max, records_max, records_max, 0, 0)
        self.member_epoch = self.session_epoch = 0
        self.topic_id = b""
        self.partitions: list[int] = []
        self.held: list[Acquired] = []

    def heartbeat(self, topic: str) -> None:
        subscription = array([text(topic)]) if self.member_epoch == 0 else b"\0"
        self.send(76, 1, self.names + struct.pack(">i", self.member_epoch) + b"\0" + subscription + b"\0")
        reader = self.receive()
        error = reader.take(">ih")[1]
        if error in RETRIABLE:
            return
        if error:
            raise SystemExit(f"ShareGroupHeartbeat has failed with error {error}.")
        reader.skip_text()
        reader.skip_text()
        self.member_epoch, _, has_assignment = reader.take(">iib")
        if has_assignment > 0 and reader.count():
            self.topic_id = bytes(reader.block(16))
            self.partitions = [reader.take(">i")[0] for _ in range(reader.count())]

    def fetch(self) -> None:
        """ShareFetch version 2."""
        named = self.partitions if self.session_epoch == 0 else sorted({held.partition for held in self.held})
        partitions = [struct.pack(">i", number) + array([
            struct.pack(">qqbbb", held.first, held.last, 2, ACCEPT, 0) for held in self.held if held.partition == number
        ]) + b"\0" for number in named]
        topics = array([self.topic_id + array(partitions) + b"\0"] if named else [])
        self.send(78, 2, self.names + struct.pack(">i", self.session_epoch) + self.limits + topics + b"\1\0")
        self.session_epoch += 1

    def receive_fetch(self) -> int:
        """Returns the number of records whose acceptance it confirms. `held` has the new ones."""
        reader = self.receive()
        errors = [reader.take(">ih")[1]]
        accepted, self.held = sum(held.last - held.first + 1 for held in self.held), []
        reader.skip_text()
        reader.take(">i")
        for _ in range(reader.count()):
            reader.block(16)
            for _ in range(reader.count()):
                partition, error = reader.take(">ih")
                reader.skip_text()
                errors += [0 if error in RETRIABLE else error, *reader.take(">h")]
                reader.skip_text()
                reader.take(">ii")
                reader.skip_tags()
                reader.skip_text()
                for _ in range(reader.count()):
                    first, last, deliveries = reader.take(">qqh")
                    if deliveries != 1:
                        raise SystemExit(f"Offset {first} was delivered {deliveries} times.")
                    self.held.append(Acquired(partition, first, last))
                    reader.skip_tags()
                reader.skip_tags()
            reader.skip_tags()
        if any(errors):
            raise SystemExit(f"ShareFetch has failed with error {max(errors, key=abs)}.")
        return accepted
