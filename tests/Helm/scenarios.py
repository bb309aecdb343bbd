"""What users do with the chart."""

import base64
import json
import re
import shutil
import signal
import socket
import ssl
from typing import Any

from control_plane import BRIDGE, CORE
from release import BOOTSTRAP, DOMAIN, PARTITIONS, Release
from tools import sh

THREE = [0, 1, 2]
SOURCE = {"source": {"partitions": PARTITIONS, "config": {"retention.ms": 604800000}}}


def lifecycle(release: Release) -> None:
    """Combined nodes under load: upgrades, a killed node, a lost volume and a reinstall."""
    release.upgrade()
    first = release.healthy(THREE, THREE)
    assert sorted(one["rack"] for one in first["brokers"]) == ["a", "b", "c"], first
    pods = release.pods()
    release.upgrade(topics={**SOURCE, "single": {"partitions": 3, "replicationFactor": 1}})
    assert release.pods() == pods
    release.start_load()

    release.upgrade(wait=False, config={"num.partitions": 2})
    release.wait("the operator's refusal", lambda: "is not safe to stop" in release.logs("operator*"))
    assert release.pods() == pods
    release.tool("topics", "--delete", "--topic", "single")
    release.upgrade(topics=SOURCE)
    assert not set(release.pods().values()) & set(pods.values()) and release.kubelet.most_terminating == 1

    pods = release.pods()
    release.upgrade(wait=False, config={"num.partitions": "many"})
    release.wait("the error", lambda: "The configuration is invalid" in release.logs("*.prepare"))
    assert len(release.pods().items() - pods.items()) == 1
    release.upgrade(config={"num.partitions": 2})

    release.step("kill a node and delete its pod, then lose the volume of the node that formed the cluster")
    release.kubelet.pods["barnabas-1"].send(signal.SIGKILL)
    sh("kubectl", "delete", "pod", "barnabas-1")
    release.healthy(THREE, THREE)
    sh("kubectl", "delete", "pvc/data-barnabas-0", "pod/barnabas-0")
    release.wait("a new volume", lambda: "to join the cluster" in release.logs("0.prepare"))
    release.healthy(THREE, THREE)

    release.uninstall()
    assert "cannot be changed" in release.upgrade(fails=True, controllers={"dedicated": True})
    release.step("forget what the claims say, as after a restore from a backup")
    sh("kubectl", "annotate", "pvc", "--all", "barnabas/state-", "barnabas/cluster-id-")
    release.upgrade()
    assert release.healthy(THREE, THREE)["clusterId"] == first["clusterId"]
    assert release.logs("*.prepare").count("Formed the new cluster") == 1
    release.check_load()


def scaling(release: Release) -> None:
    """Combined nodes under load: up, down, and down by a reinstall."""
    release.upgrade(topics=SOURCE, operator={"ignoreRacks": True})
    release.start_load()
    pods = release.pods()
    release.upgrade(replicas=5)
    assert all(one["replicas"] > 0 for one in release.healthy([*range(5)], [*range(5)])["brokers"])
    release.upgrade(replicas=4)
    release.healthy([*range(4)], [*range(4)])
    assert pods.items() <= release.pods().items() and len(release.pods()) == 4
    release.uninstall()
    release.upgrade(replicas=3)
    release.healthy(THREE, THREE)
    pods = release.pods()
    release.upgrade(wait=False, replicas=2)
    release.wait("the operator's refusal", lambda: "cannot move" in release.logs("operator*"))
    assert release.pods() == pods
    release.upgrade(replicas=3)
    release.check_load()


def growing(release: Release) -> None:
    """From one node to two and three under load. Existing topics get more replicas, and stay writable."""
    def layout(topic: str) -> tuple[set[int], str]:
        """The numbers of in-sync replicas, and their minimum."""
        text = release.tool("topics", "--describe", "--topic", topic)
        return ({len(ids.split(",")) for ids in re.findall(r"Isr: ([\d,]+)", text)},
                re.findall(r"min.insync.replicas=(\d+)", text)[0])

    def topics(factor: int, minimum: int) -> dict[str, Any]:
        return {**SOURCE, "strict": {"config": {"min.insync.replicas": 2}},
                "declared": {"replicationFactor": factor, "config": {"min.insync.replicas": minimum}}}

    release.upgrade(replicas=1, topics=topics(factor=1, minimum=3),
                    config={"offsets.topic.num.partitions": 3, "transaction.state.log.num.partitions": 3})
    release.start_load()
    release.tool("producer-perf-test", "--topic", "strict", "--num-records", "1000", "--record-size", "1000",
                 "--throughput", "-1", "--transactional-id", "filler")
    pods = release.pods()

    release.step("hold the copy of a topic with fewer replicas than its minimum, write to it, and restart the operator")
    brokers = ("configs", "--alter", "--entity-type", "brokers", "--entity-default")
    release.tool("producer-perf-test", "--topic", "strict", "--num-records", "20000", "--record-size", "1000",
                 "--throughput", "-1")
    release.tool(*brokers, "--add-config", "leader.replication.throttled.rate=1000")
    release.upgrade(wait=False, replicas=2)
    release.wait("the copy", lambda: "it needs 2 replicas" in release.logs("operator*")
                 and "strict-0" in release.tool("reassign-partitions", "--list"))
    sh("kcat", "-P", "-b", BOOTSTRAP, "-t", "strict", "-X", "acks=all", "-X", "retries=0", text="during\n")
    assert layout("strict") == ({1}, "1")
    sh("kubectl", "delete", "pod", "--selector", "barnabas/operator")
    release.tool(*brokers, "--delete-config", "leader.replication.throttled.rate")
    release.upgrade()
    assert (layout("source"), layout("strict")) == (({2}, "1"), ({2}, "2"))
    assert pods.items() <= release.pods().items()

    release.upgrade(replicas=3, topics=topics(factor=3, minimum=2))
    release.healthy(THREE, THREE)
    release.tool("topics", "--create", "--topic", "later")
    for topic in ("source", "strict", "declared", "later", "__consumer_offsets", "__transaction_state"):
        assert layout(topic) == ({3}, "2"), topic
    assert release.kubelet.most_terminating == 1
    release.check_load()


def balancing(release: Release) -> None:
    """The balancer under load: it fills a new broker, gives way to a rollout and a drain, and replaces a lost one."""
    def replicas_of(broker: int, brokers: int) -> int:
        return int(release.healthy([*range(brokers)], [*range(brokers)])["brokers"][broker]["replicas"])

    def balancer() -> Any:
        return json.loads(release.tool("cluster", "balancer", "--output", "json", server=f"barnabas-0.{DOMAIN}:9092"))

    config = {"barnabas.balancer.interval.ms": 3000, "barnabas.balancer.cooldown.ms": 0,
              "barnabas.balancer.max.disk.percent": 100}
    # Without racks, because a restarted pod may end up alone in its zone, and could then not be replaced.
    release.upgrade(topics=SOURCE, config=config, rackLabel="", operator={"balance": False})
    release.start_load()
    release.upgrade(replicas=4)
    release.wait("the balancer's first moves", lambda: replicas_of(3, 4) > 0)
    release.upgrade(config={**config, "barnabas.balancer.replace.after.ms": 20000})
    release.upgrade(replicas=3)
    release.healthy(THREE, THREE)
    release.wait("the end of the drain's mark", lambda: not balancer()["drained"])
    release.upgrade(replicas=4)
    release.wait("the balancer to fill the broker again", lambda: replicas_of(3, 4) > 0)

    release.step("lose a pod while no machine takes a new one")
    sh("kubectl", "cordon", "--selector", "kubernetes.io/hostname")
    sh("kubectl", "delete", "pod", "barnabas-3")
    release.wait("its replacement", lambda: any(
        "has been down" in entry["move"]["reason"] and entry["outcome"] == "Done" for entry in balancer()["moves"]))
    sh("kubectl", "uncordon", "--selector", "kubernetes.io/hostname")
    release.wait("its return", lambda: replicas_of(3, 4) > 0 and balancer()["state"] == "Idle")
    assert "The balancer has failed" not in release.logs("*.barnabas")
    release.check_load()


def dedicated(release: Release) -> None:
    """Dedicated controllers under load, and external addresses."""
    release.upgrade(topics=SOURCE, controllers={"dedicated": True, "replicas": 1}, external={"type": "LoadBalancer"})
    release.healthy(THREE, [1000])
    release.wait("the balancer", lambda: "is off" not in release.tool("cluster", "balancer"))
    release.start_load()
    services = release.plane.items("services")
    addresses = [services[f"barnabas-{one}-external"]["status"]["loadBalancer"]["ingress"][0]["ip"] for one in THREE]
    endpoints = release.tool("cluster", "list-endpoints", server=f"{addresses[0]}:9095")
    assert all(address in endpoints for address in addresses), endpoints
    release.upgrade(controllers={"dedicated": True, "replicas": 3})
    pods = release.pods()
    release.upgrade(external={"type": "NodePort"}, podAnnotations={"changed": "yes"})
    release.healthy(THREE, [1000, 1001, 1002])
    assert not set(release.pods().values()) & set(pods.values()) and release.kubelet.most_terminating == 1
    port = release.plane.items("services")["barnabas-1-external"]["spec"]["ports"][0]["nodePort"]
    endpoints = release.tool("cluster", "list-endpoints", server=f"{BRIDGE}:{port}")
    assert str(port) in endpoints and endpoints.count(BRIDGE) == 3, endpoints
    release.check_load()


def single(release: Release) -> None:
    """One node restarts only with permission, and does not form another cluster on a wiped volume."""
    release.upgrade(replicas=1, topics={"orders": {}})
    release.tool("console-producer", "--topic", "orders", text="first\n")
    pods = release.pods()
    release.upgrade(image={"tag": "next"}, operator={"allowDowntime": True})
    assert release.pods() != pods
    assert release.tool("console-consumer", "--topic", "orders", "--partition", "0", "--offset", "earliest",
                        "--max-messages", "1") == "first\n"
    volume = release.kubelet.pods["barnabas-0"].volumes["data"]
    release.uninstall()
    shutil.rmtree(volume)
    release.upgrade(wait=False)
    release.wait("the node to join", lambda: "to join the cluster" in release.logs("0.prepare"))
    assert release.logs("0.prepare").count("Formed the new cluster") == 1


def restoring(release: Release) -> None:
    """All claims of a tiered cluster are lost, and its backup is restored. A volume that is lost later is not."""
    def read(topic: str) -> list[str]:
        return sh("kcat", "-C", "-eq", "-b", BOOTSTRAP, "-t", topic, "-f", r"%o %s\n").splitlines()

    def is_saved() -> bool:
        manifests = store.glob("*/backups/first/logs/*/0/*.manifest")
        try:
            return sum(b"last" in chunk.read_bytes() for manifest in manifests
                       for chunk in manifest.parent.glob("*.log") if chunk.name.encode() in manifest.read_bytes()) >= 2
        except FileNotFoundError:
            return False

    release.plane.call("POST", f"{CORE}/persistentvolumeclaims", {"metadata": {"name": "remote"}, "spec": {
        "accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}})
    config = {"barnabas.backup.max.lag.ms": 2000, "log.retention.check.interval.ms": 500,
              "remote.log.manager.task.interval.ms": 500, "rlmm.config.remote.log.metadata.topic.num.partitions": 3}
    topics = {"plain": {"partitions": 1}, "tiered": {"partitions": 1, "config": {
        "remote.storage.enable": "true", "segment.bytes": 1048576, "local.retention.bytes": 1}}}
    release.upgrade(config=config, topics=topics, tiering={"claimName": "remote", "backupName": "first"})
    lost = release.healthy(THREE, THREE)
    sh("kcat", "-P", "-b", BOOTSTRAP, "-t", "tiered", "-Xbatch.size=100000", text=f"{'x' * 1000}\n" * 3000)
    store = release.kubelet.pods["barnabas-0"].volumes["remote"]
    release.wait("remote segments", lambda: len(list(store.glob("*/tiered-0-*/*.log"))) > 1)
    for topic in topics:
        release.tool("console-producer", "--topic", topic, text="last\n")
    expected = {topic: read(topic) for topic in topics}
    release.wait("the backup", is_saved)
    release.uninstall()
    sh("kubectl", "delete", "pvc", "--selector", "barnabas/cluster=barnabas")

    release.upgrade(wait=False, replicas=2, topics={},
                    tiering={"claimName": "remote", "backupName": "second", "restore": {"from": "first"}})
    release.wait("the refusal", lambda: "Set replicas=3" in release.logs("*.prepare"))
    release.upgrade(replicas=3)
    assert release.healthy(THREE, THREE)["clusterId"] != lost["clusterId"]
    assert {topic: read(topic) for topic in topics} == expected

    sh("kubectl", "delete", "pvc/data-barnabas-0", "pod/barnabas-0")
    release.wait("a new volume", lambda: "to join the cluster" in release.logs("0.prepare"))
    release.healthy(THREE, THREE)
    assert release.logs("*.prepare").count("Restored the backup first") == 3


def put_secret(release: Release, name: str, entries: dict[str, str]) -> None:
    secret = {"metadata": {"name": name}, "stringData": entries}
    if not release.plane.call("POST", f"{CORE}/secrets", secret):
        release.plane.call("PUT", f"{CORE}/secrets/{name}", secret)


def issue(release: Release, names: list[str]) -> str:
    """Does the job of cert-manager."""
    folder = release.plane.folder
    new = ("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")
    if not (folder / "ca.crt").exists():
        sh(*new, "-subj", "/CN=authority", "-keyout", folder / "ca.key", "-out", folder / "ca.crt")
    sh(*new, "-subj", "/CN=barnabas", "-CA", folder / "ca.crt", "-CAkey", folder / "ca.key", "-addext",
       "basicConstraints=CA:FALSE", "-addext", "subjectAltName=" + ",".join(f"DNS:{name}" for name in names),
       "-keyout", folder / "tls.key", "-out", folder / "tls.crt")
    put_secret(release, "tls", {name: (folder / name).read_text() for name in ("tls.key", "tls.crt", "ca.crt")})
    return (folder / "tls.crt").read_text()


def secure(release: Release) -> None:
    """TLS, SASL, users, ACLs and the console; a certificate and a password are renewed."""
    folder = release.plane.folder

    def login(user: str, password: str) -> tuple[str, str]:
        (folder / f"{password}.properties").write_text(
            f"security.protocol=SASL_SSL\nssl.truststore.location={folder}/ca.crt\nsasl.mechanism=SCRAM-SHA-512\n"
            "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required "
            f'username="{user}" password="{password}";\n')
        return "--command-config", str(folder / f"{password}.properties")

    def served() -> bytes | None:
        host, tls = f"barnabas-0.{DOMAIN}", ssl.create_default_context(cafile=str(folder / "ca.crt"))
        with socket.create_connection((host, 9092), 30) as plain, tls.wrap_socket(plain, server_hostname=host) as one:
            return one.getpeercert(binary_form=True)

    put_secret(release, "nodes", {"password": 'hush-"\\ $(x) ü\n'})
    put_secret(release, "users", {"admin": "hush-admin", "password": "hush-shop"})
    put_secret(release, "more", {"server.properties": "delegation.token.secret.key=hush-token\n"})
    rendered = sh("helm", "template", "barnabas", release.chart, "--set", "tls.secretName=tls,tls.issuerRef.name=ca")
    names = json.loads(rendered.partition("dnsNames:")[2].splitlines()[0])
    issue(release, names)
    admin = {"secretName": "users", "secretKey": "admin"}
    acls = [{"resource": "Topic", "name": "ord", "prefix": True, "operations": ["Read", "Write"]}]
    release.upgrade(tls={"secretName": "tls"}, auth={"secretName": "nodes", "superUsers": ["admin"]},
                    configSecret="more", console={"enabled": True}, topics={"orders": {}, "other": {}},
                    users={"admin": admin, "shop": {"secretName": "users", "acls": acls}})
    release.healthy(THREE, THREE, *login("admin", "hush-admin"))
    release.wait("the balancer",
                 lambda: "is off" not in release.tool("cluster", "balancer", *login("admin", "hush-admin")))
    release.tool("console-producer", "--topic", "orders", *login("shop", "hush-shop"), text="first\n")
    assert release.tool("topics", "--list", *login("shop", "hush-shop")).split() == ["orders"]
    assert "<html" in sh("curl", "--fail", "--silent", "--cacert", folder / "ca.crt",
                         "https://barnabas-console.default.svc.cluster.local:9404/")
    pod = release.kubelet.pods["barnabas-0"]
    sh(*pod.command(pod.spec["containers"][0], [
        "barnabas", "topics", "--list", "--command-config", "/run/barnabas/client.properties"]))

    pods, renewed = release.pods(), ssl.PEM_cert_to_DER_cert(issue(release, names))
    release.wait("the new certificate", lambda: served() == renewed)
    put_secret(release, "users", {"admin": "hush-admin", "password": "hush-next"})
    acls[0].update(name="other", prefix=False)
    release.upgrade(topics={"orders": {"partitions": 2, "config": {"retention.ms": 604800001}}})
    release.wait("the new ACL",
                 lambda: "name=ord," not in release.tool("acls", "--list", *login("admin", "hush-admin")))
    assert release.tool("topics", "--list", *login("shop", "hush-next")).split() == ["other"]
    assert "authentication" in release.tool("topics", "--list", *login("shop", "hush-shop"), fails=True)
    described = release.tool("topics", "--describe", "--topic", "orders", *login("admin", "hush-admin"))
    assert "PartitionCount: 2" in described and "retention.ms=604800001" in described, described
    release.upgrade(users={"admin": admin}, removedUsers=["shop"])
    assert "authentication" in release.tool("topics", "--list", *login("shop", "hush-next"), fails=True)
    assert release.pods() == pods
    public = release.logs("*") + sh("kubectl", "get", "all,configmaps,pvc", "--output", "json")
    assert "hush" not in public and base64.b64encode(b"hush-s").decode() not in public and "PRIVATE KEY" not in public


SCENARIOS = {scenario.__name__: scenario
             for scenario in (lifecycle, scaling, growing, balancing, dedicated, single, restoring, secure)}
