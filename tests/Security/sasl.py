#!/usr/bin/python3
"""SASL on real nodes, with foreign clients, a KDC and an OAuth provider on loopback.

    sasl.py [--legs clients,tools,nodes,rolling,zookeeper] [--ci]

clients  Java, librdkafka, kafkajs and our client log in by each mechanism that they have; wrong credentials fail
tools    `configs` and `delegation-tokens` print what Apache Kafka's tools print
nodes    clusters whose nodes log in to each other by each mechanism, again every few seconds
rolling  a SASL_SSL cluster with ACLs, SCRAM users and tokens moves node by node from Apache Kafka 4.4 and back
zookeeper  users and tokens in ZooKeeper mode, beside a broker of Apache Kafka 3.9

--ci runs only `clients`. The last line is: N passed, N failed, N skipped.
"""

import argparse
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import threading
import time

HERE = os.path.dirname(os.path.abspath(__file__))
sys.dont_write_bytecode = True
sys.path.append(os.path.join(HERE, "..", "..", "eng"))

from harness.cluster import Cluster
from harness.commands import barnabas, environment, kafka
from harness.ensemble import Ensemble
from harness.foreign_clients import CONFLUENT, install_kafkajs, runs_python
from harness.nodes import loopback
from harness.processes import spawn, tail
from harness.tally import Tally
from sasl_nodes import SCRAM, SecuredBroker, SecuredNode, World
from sasl_services import SECRET

WRONG = "wrong-staple"


def until(condition, what, seconds=90):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        assert time.monotonic() < deadline, f"after {seconds} s not yet: {what}"
        time.sleep(0.1)
    return result


def expect(found, wanted, what):
    assert found == wanted, f"{what}: {found!r} instead of {wanted!r}"


def wrong_login(mechanism):
    """User and password that fail."""
    return {"OAUTHBEARER": ("stranger", SECRET), "GSSAPI": ("mallory", "")}.get(mechanism, ("alice", WRONG))


class OneNode:
    """Each user may use one topic, so the topics that a client sees show as whom it has logged in."""

    def __init__(self, world):
        self.world = world
        self.node = node = SecuredNode(
            world,
            "one",
            more={
                "connections.max.reauth.ms": 2000,
                "barnabas.sasl.login.timeout.ms": 60000,
                "barnabas.sasl.oauthbearer.groups.claim.name": "realm_access.roles",
            },
        )
        node.format("barnabas")
        node.start("barnabas")
        node.add_user("alice")
        for principal, topic in (("User:alice", "alices"), ("User:ROBOT-1", "robots"), ("Group:readers", "shared")):
            node.create_topic(topic)
            node.allow(principal, topic)
        self.token = node.create_token("--owner-principal", "User:alice")
        self.forged = {**self.token, "hmac": "AAAA"}
        expect(node.kcat("PLAIN", "alice", "-P", "-t", "alices", "-p", "0", text="hello\n").returncode, 0, "kcat")

    def cases(self):
        """Properties, and the topics that are seen; None if it is refused."""
        world = self.world
        cases = [(world.token_client(self.token, mechanism), "alices") for mechanism in SCRAM]
        cases += [(world.token_client(self.forged), None), (world.client("OAUTHBEARER", "carol"), "shared")]
        for mechanism in world.mechanisms:
            cases.append((world.client(mechanism, "alice"), "alices"))
            cases.append((world.client(mechanism, *wrong_login(mechanism)), None))
        if world.realm:
            cases.append((world.client("GSSAPI", "robot"), "robots"))
            cases.append((world.client("GSSAPI", "alice", sasl_kerberos_service_name="other"), None))
            cases += [(world.client("GSSAPI", "robot", sasl_jaas_config=jaas), "robots")
                      for jaas in world.realm.other_logins("robot", "robot/localhost")]
        return cases

    def java(self):
        cases = self.cases()
        done = subprocess.run(
            kafka(os.path.join(HERE, "SaslClients.java"), self.node.address, *(path for path, _ in cases)),
            env={**environment("kafka"), "KAFKA_OPTS": self.world.java_options},
            capture_output=True,
            text=True,
            timeout=400,
            check=False,
        )
        results = dict(line.split(" ", 1) for line in done.stdout.splitlines())
        refusals = (
            "refused SaslAuthenticationException",
            "refused GeneralSecurityException",
            "refused KrbException",
            "refused Asn1Exception",
        )
        for path, topics in cases:
            assert results.get(path) in ([topics] if topics else refusals), (
                f"{pathlib.Path(path).read_text()}{results.get(path)}\n{done.stderr[-1500:]}"
            )
        return f"{len(cases)} logins; those that succeed are repeated on the same connection"

    def own_client(self):
        cases = self.cases()
        for path, topics in cases:
            # The Kerberos principal of the properties applies, whomever the environment names.
            done = self.node.attempt("topics", "--list", client=path, env=self.world.environment("alice"))
            expect(
                done.stdout.strip() if done.returncode == 0 else None,
                topics,
                pathlib.Path(path).read_text() + done.stderr,
            )
            assert topics or re.search("authentication failed|rejected the token|Kerberos", done.stderr), done.stderr
        jaas = self.world.files.write("client.jaas", f"KafkaClient {{ {self.world.jaas('PLAIN', 'alice')} }};")
        bare = self.world.files.write("bare", re.sub(r"sasl.jaas.*\n", "", pathlib.Path(self.node.admin).read_text()))
        expect(
            self.node.tool(
                "topics",
                "--list",
                client=bare,
                env={**os.environ, "KAFKA_OPTS": f"-Djava.security.auth.login.config={jaas}"},
            ),
            "alices\n",
            "JAAS file",
        )
        return f"{len(cases) + 1} logins"

    def weak_tickets(self) -> str:
        realm, client = self.world.realm, self.world.client("GSSAPI", "alice")
        configuration = pathlib.Path(realm.configuration)
        strict = configuration.read_text()
        lenient = strict.replace("[libdefaults]", "[libdefaults]\n  allow_weak_crypto = true")
        weak, strong = "arcfour-hmac", "aes256-cts"
        for ticket, session, text, is_refused in (
            (weak, strong, strict, True),
            (strong, weak, strict, True),
            (weak, weak, lenient, False),
            (strong, strong, strict, False),
        ):
            configuration.write_text(text)
            realm.run("kadmin.local", "ktadd", "-k", realm.keytab("kafka"), "-e", f"{ticket}:normal", "kafka/localhost")
            realm.run("kadmin.local", "setstr", "kafka/localhost", "session_enctypes", session)
            # The library looks for a change of its configuration once a second.
            time.sleep(1)
            done = self.node.attempt("topics", "--list", client=client, env=self.world.environment("alice"))
            expect(done.stdout, "" if is_refused else "alices\n", f"{ticket}, {session}: {done.stderr}")
            assert not is_refused or "authentication failed" in done.stderr, done.stderr
        return "RC4 needs allow_weak_crypto"

    def librdkafka(self):
        from confluent_kafka import Producer

        mechanisms = [mechanism for mechanism in self.world.mechanisms if mechanism != "OAUTHBEARER"]
        for mechanism in mechanisms:
            done = self.node.kcat(mechanism, "alice", "-C", "-t", "alices", "-p", "0", "-c", "1", "-m", "60")
            expect(done.stdout, "hello\n", f"{mechanism} {done.stderr}")
            user, password = wrong_login(mechanism)
            done = self.node.kcat(mechanism, user, "-L", "-m", "1", password=password)
            assert done.returncode != 0, f"{mechanism} accepts wrong credentials"
        for user, wanted in (("alice", "None"), ("stranger", "invalid_token")):
            results = []
            producer = Producer(
                {
                    **self.world.librdkafka("OAUTHBEARER", user),
                    "bootstrap.servers": self.node.address,
                    "log_level": 0,
                    "oauth_cb": lambda _, user=user: (self.world.provider.token(user), time.time() + 3600),
                    "error_cb": results.append,
                }
            )
            producer.produce(
                "alices", b"x", partition=1, on_delivery=lambda error, _, results=results: results.append(error)
            )
            until(
                lambda producer=producer, results=results, wanted=wanted: (
                    producer.poll(0.1) >= 0 and wanted in str(results)
                ),
                f"{wanted} for {user}",
            )
            producer.purge()
        return ", ".join([*mechanisms, "OAUTHBEARER"])

    def kafkajs(self, cache):
        mechanisms = [mechanism for mechanism in self.world.mechanisms if mechanism != "GSSAPI"]
        for mechanism in mechanisms:
            for user, password in (("alice", SECRET), wrong_login(mechanism)):
                path = self.node.log_path("kafkajs")
                login = {
                    "mechanism": mechanism.lower(),
                    "username": user,
                    "password": password,
                    "token": self.world.provider.token(user),
                }
                with open(path, "wb") as out:
                    process = spawn(
                        ["node", os.path.join(cache, "consume.js"), self.node.address, f"js-{mechanism}", "alices"],
                        stdout=out,
                        stderr=out,
                        env={
                            **os.environ,
                            "KAFKAJS_SASL": json.dumps(login),
                            "NODE_EXTRA_CA_CERTS": self.world.files.path("root.crt"),
                        },
                    )
                wanted = (
                    "\thello"
                    if (user, password) == ("alice", SECRET)
                    else "KafkaJSSASLAuthenticationError|Connection.*[cC]losed"
                )
                try:
                    until(
                        lambda path=path, wanted=wanted: re.search(wanted, pathlib.Path(path).read_text()),
                        f"{wanted} in {path}",
                    )
                finally:
                    process.kill()
                    process.wait()
        return ", ".join(mechanisms)

    def new_key(self):
        self.world.provider.rotate()
        expect(
            self.node.tool("topics", "--list", client=self.world.client("OAUTHBEARER", "alice")), "alices\n", "topics"
        )
        return "a token with a new key of the provider is accepted at once"

    def log(self):
        alter = ("configs", "--alter", "--broker", "1", "--add-config")
        jaas = f"plain.sasl.jaas.config=[{self.world.jaas('PLAIN', 'kafka')}]"
        refused = self.node.attempt(*alter, f"listener.name.sasl_ssl.{jaas}")
        assert refused.returncode != 0 and "no effect as a dynamic value" in refused.stderr, refused.stderr
        # A value for a listener that does not exist yet is stored.
        self.node.tool(*alter, f"listener.name.later.{jaas}")
        text = refused.stderr + self.node.tool("configs", "--describe", "--all", "--broker", "1") + self.node.log()
        for secret in (SECRET, WRONG, "secret-of-tokens", self.token["hmac"], "eyJ"):
            assert secret not in text, f"{secret} is in the log or in the described configuration"
        assert not re.search(r"^\S+ (\S+ )?(ERROR|FATAL)", self.node.log(), re.MULTILINE), tail(self.node.server_log())
        lines = re.findall(r"The \S+ login .*", self.node.log())
        expect(
            sum("PLAIN" in line and "wrong password for user 'alice'" in line for line in lines), 1, "\n".join(lines)
        )
        return f"no secrets; {len(lines)} lines about failed logins"

    def tools(self):
        node = self.node

        def both(tool, main_class, *arguments):
            done = subprocess.run(
                kafka(main_class, "--bootstrap-server", node.address, "--command-config", node.admin, *arguments),
                capture_output=True,
                text=True,
                timeout=300,
                check=False,
                env={**os.environ, "KAFKA_HEAP_OPTS": "-Xmx256M -XX:TieredStopAtLevel=1"},
            )
            assert done.returncode == 0, done.stdout + done.stderr
            ours, theirs = (
                re.sub(r"[\w+/]{86}==|(?<![\w-])[\w-]{22}(?![\w-])|\d+-\d+-\d+T\d+:\d+", "*", text).rstrip("\n")
                for text in (node.tool(tool, *arguments), done.stdout)
            )
            expect(ours, theirs, " ".join(arguments))

        tokens = ("delegation-tokens", "org.apache.kafka.tools.DelegationTokenCommand")
        configs = ("configs", "kafka.admin.ConfigCommand")
        both(*tokens, "--describe", "--owner-principal", "User:alice")
        both(
            *tokens,
            "--create",
            "--max-life-time-period",
            "-1",
            "--renewer-principal",
            "User:a",
            "--renewer-principal",
            "User:b",
        )
        own = node.create_token()["hmac"]
        both(*tokens, "--renew", "--renew-time-period", "-1", "--hmac", own)
        both(*tokens, "--expire", "--expiry-time-period", "600000", "--hmac", own)
        both(*configs, "--alter", "--user", "dave", "--add-config", "SCRAM-SHA-256=[iterations=5000,password=a=b]")
        node.tool("configs", "--alter", "--user", "alice", "--add-config", "producer_byte_rate=10000000")
        both(*configs, "--describe", "--user", "alice")
        expect(node.kcat("SCRAM-SHA-256", "dave", "-L", "-m", "60", password="a=b").returncode, 0, "dave's login")
        node.tool("configs", "--alter", "--user", "dave", "--delete-config", "SCRAM-SHA-256")
        expect(node.tool("configs", "--describe", "--user", "dave"), "", "a deleted user")
        node.tool("configs", "--alter", "--user", "*", "--add-config", "SCRAM-SHA-256=[password=star]")
        node.tool("configs", "--alter", "--user", "*", "--delete-config", "SCRAM-SHA-256")
        expect("'*'" in node.tool("configs", "--describe", "--entity-type", "users"), False, "the deleted user *")
        for mistake in (
            f"SCRAM-SHA-256=[pasword={WRONG}]",
            f"SCRAM-SHA-256=iterations=8192,password={WRONG}",
            f"SCRAM-SHA256=[password={WRONG}]",
            f"SCRAM-SHA-256=[iterations=1,password={WRONG}]",
        ):
            done = node.attempt("configs", "--alter", "--user", "dave", "--add-config", mistake)
            assert done.returncode != 0 and WRONG not in done.stdout + done.stderr, done.stdout + done.stderr
        return "6 outputs are those of Apache Kafka's tools"


def cluster_of(world, name, **settings):
    cluster = Cluster(os.path.join(world.folder, name), 0)
    places = [node.place for node in cluster.nodes]
    cluster.nodes = [SecuredNode(world, name, places, number, **settings) for number in (1, 2, 3)]
    cluster.address = ",".join(node.address for node in cluster.nodes)
    return cluster


def nodes(world, brokers, controllers):
    cluster = cluster_of(
        world,
        f"{brokers}-{controllers}",
        brokers=brokers,
        controllers=controllers,
        more={"connections.max.reauth.ms": 3000, "barnabas.sasl.login.timeout.ms": 60000},
    )
    try:
        cluster.format("barnabas")
        cluster.start("barnabas")
        cluster.create_topic("t")
        tokens = [node.create_token() for node in cluster.nodes]
        for number, node in enumerate(cluster.nodes):
            expect(
                node.kcat(
                    "PLAIN", "admin", "-P", "-t", "t", "-X", "enable.idempotence=true", text=f"{number}\n"
                ).returncode,
                0,
                "kcat",
            )
            node.stop()
            node.start("barnabas")
            cluster.wait_in_sync()
            expect(
                node.tool("topics", "--list", client=world.token_client(tokens[number - 1])), "t\n", "a login by token"
            )
        # Without a running controller, each has only its own files.
        cluster.kill()
        cluster.start("barnabas")
        cluster.wait_in_sync()
        time.sleep(4)
        expect(
            sorted(cluster.nodes[0].kcat("PLAIN", "admin", "-C", "-t", "t", "-e", "-m", "60").stdout.split()),
            ["0", "1", "2"],
            "records",
        )
        for node in cluster.nodes:
            assert "cannot use" not in node.log() and "login from" not in node.log(), tail(node.server_log(), 30)
    finally:
        cluster.kill()
    return "restarted one by one and all at once"


class Load:
    """Our client writes with a delegation token. librdkafka uses PLAIN: Kafka 4 refuses its SCRAM before 2.6.1."""

    def __init__(self, world, cluster, token):
        from confluent_kafka import Producer

        self.acknowledged, self.errors, self.is_on = set(), [], True
        self.producer = Producer(
            {
                **world.librdkafka("PLAIN", "alice"),
                "bootstrap.servers": cluster.address,
                "log_level": 0,
                "enable.idempotence": True,
                "max.in.flight": 1,
            }
        )
        self.thread = threading.Thread(target=self.produce, daemon=True)
        self.thread.start()
        self.path = cluster.log_path("token-producer")
        with open(self.path, "wb") as out, open(self.path + ".err", "wb") as err:
            self.process = spawn(
                [
                    *barnabas(),
                    "verifiable-producer",
                    "--bootstrap-server",
                    cluster.address,
                    "--topic",
                    "alices",
                    "--throughput",
                    "20",
                    "--command-config",
                    world.token_client(token, delivery_timeout_ms=300000, retries=1000000, enable_idempotence="true"),
                ],
                stdout=out,
                stderr=err,
            )

    def produce(self):
        number = 0
        while self.is_on:
            number += 1
            self.producer.produce(
                "alices",
                f"r{number}",
                on_delivery=lambda error, record: (
                    self.errors.append(error) if error else self.acknowledged.add(record.value().decode())
                ),
            )
            self.producer.poll(0)
            time.sleep(0.05)

    def finish(self):
        """The values that were acknowledged. No write may have failed."""
        self.is_on = False
        self.thread.join()
        expect(self.producer.flush(120), 0, "unsent records")
        self.process.terminate()
        self.process.wait(120)
        events = [json.loads(line) for line in pathlib.Path(self.path).read_text().splitlines()]
        expect(
            (self.errors + [event for event in events if event["name"] == "producer_send_error"])[:3],
            [],
            "failed writes",
        )
        by_token = {event["value"] for event in events if event["name"] == "producer_send_success"}
        assert by_token and self.acknowledged, tail(self.path + ".err")
        return self.acknowledged | by_token


def rolling(world):
    cluster = cluster_of(
        world, "rolling", more={"connections.max.reauth.ms": 20000, "barnabas.sasl.login.timeout.ms": 60000}
    )
    users, tokens = [], []

    def add_credentials(node, user):
        node.add_user(user)
        node.allow(f"User:{user}", "alices")
        users.append(user)
        tokens.append(node.create_token("--owner-principal", f"User:{user}", "--renewer-principal", "User:admin"))

    def check(node):
        """What was created before counts on this node, whichever server has created it."""
        for user, token in zip(users, tokens, strict=True):
            until(lambda token=token: node.topics_of(world.token_client(token)) == ["alices"], f"the token of {user}")
            expect(node.topics_of(world.client("SCRAM-SHA-512", user)), ["alices"], f"the login of {user}")
        node.tool("delegation-tokens", "--renew", "--renew-time-period", "-1", "--hmac", tokens[-1]["hmac"])
        expect(node.topics_of(world.client("SCRAM-SHA-256", "alice", WRONG)), None, "a wrong password")
        expect(node.topics_of(world.client("OAUTHBEARER", "carol")), [], "a user without ACLs")

    try:
        cluster.format("kafka")
        cluster.start("kafka")
        for topic in ("alices", "hidden"):
            cluster.create_topic(topic)
        add_credentials(cluster.nodes[0], "alice")
        check(cluster.nodes[0])
        load = Load(world, cluster, tokens[0])
        for who in ("barnabas", "kafka"):
            for node in cluster.nodes:
                node.stop()
                node.start(who)
                cluster.wait_in_sync(180)
                if node.number != 2:
                    add_credentials(node, f"{who}-{node.number}")
                check(node)
        acknowledged = load.finish()
        stored = cluster.nodes[0].kcat("PLAIN", "alice", "-C", "-t", "alices", "-e", "-m", "60").stdout.split()
        expect(sorted(acknowledged - set(stored)), [], "lost records")
        expect(len(stored), len(set(stored)), "records, with duplicates")
    finally:
        cluster.kill()
    return f"{len(acknowledged)} records, none lost or repeated; {len(users)} users and tokens"


def zookeeper(world):
    """Broker 1 is ours and broker 2 is Apache Kafka 3.9. Each creates credentials, which count on both."""
    ensemble = Ensemble(os.path.join(world.folder, "zookeeper"), 1)
    places = [loopback(), loopback()]
    brokers = [SecuredBroker(world, "zookeeper", places, number, ensemble.connect) for number in (1, 2)]
    try:
        ensemble.start()
        for broker, who in zip(brokers, ("barnabas", "kafka"), strict=True):
            broker.start(who)
        brokers[0].create_topic("t")
        for creator in brokers:
            user = f"user {creator.number}"
            creator.add_user(user)
            creator.allow(f"User:{user}", "t")
            token = creator.create_token("--owner-principal", f"User:{user}", "--renewer-principal", "User:admin")
            for broker in brokers:
                for client in (world.client("SCRAM-SHA-512", user), world.token_client(token)):
                    until(lambda b=broker, c=client: b.topics_of(c) == ["t"], f"{user} on broker {broker.number}")
            done = creator.kcat("SCRAM-SHA-256", user, "-P", "-t", "t", "-m", "60", text="replicated\n")
            expect(done.returncode, 0, done.stderr)
            creator.tool("delegation-tokens", "--expire", "--expiry-time-period", "-1", "--hmac", token["hmac"])
            for broker in brokers:
                until(lambda b=broker, t=token: b.topics_of(world.token_client(t)) is None, "a removed token")
    finally:
        for process in (*brokers, *ensemble.members):
            process.kill()
    return "users and tokens of Barnabas and Apache Kafka 3.9 count on both"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--legs", default="clients,tools,nodes,rolling,zookeeper")
    parser.add_argument("--ci", action="store_true")
    chosen = parser.parse_args()
    legs = ["clients"] if chosen.ci else chosen.legs.split(",")
    tally = Tally(tempfile.mkdtemp(prefix="barnabas-sasl-"))
    world = World(tally.folder)
    no_java = None if kafka("") else "Apache Kafka was not found"
    no_python = None if runs_python(CONFLUENT) else "python3-confluent-kafka is not installed"

    def leg(name, work, why_not=None):
        return tally.skip(name, why_not) if why_not else tally.leg(name, work)

    if not world.realm:
        tally.skip("GSSAPI", "krb5-kdc and krb5-admin-server are not installed")
    if {"clients", "tools"} & set(legs):
        one = OneNode(world)
        if "clients" in legs:
            cache = os.path.join(tempfile.gettempdir(), f"barnabas-main-job-{os.getuid()}")
            os.makedirs(cache, exist_ok=True)
            leg("our client", one.own_client)
            leg("librdkafka", one.librdkafka, no_python)
            leg("kafkajs", lambda: one.kafkajs(cache), install_kafkajs(cache))
            leg("Java", one.java, no_java)
            leg("keys", one.new_key)
            leg("weak tickets", one.weak_tickets, None if world.realm else "there is no KDC")
            leg("log", one.log)
        if "tools" in legs:
            leg("tools", one.tools, no_java)
        one.node.stop()
    if "nodes" in legs:
        for brokers, controllers in (("GSSAPI" if world.realm else "PLAIN", "SCRAM-SHA-256"), ("OAUTHBEARER", "PLAIN")):
            leg(
                f"brokers by {brokers}, controllers by {controllers}",
                lambda b=brokers, c=controllers: nodes(world, b, c),
            )
    if "rolling" in legs:
        leg("rolling", lambda: rolling(world), no_java or no_python)
    if "zookeeper" in legs:
        leg("zookeeper", lambda: zookeeper(world), no_java)
    return tally.finish()


if __name__ == "__main__":
    sys.exit(main())
