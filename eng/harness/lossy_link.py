"""Jitter and packet loss between local processes, on kernels without netem. Needs root and iproute2."""

import ctypes
import fcntl
import heapq
import os
import random
import select
import struct
import threading
import time

from harness.network import call
from harness.waiting import Failed

CLONE_NEWNET = 0x40000000
TUNSETIFF, IFF_TUN_WITHOUT_HEADER = 0x400454CA, 0x1001


class LossyLink:
    """Moves this thread and its later children into a new network namespace. There, packets for HOST return to the
    same port of this machine through a TUN device, which delays and drops them. Loopback is not affected."""

    HOST = "10.78.0.2"

    def __init__(self) -> None:
        self.jitter_seconds, self.loss = 0.0, 0.0
        if ctypes.CDLL(None).unshare(CLONE_NEWNET) != 0:
            raise Failed("a network namespace needs root")
        self._device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self._device, TUNSETIFF, struct.pack("16sH22x", b"lossy", IFF_TUN_WITHOUT_HEADER))
        call("ip", "addr", "add", "10.78.0.1/24", "dev", "lossy")
        for device in ("lo", "lossy"):
            call("ip", "link", "set", device, "up")
        threading.Thread(target=self._relay, daemon=True).start()

    def _relay(self) -> None:
        chance = random.Random(1)
        delayed: list[tuple[float, bytes]] = []
        while True:
            wait = max(0.0, delayed[0][0] - time.monotonic()) if delayed else None
            if select.select([self._device], [], [], wait)[0]:
                packet = os.read(self._device, 1 << 16)
                if packet[0] >> 4 == 4 and chance.random() >= self.loss:
                    # Swapping the IPv4 addresses leaves the checksums valid.
                    swapped = packet[:12] + packet[16:20] + packet[12:16] + packet[20:]
                    heapq.heappush(delayed, (time.monotonic() + chance.uniform(0, self.jitter_seconds), swapped))
            while delayed and delayed[0][0] <= time.monotonic():
                os.write(self._device, heapq.heappop(delayed)[1])
