"""The Debian package."""

import shutil

from checks import chroot_script, expect, run_main_job, sh

CONFIGURATION = "etc/barnabas/server.properties"
# What the package prints after its installation, then what its service does.
FIRST_RUN = """
    runuser -u barnabas -- barnabas storage format --config /etc/barnabas/server.properties \
        --standalone --cluster-id $(barnabas storage random-uuid)
    runuser -u barnabas -- barnabas server-start /etc/barnabas/server.properties >/tmp/node.log &
    echo kept | /usr/lib/barnabas/bin/kafka-console-producer.sh --topic hello
"""
SECOND_RUN = """
    runuser -u barnabas -- barnabas server-start /etc/barnabas/server.properties >/tmp/node.log &
    barnabas console-consumer --topic hello --from-beginning --max-messages 1 --timeout-ms 120000
"""


def lint(packages, folder):
    sh("lintian", "--fail-on", "error,warning", "--tag-display-limit", "0", packages.deb)
    sh("dpkg-deb", "--extract", packages.deb, folder / "files")
    unit = folder / "files/lib/systemd/system/barnabas.service"
    unit.write_text(unit.read_text().replace("/usr/bin/", f"{folder}/files/usr/bin/"))
    problems = sh("systemd-analyze", "verify", "--man=no", unit)
    assert "barnabas.service" not in problems, problems
    exposure = sh("systemd-analyze", "security", "--offline=true", "--threshold=20", unit).strip().splitlines()[-1]
    return f"lintian has no warning; {exposure[exposure.index('exposure'):]}"


def lifecycle(packages, folder):
    root = folder / "root"
    sh("debootstrap", "--variant=minbase", "--include=adduser,libssl3", "bookworm", root, seconds=1800)
    (root / "etc/hosts").write_text("127.0.0.1 localhost\n")

    def inside(script):
        """Its processes end with it, and its network is its own."""
        return sh("unshare", "--net", "--pid", "--fork", "--kill-child", f"--mount-proc={root}/proc", "sh", "-ec",
                  'ip link set lo up; exec chroot "$0" sh -ec "$1"', root, script)

    # An older version with another configuration file, so that the upgrade has to decide about it.
    older = folder / "older"
    sh("dpkg-deb", "--raw-extract", packages.deb, older)
    sh("sed", "-i", "s/^Version: .*/&~older/", older / "DEBIAN/control")
    sh("sed", "-i", "1i# older", older / CONFIGURATION)
    sh("dpkg-deb", "-Znone", "--build", older, root / "older.deb")
    shutil.copy(packages.deb, root / "newer.deb")

    expect(inside("dpkg --install /older.deb"), "systemctl enable --now barnabas")
    expect(inside("stat -c '%U:%G %a' /var/lib/barnabas /etc/barnabas"), "barnabas:barnabas 750", "root:barnabas 750")
    inside(f"echo num.partitions=3 >>/{CONFIGURATION}; {FIRST_RUN}")

    expect(inside("dpkg --force-confold --install /newer.deb"), "systemctl restart barnabas")
    expect((root / CONFIGURATION).read_text(), "num.partitions=3")
    expect(inside(SECOND_RUN), "kept")
    run_main_job(chroot_script(root, folder, "/usr/bin/barnabas"))

    inside(f"dpkg --remove barnabas; test ! -e /usr/bin/barnabas; test -e /{CONFIGURATION}")
    inside("dpkg --purge barnabas; test ! -e /etc/barnabas; test -d /var/lib/barnabas/hello-2")
    expect(inside(f"dpkg --install /newer.deb; {SECOND_RUN}"), "kept")
    return "installed, upgraded, ran the main job, removed, purged and installed again, with the same records"
