"""Runs the unpacked image the way a container engine would: as its user and as process 1, with a root file system,
a network and a host name of its own. It is no engine: there is no cgroup, and no filter of system calls.
"""

import contextlib
import ctypes
import itertools
import os
import shlex
import signal
from pathlib import Path

from checks import sh, wait_for
from harness.processes import spawn
from harness.waiting import Failed

NEW_MOUNTS, NEW_NETWORK = 0x20000, 0x40000000
READY = "Transitioning from RECOVERY to RUNNING"
running = []
numbers = itertools.count(2)


def isolate():
    """Moves this process into namespaces of its own. It then plays the host, which reaches containers by a bridge."""
    if ctypes.CDLL(None, use_errno=True).unshare(NEW_MOUNTS | NEW_NETWORK) != 0:
        raise OSError(ctypes.get_errno(), "unshare failed")
    sh("sh", "-ec", """mount --make-rprivate /; mkdir -p /run/netns; mount -t tmpfs tmpfs /run/netns
        ip link set lo up; ip link add bridge0 address 02:00:00:00:00:01 type bridge
        ip address add 10.99.0.1/24 dev bridge0; ip link set bridge0 up""")


def remove_all():
    for container in running[:]:
        container.remove()


class Container:
    """`ports` maps ports of the host to its own, `volumes` its paths to folders of the host."""

    def __init__(self, packages, folder, name, variables=None, *, ports=None, volumes=None, memory=None):
        image, self.config = packages.unpacked_image
        number = next(numbers)
        self.name, self.address, self.network = name, f"10.99.0.{number}", f"container{number}"
        self.root, self.log_path = folder / self.network, folder / f"{self.network}.log"
        self.variables = {**dict(entry.split("=", 1) for entry in self.config["Env"]), "HOSTNAME": name,
                          **{key: str(value) for key, value in (variables or {}).items()}}
        self.volumes, self.memory, self.process = volumes or {}, memory, None
        sh("cp", "--archive", "--link", image, self.root)
        sh("sh", "-ec", f"""ip netns add {self.network}
            ip link add {self.network} type veth peer name eth0 netns {self.network}
            ip link set {self.network} master bridge0 up; ip -n {self.network} link set lo up
            ip -n {self.network} address add {self.address}/24 dev eth0; ip -n {self.network} link set eth0 up""")
        self.proxies = [spawn(["socat", "-lf/dev/null", f"TCP4-LISTEN:{outer},bind=127.0.0.1,fork,reuseaddr",
                               f"TCP4:{self.address}:{inner}"]) for outer, inner in (ports or {}).items()]
        running.append(self)

    def environment(self):
        return ["env", "--ignore-environment", *(f"{name}={value}" for name, value in self.variables.items())]

    def start(self, *command):
        hosts = "".join(f"{one.address} {one.name}\n" for one in running)
        (self.root / "etc/hosts").write_text(f"127.0.0.1 localhost\n{hosts}")
        steps = [["hostname", self.name], ["mount", "-t", "proc", "proc", f"{self.root}/proc"],
                 ["mount", "--bind", "/dev", f"{self.root}/dev"], *self.memory_limit()]
        for inner, outer in self.volumes.items():
            (self.root / inner.lstrip("/")).mkdir(parents=True, exist_ok=True)
            steps.append(["mount", "--bind", str(outer), f"{self.root}{inner}"])
        steps.append(["exec", *self.environment(), "/usr/sbin/chroot", f"--userspec={self.config['User']}",
                      str(self.root), *(command or self.config["Cmd"])])
        with self.log_path.open("wb") as log:
            self.process = spawn(["ip", "netns", "exec", self.network, "unshare", "--mount", "--uts", "--pid", "--fork",
                                  "--kill-child", "sh", "-ec", "\n".join(map(shlex.join, steps))],
                                 stdout=log, stderr=log)
        return self

    def memory_limit(self):
        """The files by which a process learns the limit of its cgroup. Nothing enforces it: see peak_memory."""
        if self.memory is None:
            return []
        folder = self.root / "sys/fs/cgroup/memory"
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "memory.limit_in_bytes").write_text(f"{self.memory}\n")
        (folder / "memory.stat").write_text(f"hierarchical_memory_limit {self.memory}\n")
        (folder / "mountinfo").write_text("30 1 0:26 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n")
        (folder / "cgroup").write_text("4:memory:/\n")
        return [["mount", "--bind", str(folder / name), f"{self.root}/proc/1/{name}"]
                for name in ("mountinfo", "cgroup")]

    @property
    def pid(self):
        return int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text())

    def peak_memory(self):
        return int(Path(f"/proc/{self.pid}/status").read_text().partition("VmHWM:")[2].split()[0]) * 1024

    def log(self):
        return self.log_path.read_text(errors="replace")

    def wait_until_ready(self):
        with contextlib.suppress(Failed):
            wait_for("the log line", lambda: READY in self.log() or self.process.poll() is not None)
        if READY not in self.log():
            raise Failed(f"{self.name} is not ready:\n{self.log()[-3000:]}")
        return self

    def execute(self, *command, **more):
        """Like docker exec."""
        user, group = self.config["User"].split(":")
        return sh("nsenter", f"--target={self.pid}", "--mount", "--uts", "--net", "--pid", "--root", "--wd",
                  f"--setuid={user}", f"--setgid={group}", "/usr/bin/env", *self.environment()[1:], *command, **more)

    def wait_for_exit(self, code):
        assert self.process.wait(120) == code, self.log()
        return self.log()

    def stop(self):
        os.kill(self.pid, signal.SIGTERM)
        return self.wait_for_exit(0)

    def remove(self):
        if self.process and self.process.poll() is None:
            with contextlib.suppress(ValueError, OSError):
                os.kill(self.pid, signal.SIGKILL)
            self.process.wait(60)
        for proxy in self.proxies:
            proxy.kill()
            proxy.wait()
        sh("ip", "netns", "delete", self.network)
        running.remove(self)
