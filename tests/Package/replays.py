"""The image, used as people and their tools use apache/kafka."""

import contextlib
import json
import os
import shutil
import socket
import struct
import subprocess
import threading
import uuid

import yaml
from checks import chroot_script, expect, run_main_job, sh, wait_for
from containers import Container
from harness.processes import spawn

DATA = "/var/lib/kafka/data"
TESTCONTAINERS = {
    "CLUSTER_ID": "4L6g3nShT-eMCtK--X86sw", "KAFKA_NODE_ID": 1, "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_LISTENERS": "PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094",
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
    "KAFKA_INTER_BROKER_LISTENER_NAME": "BROKER", "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@localhost:9094", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": 1,
    "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS": 1, "KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR": 1,
    "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR": 1, "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES": 2**63 - 1,
    "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": 0,
}


def produce(port, text, *options, topic="hello"):
    sh("kcat", "-P", "-b", f"127.0.0.1:{port}", "-t", topic, *options, text=f"{text}\n", seconds=120)


def consume(port, *options):
    """In a group, which needs __consumer_offsets."""
    return sh("kcat", "-b", f"127.0.0.1:{port}", "-G", str(uuid.uuid4()), "-X", "auto.offset.reset=earliest", "-e",
              "-q", *options, "hello", seconds=120)


def round_trip(port, *options):
    produce(port, "world", *options)
    expect(consume(port, *options), "world")


def volume(folder, name):
    """Like a new named volume, which has the owner of its mount point."""
    if not (folder / name).exists():
        (folder / name).mkdir()
        os.chown(folder / name, 1000, 0)
    return folder / name


def archive(packages, _folder):
    """Podman loads an archive with the library behind skopeo. Docker reads the same manifest.json as skopeo does."""
    size = packages.image.stat().st_size
    images = json.loads(sh("tar", "--extract", "--to-stdout", "--file", packages.image, "manifest.json"))
    assert size / len(images) < 45e6, size
    as_docker = json.loads(sh("skopeo", "inspect", "--config", f"docker-archive:{packages.image}:@0"))["config"]
    assert as_docker == packages.unpacked_image[1] and as_docker["User"] == "1000:1000", as_docker
    return f"{size / 1e6:.1f} MB, readable as an archive of OCI and of Docker"


def main_job(packages, folder):
    sh("cp", "--archive", "--link", packages.unpacked_image[0], folder / "root")
    run_main_job(chroot_script(folder / "root", folder, "/opt/kafka/bin/barnabas"))
    return "passed with the files of the image"


def no_variables(packages, folder):
    node = Container(packages, folder, "kafka", ports={9092: 9092}).start().wait_until_ready()
    expect(node.log().splitlines()[0], packages.version)
    expect(node.log(), "Kafka Server started", "/tmp/kraft-combined-logs", "5L6g3nShT-eMCtK--X86sw")
    round_trip(9092)
    expect(node.execute("/bin/bash", "-c", "id -un; nc -z localhost 9092 && /opt/kafka/bin/kafka-topics.sh --list "
                        "--bootstrap-server localhost:9092"), "appuser", "hello")
    node.stop()
    node.start("/etc/kafka/docker/run", "KAFKA_NUM_PARTITONS=3", "KAFKA_LOG4J_ROOT_LOGLEVEL=WARN").wait_until_ready()
    expect(node.log(), "Did you mean KAFKA_NUM_PARTITIONS?")
    assert "Listening on" not in node.log()
    expect(consume(9092), "world")
    return "served, passed the usual health checks, stopped on SIGTERM, and kept its records"


def testcontainers(packages, folder, variables, script, content):
    """The container waits for a script, which is copied in when its published port is known."""
    node = Container(packages, folder, "3f2a9c1b7d4e", variables, ports={32768: 9092})
    node.start("sh", "-c", f"while [ ! -f {script} ]; do sleep 0.1; done; {script}")
    wait_for("the shell", lambda: sh("cat", f"/proc/{node.process.pid}/task/{node.process.pid}/children"))
    copy = node.root / "copy"
    copy.write_text(f"#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS={content(node)}\n")
    copy.chmod(0o755)
    copy.rename(node.root / script.lstrip("/"))
    node.wait_until_ready()
    assert "sleep" not in node.log(), node.log()
    round_trip(32768)
    return "got its log line, and served"


def testcontainers_java(packages, folder):
    return testcontainers(packages, folder, TESTCONTAINERS, "/tmp/testcontainers_start.sh", lambda node:
                          f"PLAINTEXT://localhost:32768,BROKER://{node.name}:9093\n/etc/kafka/docker/run ")


def testcontainers_dotnet(packages, folder):
    return testcontainers(packages, folder, {**TESTCONTAINERS, "KAFKA_BROKER_ID": 1}, "/testcontainers.sh", lambda node:
                          f"PLAINTEXT://127.0.0.1:32768,BROKER://{node.address}:9093,\nexec /etc/kafka/docker/run")


def aspire(packages, folder):
    """AddKafka with a data volume. It expects the image to know everything else."""
    variables = {
        "KAFKA_LISTENERS": "PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,PLAINTEXT_HOST://0.0.0.0:9092,"
                           "PLAINTEXT_INTERNAL://0.0.0.0:9093",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,"
                                                "PLAINTEXT_INTERNAL:PLAINTEXT",
        "KAFKA_LOG_DIRS": DATA,
    }
    for port, use in ((40001, round_trip), (40002, lambda port: expect(consume(port), "world"))):
        variables["KAFKA_ADVERTISED_LISTENERS"] = (
            f"PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:{port},PLAINTEXT_INTERNAL://kafka:9093")
        node = Container(packages, folder, "kafka", variables, ports={port: 9092},
                         volumes={DATA: volume(folder, "data")})
        node.start().wait_until_ready()
        use(port)
        node.remove()
    return "served, and a new container on another port had the records"


def compose_up(packages, folder, path):
    services = yaml.safe_load(path.read_text())["services"]
    nodes = {}
    for name, service in services.items():
        mounts = [entry.split(":")[:2] for entry in service.get("volumes", ())]
        nodes[name] = Container(
            packages, folder, service.get("hostname", name), service["environment"],
            ports=dict(entry.split(":")[-2:] for entry in service.get("ports", ())),
            volumes={inner: path.parent / outer if "/" in outer else volume(folder, outer) for outer, inner in mounts})
    for node in nodes.values():
        node.start()
    for node in nodes.values():
        node.wait_until_ready()
    return services, nodes


def compose(packages, folder):
    services, nodes = compose_up(packages, folder, packages.folder / "compose.yaml")
    for name, service in services.items():
        assert service["image"] == f"barnabas:{packages.number}"
        nodes[name].execute(*service["healthcheck"]["test"][1:])
    round_trip(9092)

    # The container of node 1 comes back with an empty volume.
    nodes["node-1"].stop()
    for path in (folder / "data-1").iterdir():
        shutil.rmtree(path) if path.is_dir() else path.unlink()
    produce(9094, "meanwhile")
    expect(nodes["node-1"].start().wait_until_ready().log(), "Formatted")
    wait_for("the replica",
             lambda: any(b"meanwhile" in log.read_bytes() for log in folder.glob("data-1/hello-0/*.log")))
    expect(consume(9092), "world", "meanwhile")
    return "three nodes were healthy; one lost its volume and got its records back"


def foreign_compose(packages, folder, path):
    """A compose file that was written for apache/kafka. Each listener of PLAINTEXT that is published gets records."""
    services, nodes = compose_up(packages, folder, path)
    used = 0
    for name, node in nodes.items():
        written = node.execute("cat", "/opt/kafka/config/server.properties")
        keys = dict(line.split("=", 1) for line in written.splitlines())
        published = [entry.split(":")[-2] for entry in services[name].get("ports", ())]
        for listener in keys.get("advertised.listeners", "").split(","):
            if listener.startswith("PLAINTEXT") and (port := listener.rpartition(":")[2]) in published:
                round_trip(port)
                used += 1
    return f"{len(nodes)} nodes were ready, {used} served records without encryption or login"


def disks(packages, folder):
    def node(variables, **volumes):
        return Container(packages, folder, "kafka", {"KAFKA_LOG_DIRS": "/a,/b", **variables},
                         volumes={f"/{inner}": volume(folder, outer) for inner, outer in volumes.items()}).start()

    node({"CLUSTER_ID": "first"}, a="a", b="b").wait_until_ready().stop()
    missing = node({}, a="a", b="empty")
    expect(missing.wait_for_exit(1), "If its disk is not mounted, mount it")
    expect(node({}, a="empty", b="b").wait_for_exit(1), "mount")
    assert not (folder / "empty/meta.properties").exists()
    expect(node({"CLUSTER_ID": "second"}, a="a", b="b").wait_for_exit(1), "belongs to the cluster first")

    # What docs/start/install.md says about a new disk.
    missing.start("sh", "-c", "barnabas container-start --print-config | barnabas storage format --config /dev/stdin "
                  "--cluster-id first --ignore-formatted").wait_for_exit(0)
    missing.start().wait_until_ready()

    (folder / "roots").mkdir()
    expect(node({"KAFKA_LOG_DIRS": "/a"}, a="roots").wait_for_exit(1), "belongs to the user root", "chown -R")
    dynamic = {"KAFKA_LOG_DIRS": "/a", "KAFKA_PROCESS_ROLES": "controller", "KAFKA_NODE_ID": 1,
               "KAFKA_LISTENERS": "C://localhost:9093", "KAFKA_CONTROLLER_LISTENER_NAMES": "C",
               "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS": "localhost:9093"}
    expect(node(dynamic, a="new").wait_for_exit(1), "is not formatted automatically")
    return "no format of a missing disk, another cluster's, root's, or that of a dynamic voter"


def secure(packages, folder):
    """SASL over TLS, from a key store, password files and a JAAS file among the secrets."""
    secrets = folder / "secrets"
    secrets.mkdir()
    sh("sh", "-ec", """openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -days 2 -keyout key.pem \
            -addext subjectAltName=DNS:localhost,IP:127.0.0.1 -out certificate.pem
        openssl pkcs12 -export -inkey key.pem -in certificate.pem -passout pass:changeit -out store.p12
        echo changeit >password; chmod a+r *""", cwd=secrets)
    (secrets / "jaas.conf").write_text(
        'KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret"; };\n')
    Container(packages, folder, "kafka", {
        "KAFKA_ADVERTISED_LISTENERS": "SASL_SSL://localhost:9092,PLAINTEXT://localhost:19092",
        "KAFKA_SSL_KEYSTORE_FILENAME": "store.p12", "KAFKA_SSL_KEYSTORE_CREDENTIALS": "password",
        "KAFKA_SSL_KEY_CREDENTIALS": "password", "KAFKA_SASL_ENABLED_MECHANISMS": "PLAIN",
        "KAFKA_OPTS": "-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf",
        "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS": 0,
    }, ports={9092: 9092}, volumes={"/etc/kafka/secrets": secrets}).start().wait_until_ready()
    round_trip(9092, "-Xsecurity.protocol=SASL_SSL", f"-Xssl.ca.location={secrets}/certificate.pem",
               "-Xsasl.mechanism=PLAIN", "-Xsasl.username=alice", "-Xsasl.password=secret")
    return "kcat logged in over TLS"


def send_slowly(address, stop):
    """A client that sends all but the end of a request of 30 MB, again and again."""
    while not stop.is_set():
        with contextlib.suppress(OSError), socket.create_connection((address, 9092), timeout=5) as connection:
            connection.sendall(struct.pack(">ihhih", 30_000_000, 0, 7, 1, -1) + bytes(29_000_000))
            connection.recv(1)
        stop.wait(0.5)


def memory_limit(packages, folder):
    limit, producers, records = 256 << 20, 6, 100_000
    node = Container(packages, folder, "kafka", {
        "KAFKA_NUM_PARTITIONS": 24,
        "KAFKA_LOG_CLEANUP_POLICY": "compact", "KAFKA_LOG_SEGMENT_BYTES": 2 << 20, "KAFKA_LOG_CLEANER_BACKOFF_MS": 200,
        "DOTNET_PROCESSOR_COUNT": 16}, memory=limit)
    node.variables["KAFKA_ADVERTISED_LISTENERS"] = f"PLAINTEXT://{node.address}:9092"
    expect(node.start().wait_until_ready().log(), "lowered for 192 MiB", "barnabas.reactor.threads=3")
    kcat = ("kcat", "-b", f"{node.address}:9092", "-t", "load")
    for number in range(producers):
        (folder / f"{number}.txt").write_text("".join(f"{number}-{i}:{i:0500}\n" for i in range(records)))
    stop = threading.Event()
    slow = [threading.Thread(target=send_slowly, args=(node.address, stop)) for _ in range(12)]
    try:
        for thread in slow:
            thread.start()
        senders = [spawn([*kcat, "-P", "-K:", "-z", ("none", "zstd", "none")[number % 3], "-Xlinger.ms=50",
                          "-Xenable.idempotence=true", "-l", folder / f"{number}.txt"], stderr=subprocess.DEVNULL)
                   for number in range(producers)]
        assert [sender.wait(300) for sender in senders] == [0] * producers, node.log()[-3000:]
        keys = sh(*kcat, "-C", "-e", "-q", "-f", "%k\n").split()
    finally:
        stop.set()
        for thread in slow:
            thread.join()
    assert len(keys) == len(set(keys)) == producers * records, (len(keys), len(set(keys)))
    checkpoint = node.root / "tmp/kraft-combined-logs/cleaner-offset-checkpoint"
    wait_for("a compaction", lambda: checkpoint.exists() and "load" in checkpoint.read_text())
    peak = node.peak_memory()
    assert peak < limit and "OutOfMemory" not in node.stop(), (peak, node.log()[-3000:])
    return f"{producers * records} records, compaction and stalled large requests took at most {peak >> 20} MiB"
