"""The migration to KRaft under load, with controllers of Barnabas. Broker 1 is Apache Kafka 3.9.2 and the others are
Barnabas; with --server kafka all are Apache's. The long form first migrates up to one broker in KRaft mode and rolls
back. In both attempts the active controller is killed."""

import json
import time

from harness.layouts import ZooKeeperCluster
from harness.waiting import Wrong, wait_until
from harness.workload import compare_replicas, judge
from quorum import Quorum, succeed

NEEDS_KAFKA = True
SECRET = {"password.encoder.secret": "secret-of-this-test"}
USER = "CN=bob smith,O=a/b*"


def run(folder, options):
    with ZooKeeperCluster(folder, ensemble_size=1 if options.ci else 3, settings=SECRET) as cluster, \
            Quorum(cluster, settings=SECRET) as quorum:
        for broker, kind in zip(cluster.nodes, ["kafka", options.server, options.server], strict=True):
            broker.launch(kind)
        for broker in cluster.nodes:
            broker.wait_to_serve()
        cluster.wait_in_sync()
        load = cluster.load(options.rate, has_kafka=True)
        change(cluster, "before")
        if not options.ci:
            begin(cluster, quorum, "first")
            roll_back(cluster, quorum)
        begin(cluster, quorum, "second")
        for broker in cluster.nodes:
            restart(cluster, broker, quorum.convert)
        if quorum.ask("finalize")["phase"] != "finalized":
            raise Wrong("the migration is not finalized")
        cluster.ensemble.kill()
        change(cluster, "after")
        expect_changes(cluster, "before", "second", "after", *([] if options.ci else ["first", "between"]))
        time.sleep(options.rest)
        verdict = judge(load.finish())
        cluster.wait_in_sync()
        cluster.stop()
        quorum.stop()
        compare_replicas(cluster)
        return verdict


def begin(cluster, quorum, name):
    """From ZooKeeper mode to dual write under a second active controller."""
    check = json.loads(succeed("migration", "check", "--config", quorum.nodes[0].properties, "--output", "json"))
    if check["brokers"] != [1, 2, 3] or check["copies"]["quotas"] == 0:
        raise Wrong(f"the check says {check}")
    quorum.start()
    for broker in cluster.nodes:
        quorum.wait_for("waiting", f"broker {broker.number}")
        restart(cluster, broker, quorum.join)
    quorum.wait_for("dual-write")
    active = quorum.owner()
    active.kill()
    wait_until(lambda: quorum.owner() is not active, "another controller to claim the tree")
    active.launch("barnabas")
    quorum.wait_for("dual-write")
    change(cluster, name)
    quorum.ask("compare")
    quorum.expect_refusal("finalize", "still in ZooKeeper mode: 1, 2, 3")


def roll_back(cluster, quorum):
    for broker in cluster.nodes[:2]:
        restart(cluster, broker, quorum.convert)
    quorum.expect_refusal("rollback", "run in KRaft mode: 1, 2")
    for broker in cluster.nodes[:2]:
        restart(cluster, broker, quorum.join)
    if quorum.ask("rollback")["phase"] != "rolled-back":
        raise Wrong("the migration is not rolled back")
    cluster.controller()
    for broker in cluster.nodes:
        restart(cluster, broker, quorum.leave)
    quorum.stop()
    change(cluster, "between")
    expect_changes(cluster, "before", "first", "between")


def restart(cluster, broker, configure):
    broker.stop()
    configure(broker)
    broker.start(broker.served[-1])
    cluster.wait_in_sync()


def change(cluster, name):
    """Creates a topic with one replica and a quota, and deletes another topic."""
    server = ["--bootstrap-server", cluster.address]
    for topic in (name, f"{name}-deleted"):
        succeed("topics", *server, "--create", "--topic", topic, "--partitions", "3", "--replication-factor", "1",
                "--config", "retention.ms=86400001")
    succeed("configs", *server, "--alter", "--user", USER, "--client", name, "--add-config", "producer_byte_rate=12345")
    cluster.wait_in_sync()
    succeed("topics", *server, "--delete", "--topic", f"{name}-deleted")


def expect_changes(cluster, *names):
    server = ["--bootstrap-server", cluster.address]

    def is_visible():
        topics = succeed("topics", *server, "--list").split()
        quotas = succeed("configs", *server, "--describe", "--entity-type", "users", "--entity-type", "clients")
        configs = succeed("configs", *server, "--describe", "--entity-type", "topics")
        return configs.count("retention.ms=86400001 ") == len(names) and all(
            name in topics and f"{name}-deleted" not in topics and f"'{USER}', client-id '{name}'" in quotas
            for name in names)
    wait_until(is_visible, f"the topics, configurations and quotas of {names}")
