"""The tarball, which is laid out like that of Apache Kafka. The image has the same files in /opt/kafka."""

from pathlib import Path

from release import HERE, ROOT, Architecture, Release
from tree import Tree, compress

# The scripts of Apache Kafka 4.4. Those for which the binary has a command become links to it.
KAFKA_TOOLS = """
    acls broker-api-versions client-metrics cluster configs console-consumer console-producer console-share-consumer
    consumer-groups consumer-perf-test delegation-tokens delete-records dump-log e2e-latency features get-offsets groups
    leader-election log-dirs metadata-quorum metadata-shell producer-perf-test reassign-partitions replica-verification
    server-start share-consumer-perf-test share-groups storage streams-application-reset streams-groups topics
    transactions verifiable-consumer verifiable-producer verifiable-share-consumer
"""


def script_links(release: Release, target: str) -> Tree:
    commands = release.ask("[suggest:9]", "barnabas ").split()
    tree = Tree()
    for tool in KAFKA_TOOLS.split():
        if tool in commands:
            tree.link(f"kafka-{tool}.sh", target)
    return tree


def shared_files(release: Release, zsh_folder: str) -> Tree:
    """What belongs below a folder named share: completions and the manual page."""
    tree = Tree()
    tree.file("bash-completion/completions/barnabas", release.ask("completion", "bash"))
    tree.file(f"zsh/{zsh_folder}/_barnabas", release.ask("completion", "zsh"))
    tree.file("fish/vendor_completions.d/barnabas.fish", release.ask("completion", "fish"))
    tree.file("man/man1/barnabas.1.gz", compress(release.ask("man-page")))
    return tree


def documents() -> Tree:
    """The manual, the sample configurations, the dashboard and the alert rules."""
    tree = Tree()
    for path in [ROOT / "README.md", ROOT / "CHANGELOG.md", ROOT / "SECURITY.md", *(ROOT / "docs").rglob("*")]:
        if path.is_file():
            tree.file(str(path.relative_to(ROOT)), path)
    for path in [*(HERE / "config").iterdir(), *(HERE / "helm/monitoring").iterdir()]:
        tree.file(f"{path.parent.name}/{path.name}", path)
    return tree


def contents(release: Release, binary: Path, notices: str) -> Tree:
    tree = documents()
    tree.file("bin/barnabas", binary, 0o755)
    tree.include("bin", script_links(release, "barnabas"))
    tree.include("share", shared_files(release, "site-functions"))
    tree.file("LICENSE", ROOT / "LICENSE")
    tree.file("THIRD-PARTY-NOTICES", notices)
    return tree


def build(release: Release, architecture: Architecture, binary: Path, notices: str) -> None:
    name = f"barnabas-{release.version}-{architecture.runtime}"
    tree = Tree()
    tree.include(name, contents(release, binary, notices))
    (release.output / f"{name}.tar.gz").write_bytes(compress(tree.to_tar(release.timestamp), level=6))
