"""Three brokers on an ensemble of three, under load. Brokers, the controller and members of the ensemble are killed,
the controller is paused beyond its session or deposed, and the ensemble loses its majority. The checker then looks
for records that were lost, repeated or reordered, and the replicas must be equal."""

import time

from harness.faults import Faults
from harness.layouts import ZooKeeperCluster
from harness.waiting import wait_until
from harness.workload import compare_replicas, judge

NEEDS_KAFKA = False
SESSION_SECONDS = 6
KILLS = ["kill", "kill_controller", "kill_member"]
MENU = [*KILLS, *KILLS, "kill_all", "kill_majority", "pause_controller", "depose"]


class ZooKeeperFaults(Faults):
    def __init__(self, cluster, options):
        menu = KILLS if options.ci else MENU
        super().__init__(cluster, options.server, options.seed, menu)
        self.ensemble = cluster.ensemble

    def each_kill_once(self):
        for name in KILLS:
            self.counts[name] = 1
            getattr(self, name)(self.random.choice(self.cluster.nodes))
            self.cluster.wait_in_sync()

    def kill(self, node):
        node.kill()
        self.some_seconds(3)
        self.launch(node)

    def kill_controller(self, _):
        self.kill(self.cluster.controller())

    def kill_all(self, _):
        self.cluster.kill()
        for node in self.random.sample(self.cluster.nodes, len(self.cluster.nodes)):
            self.launch(node)
            self.some_seconds(2)

    def kill_member(self, _):
        """Its leader half of the time, which makes all brokers connect again."""
        leader = self.ensemble.leader()
        (leader if leader and self.random.random() < 0.5 else self.random.choice(self.ensemble.members)).kill()
        self.some_seconds(3)
        self.ensemble.start()

    def kill_majority(self, node):
        """At times a broker is killed meanwhile, which no controller can act on."""
        for member in self.random.sample(self.ensemble.members, 2):
            member.kill()
        loses_broker = self.random.random() < 0.5
        if loses_broker:
            node.kill()
        self.some_seconds(2 * SESSION_SECONDS)
        self.ensemble.start()
        if loses_broker:
            self.launch(node)

    def pause_controller(self, _):
        """It wakes up and believes that it is still the controller, and the leader of its partitions."""
        node = self.cluster.controller()
        node.server.freeze()
        time.sleep(SESSION_SECONDS + 2)
        self.some_seconds(3)
        node.server.thaw()

    def depose(self, _):
        self.ensemble.delete("/controller")
        self.some_seconds(1)

    def launch(self, node):
        # Apache Kafka ends if it finds the registration of its last process.
        if self.server == "kafka":
            wait_until(lambda: str(node.number) not in self.ensemble.children("/brokers/ids"), "a session to expire")
        node.launch(self.server)


def run(folder, options):
    settings = {"zookeeper.session.timeout.ms": SESSION_SECONDS * 1000, "zookeeper.connection.timeout.ms": 60_000}
    with ZooKeeperCluster(folder, ensemble_size=3, settings=settings) as cluster:
        cluster.start(options.server)
        load = cluster.load(options.rate, has_kafka=options.server == "kafka")
        time.sleep(options.rest)
        faults = ZooKeeperFaults(cluster, options)
        began = time.monotonic()
        faults.each_kill_once()
        faults.go_on(options.minutes * 60 - (time.monotonic() - began))
        time.sleep(options.rest)
        summary = judge(load.finish())
        cluster.wait_in_sync()
        cluster.stop()
        compare_replicas(cluster)
        return f"seed {options.seed}, {faults.told()}; {summary}"
