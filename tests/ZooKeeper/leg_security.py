"""A broker on a secured ensemble: TLS with a client certificate, DIGEST-MD5, Kerberos and zookeeper.set.acl, and the
likely mistakes with each. In the long form Apache Kafka 3.9.2 then takes over with the same settings."""

import contextlib
import os
import pathlib
import subprocess

from harness.commands import barnabas
from harness.ensemble import kafka_libraries
from harness.layouts import ZooKeeperCluster
from harness.ports import free_ports
from harness.processes import run as run_to_end, spawn
from harness.waiting import Wrong, wait_until

NEEDS_KAFKA = False
NEEDS_FILES = {"/usr/sbin/kadmin.local": "krb5-admin-server", "/usr/bin/openssl": "openssl"}
TOKENS = {"delegation.token.secret.key": "key"}
JAAS = "java.security.auth.login.config"
SASL_PROVIDER = {"authProvider.1": "org.apache.zookeeper.server.auth.SASLAuthenticationProvider"}
DIGEST = "org.apache.zookeeper.server.auth.DigestLoginModule required"
KERBEROS = "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
PASSWORD = "pässword"

KRB5 = """\
[libdefaults]
  default_realm = TEST
  dns_lookup_kdc = false
  dns_canonicalize_hostname = false
  rdns = false
  udp_preference_limit = 1
[kdcdefaults]
  kdc_listen = 127.0.0.1:{port}
  kdc_tcp_listen = 127.0.0.1:{port}
[realms]
  TEST = {{
    kdc = 127.0.0.1:{port}
    database_name = {folder}/principals
    key_stash_file = {folder}/stash
  }}
"""


def write(folder, name, text):
    path = pathlib.Path(folder, name)
    path.write_text(text, encoding="utf-8")
    return str(path)


def certificate(folder, name):
    """A self-signed certificate for localhost: the paths of its key store and of a trust store with it."""
    key, trust = (os.path.join(folder, f"{name}.{ending}") for ending in ("key", "crt"))
    run_to_end(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes",
                "-subj", f"/CN={name}", "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1", "-days", "2",
                "-keyout", key, "-out", trust], os.path.join(folder, "openssl.log"))
    return write(folder, f"{name}.pem", pathlib.Path(key).read_text() + pathlib.Path(trust).read_text()), trust


def expect_message(broker, changes, message):
    """With these changes the broker must log the message."""
    before = pathlib.Path(broker.properties).read_text()
    broker.configure(changes)
    broker.launch("barnabas")
    log = pathlib.Path(broker.server_log())
    wait_until(lambda: broker.server.process.poll() is not None or message in log.read_text(),
               f"'{message}' in {log}", 60)
    if message not in log.read_text() or PASSWORD in log.read_text():
        raise Wrong(f"{changes}: '{message}' is missing in {log}, or it has the password")
    broker.kill()
    pathlib.Path(broker.properties).write_text(before)


@contextlib.contextmanager
def root_client(cluster, **options):
    """A client outside the cluster's chroot."""
    from kazoo.client import KazooClient
    client = KazooClient(f"127.0.0.1:{cluster.ensemble.members[0].port}", **options)
    client.start(timeout=60)
    try:
        yield client
    finally:
        client.stop()
        client.close()


def check_protection(cluster, identities):
    """What a client without an identity can do with the znodes of the broker."""
    from kazoo.exceptions import NoAuthError
    cluster.create_topic("protected")
    with cluster.ensemble.client() as anybody:
        for path in ("/", "/brokers/ids/1", "/controller", "/brokers/topics/protected/partitions/0/state",
                     "/kafka-acl/Topic", "/kafka-acl-extended/prefixed/Topic", "/kafka-acl-changes",
                     "/kafka-acl-extended-changes", "/delegation_token/token_changes"):
            found = {(entry.id.scheme, entry.id.id, entry.perms) for entry in anybody.get_acls(path)[0]}
            if found != {("world", "anyone", 1), *((scheme, name, 31) for scheme, name in identities)}:
                raise Wrong(f"{path} has the ACL {found}")
        for attempt in (lambda: anybody.get_children("/config/users"), lambda: anybody.delete("/controller")):
            try:
                attempt()
            except NoAuthError:
                continue
            raise Wrong("a client without an identity may read secrets or delete /controller")


def check_open_root(cluster, folder, port):
    """Without a chroot, another identity can own the folder of tokens before the broker starts."""
    from kazoo.security import make_acl
    (broker,) = cluster.nodes
    changes = {"zookeeper.connect": f"localhost:{port}", "log.dirs": os.path.join(folder, "other")}
    owned = [make_acl("auth", "", all=True), make_acl("world", "anyone", read=True)]
    with root_client(cluster, auth_data=[("digest", "other:secret")], default_acl=owned) as other:
        # In an open tree only the folders in use are created, as by Apache Kafka.
        other.ensure_path("/config/users", [make_acl("world", "anyone", all=True)])
        authorizer = {"authorizer.class.name": "kafka.security.authorizer.AclAuthorizer"}
        expect_message(broker, {**changes, **authorizer}, "Registered in ZooKeeper")
        if other.exists("/delegation_token") or not other.exists("/kafka-acl-extended/prefixed/Topic"):
            raise Wrong(f"with an authorizer and without tokens, an open tree has {other.get_children('/')}")
        other.delete("/config/users")
        other.ensure_path("/delegation_token/tokens")
        expect_message(broker, {**changes, **TOKENS}, "znodes cannot be created")
    expect_message(broker, changes, "the owner of '/delegation_token', '/delegation_token/tokens'")
    expect_message(broker, changes, "can change '/', '/config'.")


def check_open_tree_with_tokens(cluster, folder, port):
    """A broker with zookeeper.set.acl protects the tokens, and one without a login can still start."""
    (broker,), address = cluster.nodes, f"127.0.0.1:{cluster.ensemble.members[0].port}"
    changes = {**TOKENS, "zookeeper.connect": f"localhost:{port}/open", "log.dirs": os.path.join(folder, "open")}
    anonymous = {JAAS: None, "zookeeper.set.acl": None, "zookeeper.ssl.client.enable": "false",
                 "zookeeper.connect": f"{address}/open", "broker.id": "2", "log.dirs": os.path.join(folder, "open-2")}
    expect_message(broker, anonymous, "Registered in ZooKeeper")
    expect_message(broker, changes, "Registered in ZooKeeper")
    expect_message(broker, {**anonymous, **TOKENS}, "Registered in ZooKeeper")
    with root_client(cluster) as other:
        acl, _ = other.get_acls("/open/delegation_token/tokens")
    if any(entry.id.scheme == "world" and entry.acl_list != ["READ"] for entry in acl):
        raise Wrong(f"anybody can add tokens: {acl}")


def check_protected_tree_without_key(cluster, folder, port):
    """A broker without zookeeper.set.acl creates no folder in which anybody could grant themselves access."""
    from kazoo.security import make_acl
    (broker,) = cluster.nodes
    changes = {"zookeeper.connect": f"localhost:{port}/half", "log.dirs": os.path.join(folder, "half"),
               "zookeeper.set.acl": None, "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer"}
    with root_client(cluster) as other:
        other.ensure_path("/half/config")
        other.create("/half/config/users", acl=[make_acl("sasl", "kafka", all=True)])
        expect_message(broker, {**changes, **TOKENS}, "Registered in ZooKeeper")
        if created := [name for name in other.get_children("/half") if "acl" in name or "token" in name]:
            raise Wrong(f"a protected tree has got the open folders {created}")


def browse(broker, connect):
    shell = [*barnabas(), "metadata-shell", "--zookeeper", connect, "--command-config", broker.properties]
    ended = subprocess.run([*shell, "find", "/brokers/ids"], capture_output=True, text=True, timeout=120)
    if "/brokers/ids/1" not in ended.stdout:
        raise Wrong(f"metadata-shell: {ended.stdout}{ended.stderr}")


def digest_and_tls(folder, with_kafka):
    cluster = ZooKeeperCluster(folder, brokers=1)
    (server_store, server_trust), (client_store, client_trust) = (certificate(folder, name) for name in ("zk", "kafka"))
    (broker,), (port,) = cluster.nodes, free_ports(1)
    cluster.ensemble.members[0].configure({
        **SASL_PROVIDER, "serverCnxnFactory": "org.apache.zookeeper.server.NettyServerCnxnFactory",
        "secureClientPortAddress": "127.0.0.1", "secureClientPort": port,
        "ssl.keyStore.location": server_store, "ssl.trustStore.location": client_trust, "ssl.trustStore.type": "PEM",
    }, f"{JAAS}=" + write(folder, "server.jaas", f'Server {{ {DIGEST} user_kafka="{PASSWORD}"; }};'))
    right, wrong = (write(folder, f"{name}.jaas", f'Client {{ {DIGEST} username="kafka" password="{password}"; }};')
                    for name, password in (("right", PASSWORD), ("wrong", "other")))
    connect = f"localhost:{port}/kafka"
    broker.configure({
        JAAS: right, "zookeeper.connect": connect, "zookeeper.set.acl": "true", "zookeeper.ssl.client.enable": "true",
        "zookeeper.clientCnxnSocket": "org.apache.zookeeper.ClientCnxnSocketNetty",
        "zookeeper.ssl.keystore.location": client_store, "zookeeper.ssl.keystore.type": "PEM",
        "zookeeper.ssl.truststore.location": server_trust, "zookeeper.ssl.truststore.type": "PEM"})
    with cluster:
        expect_message(broker, {JAAS: wrong}, "the SASL login failed")
        expect_message(broker, {JAAS: right + ".missing"}, "cannot be read")
        expect_message(broker, {"zookeeper.ssl.truststore.location": client_trust}, "certificate")
        expect_message(broker, {"zookeeper.ssl.client.enable": "false"}, "TLS")
        expect_message(broker, {JAAS: None, "zookeeper.ssl.keystore.location": None}, "needs an identity")
        cluster.start("barnabas")
        check_protection(cluster, [("sasl", "kafka"), ("x509", "CN=kafka")])
        browse(broker, connect)
        cluster.stop()
        if with_kafka:
            broker.kafka_environment = {**broker.kafka_environment, "KAFKA_OPTS": f"-D{JAAS}={right}"}
            cluster.start("kafka")
            cluster.wait_in_sync()
            cluster.create_topic("by-kafka")
            cluster.stop()
        expect_message(broker, {"zookeeper.set.acl": None}, "this node lacks zookeeper.set.acl=true")
        check_open_root(cluster, folder, port)
        check_open_tree_with_tokens(cluster, folder, port)
        check_protected_tree_without_key(cluster, folder, port)


def kerberos(folder):
    cluster = ZooKeeperCluster(folder, brokers=1)
    (broker,) = cluster.nodes
    krb5 = write(folder, "krb5.conf", KRB5.format(port=free_ports(1)[0], folder=folder))
    environment = {**os.environ, "KRB5_CONFIG": krb5, "KRB5_KDC_PROFILE": krb5}
    log = os.path.join(folder, "kerberos.log")
    run_to_end(["/usr/sbin/kdb5_util", "create", "-s", "-P", "master"], log, environment)
    jaas = {}
    for section, principal in (("Server", "zookeeper/localhost"), ("Client", "kafka")):
        keytab = os.path.join(folder, f"{section}.keytab")
        for arguments in (["addprinc", "-randkey"], ["ktadd", "-k", keytab]):
            run_to_end(["/usr/sbin/kadmin.local", *arguments, principal], log, environment)
        jaas[section] = write(
            folder, f"{section}.jaas", f'{section} {{ {KERBEROS} keyTab="{keytab}" principal="{principal}@TEST"; }};')
    kdc = spawn(["/usr/sbin/krb5kdc", "-n"], env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    member = cluster.ensemble.members[0]
    member.configure(SASL_PROVIDER, f"{JAAS}={jaas['Server']}", f"java.security.krb5.conf={krb5}")
    connect = f"localhost:{member.port}/kafka"
    broker.configure({JAAS: jaas["Client"], "java.security.krb5.conf": krb5, "zookeeper.connect": connect,
                      "zookeeper.set.acl": "true"})
    try:
        with cluster:
            expect_message(broker, {"zookeeper.connect": cluster.ensemble.connect}, "the SASL login failed")
            cluster.start("barnabas")
            check_protection(cluster, [("sasl", "kafka@TEST")])
            browse(broker, connect)
    finally:
        kdc.kill()
        kdc.wait()


def run(folder, options):
    with_kafka = not options.ci and kafka_libraries() is not None
    digest_and_tls(os.path.join(folder, "digest"), with_kafka)
    kerberos(os.path.join(folder, "kerberos"))
    return "TLS, DIGEST-MD5, Kerberos and ACLs" + (", taken over by Apache Kafka" if with_kafka else "")
