"""Secured nodes for sasl.py. Their files are those of Apache Kafka, so either server can run on them."""

import json
import os
import pathlib
import subprocess

from harness.commands import barnabas, environment, kafka
from harness.nodes import CLUSTER_ID, KRAFT_KEYS, Node
from harness.processes import run
from harness.waiting import Failed
from sasl_services import ISSUER, SECRET, Provider, Realm
from tls_files import Files

PACKAGE = "org.apache.kafka.common.security"
SCRAM = ("SCRAM-SHA-256", "SCRAM-SHA-512")
OAUTH_LOGIN = f"{PACKAGE}.oauthbearer.OAuthBearerLoginCallbackHandler"
OAUTH_VALIDATOR = f"{PACKAGE}.oauthbearer.OAuthBearerValidatorCallbackHandler"


def text_of(properties):
    return "".join(f"{key}={value}\n".replace("\\", "\\\\") for key, value in properties.items())


class World:
    """What the nodes and clients of all legs share."""

    def __init__(self, folder):
        self.folder = folder
        self.files = files = Files(os.path.join(folder, "files"))
        files.authority("root")
        files.issue("node", "/CN=node", "root")
        self.provider = Provider(files)
        self.realm = Realm(files) if Realm.is_installed() else None
        self.mechanisms = ["PLAIN", *SCRAM, "OAUTHBEARER", *(["GSSAPI"] if self.realm else [])]
        self.java_options = (
            f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={self.provider.keys_url},{self.provider.token_url}"
            + (f" -Djava.security.krb5.conf={self.realm.configuration}" if self.realm else "")
        )
        self.count = 0

    def jaas(self, mechanism, user, password=SECRET, more=""):
        if mechanism == "GSSAPI":
            return self.realm.jaas(user, user if user in ("alice", "mallory") else f"{user}/localhost")
        if mechanism == "OAUTHBEARER":
            return f'{PACKAGE}.oauthbearer.OAuthBearerLoginModule required clientId="{user}" clientSecret="{password}";'
        module = "plain.PlainLoginModule" if mechanism == "PLAIN" else "scram.ScramLoginModule"
        return f'{PACKAGE}.{module} required username="{user}" password="{password}" {more};'

    def client(self, mechanism, user, password=SECRET, more="", **properties):
        """The path of a client's properties, in Java's form."""
        self.count += 1
        return self.files.write(
            f"client-{self.count}.properties",
            text_of(
                {
                    "security.protocol": "SASL_SSL",
                    "ssl.truststore.type": "PEM",
                    "ssl.truststore.location": self.files.path("root.crt"),
                    "sasl.mechanism": mechanism,
                    "sasl.jaas.config": self.jaas(mechanism, user, password, more),
                    **({"sasl.kerberos.service.name": "kafka"} if mechanism == "GSSAPI" else {}),
                    **(
                        {
                            "sasl.login.callback.handler.class": OAUTH_LOGIN,
                            "sasl.oauthbearer.token.endpoint.url": self.provider.token_url,
                        }
                        if mechanism == "OAUTHBEARER"
                        else {}
                    ),
                    **{key.replace("_", "."): value for key, value in properties.items()},
                }
            ),
        )

    def token_client(self, token, mechanism="SCRAM-SHA-256", **properties):
        return self.client(mechanism, token["tokenId"], token["hmac"], 'tokenauth="true"', **properties)

    def librdkafka(self, mechanism, user, password=SECRET):
        return {
            "security.protocol": "SASL_SSL",
            "ssl.ca.location": self.files.path("root.crt"),
            "broker.address.family": "v4",
            "sasl.mechanism": mechanism,
            **(
                {"sasl.kerberos.principal": user, "sasl.kerberos.keytab": self.realm.keytab(user)}
                if mechanism == "GSSAPI"
                else {}
                if mechanism == "OAUTHBEARER"
                else {"sasl.username": user, "sasl.password": password}
            ),
        }

    def environment(self, user):
        """For clients that use the Kerberos library of the system."""
        return (
            os.environ
            if not self.realm
            else {
                **self.realm.environment,
                "KRB5_CLIENT_KTNAME": self.realm.keytab(user),
                "KRB5CCNAME": self.files.path(f"{user}.tickets"),
            }
        )


class SecuredNode(Node):
    """All listeners are SASL_SSL and have ACLs. The nodes log in as `kafka`, a super user like `admin`."""

    def __init__(self, world, name, places=None, number=1, *, brokers="SCRAM-SHA-512", controllers="PLAIN", more=None):
        super().__init__(os.path.join(world.folder, name, f"node-{number}"), 0, places, number)
        self.world, place = world, self.place
        self.address = f"localhost:{place.broker}"
        self.admin = world.client("PLAIN", "admin")
        users = " ".join(f'user_{user}="{SECRET}"' for user in ("kafka", "admin", "alice"))
        with open(self.properties, "a", encoding="utf-8") as file:
            file.write(
                text_of(
                    {
                        "listeners": f"SASL_SSL://{place.host}:{place.broker},CONTROLLER://{place.host}:{place.controller}",
                        "advertised.listeners": f"SASL_SSL://{self.address}",
                        "listener.security.protocol.map": "SASL_SSL:SASL_SSL,CONTROLLER:SASL_SSL",
                        "security.inter.broker.protocol": "SASL_SSL",
                        "ssl.keystore.type": "PEM",
                        "ssl.keystore.location": world.files.path("node.pem"),
                        "ssl.truststore.type": "PEM",
                        "ssl.truststore.location": world.files.path("root.crt"),
                        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users": "User:kafka;User:admin",
                        "delegation.token.secret.key": "secret-of-tokens",
                        "sasl.enabled.mechanisms": ",".join(world.mechanisms),
                        "listener.name.controller.sasl.enabled.mechanisms": controllers,
                        "sasl.mechanism.inter.broker.protocol": brokers,
                        "sasl.mechanism.controller.protocol": controllers,
                        "sasl.kerberos.service.name": "kafka",
                        "sasl.kerberos.principal.to.local.rules": r"RULE:[2:$1@$0](robot@TEST)s/@.*/-1//U,DEFAULT",
                        "sasl.oauthbearer.jwks.endpoint.url": world.provider.keys_url,
                        "sasl.oauthbearer.token.endpoint.url": world.provider.token_url,
                        "sasl.oauthbearer.expected.issuer": ISSUER,
                        "sasl.oauthbearer.expected.audience": "kafka",
                        "listener.name.sasl_ssl.oauthbearer.sasl.login.callback.handler.class": OAUTH_LOGIN,
                        "listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class": OAUTH_VALIDATOR,
                        **{
                            f"listener.name.sasl_ssl.{mechanism.lower()}.sasl.jaas.config": world.jaas(
                                mechanism, "kafka", more=users if mechanism == "PLAIN" else ""
                            )
                            for mechanism in world.mechanisms
                        },
                        **(more or {}),
                    }
                )
            )
        self.jaas_file = os.path.join(self.folder, "jaas.conf")
        pathlib.Path(self.jaas_file).write_text(
            f"// For the quorum\ncontroller.KafkaServer {{\n  {world.jaas(controllers, 'kafka', more=users)}\n}};\n"
        )

    def environment(self, who):
        return {
            **environment(who),
            "KRB5RCACHEDIR": self.folder,
            "KAFKA_OPTS": f"{self.world.java_options} -Djava.security.auth.login.config={self.jaas_file}",
        }

    def format(self, who):
        arguments = [
            "format",
            "-t",
            CLUSTER_ID,
            "-c",
            self.properties,
            *(word for mechanism in SCRAM for word in ("--add-scram", f"{mechanism}=[name=kafka,password={SECRET}]")),
        ]
        run(
            kafka("kafka.tools.StorageTool", *arguments) if who == "kafka" else [*barnabas(), "storage", *arguments],
            self.log_path("format"),
            environment(who),
        )

    def kcat(self, mechanism, user, *arguments, password=SECRET, text=None):
        options = [
            word
            for option in self.world.librdkafka(mechanism, user, password).items()
            for word in ("-X", "=".join(option))
        ]
        return subprocess.run(
            ["kcat", "-b", self.address, *options, *arguments],
            input=text,
            capture_output=True,
            text=True,
            check=False,
            timeout=180,
            env=self.world.environment(user),
        )

    def metadata(self):
        answer = self.kcat("PLAIN", "admin", "-L", "-J", "-m", "5")
        return json.loads(answer.stdout) if answer.returncode == 0 else None

    def attempt(self, tool, *arguments, client=None, env=None):
        """Runs one of our tools, as `admin` unless other properties are given."""
        return subprocess.run(
            [
                *barnabas(),
                tool,
                "--bootstrap-server",
                self.address,
                "--command-config",
                client or self.admin,
                *arguments,
            ],
            capture_output=True,
            text=True,
            check=False,
            timeout=180,
            env=env,
        )

    def tool(self, tool, *arguments, **more):
        done = self.attempt(tool, *arguments, **more)
        if done.returncode != 0:
            raise Failed(f"{tool} {' '.join(arguments)}: {done.stdout}{done.stderr}")
        return done.stdout

    def topics_of(self, client):
        """The topics that a client sees; None if it is refused."""
        done = self.attempt("topics", "--list", client=client)
        return done.stdout.split() if done.returncode == 0 else None

    def create_topic(self, topic, *configs):
        self.tool("topics", "--create", "--topic", topic, "--partitions", "3")

    def add_user(self, user):
        self.tool(
            "configs",
            "--alter",
            "--entity-type",
            "users",
            "--entity-name",
            user,
            "--add-config",
            f"SCRAM-SHA-256=[iterations=8192,password={SECRET}],SCRAM-SHA-512=[password={SECRET}]",
        )

    def allow(self, principal, topic):
        self.tool(
            "acls", "--add", "--allow-principal", principal, "--operation", "All", "--topic", topic, "--group", "*"
        )

    def create_token(self, *arguments, **more):
        return json.loads(
            self.tool(
                "delegation-tokens", "--create", "--max-life-time-period", "-1", "--output", "json", *arguments, **more
            )
        )

    def log(self):
        return pathlib.Path(self.server_log()).read_text(encoding="utf-8", errors="replace")


class SecuredBroker(SecuredNode):
    """The same in ZooKeeper mode."""

    def __init__(self, world, name, places, number, connect):
        super().__init__(world, name, places, number, brokers="PLAIN")
        self.configure(
            {
                **dict.fromkeys(KRAFT_KEYS),
                "broker.id": number,
                "zookeeper.connect": connect,
                "listeners": f"SASL_SSL://{self.place.host}:{self.place.broker}",
                "authorizer.class.name": "kafka.security.authorizer.AclAuthorizer",
                "log.cleaner.dedupe.buffer.size": 16 << 20,
            },
        )

    def environment(self, who):
        return {**super().environment(who), "KAFKA_VERSION": "3.9.2"}
