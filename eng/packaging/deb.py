"""The Debian package."""

import hashlib
import os
from pathlib import Path

import tarball
from release import HERE, Architecture, Release, glibc_minimum, run
from tree import Tree, compress

FILES = HERE / "debian"
DOCUMENTS = "usr/share/doc/barnabas"
CONFIGURATION = "etc/barnabas/server.properties"


def version_of(release: Release) -> str:
    """With the time before the commit, so that apt takes a later commit for an upgrade."""
    return f"{release.number}+{release.time('%Y%m%d%H%M%S')}.{release.commit}" if release.commit else release.number


def maintainer() -> str:
    name = os.environ.get("DEBFULLNAME", "The Barnabas authors")
    return f"{name} <{os.environ.get('DEBEMAIL', 'barnabas@example.org')}>"


def contents(release: Release, binary: Path, notices: str) -> Tree:
    tree = Tree()
    tree.file("usr/bin/barnabas", binary, 0o755)
    # Not in PATH, where they could hide Apache Kafka's own scripts.
    tree.include("usr/lib/barnabas/bin", tarball.script_links(release, "../../../bin/barnabas"))
    tree.include("usr/share", tarball.shared_files(release, "vendor-completions"))
    tree.include(DOCUMENTS, tarball.documents())
    tree.file(f"{DOCUMENTS}/copyright", FILES / "copyright")
    tree.file(f"{DOCUMENTS}/THIRD-PARTY-NOTICES.gz", compress(notices))
    tree.file(f"{DOCUMENTS}/changelog.gz", compress(
        f"barnabas ({version_of(release)}) unstable; urgency=medium\n\n  * See CHANGELOG.md.\n\n"
        f" -- {maintainer()}  {release.time('%a, %d %b %Y %H:%M:%S +0000')}\n"))
    tree.file("usr/share/lintian/overrides/barnabas", FILES / "lintian-overrides")
    tree.file("lib/systemd/system/barnabas.service", FILES / "barnabas.service")
    tree.file(CONFIGURATION, HERE / "config/server.properties")
    return tree


def build(release: Release, architecture: Architecture, binary: Path, notices: str) -> None:
    tree = contents(release, binary, notices)
    files = {path: entry.content for path, entry in sorted(tree.entries.items()) if entry.content is not None}
    tree.file("DEBIAN/control", (FILES / "control").read_text().format(
        version=version_of(release), architecture=architecture.debian, maintainer=maintainer(),
        size=sum(len(content) // 1024 + 1 for content in files.values()), glibc=glibc_minimum(binary)))
    tree.file("DEBIAN/conffiles", f"/{CONFIGURATION}\n")
    tree.file("DEBIAN/md5sums", "".join(f"{hashlib.md5(content, usedforsecurity=False).hexdigest()}  {path}\n"
                                        for path, content in files.items() if path != CONFIGURATION))
    for script in ("postinst", "prerm", "postrm"):
        tree.file(f"DEBIAN/{script}", FILES / script, 0o755)
    folder = release.work / f"deb-{architecture.debian}"
    tree.write(folder)
    run("env", f"SOURCE_DATE_EPOCH={release.timestamp}", "dpkg-deb", "--root-owner-group", "-Zgzip", "-z6", "--build",
        folder, release.output / f"barnabas_{version_of(release)}_{architecture.debian}.deb")
