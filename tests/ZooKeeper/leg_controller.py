"""Two brokers of Apache Kafka under the controller of a Barnabas broker, under load. They create a topic by
themselves, take added partitions, reassignments and a deletion, shut down in a controlled way, are killed, get their
leaderships back, and lose a log directory. The long form does it at the oldest protocol version, too."""

import json
import os
import pathlib
import subprocess
import time

from harness.commands import barnabas
from harness.layouts import ZooKeeperCluster
from harness.waiting import Failed, Wrong, wait_until
from harness.workload import compare_replicas, judge

NEEDS_KAFKA = True


def run(folder, options):
    versions = ["3.9"] if options.ci else ["3.9", "3.3"]
    return "; ".join(f"{version}: {run_at(os.path.join(folder, version), options, version)}" for version in versions)


def run_at(folder, options, version):
    settings = {"inter.broker.protocol.version": version, "zookeeper.session.timeout.ms": 10_000}
    with ZooKeeperCluster(folder, settings=settings) as cluster:
        ours, second, third = cluster.nodes
        third.directories.append(os.path.join(third.folder, "more"))
        third.configure({"log.dirs": ",".join(third.directories)})
        ours.start("barnabas")
        cluster.controller()
        for node in (second, third):
            node.launch("kafka")
        for node in (second, third):
            node.wait_to_serve()
        load = cluster.load(options.rate, has_kafka=True)
        change_topics(cluster)
        restart(cluster, second, second.stop)
        if not options.ci:
            restart(cluster, third, third.kill)
            fail_directory(cluster, third)
        if cluster.ensemble.get("/controller_epoch") != 1:
            raise Wrong("the controller has changed")
        time.sleep(options.rest)
        summary = judge(load.finish())
        cluster.wait_in_sync()
        # Two brokers would wait in vain for others to take their partitions over.
        time.sleep(1)
        cluster.kill()
        compare_replicas(cluster)
        return summary


def tool(node, *words):
    done = subprocess.run([*barnabas(), words[0], "--bootstrap-server", node.address, *words[1:]],
                          capture_output=True, text=True, timeout=120, check=False)
    if done.returncode != 0:
        raise Failed(f"{' '.join(words)}: {done.stderr or done.stdout}")


def partitions(node, topic):
    """As this broker tells them to clients."""
    topics = (node.metadata() or {"topics": []})["topics"]
    return next((found["partitions"] for found in topics if found["topic"] == topic), [])


def has_log(node, name):
    return any(os.path.isdir(os.path.join(directory, name)) for directory in node.directories)


def change_topics(cluster):
    ours, second, third = cluster.nodes
    # Asking Apache Kafka for a topic makes it write the znode itself.
    subprocess.run(["kcat", "-P", "-b", second.address, "-t", "automatic"], input=b"kept\n", timeout=120, check=True)
    tool(second, "topics", "--alter", "--topic", "automatic", "--partitions", "2")
    wait_until(lambda: [one["leader"] > 0 for one in partitions(third, "automatic")] == [True, True], "2 partitions")

    plan = pathlib.Path(cluster.folder, "plan.json")
    for target in (second, third, ours, second):
        move = {"topic": "automatic", "partition": 0, "replicas": [target.number]}
        plan.write_text(json.dumps({"version": 1, "partitions": [move]}))
        tool(third, "reassign-partitions", "--execute", "--reassignment-json-file", str(plan))
        wait_until(lambda target=target: [node for node in cluster.nodes if has_log(node, "automatic-0")] == [target],
                   f"automatic-0 to be only on broker {target.number}")
    read = subprocess.run(["kcat", "-C", "-e", "-q", "-b", cluster.address, "-t", "automatic"],
                          capture_output=True, timeout=120, check=True).stdout
    if read != b"kept\n":
        raise Wrong(f"after its reassignments the topic has {read!r}")

    tool(third, "topics", "--delete", "--topic", "automatic")
    wait_until(lambda: "automatic" not in cluster.ensemble.children("/brokers/topics"), "the deletion")
    if left := [node.number for node in cluster.nodes if has_log(node, "automatic-1") or partitions(node, "automatic")]:
        raise Wrong(f"brokers {left} still have the deleted topic")


def restart(cluster, node, end):
    ours = cluster.nodes[0]
    cluster.wait_in_sync()
    end()
    wait_until(lambda: all(one["leader"] not in (node.number, -1) for one in partitions(ours, "source")), "new leaders")
    wait_until(lambda: str(node.number) not in cluster.ensemble.children("/brokers/ids"), "the end of its session")
    node.start("kafka")
    cluster.wait_in_sync()
    tool(node, "leader-election", "--election-type", "preferred", "--all-topic-partitions")
    wait_until(lambda: all(one["leader"] == one["replicas"][0]["id"] for one in partitions(node, "source")),
               "the preferred leaders")


def fail_directory(cluster, node):
    """Apache Kafka notices a directory that has become a file when it writes its next checkpoint."""
    directory = node.directories[1]
    failed = {name for name in os.listdir(directory) if name.startswith("source-")}
    os.rename(directory, f"{directory}.away")
    pathlib.Path(directory).touch()

    def without_node():
        return {f"source-{one['partition']}" for one in partitions(cluster.nodes[1], "source")
                if {"id": node.number} not in one["isrs"] and one["leader"] > 0}
    wait_until(lambda: without_node() == failed, "the replicas of the failed directory to leave their ISRs", 25)
    node.stop()
    os.remove(directory)
    os.rename(f"{directory}.away", directory)
    node.start("kafka")
    cluster.wait_in_sync()
