"""The checksums, the tarball and the .NET tool."""

import os
import re
import shutil
import socket
import subprocess

from checks import ROOT, expect, run_main_job, sh, wait_for
from harness.ports import free_ports
from harness.processes import spawn

NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")


def checksums(packages, _folder):
    checked = sh("sha256sum", "--check", "--strict", "SHA256SUMS", cwd=packages.folder)
    assert len(checked.splitlines()) == len(list(packages.folder.iterdir())) - 1, checked
    notices = (packages.folder / "THIRD-PARTY-NOTICES").read_text()
    expect(notices, "NativeAOT", "AspNetCore", "System.CommandLine", "ZstdSharp", "libzstd", "liblz4", "libsnappy",
           "preact", "uplot", "GCC RUNTIME LIBRARY EXCEPTION")
    assert re.fullmatch(r"\d+\.\d+\.\d+\+[0-9a-f]{8,}(\.dirty)?", packages.version), packages.version
    return f"{len(checked.splitlines())} files of version {packages.version}"


def unpack(packages, folder):
    sh("tar", "--extract", "--file", packages.tarball, "--directory", folder, "--strip-components", "1")
    return folder / "bin/barnabas"


def tarball(packages, folder):
    binary = unpack(packages, folder)
    assert sh(binary, "--version").split()[0] == packages.number
    expect(sh(binary, "version"), f"barnabas {packages.version} ")
    links = sorted((folder / "bin").glob("kafka-*.sh"))
    expect(sh(folder / "bin/kafka-topics.sh", "--help"), "--replication-factor")
    expect(sh("bash", "-c", f""". share/bash-completion/completions/barnabas
        COMP_WORDS=({binary} topics --boot) COMP_CWORD=2 COMP_LINE='barnabas topics --boot' COMP_POINT=22
        _barnabas; echo "${{COMPREPLY[@]}}" """), "--bootstrap-server")
    glibc = max(re.findall(r"GLIBC_2\.(\d+)", sh("objdump", "-p", binary)), key=int)
    expect((ROOT / "docs/deploy/hardware.md").read_text(), f"glibc 2.{glibc}")
    for sample in ("broker", "controller"):
        path = folder / f"config/{sample}.properties"
        path.write_text(path.read_text().replace("/var/lib/barnabas", f"{folder}/{sample}"))
        assert "warning" not in sh(folder / "bin/kafka-storage.sh", "format", "-c", path, "-t", "cluster")
    run_main_job(binary)
    return f"{len(links)} scripts, needs glibc 2.{glibc}, ran the main job"


def tool(packages, folder):
    # No other source, where a package of this name would be somebody else's.
    (folder / "nuget.config").write_text("<configuration><packageSources><clear /></packageSources></configuration>")
    sh("dotnet", "tool", "install", "barnabas", "--add-source", packages.folder, "--tool-path", folder / "tools",
       env={**os.environ, "NUGET_PACKAGES": str(folder / "cache")})
    binary = folder / "tools/barnabas"
    expect(sh(binary, "version"), ", native, ")
    log = folder / "node.log"
    with log.open("wb") as output:
        node = spawn([binary, "start", "--port", str(free_ports(1)[0]), "--override", "barnabas.metrics.listener="],
                     stdout=output, stderr=output)
    wait_for("the node", lambda: "Barnabas is ready" in log.read_text() or node.poll() is not None)
    node.terminate()
    assert node.wait(60) == 0, log.read_text()
    expect(log.read_text().splitlines()[0], packages.version)
    run_main_job(binary)
    return "installed, started, ran the main job"


def portable_tool(packages, folder):
    for runtime in ("linux-musl-x64", "osx-arm64", "win-x64"):
        sh("dotnet", "tool", "install", "barnabas", "--source", packages.folder, "--tool-path", folder / runtime,
           env={**os.environ, "NUGET_PACKAGES": str(folder / "cache"), "DOTNET_RUNTIME_ID": runtime})
        assert any((folder / runtime).rglob("barnabas.dll")), runtime
    sh(ROOT / "tests/Platforms/run", "portable", "--packages", packages.folder, "--only", "node", "secure", seconds=900)
    return "chosen for other systems; ran the quick start, also with TLS"


def mistakes(packages, folder):
    """Each gets its cause and its remedy."""
    binary = unpack(packages, folder)
    expect(sh(*NOBODY, binary, "start", code=1), "may not create", "install -d -o nobody")

    data = folder / "data"
    data.mkdir()
    shutil.chown(data, "nobody")
    configuration = folder / "server.properties"
    configuration.write_text(sh(binary, "start", "--data", data, "--port", str(free_ports(1)[0]), "--print-config"))
    remedy = f"chown -R nobody {data}"
    expect(sh(binary, "storage", "format", "-c", configuration, "-t", "cluster", "--standalone"), "warning", remedy)
    start = (*NOBODY, binary, "server-start", configuration)
    expect(sh(*start, code=1, seconds=60), "belongs to the user root", remedy)
    sh(*remedy.split())
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(f"\0{folder}")
        systemd.settimeout(120)
        node = spawn(start, stdout=subprocess.DEVNULL, env={"NOTIFY_SOCKET": f"@{folder}", "PATH": os.defpath})
        while not systemd.recv(1024).startswith(b"READY=1"):
            pass
        node.terminate()
        assert node.wait(60) == 0

    checkout = folder / "checkout"
    (checkout / "eng").mkdir(parents=True)
    for name in ("build", "eng/machine.sh"):
        shutil.copy(ROOT / name, checkout / name)
    expect(sh(*NOBODY, checkout / "build", code=1, env={"PATH": os.environ["PATH"], "HOME": str(data)}), "chown -R")
    (checkout / "tools").mkdir()
    for name in ("bash", "dirname", "dotnet", "grep", "dpkg-query"):
        (checkout / "tools" / name).symlink_to(shutil.which(name))
    expect(sh(checkout / "build", code=1, env={**os.environ, "PATH": str(checkout / "tools")}), "Install clang")
    return "unwritable and foreign directories, a missing compiler; the remedy works, and systemd is notified"
