"""The mistakes that docs/move-from-kafka/migration.md lists, with one broker and one controller of Barnabas."""

import pathlib

from harness.layouts import ZooKeeperCluster
from harness.waiting import Wrong, wait_until
from quorum import FLAG, Quorum, refuse, succeed

NEEDS_KAFKA = False
SECRET = {"password.encoder.secret": "secret-of-this-test"}
PASSWORD = "listener.name.other.ssl.key.password"


def run(folder, _options):
    with ZooKeeperCluster(folder, brokers=1, settings=SECRET) as cluster, Quorum(cluster, size=1) as quorum:
        cluster.start("barnabas")
        cluster.create_topic("kept")
        succeed("configs", "--bootstrap-server", cluster.address, "--alter", "--broker", "1",
                "--add-config", f"{PASSWORD}=password-of-this-test")
        mistyped_chroot(cluster)
        findings_of_the_check(cluster, pathlib.Path(folder))
        before_the_copy(cluster, quorum)
        after_the_copy(cluster, quorum)
        if "kept" not in succeed("topics", "--bootstrap-server", cluster.address, "--list").split():
            raise Wrong("the topic is gone")
        return "each mistake was named, and the topic is still there"


def mistyped_chroot(cluster):
    alter = ["configs", "--zookeeper", f"{cluster.ensemble.connect}/new/chroot", "--alter"]
    add_user = ["--user", "first", "--add-config", "SCRAM-SHA-256=[password=password-of-this-test]"]
    with cluster.ensemble.client() as client:
        for reason, arguments in [
            ("password.encoder.secret", ["--broker", "1", "--add-config", f"{PASSWORD}=password-of-this-test"]),
            ("does not exist", ["--broker", "1", "--delete-config", "log.retention.ms"]),
            ("does not exist", [*add_user, "--delete-config", "SCRAM-SHA-512"]),
        ]:
            refuse(reason, *alter, *arguments)
            if client.exists("/new"):
                raise Wrong(f"{' '.join(arguments)} has failed, but created the chroot")
        succeed(*alter, *add_user)
        if not client.exists("/new/chroot/config/users/first"):
            raise Wrong("the first user is not stored")
        client.delete("/new", recursive=True)


def findings_of_the_check(cluster, folder):
    """With a file and a log directory as a broker of Apache Kafka may have them."""
    broker, logs, properties = cluster.nodes[0], folder / "kafka-logs", folder / "kafka.properties"
    check = ["migration", "check", "--config", str(properties)]
    text = f"{pathlib.Path(broker.properties).read_text()}\nlog.dirs={logs}\n"
    for line, reason in (("create.topic.policy.class.name=a.Policy", "load no Java plug-ins"),
                         ("authorizer.class.name=${env:AUTHORIZER}", "its variable was not resolved"),
                         ("inter.broker.protocol.version=3.5", "a migration needs 3.6 to 3.9")):
        properties.write_text(f"{text}{line}\n")
        refuse(reason, *check)

    properties.write_text(f"{text}log.segment.bytes=50000\n")
    alter = ["configs", "--bootstrap-server", cluster.address, "--alter", "--broker", "1"]
    succeed(*alter, "--add-config", "min.insync.replicas=2")
    notes = succeed(*check)
    succeed(*alter, "--delete-config", "min.insync.replicas")
    for expected in ("ids were not compared", "log.segment.bytes", "min.insync.replicas is set for one broker"):
        if expected not in notes:
            raise Wrong(f"'{expected}' is missing in {notes}")

    (logs / "kept-0").mkdir(parents=True)
    (logs / "meta.properties").write_text(pathlib.Path(broker.data, "meta.properties").read_text())
    (logs / "kept-0" / "partition.metadata").write_text("version: 0\ntopic_id: cHJpY2VzLXRvcGljLWlkMQ")
    cluster.create_topic("damaged")
    (logs / "damaged-0").mkdir()
    (logs / "damaged-0" / "partition.metadata").write_text("garbage")
    refuse("but cHJpY2VzLXRvcGljLWlkMQ in", *check)

    cluster.create_topic("stateless")
    with cluster.ensemble.client() as client:
        client.delete("/brokers/topics/stateless/partitions/0", recursive=True)
        refuse("the znode was deleted", "migration", "check", "--config", broker.properties)
        client.delete("/controller")
        wait_until(lambda: client.exists("/brokers/topics/stateless/partitions/0/state"), "a new state")


def before_the_copy(cluster, quorum):
    broker, controller, connect = cluster.nodes[0], quorum.nodes[0], cluster.ensemble.connect
    refuse("there is no Kafka cluster in this tree", "migration", "check", "--zookeeper",
           connect.removesuffix("/kafka"))
    refuse("password.encoder.secret is not set", "migration", "check", "--zookeeper", connect)
    with cluster.ensemble.client() as client:
        client.create("/cluster/barnabas/retention-paused", makepath=True)
        client.delete("/config/topics/kept")
    refuse("retention is paused", "migration", "check", "--config", broker.properties)
    refuse("/config/topics/kept does not exist", "zookeeper", "resume-retention", "--config", broker.properties)
    succeed("configs", "--bootstrap-server", cluster.address, "--alter", "--topic", "kept",
            "--add-config", "retention.ms=3600000")
    refuse("last used retention.ms=604800000", "zookeeper", "resume-retention", "--config", broker.properties)
    succeed("configs", "--bootstrap-server", cluster.address, "--alter", "--topic", "kept",
            "--delete-config", "retention.ms")
    succeed("zookeeper", "resume-retention", "--config", broker.properties)
    unwritable_report(cluster)
    succeed("migration", "check", "--config", broker.properties)
    refuse("is a broker", "migration", "status", "--bootstrap-controller", broker.address)
    refuse("from 3.6 to 3.9", "storage", "format", "-t", "bWlzdGFrZW4tY2x1c3Rlcg", "-c", controller.properties,
           "--release-version", "4.4")

    quorum.start("bWlzdGFrZW4tY2x1c3Rlcg")
    quorum.wait_for("waiting", "the controllers were formatted with bWlzdGFrZW4tY2x1c3Rlcg")
    quorum.start()
    restart(broker, quorum.join)
    quorum.wait_for("waiting", f"{PASSWORD} cannot be read: password.encoder.secret is not set")
    quorum.expect_refusal("compare", "have not been copied")
    controller.stop()
    controller.configure(SECRET)
    controller.launch("barnabas")
    quorum.wait_for("dual-write")


def unwritable_report(cluster):
    from kazoo.security import READ_ACL_UNSAFE
    report = "/cluster/barnabas/restore-reports/1"
    resume = ["zookeeper", "resume-retention", "--config", cluster.nodes[0].properties]
    with cluster.ensemble.client() as client:
        client.set_acls(report, READ_ACL_UNSAFE)
        client.create("/cluster/barnabas/retention-paused")
        refuse("broker 1: it has not reported", *resume)
        succeed(*resume, "--force")
        client.delete(report)


def after_the_copy(cluster, quorum):
    broker, controller = cluster.nodes[0], quorum.nodes[0]
    with cluster.ensemble.client() as client:
        client.set("/config/topics/kept", b'{"version":1,"config":{"retention.ms":"99999999"}}')
    quorum.expect_refusal("compare", "ZooKeeper has retention.ms=99999999; the quorum has nothing")

    controller.stop()
    controller.configure({FLAG: None})
    controller.launch("barnabas")
    wait_until(lambda: controller.server.process.poll() is not None, "the controller without the flag to end")
    if "still in ZooKeeper mode: 1" not in pathlib.Path(controller.server_log()).read_text():
        raise Wrong(f"{controller.server_log()} does not name the broker")

    controller.configure({FLAG: "true"})
    quorum.start()
    quorum.wait_for("waiting", "has already migrated this cluster")
    refuse("has already migrated this cluster", "migration", "check", "--config", broker.properties)
    controller.stop()
    succeed("migration", "rollback", "--without-quorum", "--config", broker.properties)
    cluster.controller()
    quorum.start()
    restart(broker, quorum.join)
    quorum.wait_for("dual-write")

    cluster.ensemble.delete("/controller")
    quorum.wait_for("rolled-back", "a broker has become the controller")
    restart(broker, quorum.leave)


def restart(broker, configure):
    broker.stop()
    configure(broker)
    broker.start("barnabas")
