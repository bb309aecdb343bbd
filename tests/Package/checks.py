"""What the checks share."""

import functools
import json
import os
import platform
import subprocess
import time
from pathlib import Path

from harness.waiting import Failed

ROOT = Path(__file__).resolve().parents[2]
RUNTIME, DEBIAN = {"x86_64": ("linux-x64", "amd64"), "aarch64": ("linux-arm64", "arm64")}[platform.machine()]


class Packages:
    """The results of ./package for this machine."""

    def __init__(self, folder, work):
        self.folder, self.work = folder, work

    def one(self, pattern):
        [path] = self.folder.glob(pattern)
        return path

    @property
    def tarball(self):
        return self.one(f"barnabas-*-{RUNTIME}.tar.gz")

    @property
    def deb(self):
        return self.one(f"barnabas_*_{DEBIAN}.deb")

    @property
    def version(self):
        return self.tarball.name.split("-")[1]

    @property
    def number(self):
        return self.version.partition("+")[0]

    @property
    def image(self):
        return self.one(f"barnabas-{self.version}{'' if DEBIAN == 'amd64' else '-arm64'}.oci.tar")

    @functools.cached_property
    def unpacked_image(self):
        """The root file system and the configuration, as skopeo and umoci read them."""
        layout = self.work / "layout"
        sh("skopeo", "--insecure-policy", "copy", f"oci-archive:{self.image}", f"oci:{layout}:image")
        sh("umoci", "raw", "unpack", "--image", f"{layout}:image", self.work / "rootfs")
        return self.work / "rootfs", json.loads(sh("skopeo", "inspect", "--config", f"oci:{layout}:image"))["config"]


def sh(*command, text="", code=0, seconds=300, **more):
    """Standard output and error of a command that must end with this exit code."""
    done = subprocess.run(command, input=text, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=seconds, check=False, **more)
    if done.returncode != code:
        raise Failed(f"{' '.join(map(str, command))} ended with {done.returncode}:\n{done.stdout[-3000:]}")
    return done.stdout


def expect(text, *parts):
    for part in parts:
        if part not in text:
            raise Failed(f"'{part}' is not in:\n{text[-3000:]}")


def wait_for(what, condition, seconds=120):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Failed(f"waited {seconds} s for {what}")
        time.sleep(0.05)


def run_main_job(command):
    """Foreign clients send a real text through a node of this binary, and get all of it back."""
    output = sh(ROOT / "tests/MainJob/run", "--ci", "--without-java", "--legs", "codecs", "--codecs", "zstd", "--lines",
                "20000", env={**os.environ, "BARNABAS": str(command)})
    expect(output, "1 passed, 0 failed")


def chroot_script(root, folder, binary):
    """A command that runs a binary of another root file system, and shares the temporary folder with it."""
    shared = os.environ.get("TMPDIR", "/tmp")
    (root / shared.lstrip("/")).mkdir(parents=True, exist_ok=True)
    script = folder / "barnabas-in-chroot"
    script.write_text(f"""#!/bin/sh
        exec unshare --mount sh -ec 'mount --bind {shared} {root}{shared}; mount --bind /dev {root}/dev
            mount -t proc proc {root}/proc; exec chroot {root} {binary} "$@"' sh "$@"
        """)
    script.chmod(0o755)
    return script
