"""Three brokers of Apache Kafka 3.9.2 are replaced by Barnabas one by one, on the same directories and with the same
server.properties, and then back, under load. In each mixed cluster both kinds are the controller in turn."""

import contextlib
import os
import time

from harness.commands import barnabas
from harness.layouts import ZooKeeperCluster
from harness.processes import run as run_tool
from harness.waiting import Failed, wait_until
from harness.workload import compare_replicas, judge

NEEDS_KAFKA = True
ELECTIONS_MAX = 20


def kind(node):
    return node.served[-1]


def has_logs(node, topic):
    return any(name.rpartition("-")[0] == topic for name in os.listdir(node.data))


@contextlib.contextmanager
def paused(nodes):
    for node in nodes:
        node.server.freeze()
    try:
        yield
    finally:
        for node in nodes:
            node.server.thaw()


def force_controller(cluster, wanted):
    """Deletes /controller while the brokers of the other kind are paused. Returns when every broker knows it."""
    for _ in range(ELECTIONS_MAX):
        if kind(controller := cluster.controller()) == wanted:
            wait_until(lambda: all((node.metadata() or {}).get("controllerid") == controller.number
                                   for node in cluster.nodes), f"all to know controller {controller.number}")
            return
        with paused([node for node in cluster.nodes if kind(node) != wanted]):
            cluster.ensemble.delete("/controller")
            cluster.controller()
    raise Failed(f"no broker of {wanted} has won {ELECTIONS_MAX} elections")


def use_controller(cluster, topic):
    """What only the controller can do, and what every broker must learn."""
    cluster.create_topic(topic, "retention.ms=123456789")
    wait_until(lambda: all(has_logs(node, topic) for node in cluster.nodes), f"the logs of {topic}")
    cluster.wait_in_sync()
    run_tool([*barnabas(), "topics", "--bootstrap-server", cluster.address, "--delete", "--topic", topic],
             cluster.log_path(f"delete-{topic}"))
    wait_until(lambda: not any(has_logs(node, topic) for node in cluster.nodes)
               and topic not in cluster.ensemble.children("/brokers/topics"), f"the deletion of {topic}")


def run(folder, options):
    with ZooKeeperCluster(folder) as cluster:
        cluster.start("kafka")
        load = cluster.load(options.rate, has_kafka=True)
        controllers = []
        for who in ("barnabas", "kafka"):
            for node in cluster.nodes:
                time.sleep(options.rest)
                node.stop()
                node.start(who)
                cluster.wait_in_sync()
                kinds = sorted({kind(other) for other in cluster.nodes}, key=lambda other: other != who)
                # The next broker is stopped under a controller of the other kind than the last.
                for wanted in kinds if node.number == 1 else reversed(kinds):
                    force_controller(cluster, wanted)
                    controllers.append(wanted[0].upper())
                    if not options.ci or node.number == 1:
                        use_controller(cluster, f"passing-{len(controllers)}")
        told = judge(load.finish())
        cluster.wait_in_sync()
        for node in cluster.nodes:
            node.kill()
        compare_replicas(cluster)
    return f"{told}; controllers {''.join(controllers)}"
