"""A Kerberos realm and an OAuth provider on loopback, for sasl.py."""

import base64
import http.server
import json
import os
import shutil
import socket
import subprocess
import threading
import time

from harness.ports import free_ports
from harness.processes import spawn
from harness.waiting import Failed

ISSUER = "https://login.example"
SECRET = "correct-horse"
SEARCH_PATH = f"{os.environ['PATH']}:/usr/sbin"


class Realm:
    """The realm TEST, with a keytab for each principal. mallory's has an outdated key."""

    @staticmethod
    def is_installed():
        return all(shutil.which(program, path=SEARCH_PATH) for program in ("krb5kdc", "kadmin.local"))

    def __init__(self, files):
        self.files = files
        port = free_ports(1)[0]
        self.configuration = files.write(
            "krb5.conf",
            f"""
[libdefaults]
  default_realm = TEST
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  qualify_shortname = ""
  rdns = false
  udp_preference_limit = 1
[realms]
  TEST = {{
    kdc = 127.0.0.1:{port}
  }}
""",
        )
        self.environment = {
            **os.environ,
            "PATH": SEARCH_PATH,
            "KRB5_CONFIG": self.configuration,
            "KRB5_KDC_PROFILE": files.write(
                "kdc.conf",
                f"""
[libdefaults]
  allow_rc4 = true
[kdcdefaults]
  kdc_listen = 127.0.0.1:{port}
  kdc_tcp_listen = 127.0.0.1:{port}
[realms]
  TEST = {{
    database_name = {files.path("principals")}
    key_stash_file = {files.path("stash")}
  }}
[logging]
  kdc = FILE:{files.path("kdc.log")}
""",
            ),
        }
        self.run("kdb5_util", "create", "-s", "-P", "master")
        for name, principal in (
            ("kafka", "kafka/localhost"),
            ("alice", "alice"),
            ("mallory", "mallory"),
            ("robot", "robot/localhost"),
            ("other", "other/localhost"),
        ):
            self.run("kadmin.local", "addprinc", "-randkey", principal)
            self.run("kadmin.local", "ktadd", "-k", self.keytab(name), principal)
        self.run("kadmin.local", "cpw", "-randkey", "mallory")
        self.process = spawn(
            ["krb5kdc", "-n"], env=self.environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        deadline = time.monotonic() + 60
        while time.monotonic() < deadline:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", port)) == 0:
                    return
            time.sleep(0.05)
        raise Failed("the KDC does not start")

    def keytab(self, name):
        return self.files.path(f"{name}.keytab")

    def jaas(self, name, principal):
        return (
            "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true "
            f'keyTab="{self.keytab(name)}" principal="{principal}@TEST";'
        )

    def other_logins(self, name, principal):
        """JAAS entries with a keytab as a URL, and with a cache beside a keytab that is missing."""
        cache = self.files.path(f"{name}.kinit")
        self.run("kinit", "-k", "-t", self.keytab(name), "-c", cache, principal)
        cached = f'useTicketCache=true ticketCache="{cache}"'
        return [
            f'com.sun.security.auth.module.Krb5LoginModule required {options} principal="{principal}@TEST";'
            for options in (
                f'useKeyTab=true keyTab="file:{self.keytab(name)}"',
                f'{cached} useKeyTab=true keyTab="{self.keytab("missing")}"',
            )
        ]

    def run(self, *command):
        subprocess.run(command, env=self.environment, capture_output=True, check=True, timeout=120)


def encode(data):
    return base64.urlsafe_b64encode(data if isinstance(data, bytes) else json.dumps(data).encode()).decode().rstrip("=")


class Provider:
    """Serves /keys and /token. A client id is the user; `stranger` gets tokens for another audience. openssl signs."""

    def __init__(self, files):
        self.files, self.keys = files, []
        self.rotate()
        provider = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.answer(200, {"keys": [key for _, key in provider.keys]})

            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                user, secret = base64.b64decode(self.headers["Authorization"].split()[1]).decode().split(":")
                if secret == SECRET:
                    self.answer(200, {"access_token": provider.token(user), "expires_in": 3600})
                else:
                    self.answer(401, {"error": "invalid_client"})

            def answer(self, status, body):
                data = json.dumps(body).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.keys_url, self.token_url = (f"http://127.0.0.1:{server.server_port}/{page}" for page in ("keys", "token"))

    def rotate(self):
        """Later tokens are signed with a new key."""
        name = f"signing-{len(self.keys)}"
        self.files.run("openssl", "genrsa", "-out", name, "2048")
        modulus = subprocess.check_output(
            ["openssl", "rsa", "-in", self.files.path(name), "-noout", "-modulus"], text=True
        )
        self.keys.append(
            (
                self.files.path(name),
                {
                    "kty": "RSA",
                    "kid": name,
                    "alg": "RS256",
                    "e": "AQAB",
                    "n": encode(bytes.fromhex(modulus.split("=")[1])),
                },
            )
        )

    def token(self, user):
        path, key = self.keys[-1]
        now = int(time.time())
        text = (
            encode({"alg": "RS256", "kid": key["kid"]})
            + "."
            + encode(
                {
                    "iss": ISSUER,
                    "aud": "shop" if user == "stranger" else "kafka",
                    "sub": user,
                    "iat": now,
                    "exp": now + 3600,
                    "realm_access": {"roles": ["readers"] if user == "carol" else []},
                }
            )
        )
        signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", path], input=text.encode())
        return f"{text}.{encode(signature)}"
