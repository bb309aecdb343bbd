"""KRaft controllers that migrate a cluster from ZooKeeper, and `barnabas migration` against them."""

import json
import shutil
import subprocess

from harness.cluster import Cluster
from harness.commands import barnabas
from harness.nodes import loopback
from harness.waiting import Wrong, wait_until

FLAG = "zookeeper.metadata.migration.enable"
PROTOCOLS = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT"
FIRST_ID = 3001


def tool(*arguments):
    return subprocess.run([*barnabas(), *arguments], capture_output=True, text=True, timeout=180, check=False)


def succeed(*arguments):
    """The output of a command of `barnabas` that must succeed."""
    done = tool(*arguments)
    if done.returncode != 0:
        raise Wrong(f"{' '.join(arguments)} ended with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout


def refuse(reason, *arguments):
    """A command of `barnabas` must fail and name the reason."""
    done = tool(*arguments)
    if done.returncode != 1 or reason not in done.stdout + done.stderr:
        raise Wrong(f"{' '.join(arguments)} did not fail with '{reason}': {done.stdout}{done.stderr}")


class Quorum:
    """As a context manager it kills the controllers in the end."""

    def __init__(self, cluster, size=3, settings=None):
        self.cluster = cluster
        places = {FIRST_ID + index: loopback("controller") for index in range(size)}
        self.controllers = Cluster(cluster.folder, places=places, settings={
            "listener.security.protocol.map": PROTOCOLS, "inter.broker.listener.name": "PLAINTEXT",
            "default.replication.factor": 3, "min.insync.replicas": 2,
            "zookeeper.connect": cluster.ensemble.connect, FLAG: "true", **(settings or {})})
        self.nodes, self.address = self.controllers.nodes, self.controllers.address
        self.voters = ",".join(f"{node.number}@{node.address}" for node in self.nodes)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.controllers.kill()

    def addresses(self):
        """The properties with which a broker finds the controllers."""
        return {"controller.quorum.voters": self.voters, "controller.listener.names": "CONTROLLER",
                "listener.security.protocol.map": PROTOCOLS}

    def start(self, cluster_id=None):
        """Starts a new quorum."""
        cluster_id = cluster_id or self.cluster.ensemble.get("/cluster/id")["id"]
        for node in self.nodes:
            node.kill()
            shutil.rmtree(node.data, ignore_errors=True)
            node.format(cluster_id=cluster_id)
        self.controllers.launch()

    def stop(self):
        self.controllers.stop()

    def owner(self):
        """The controller that /controller names."""
        return self.nodes[self.cluster.ensemble.get("/controller")["brokerid"] - FIRST_ID]

    def ask(self, action):
        return json.loads(succeed("migration", action, "--bootstrap-controller", self.address, "--output", "json"))

    def expect_refusal(self, action, reason):
        refuse(reason, "migration", action, "--bootstrap-controller", self.address)

    def wait_for(self, phase, finding=""):
        def is_reached():
            status = self.ask("status")
            return status["phase"] == phase and finding in json.dumps(status["findings"])
        wait_until(is_reached, f"the phase {phase} {finding}")

    def join(self, broker):
        """Configures a broker for ZooKeeper mode with the flag."""
        broker.configure({
            "process.roles": None, "node.id": None, "broker.id": broker.number, FLAG: "true", **self.addresses(),
            "zookeeper.connect": self.cluster.ensemble.connect, "inter.broker.protocol.version": "3.9"})

    @staticmethod
    def leave(broker):
        broker.configure({FLAG: None, "controller.quorum.voters": None, "controller.listener.names": None})

    @staticmethod
    def convert(broker):
        """Configures a broker for KRaft mode."""
        broker.configure({
            "process.roles": "broker", "node.id": broker.number, "broker.id": None, FLAG: None,
            "zookeeper.connect": None, "inter.broker.protocol.version": None})
