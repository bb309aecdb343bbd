"""A small client for tls_compare.py. Requests are built once, so that Python spends its time in OpenSSL."""

import contextlib
import functools
import os
import socket
import ssl
import struct
import time

RECORD_BYTES = 1024
IN_FLIGHT = 5


def crc32c(data: bytes) -> int:
    table = list(range(256))
    for _ in range(8):
        table = [entry >> 1 ^ (0x82F63B78 if entry & 1 else 0) for entry in table]
    crc = 0xFFFFFFFF
    for byte in data:
        crc = table[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


def varint(number: int) -> bytes:
    number <<= 1
    result = b""
    while number > 0x7F:
        result += bytes([number & 0x7F | 0x80])
        number >>= 7
    return result + bytes([number])


def text(value: str) -> bytes:
    return struct.pack(">h", len(value)) + value.encode()


def frame(api: int, version: int, body: bytes = b"") -> bytes:
    request = struct.pack(">hhi", api, version, 0) + text("bench") + body
    return struct.pack(">i", len(request)) + request


@functools.cache
def batch(records: int) -> bytes:
    body = b""
    for number in range(records):
        # No key, no headers.
        record = b"\0\0" + varint(number) + b"\1" + varint(RECORD_BYTES) + os.urandom(RECORD_BYTES) + b"\0"
        body += varint(len(record)) + record
    now = int(time.time() * 1000)
    checked = struct.pack(">hiqqqhii", 0, records - 1, now, now, -1, -1, -1, records) + body
    return struct.pack(">qiibI", 0, 9 + len(checked), -1, 2, crc32c(checked)) + checked


class Client:
    """A connection, with TLS if there is a context. It uses partition 0."""

    def __init__(self, port: int, context: ssl.SSLContext | None, host: str = "127.0.0.1") -> None:
        plain = socket.create_connection((host, port), timeout=120)
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket = context.wrap_socket(plain, server_hostname="localhost") if context else plain
        self.buffer = memoryview(bytearray(4096))
        self.ask(frame(18, 0))

    def close(self) -> None:
        self.socket.close()

    def ask(self, request: bytes) -> memoryview:
        self.socket.sendall(request)
        return self.response()

    def response(self) -> memoryview:
        """Without its length and correlation id; valid until the next one."""
        return self.take(struct.unpack(">i", self.take(4))[0])[4:]

    def take(self, count: int) -> memoryview:
        if count > len(self.buffer):
            self.buffer = memoryview(bytearray(2 * count))
        have = 0
        while have < count:
            received = self.socket.recv_into(self.buffer[have:count])
            if not received:
                raise ConnectionError("the broker has closed the connection")
            have += received
        return self.buffer[:count]

    def delete(self, topic: str) -> None:
        self.ask(frame(20, 1, struct.pack(">i", 1) + text(topic) + struct.pack(">i", 30_000)))

    def produce(self, topic: str, records: int, requests: int) -> int:
        """Returns the bytes of the batches."""
        data = batch(records)
        request = frame(0, 3, struct.pack(">hhii", -1, 1, 30_000, 1) + text(topic)
                        + struct.pack(">iii", 1, 0, len(data)) + data)
        for number in range(requests + IN_FLIGHT):
            if number >= IN_FLIGHT:
                require_no_error(self.response(), 14 + len(topic))
            if number < requests:
                self.socket.sendall(request)
        return requests * len(data)

    def fetch(self, topic: str, records: int, batches: int) -> int:
        """Reads from offset 1 what `produce` has written there, 1 MiB at a time. Returns the bytes."""
        size = len(batch(records))
        limit = (1 << 20) // size * size
        done = 0
        while done < batches:
            response = self.ask(frame(1, 4, struct.pack(">iiiibi", -1, 0, 1, limit, 0, 1) + text(topic)
                                      + struct.pack(">iiqi", 1, 0, 1 + done * records, limit)))
            require_no_error(response, 18 + len(topic))
            if len(response) < size:
                raise ConnectionError(f"only {done} of {batches} batches can be fetched")
            done += len(response) // size
        return done * size

    def p99_ms(self, topic: str, seconds: float) -> float:
        """Of single records, one every millisecond."""
        times = []
        end = time.monotonic() + seconds
        while (began := time.monotonic()) < end:
            self.produce(topic, 1, 1)
            times.append(time.monotonic() - began)
            time.sleep(0.001)
        return sorted(times)[len(times) * 99 // 100] * 1000


def require_no_error(response: memoryview, at: int) -> None:
    if code := struct.unpack_from(">h", response, at)[0]:
        raise ConnectionError(f"the broker has answered with error {code}")


def client_hello(context: ssl.SSLContext) -> bytes:
    outgoing = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname="localhost").do_handshake()
    return outgoing.read()


def stall(port: int, hello: bytes) -> socket.socket:
    """A handshake that stops after the broker has done its expensive half."""
    connection = socket.create_connection(("127.0.0.1", port), timeout=120)
    connection.sendall(hello)
    connection.recv(1)
    return connection
