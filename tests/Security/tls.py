#!/usr/bin/env python3
"""TLS of a real node with Java, librdkafka, Python and our own client, and with stores made by openssl and keytool.

Each kind of store has a listener of its own. The last line is: N passed, N failed, N skipped.
"""

import os
import re
import socket
import ssl
import struct
import subprocess
import sys
import tempfile
import time
import urllib.request
from contextlib import suppress

HERE = os.path.dirname(os.path.abspath(__file__))
sys.dont_write_bytecode = True
sys.path.append(os.path.join(HERE, "..", "..", "eng"))

from harness.commands import barnabas, environment, kafka
from harness.nodes import Node
from harness.ports import free_ports
from harness.waiting import Failed
from tls_files import KEY_PASSWORD, PASSWORD, Files

RULES = r"RULE:^CN=([a-z]+),OU=Services$/$1/,RULE:^CN=(\w+) (\p{Alpha}+),O=(.*)$/$2.$1@$3/L,DEFAULT"
SUBJECTS = (
    "/OU=Services/CN=billing", "/O=Shop/CN=Ann Lee", "/C=DE/ST=Berlin/L=Mitte/O=Shop/OU=A/OU=B/CN=all",
    "/DC=org/DC=example/UID=u1/street=Main 1", "/emailAddress=a@example.org/serialNumber=42/title=Dr/SN=Lee/CN=oids",
    r"/O=Shop, Inc./CN=a\+b=c;<d>#e", '/CN=#"quoted"', "/CN= padded ", "/O=Müller/CN=名前", "/CN=one+OU=two+O=three",
)
RESULTS = []


def check(name, is_true, detail=""):
    RESULTS.append(bool(is_true))
    print(f"{'ok    ' if is_true else 'FAILED'} {name}" + ("" if is_true else f": {detail}"), flush=True)


def until(condition, seconds=60):
    deadline = time.monotonic() + seconds
    while not (result := condition()) and time.monotonic() < deadline:
        time.sleep(0.05)
    return result


def lines(properties):
    return "".join(f"{key}={value}".replace("\\", "\\\\").replace("\n", " \\\n") + "\n"
                   for key, value in properties.items())


class Stage:
    """A node with a plain-text listener for looking at it, and many with TLS."""

    def __init__(self, folder):
        self.files = files = Files(os.path.join(folder, "files"))
        files.authority("root")
        files.authority("issuer", "root")
        files.authority("foreign")
        files.issue("node", "/CN=node", "issuer", rsa=True)
        files.issue("ec", "/CN=node", "issuer")
        files.issue("alice", "/CN=alice", "issuer")
        files.issue("expired", "/CN=alice", "issuer", days=-1)
        files.issue("stranger", "/CN=alice", "foreign")
        files.issue("server-only", "/CN=alice", "issuer", extension="extendedKeyUsage=serverAuth")
        self.trust = {"PEM": files.path("root.crt"),
                      **{kind: files.trust_store("root", kind) for kind in ("JKS", "PKCS12")}}
        self.keys = {"PEM": files.path("alice.pem"), "JKS": files.jks("alice"), "PKCS12": files.pkcs12("alice")}
        self.stores = self.node_stores()
        listeners = {**self.stores, "renewed": {"ssl.keystore.location": files.write("renewed", files.read("ec.pem"))},
                     "users": {"ssl.principal.mapping.rules": RULES},
                     "old": {"ssl.enabled.protocols": "TLSv1.2", "ssl.client.auth": "none",
                             "ssl.cipher.suites": "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"}}
        self.node = Node(os.path.join(folder, "node"), 0)
        *ports, self.https = free_ports(len(listeners) + 1)
        self.ports = dict(zip(listeners, ports, strict=True))
        place = self.node.place
        with open(self.node.properties, "a", encoding="utf-8") as file:
            file.write(lines({
                "listeners": f"PLAINTEXT://{self.node.address},CONTROLLER://{place.host}:{place.controller},"
                + ",".join(f"{name}://{self.address(name)}" for name in listeners),
                "listener.security.protocol.map":
                    "PLAINTEXT:PLAINTEXT,CONTROLLER:SSL," + ",".join(f"{name}:SSL" for name in listeners),
                "ssl.keystore.location": files.path("ec.pem"), "ssl.truststore.location": self.trust["PEM"],
                "ssl.client.auth": "required", "barnabas.ssl.reload.interval.ms": 100,
                "barnabas.metrics.listener": f"127.0.0.1:{self.https}", "barnabas.metrics.ssl.enable": "true",
                "listener.name.metrics.ssl.keystore.location": files.path("renewed"),
                "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users": "User:ANONYMOUS;User:CN=alice;User:CN=node",
                **{f"listener.name.{name}.{key}": value
                   for name, own in listeners.items() for key, value in own.items()},
            }))

    def node_stores(self):
        files = self.files

        def pem(name, form, *options):
            return {"ssl.keystore.location": files.key_as(name, form, *options), "ssl.key.password": KEY_PASSWORD}

        def binary(path, kind):
            return {"ssl.keystore.location": path, "ssl.keystore.password": PASSWORD, "ssl.keystore.type": kind,
                    "ssl.truststore.location": self.trust[kind], "ssl.truststore.password": PASSWORD}

        return {
            "jks": {**binary(files.jks("node"), "JKS"), "ssl.key.password": KEY_PASSWORD},
            "pkcs12": binary(files.pkcs12("node"), "PKCS12"),
            "pkcs1": pem("node", "pkcs1", "rsa", "-traditional"),
            "pkcs1aes": pem("node", "aes", "rsa", "-traditional", "-aes256"),
            "sec1des": pem("ec", "des", "ec", "-des3"),
            "pkcs8": pem("node", "pkcs8", "pkcs8", "-topk8"),
            "inline": {"ssl.keystore.location": "", "ssl.keystore.key": files.read("ec.key").strip(),
                       "ssl.keystore.certificate.chain": files.read("ec.chain").strip()},
        }

    def address(self, listener):
        return f"127.0.0.1:{self.ports[listener]}"

    def log(self):
        with open(self.node.server_log(), encoding="utf-8") as file:
            return file.read()

    def client_file(self, name, listener, kind="PEM", **more):
        passwords = {} if kind == "PEM" else {
            "ssl.keystore.password": PASSWORD, "ssl.truststore.password": PASSWORD,
            "ssl.key.password": KEY_PASSWORD if kind == "JKS" else PASSWORD}
        properties = {
            "bootstrap.servers": self.address(listener), "security.protocol": "SSL", **passwords,
            "ssl.keystore.type": kind, "ssl.keystore.location": self.keys[kind],
            "ssl.truststore.type": kind, "ssl.truststore.location": self.trust[kind],
            **{key.replace("_", "."): value for key, value in more.items()}}
        return self.files.write(f"{name}.properties", lines({key: value for key, value in properties.items() if value}))

    def kcat(self, listener, key, *arguments, text=None):
        own = ["-X", f"ssl.key.location={self.files.path(key + '.key')}",
               "-X", f"ssl.certificate.location={self.files.path(key + '.chain')}"] if key else []
        return subprocess.run(["kcat", "-b", self.address(listener), "-X", "security.protocol=SSL", *own,
                               "-X", f"ssl.ca.location={self.trust['PEM']}", *arguments],
                              input=text, capture_output=True, text=True, check=False, timeout=120)

    def tool(self, *arguments):
        done = subprocess.run([*barnabas(), *arguments], capture_output=True, text=True, check=False, timeout=120)
        return done.returncode, done.stdout + done.stderr

    def context(self, key="alice"):
        context = ssl.create_default_context(cafile=self.trust["PEM"])
        if key:
            context.load_cert_chain(self.files.path(f"{key}.pem"))
        return context

    def connect(self, listener, context=None):
        plain = socket.create_connection(("127.0.0.1", self.ports[listener]), timeout=60)
        return (context or self.context()).wrap_socket(plain, server_hostname="localhost")

    def serial(self, listener):
        with self.connect(listener) as connection:
            return connection.getpeercert()["serialNumber"]

    def metric(self, name, listener):
        # Directly, whatever proxy the environment names.
        opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.context(None)))
        with opener.open(f"https://127.0.0.1:{self.https}/metrics", timeout=60) as page:
            found = re.search(rf'^barnabas_tls_{name}\w*{{listener="{listener}"}} (\S+)', page.read().decode(), re.M)
        return found and float(found[1])


def ask(connection, api=18, version=0, body=b""):
    """The response to a request, by default ApiVersions; None if the connection ends."""
    request = struct.pack(">hhih", api, version, 7, 5) + b"probe" + body
    try:
        connection.sendall(struct.pack(">i", len(request)) + request)
        with connection.makefile("rb") as stream:
            size = stream.read(4)
            return stream.read(struct.unpack(">i", size)[0]) if size else None
    except (ssl.SSLError, ConnectionError):
        return None


def librdkafka(stage):
    for listener in stage.stores:
        value = listener * 50_000
        stage.kcat(listener, "alice", "-P", "-t", "kcat", "-p", "0", text=value)
        read = stage.kcat(listener, "alice", "-C", "-t", "kcat", "-p", "0", "-o", "-1", "-c", "1")
        check(f"kcat writes and reads with the node's store {listener}", read.stdout.strip() == value, read.stderr)
    for key, cause in ((None, "has sent no certificate"), ("expired", "has expired"),
                       ("stranger", "not issued by a trusted authority"), ("server-only", "certificate purpose")):
        codes = [stage.kcat("pkcs8", key, "-L", "-m", "1").returncode for _ in range(2)]
        check(f"kcat is refused with the certificate {key}", 0 not in codes)
        said = until(lambda cause=cause: re.findall(f"PKCS8.*{cause}", stage.log()))
        check("  and the log says why, once", len(said) == 1, said)


def own_client(stage):
    for kind in stage.keys:
        code, text = stage.tool("topics", "--bootstrap-server", stage.address("jks"), "--list", "--command-config",
                                stage.client_file("own", "jks", kind))
        check(f"our client connects with stores in {kind}", code == 0 and "kcat" in text, text)
    code, text = stage.tool("topics", "--bootstrap-server", stage.address("jks"), "--list", "--command-config",
                            stage.client_file("own", "jks", ssl_truststore_location=stage.files.path("foreign.crt")))
    check("our client refuses a node of another authority", code != 0 and "certificate" in text, text)


def java(stage):
    """Returns the users that Apache Kafka makes of SUBJECTS."""
    path = stage.files.path
    cases = {
        **{f"stores in {kind}": (stage.client_file(kind, "jks", kind), "ok") for kind in stage.keys},
        "TLS 1.2": (stage.client_file("old", "old", ssl_enabled_protocols="TLSv1.2"), "ok"),
        "only TLS 1.3 against TLS 1.2": (stage.client_file("new", "old", ssl_enabled_protocols="TLSv1.3"), None),
        "no certificate": (stage.client_file("none", "jks", ssl_keystore_location="", ssl_keystore_type=""), None),
        "an expired certificate":
            (stage.client_file("expired", "jks", ssl_keystore_location=path("expired.pem")), None),
        "a foreign certificate":
            (stage.client_file("stranger", "jks", ssl_keystore_location=path("stranger.pem")), None),
    }
    for number, subject in enumerate(SUBJECTS):
        stage.files.issue(f"user{number}", subject, "issuer")
    done = subprocess.run(
        kafka(os.path.join(HERE, "TlsClients.java"), RULES, *(file for file, _ in cases.values()),
              *(path(f"user{number}.crt") for number in range(len(SUBJECTS)))),
        env={**environment("kafka"), "KAFKA_OPTS": "-Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8"},
        capture_output=True, encoding="utf-8", check=False, timeout=600)
    answers = done.stdout.splitlines()
    if len(answers) != len(cases) + len(SUBJECTS):
        raise Failed(f"Java has answered {answers}: {done.stderr[-3000:]}")
    for (name, (_, wanted)), answer in zip(cases.items(), answers, strict=False):
        check(f"Java {'connects' if wanted else 'is refused'} with {name}",
              answer == (wanted or "SslAuthenticationException"), answer)
    return answers[len(cases):]


def users(stage, names):
    """An ACL for the name that Apache Kafka would use must apply to this certificate."""
    def text(value):
        return struct.pack(">h", len(value.encode())) + value.encode()

    everything = b"\1" + b"\xff\xff" + b"\1" + b"\xff\xff" * 2 + b"\1\1"
    for number, name in enumerate(names):
        describe_cluster = b"\4" + text("kafka-cluster") + b"\3" + text(f"User:{name}") + text("*") + b"\x08\3"
        with stage.connect("users", stage.context(f"user{number}")) as user, stage.connect("users") as admin:
            def may_describe(user=user):
                return ask(user, 29, 1, everything)[8:10] == b"\0\0"

            before = may_describe()
            ask(admin, 30, 1, struct.pack(">i", 1) + describe_cluster)
            check(f"{SUBJECTS[number]} is the user {name}", not before and until(may_describe, 20))


def mistakes(stage):
    with socket.create_connection(("127.0.0.1", stage.ports["jks"]), timeout=60) as plain:
        check("a plain-text client gets no byte", ask(plain) is None)
    check("  and the log names it", until(lambda: "without TLS (client id 'probe')" in stage.log()))
    with socket.create_connection(("127.0.0.1", stage.node.place.broker), timeout=60) as plain, suppress(OSError):
        stage.context().wrap_socket(plain, server_hostname="localhost").close()
    check("TLS on a plain-text port is recognised", until(lambda: "seems to use TLS" in stage.log()))
    with stage.connect("old") as connection:
        check("versions and cipher suites apply to their listener",
              connection.cipher()[:2] == ("ECDHE-ECDSA-AES256-GCM-SHA384", "TLSv1.2"), connection.cipher())
    _, described = stage.tool("configs", "--bootstrap-server", stage.node.address, "--describe", "--broker", "1",
                              "--all")
    key = stage.files.read("ec.key").splitlines()[1]
    check("no secret is in the log or in DescribeConfigs", "listener.name.jks.ssl.key.password" in described
          and not any(secret in described + stage.log() for secret in (PASSWORD, KEY_PASSWORD, key)))


def renewal(stage):
    files = stage.files
    with stage.connect("renewed") as kept:
        first = stage.serial("renewed")
        files.issue("other", "/CN=other", "issuer")
        files.issue("nameless", "/CN=node", "issuer", extension="subjectAltName=DNS:localhost")
        files.issue("late", "/CN=node", "issuer", days=-1)
        for content, cause in ((files.read("ec.pem")[:-100], "cut off"), (files.read("other.pem"), "has the subject"),
                               (files.read("nameless.pem"), "lacks the alternative names [127.0.0.1]"),
                               (files.read("late.pem"), "has expired"),
                               (files.read("other.key", "ec.chain"), "does not belong")):
            files.write("renewed", content)
            said = until(lambda cause=cause: re.search(f"RENEWED keeps its former.*{re.escape(cause)}", stage.log()))
            check(f"a changed file is refused: {cause}", said and stage.serial("renewed") == first)
        check("  and a metric shows it", stage.metric("change_refused", "RENEWED") == 1)
        files.issue("next", "/CN=node", "root", days=10)
        files.write("renewed", files.read("next.pem"))
        check("a renewed certificate is taken over", until(lambda: stage.serial("renewed") != first))
        check("  with its days until expiry",
              until(lambda: 9 < stage.metric("certificate_expiry_days", "RENEWED") <= 10))

        second = stage.serial("renewed")
        alter = ("configs", "--bootstrap-server", stage.node.address, "--alter", "--broker", "1", "--add-config")
        prefix = "listener.name.renewed.ssl.keystore"
        store = f"{prefix}.location={files.path('node.p12')},{prefix}.password="
        code, text = stage.tool(*alter, f"{store}wrong-secret")
        check("a dynamic store with a wrong password is refused",
              code != 0 and "another password" in text and "wrong-secret" not in text, text)
        code, text = stage.tool(*alter, store + PASSWORD)
        check("a dynamic store is taken over", code == 0 and until(lambda: stage.serial("renewed") != second), text)
        check("a connection has outlived all this", ask(kept))
    third = stage.serial("renewed")
    stage.node.stop()
    stage.node.start("barnabas")
    check("the dynamic store applies after a restart", stage.serial("renewed") == third)


def main():
    if kafka("") is None:
        print("Apache Kafka was not found\n0 passed, 0 failed, 1 skipped")
        return 0
    with tempfile.TemporaryDirectory(prefix="barnabas-tls-") as folder:
        stage = Stage(folder)
        try:
            stage.node.format("barnabas")
            stage.node.start("barnabas")
            librdkafka(stage)
            own_client(stage)
            users(stage, java(stage))
            mistakes(stage)
            renewal(stage)
        except (Failed, OSError, subprocess.TimeoutExpired) as failure:
            check("the run", False, repr(failure))
        finally:
            stage.node.kill()
        if not all(RESULTS) and stage.node.served:
            print(stage.log()[-6000:])
    print(f"{RESULTS.count(True)} passed, {RESULTS.count(False)} failed, 0 skipped")
    return 0 if all(RESULTS) else 1


if __name__ == "__main__":
    sys.exit(main())
