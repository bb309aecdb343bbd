"""The checks, which run in this order on one cluster. An alert must not have fired before its own fault."""

import math
import re
import resource
import struct
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

from harness import client, ports, wire
from harness.layouts import BROKERS, DiskCluster
from harness.processes import Server
from harness.waiting import Failed, holds_within, wait_for
from prometheus import FILES, JOB, Prometheus, get, queries_of

# Longer than any alert needs at the test's speed.
HEALTHY_SECONDS = 110
RECORDS = 100
SETTINGS = {"min.insync.replicas": "2", "offsets.topic.num.partitions": "3", "log.index.size.max.bytes": "65536",
            "share.coordinator.state.topic.num.partitions": "3", "log.cleaner.dedupe.buffer.size": "2097152",
            "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL"}
# Names that are older than this test, and that promtool objects to.
OLD_NAMES = re.compile(
    r"barnabas_(reactor_\w*microseconds|tls_\w+_days)|kafka_log_logcleaner\w+|\w+_last_applied_record_lag_ms"
    r"|kafka_server_group_coordinator_metrics_\w*group_count|kafka_server_socket_server_metrics_connection_count"
    r"|kafka_server_sharegroupmetrics_recordacknowledgements_total")
OF_OTHER_SYSTEMS = re.compile(r"\b(jvm|container|kubelet)_\w+\{")


def require(condition: object, problem: str) -> None:
    if not condition:
        raise Failed(problem)


def compact(text: str) -> bytes:
    return wire.varint(len(text) + 1) + text.encode()


def join_streams_group(port: int, group: str, topic: str) -> int:
    """StreamsGroupHeartbeat of a new member. The lists and structures of flexible versions end with 0 for no tags."""
    subtopology = compact("0") + b"\2" + compact(topic) + b"\1" * 5 + b"\0"
    topology = b"\1" + wire.int32(0) + b"\2" + subtopology + b"\0"
    body = (compact(group) + compact("member") + struct.pack(">iibbi", 0, 0, 0, 0, 60_000) + topology + b"\1" * 3
            + compact("process") + b"\xff" + bytes(5))
    response = wire.send(port, 88, 0, b"\0" + body)
    response.take(5)
    return response.int16()


class Checks:
    def __init__(self, cluster: DiskCluster, folder: Path, dashboards: list[Path]) -> None:
        self.cluster, self.folder, self.dashboards = cluster, folder, dashboards
        self.metrics_ports = {number: ports.take() for number in BROKERS}
        self.prometheus = Prometheus(folder / "prometheus", list(self.metrics_ports.values()))
        self.port = cluster.brokers[1].port
        self.clients: list[Server] = []
        self.provoked: set[str] = set()

    def in_order(self) -> list[Callable[[], None]]:
        return [self.start, self.healthy, self.lag, self.throttling, self.panels, self.names, self.open_files,
                self.one_node_down, self.two_nodes_down, self.recovery, self.frozen_leader, self.disks,
                self.all_alerts]

    def close(self) -> None:
        for server in (*self.clients, self.prometheus):
            server.kill()

    def start(self) -> None:
        self._certify(days=365)
        self.cluster.set_up(SETTINGS | {"ssl.keystore.location": str(self.folder / "node.pem")}, {
            number: {"barnabas.metrics.listener": f"127.0.0.1:{self.metrics_ports[number]}",
                     "listeners": f"PLAINTEXT://127.0.0.1:{node.port},SSL://127.0.0.1:{ports.take()},"
                                  f"CONTROLLER://127.0.0.1:{node.controller_port}"}
            for number, node in self.cluster.brokers.items()})
        wait_for("three brokers", lambda: len(client.metadata(self.port).brokers) == 3)
        self._tool("topics --create --topic load --partitions 6 --replication-factor 3")
        self.prometheus.start()
        wait_for("three targets", lambda: self.prometheus.value("sum(up)") == 3)

    def healthy(self) -> None:
        self._client("producer-perf-test --topic load --num-records 9999999 --throughput 1000 --record-size 100")
        self._client("console-consumer --topic load --group readers")
        self._client("console-share-consumer --topic load --group workers")
        wait_for("the lag of both groups", lambda: self.prometheus.value("count(kafka_consumergroup_lag)") == 12)
        require(not holds_within(HEALTHY_SECONDS, lambda: bool(self.prometheus.fired())),
                f"alerts on a healthy cluster: {self.prometheus.fired()}")
        for group in ("readers", "workers"):
            read = self.prometheus.value(
                f'sum(delta(kafka_consumergroup_current_offset{{consumergroup="{group}"}}[1m]))')
            require(read and read > 1000, f"{group} have read {read} records in a minute")

    def lag(self) -> None:
        """Each broker has the only replica of one partition, so a coordinator has to ask the others."""
        def fault() -> None:
            self._tool("topics --create --topic backlog --replica-assignment 1,2,3 --config min.insync.replicas=1")
            self._tool("console-producer --topic backlog --reader-property parse.key=true",
                       "".join(f"k{number}\tv\n" for number in range(RECORDS)))
            for group in ("plain", "streams"):
                self._tool(f"consumer-groups --reset-offsets --group {group} --topic backlog --to-earliest --execute")
            wait_for("a streams group", lambda: any(
                join_streams_group(node.port, "streams", "backlog") == client.NONE
                for node in self.cluster.brokers.values()))
            self._tool("share-groups --reset-offsets --group shared --topic backlog --to-earliest --execute")
            for group in ("plain", "streams", "shared"):
                self._await_backlog(group)

        self._provoke({"GroupLags"}, fault)
        wait_for("a minute of lag in each partition of three groups",
                 lambda: self.prometheus.value("count(kafka_consumergroup_lag_seconds > 60)") == 9)

    def throttling(self) -> None:
        def fault() -> None:
            self._tool("configs --alter --entity-type clients --entity-name greedy --add-config producer_byte_rate=999")
            self._client("producer-perf-test --topic load --num-records 9999999 --throughput 100 --record-size 100 "
                         "--command-property client.id=greedy")

        self._provoke({"ClientsThrottled"}, fault)
        wait_for("the throttle time of the client",
                 lambda: bool(self.prometheus.query('kafka_server_produce_throttle_time{client_id="greedy"} > 0')))

    def panels(self) -> None:
        """Other dashboards are asked without their matchers for Kubernetes and for variables."""
        queries = [query.replace("$job", JOB).replace("$__rate_interval", "1m")
                   for query in queries_of(FILES / "dashboard.json")]
        for dashboard in self.dashboards:
            foreign = [re.sub(r'(\w+=~?"[^"]*\$[^"]*"|(container|strimzi_io_\w+)=~?"[^"]*"),?', "", query)
                       for query in queries_of(dashboard) if not OF_OTHER_SYSTEMS.search(query)]
            print(f"      {len(foreign)} queries of {dashboard.name}")
            queries += foreign

        def without_data() -> list[str]:
            return [query for query in queries if all(math.isnan(value) for _, value in self.prometheus.query(query))]

        require(queries and holds_within(60, lambda: not without_data()), f"no data: {without_data()}")

    def names(self) -> None:
        for port in self.metrics_ports.values():
            done = subprocess.run(("promtool", "check", "metrics"), input=get(port, "/metrics"), capture_output=True,
                                  text=True, timeout=60, check=False)
            warnings = [line for line in done.stderr.splitlines() if not OLD_NAMES.fullmatch(line.split(" ")[0])]
            require(not warnings, "\n".join(["promtool:", *warnings]))

    def open_files(self) -> None:
        process = self.cluster.brokers[1].server.pid
        limits = resource.prlimit(process, resource.RLIMIT_NOFILE)
        used = len(list(Path(f"/proc/{process}/fd").iterdir()))
        self._provoke({"TooManyOpenFiles"},
                      lambda: resource.prlimit(process, resource.RLIMIT_NOFILE, (int(used / 0.86), limits[1])))
        resource.prlimit(process, resource.RLIMIT_NOFILE, limits)

    def one_node_down(self) -> None:
        self._create("strict", (1, 2, 3), {"min.insync.replicas": "3"})
        self._create("risky", (2, 3), {"min.insync.replicas": "1", "unclean.leader.election.enable": "true"})
        self._create("gaps", (2,), {"min.insync.replicas": "1", "segment.bytes": "1048576"})
        for _ in range(3):
            self._produce(2, "gaps", bytes(600_000))
        self._provoke({"NodeDown", "OfflinePartitions", "UnderReplicated", "UnderMinIsr", "ProduceErrors"},
                      self.cluster.brokers[3].kill, meanwhile=lambda: client.produce(self.port, {"strict": b"v"}))

    def two_nodes_down(self) -> None:
        self._produce(2, "risky", b"only on broker 2")
        self._provoke({"NoActiveController", "StaleMetadata"}, self.cluster.brokers[2].kill)

    def recovery(self) -> None:
        def restart_damaged() -> None:
            [partition] = [path for disk in node.disks.values() for path in disk.directory.glob("gaps-0")]
            for path in partition.glob(f"{1:020}.*"):
                path.unlink()
            self._certify(days=5)
            node.launch()

        node = self.cluster.brokers[2]
        self._provoke({"UncleanElection"}, self.cluster.brokers[3].launch)
        self._provoke({"RecordsLost", "CertificateExpires"}, restart_damaged)
        wait_for("the end of the outage's alerts", lambda: not self.prometheus.query(
            'ALERTS{alertname=~"Barnabas(NodeDown|NoActiveController|StaleMetadata|Under.*)"}'))

    def frozen_leader(self) -> None:
        """The coordinator keeps answering scrapes with the whole lag while a leader does not answer it."""
        self._await_backlog("plain")
        coordinator = next(number for number in BROKERS if self._scraped_backlog(number))
        leader = self.cluster.brokers[coordinator % 3 + 1]
        leader.server.freeze()
        for _ in range(10):
            require(self._scraped_backlog(coordinator) == RECORDS, "the lag is incomplete")
            time.sleep(2)
        leader.server.thaw()
        wait_for("all replicas", lambda: client.metadata(self.port).partitions["strict"].isr == BROKERS)

    def disks(self) -> None:
        disk = next(one for one in self.cluster.brokers[1].disks.values() if any(one.directory.glob("load-*")))
        self._provoke({"DiskAlmostFull", "NodeProblem"}, disk.fill)
        self._provoke({"LogDirectoryOffline"}, lambda: (disk.repair(), disk.fail()))

    def all_alerts(self) -> None:
        require(self.provoked == self.prometheus.alerts, f"without a fault: {self.prometheus.alerts - self.provoked}")

    def _provoke(self, alerts: set[str], fault: Callable[[], object],
                 meanwhile: Callable[[], object] = lambda: None) -> None:
        def have_fired() -> bool:
            meanwhile()
            return alerts <= self.prometheus.fired()

        require(not alerts & self.prometheus.fired(), f"fired before the fault: {alerts & self.prometheus.fired()}")
        fault()
        require(holds_within(180, have_fired), f"did not fire: {alerts - self.prometheus.fired()}")
        self.provoked |= alerts

    def _await_backlog(self, group: str) -> None:
        wait_for(f"the whole lag of group {group}", lambda: self.prometheus.value(
            f'sum(kafka_consumergroup_lag{{consumergroup="{group}"}})') == RECORDS)

    def _scraped_backlog(self, number: int) -> int:
        page = get(self.metrics_ports[number], "/metrics")
        return sum(map(int, re.findall(r'^kafka_consumergroup_lag\{consumergroup="plain".* (\d+)$', page, re.M)))

    def _create(self, topic: str, replicas: tuple[int, ...], configs: dict[str, str]) -> None:
        wait_for(f"topic {topic}", lambda: client.create_topic(self.port, topic, replicas, configs)
                 in (client.NONE, client.TOPIC_ALREADY_EXISTS))

    def _produce(self, broker: int, topic: str, value: bytes) -> None:
        port = self.cluster.brokers[broker].port
        wait_for(f"a record in {topic}", lambda: client.produce(port, {topic: value})[topic] == client.NONE)

    def _certify(self, days: int) -> None:
        made = subprocess.run(
            ("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "-", "-subj", "/CN=localhost",
             "-days", str(days)), capture_output=True, timeout=60, check=True)
        (self.folder / "node.pem").write_bytes(made.stdout)

    def _command(self, line: str) -> tuple[str, ...]:
        return (self.cluster.system.server[0], *line.split(), "--bootstrap-server", f"127.0.0.1:{self.port}")

    def _tool(self, line: str, text: str = "") -> None:
        done = subprocess.run(self._command(line), input=text, capture_output=True, text=True, timeout=180, check=False)
        require(done.returncode == 0, f"{line}: {done.stdout}{done.stderr}")

    def _client(self, line: str) -> None:
        self.clients.append(Server(self.folder / f"client-{len(self.clients)}", self._command(line)))
        self.clients[-1].start()
