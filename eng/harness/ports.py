"""Loopback ports that no other test uses. tests/Common/TestPorts.cs and tests/Console/ports.js do the same.

The ports from 10000 to 18735 are divided into blocks. A process owns a block as long as it listens on the block's first
port, and hands out each of the others once. The range is below the ephemeral ports and those of the embedded broker, so
a port stays free while its node is stopped.
"""

import random
import socket
import threading

# `barnabas start` serves metrics this far above its port, so a block also owns the ports at this distance.
METRICS_DISTANCE = 312
BLOCK_SIZE = 12
BLOCKS = [stripe + offset for stripe in range(10_000, 18_736, 2 * METRICS_DISTANCE)
          for offset in range(0, METRICS_DISTANCE, BLOCK_SIZE)]


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


class Ports:
    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._leases: list[socket.socket] = []
        self._unused = range(0)

    def take(self, count: int = 1) -> int:
        """The first of `count` consecutive ports."""
        if not 0 < count < BLOCK_SIZE:
            raise ValueError(f"a block has 1 to {BLOCK_SIZE - 1} ports, not {count}")
        with self._lock:
            while True:
                if len(self._unused) < count:
                    self._unused = self._lease()
                taken, self._unused = self._unused[:count], self._unused[count:]
                if all(is_free(port) and is_free(port + METRICS_DISTANCE) for port in taken):
                    return taken[0]

    def _lease(self) -> range:
        for first in random.SystemRandom().sample(BLOCKS, len(BLOCKS)):
            try:
                self._leases.append(socket.create_server(("127.0.0.1", first)))
            except OSError:
                continue
            return range(first + 1, first + BLOCK_SIZE)
        raise OSError(f"all {len(BLOCKS)} blocks of test ports are in use")


take = Ports().take


def free_ports(count: int) -> list[int]:
    return [take() for _ in range(count)]
