"""Four brokers and a controller of one target, on one machine."""
import os
import signal
import subprocess
import time

from kit.cluster import Cluster
from kit.target import Failure

BROKERS = 4

# A controller of its own, so that losing brokers does not cost the metadata quorum its majority.
CONTROLLER = """\
process.roles=controller
node.id={node}
controller.quorum.voters={voters}
listeners=CONTROLLER://127.0.0.1:{controller_port}
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
log.dirs={dir}/data
"""


class Nodes(Cluster):
    """`nodes` are the brokers, numbered from 1."""

    def __init__(self, target, directory, tools, barnabas):
        super().__init__(target, directory, tools, BROKERS + 1)
        self.barnabas = barnabas
        self.controller = self.nodes.pop()
        self.address = ",".join(node.address for node in self.nodes)
        self.replication_factor = BROKERS
        voters = f"{BROKERS + 1}@127.0.0.1:{self.controller.controller_port}"
        self.controller.places["voters"] = voters
        self.controller.properties = CONTROLLER
        for node in self.nodes:
            node.places["voters"] = voters
            node.properties = (node.properties.replace("process.roles=broker,controller", "process.roles=broker")
                               .replace(",CONTROLLER://127.0.0.1:{controller_port}", "")
                               .replace("min.insync.replicas=2\n", ""))

    def start(self):
        self.controller.format()
        self.controller.launch()
        super().start()

    def create(self, topic, partitions, replicas, min_insync=1):
        """Partitions are led by one broker after the other and replicated by the next ones, so that every broker leads its share."""
        placement = ",".join(":".join(str((partition + replica) % len(self.nodes) + 1) for replica in range(replicas)) for partition in range(partitions))
        self._topics("--create", "--topic", topic, "--replica-assignment", placement, "--config", f"min.insync.replicas={min_insync}")
        # Until every partition takes records.
        self.tools.kload("probe", self.address, topic=topic, partitions=partitions, timeout=30)

    def delete(self, topic):
        self._topics("--delete", "--topic", topic)

    def kill(self, *numbers):
        for number in numbers:
            self.nodes[number - 1].stop(signal.SIGKILL)

    def discard(self):
        super().discard()
        self.controller.discard()

    def run(self, command, *words):
        """Standard output of one of the commands that have the options of Kafka's tools."""
        done = subprocess.run([self.barnabas, command, "--bootstrap-server", self.address, *map(str, words)],
                              capture_output=True, text=True, timeout=60)
        if done.returncode:
            raise Failure(f"{command} {' '.join(map(str, words))}: {(done.stderr or done.stdout).strip()[-300:]}")
        return done.stdout

    def _topics(self, *words):
        self.run("topics", *words)


def rates(log, began, ended, step):
    """Acknowledgements per second in each `step` seconds between two moments, from the log of `kload follow`."""
    counts = [0] * int((ended - began) / step)
    if os.path.exists(log):
        with open(log) as lines:
            for line in lines:
                slot = int((float(line.split()[3]) - began) / step)
                if 0 <= slot < len(counts):
                    counts[slot] += 1
    return [count / step for count in counts]


def wait_until(moment):
    time.sleep(max(0, moment - time.monotonic()))
