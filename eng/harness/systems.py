"""How the servers of Barnabas and Apache Kafka are started."""

import os
from dataclasses import dataclass
from pathlib import Path

from harness import commands
from harness.waiting import Failed

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "barnabas")
# These JVMs run for minutes and do little, so they are tuned for a cheap start.
JVM_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:-UseG1GC -XX:+UseSerialGC -XX:-UsePerfData"


@dataclass(frozen=True)
class System:
    name: str
    server: tuple[str, ...]
    storage_tool: tuple[str, ...]


def barnabas(binary: str | Path | None = None) -> System:
    command = [str(binary)] if binary else commands.barnabas()
    return System("barnabas", (*command, "server-start"), (*command, "storage"))


def named(name: str) -> System:
    """The version and the JVM options of `kafka` come from the node's environment."""
    if name == "barnabas":
        return barnabas()
    if name != "kafka":
        raise ValueError(f"the systems are barnabas and kafka, not {name}")
    if (launcher := commands.kafka_launcher()) is None:
        raise Failed("it needs Java, and Apache Kafka in ../shared/apache-kafka or KAFKA_HOME")
    return System(name, (str(launcher), "kafka.Kafka"), (str(launcher), "kafka.tools.StorageTool"))


def for_benchmarks(name: str) -> System:
    """Apache Kafka gets the heap and the compilers of its own start script."""
    system = named(name)
    return System(name, ("env", "-u", "KAFKA_HEAP_OPTS", *system.server), system.storage_tool)


def class_archive(version: str) -> Path:
    """For class data sharing. A JVM ignores an archive that is missing or does not fit."""
    return CACHE / f"kafka-{version}.jsa"


def java(version: str, main_class: str, *options: str) -> tuple[str, ...]:
    options = options or (f"-XX:SharedArchiveFile={class_archive(version)}",)
    return ("env", f"KAFKA_VERSION={version}", "KAFKA_HEAP_OPTS=-Xms96M -Xmx256M",
            f"KAFKA_OPTS={JVM_OPTIONS} {' '.join(options)}", str(commands.kafka_launcher()), main_class)


def kafka(version: str, *server_options: str) -> System:
    return System("kafka", java(version, "kafka.Kafka", *server_options), java(version, "kafka.tools.StorageTool"))
