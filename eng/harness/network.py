"""A network of its own for a cluster: a namespace per node, one for the clients, a bridge between them (iproute2).
Packets can be dropped silently in one direction (nftables)."""

import atexit
import ctypes
import os
import shutil
import subprocess

MISSING = "needs root, iproute2 and nftables"


def is_possible() -> bool:
    return os.geteuid() == 0 and all(shutil.which(tool) for tool in ("ip", "nft"))


def call(*command: str) -> None:
    subprocess.run(command, check=True, capture_output=True)


class Network:
    def __init__(self, count: int) -> None:
        self.prefix = f"barnabas-{os.getpid()}"
        self.clients = f"{self.prefix}-0"
        self.count = count
        atexit.register(self.remove)
        call("ip", "netns", "add", self.clients)
        self.ip(0, "link", "add", "bridge", "type", "bridge")
        self.ip(0, "addr", "add", "10.77.0.254/24", "dev", "bridge")
        for device in ("bridge", "lo"):
            self.ip(0, "link", "set", device, "up")
        for node in range(1, count + 1):
            call("ip", "netns", "add", self.name(node))
            self.ip(0, "link", "add", f"node{node}", "type", "veth", "peer", "name", "eth0", "netns", self.name(node))
            self.ip(0, "link", "set", f"node{node}", "master", "bridge", "up")
            self.ip(node, "addr", "add", f"{self.host(node)}/24", "dev", "eth0")
            for device in ("eth0", "lo"):
                self.ip(node, "link", "set", device, "up")
            self.filter(node, "add table ip cuts; add chain ip cuts from { type filter hook input priority 0; }")

    def name(self, node: int) -> str:
        return f"{self.prefix}-{node}"

    @staticmethod
    def host(node: int) -> str:
        return f"10.77.0.{node}"

    def enter(self, node: int) -> tuple[str, ...]:
        """The command before a command that puts it into a node's namespace, 0: that of the clients."""
        return ("ip", "netns", "exec", self.name(node))

    def join_clients(self) -> None:
        """Moves this thread, and what it starts from now on, into the namespace of the clients."""
        with open(f"/run/netns/{self.clients}", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), 0) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter {self.clients}")

    def split_packets(self) -> None:
        """Otherwise a virtual link passes up to 64 KiB at once, whatever its MTU."""
        for node in range(self.count + 1):
            self.ip(node, "link", "set", "eth0" if node else "bridge", "mtu", "1500", "gso_max_segs", "1")

    def ip(self, node: int, *arguments: str) -> None:
        call("ip", "-n", self.name(node), *arguments)

    def filter(self, node: int, rules: str) -> None:
        call(*self.enter(node), "nft", rules)

    def cut(self, sender: int, receiver: int) -> None:
        """Nothing that `sender` sends arrives at `receiver`; the other direction goes on."""
        self.filter(receiver, f"add rule ip cuts from ip saddr {self.host(sender)} drop")

    def heal(self) -> None:
        for node in range(1, self.count + 1):
            self.filter(node, "flush chain ip cuts from")

    def remove(self) -> None:
        for node in range(self.count + 1):
            subprocess.run(["ip", "netns", "del", self.name(node)], capture_output=True, check=False)
