"""The container image: a layer of Debian packages and one with the tarball. It needs no engine and no root rights."""

import hashlib
import io
import json
import re
import subprocess
import tarfile
from pathlib import Path
from typing import Any

import tarball
from apt import Apt
from release import ARCHITECTURES, HERE, HOST, SUMMARY, Architecture, Release, need_packages, run
from tree import Entry, Tree

FILES = HERE / "container"
# Testcontainers needs bash, health checks nc, TLS OpenSSL, and Kerberos GSSAPI. BusyBox provides the other commands.
PACKAGES = ["bash", "busybox", "netcat-openbsd", "libgcc-s1", "libssl3", "libgssapi-krb5-2"]
UNUSED = re.compile(
    r"usr/(share/(man|info|locale|lintian|doc-base|menu|doc/[^/]+/(?!copyright$).*)|lib/[^/]+/gconv)(/|$)")
MERGED = ("bin", "sbin", "lib", "lib64")
USER = 1000
INDEX = "application/vnd.oci.image.index.v1+json"
SETTINGS = [
    f"user={USER}:{USER}", "cmd=/etc/kafka/docker/run", "exposedports=9092/tcp", "workingdir=/",
    "env=PATH=/opt/kafka/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    "volume=/var/lib/kafka/data", "volume=/etc/kafka/secrets", "volume=/mnt/shared/config",
    "label=org.opencontainers.image.title=Barnabas", f"label=org.opencontainers.image.description={SUMMARY}",
    "label=org.opencontainers.image.licenses=Apache-2.0",
]


def unpack(package: Path, tree: Tree) -> None:
    data = subprocess.run(["dpkg-deb", "--fsys-tarfile", package], capture_output=True, check=True).stdout
    with tarfile.open(fileobj=io.BytesIO(data)) as archive:
        for member in archive:
            path = member.name.removeprefix("./")
            if path.partition("/")[0] in MERGED:
                path = f"usr/{path}"
            if path == "." or path in (f"usr/{name}" for name in MERGED) or UNUSED.match(path):
                continue
            if member.issym():
                tree.link(path, member.linkname)
            else:
                file = archive.extractfile(member)
                # Without setuid and setgid.
                tree.add(path, Entry(file.read() if file else None, mode=member.mode & 0o1777))
    # Where scanners for vulnerabilities look for the packages of an image without dpkg.
    tree.file(f"var/lib/dpkg/status.d/{package.name.partition('_')[0]}", run("dpkg-deb", "--field", package))


def system_layer(architecture: Architecture, folder: Path) -> Tree:
    apt = Apt(architecture)
    apt.download(folder, PACKAGES, with_dependencies=True)
    tree = Tree()
    # Its dependencies only serve its installation, which is done below.
    for package in apt.download(folder, ["ca-certificates"], with_dependencies=False):
        unpack(package, tree)
    for name in MERGED:
        if f"usr/{name}" in tree.entries:
            tree.link(name, f"usr/{name}")
    tree.link("usr/bin/sh", "bash")
    tree.link("usr/bin/nc", "nc.openbsd")
    for applet in run("busybox", "--list").split():
        if f"usr/bin/{applet}" not in tree.entries and f"usr/sbin/{applet}" not in tree.entries:
            tree.link(f"usr/bin/{applet}", "busybox")
    tree.file("etc/ssl/certs/ca-certificates.crt", b"".join(
        entry.content.rstrip() + b"\n" for path, entry in sorted(tree.entries.items())
        if path.startswith("usr/share/ca-certificates/") and entry.content))
    tree.link("usr/lib/ssl/certs", "/etc/ssl/certs")
    tree.link("usr/lib/ssl/cert.pem", "/etc/ssl/certs/ca-certificates.crt")
    tree.file("etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n")
    tree.file("etc/passwd", f"root:x:0:0::/root:/bin/bash\nappuser:x:{USER}:{USER}::/home/appuser:/bin/bash\n")
    tree.file("etc/group", f"root:x:0:\nappuser:x:{USER}:\n")
    return tree


def barnabas_layer(release: Release, binary: Path, notices: str) -> Tree:
    tree = Tree()
    tree.include("opt/kafka", tarball.contents(release, binary, notices))
    tree.file("etc/kafka/docker/run", FILES / "run", 0o755)
    # Writable for the group root too, which is that of the arbitrary users of OpenShift.
    for folder in ("opt/kafka/config", "var/lib/kafka", "var/lib/kafka/data", "etc/kafka/secrets", "mnt/shared/config",
                   "home/appuser"):
        tree.add(folder, Entry(mode=0o775, user=USER))
    return tree


def build_layout(release: Release, architecture: Architecture, binary: Path, notices: str) -> Path:
    work = release.work / f"image-{architecture.debian}"
    layers = [system_layer(architecture, work / "packages"), barnabas_layer(release, binary, notices)]
    layout = work / "layout"
    image = f"{layout}:image"
    created = release.time("%Y-%m-%dT%H:%M:%SZ")
    run("umoci", "init", "--layout", layout)
    run("umoci", "new", "--image", image)
    for layer in layers:
        (work / "layer.tar").write_bytes(layer.to_tar(release.timestamp))
        run("umoci", "raw", "add-layer", "--image", image, f"--history.created={created}", work / "layer.tar")
    labels = [f"label=org.opencontainers.image.version={release.version}",
              f"label=org.opencontainers.image.revision={release.commit}"]
    run("umoci", "config", "--image", image, "--no-history", f"--created={created}", "--os=linux",
        f"--architecture={architecture.debian}", *(f"--config.{setting}" for setting in SETTINGS + labels))
    run("umoci", "gc", "--layout", layout)
    return layout


def build(release: Release, notices: str) -> None:
    need_packages("umoci", "busybox")
    layouts = {one: build_layout(release, one, binary, notices) for one, binary in release.binaries.items()}
    suffix = "" if ARCHITECTURES["x64"] in layouts else f"-{HOST.dotnet}"
    archive = archive_of(layouts, release.number)
    (release.output / f"barnabas-{release.version}{suffix}.oci.tar").write_bytes(archive.to_tar(release.timestamp))
    for name in ("Dockerfile", "compose.yaml"):
        (release.output / name).write_text((FILES / name).read_text().replace("@VERSION@", release.number))


def blob(descriptor: dict[str, Any]) -> str:
    return "blobs/" + str(descriptor["digest"]).replace(":", "/")


def add_index(tree: Tree, images: dict[Architecture, dict[str, Any]]) -> dict[str, Any]:
    """Adds the list from which an engine picks the image for its processor, and returns its descriptor."""
    content = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": [
        {**image, "platform": {"os": "linux", "architecture": one.debian}} for one, image in images.items()]}).encode()
    descriptor = {"mediaType": INDEX, "digest": f"sha256:{hashlib.sha256(content).hexdigest()}", "size": len(content)}
    tree.file(blob(descriptor), content)
    return descriptor


def archive_of(layouts: dict[Architecture, Path], tag: str) -> Tree:
    """One OCI layout with the name of the image, and with the manifest.json that Docker without containerd needs."""
    tree = Tree()
    images: dict[Architecture, dict[str, Any]] = {}
    for_docker = []
    for architecture, layout in layouts.items():
        for path in layout.rglob("*"):
            if path.is_file():
                tree.file(str(path.relative_to(layout)), path)
        [image] = json.loads((layout / "index.json").read_text())["manifests"]
        del image["annotations"]
        images[architecture] = image
        manifest = json.loads((layout / blob(image)).read_text())
        # That format has one architecture for each tag.
        name = f"barnabas:{tag}" if architecture == HOST else f"barnabas:{tag}-{architecture.debian}"
        for_docker.append({"Config": blob(manifest["config"]), "RepoTags": [name],
                           "Layers": [blob(layer) for layer in manifest["layers"]]})
    named = add_index(tree, images) if len(images) > 1 else images[HOST]
    named["annotations"] = {"org.opencontainers.image.ref.name": f"barnabas:{tag}"}
    tree.file("index.json", json.dumps({"schemaVersion": 2, "manifests": [named]}))
    tree.file("manifest.json", json.dumps(for_docker))
    return tree
