"""Certificates and stores for tls.py, made by openssl and keytool."""

import os
import subprocess

PASSWORD = "store-secret"
KEY_PASSWORD = "key-secret"
FAST_JAVA = ("-J-XX:TieredStopAtLevel=1", "-J-Xshare:auto", "-J-XX:+UseSerialGC")
HOSTS = "subjectAltName=DNS:localhost,IP:127.0.0.1"


class Files:
    def __init__(self, folder):
        self.folder = folder
        os.makedirs(folder)

    def path(self, name):
        return os.path.join(self.folder, name)

    def read(self, *names):
        text = ""
        for name in names:
            with open(self.path(name), encoding="ascii") as file:
                text += file.read()
        return text

    def write(self, name, text):
        """Replaces the file at once."""
        with open(self.path("new"), "w", encoding="utf-8") as file:
            file.write(text)
        os.replace(self.path("new"), self.path(name))
        return self.path(name)

    def run(self, *command):
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False, timeout=120)
        if done.returncode != 0:
            raise RuntimeError(f"{' '.join(command)}: {done.stdout}{done.stderr}")

    def issue(self, name, subject, issuer=None, *, extension=HOSTS, days=30, rsa=False):
        """NAME.key, NAME.crt, and NAME.pem with both and the issuer. Without an issuer it is a root."""
        key = ("rsa:2048",) if rsa else ("ec", "-pkeyopt", "ec_paramgen_curve:P-256")
        self.run("openssl", "req", "-new", "-newkey", *key, "-nodes", "-utf8", "-multivalue-rdn", "-subj", subject,
                 "-keyout", f"{name}.key", "-out", "request")
        signer = ("-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key") if issuer else ("-key", f"{name}.key")
        self.run("openssl", "x509", "-req", "-in", "request", *signer, "-days", str(days), "-out", f"{name}.crt",
                 "-extfile", self.write("extensions", extension))
        self.write(f"{name}.chain", self.read(f"{name}.crt") + (self.read(f"{issuer}.crt") if issuer else ""))
        return self.write(f"{name}.pem", self.read(f"{name}.key", f"{name}.chain"))

    def authority(self, name, issuer=None):
        self.issue(name, f"/CN={name}", issuer, extension="basicConstraints=critical,CA:true")

    def key_as(self, name, form, *options):
        """A PEM store whose key is in another form."""
        self.run("openssl", *options, "-in", f"{name}.key", "-passout", f"pass:{KEY_PASSWORD}", "-out", "key")
        return self.write(f"{name}.{form}", self.read("key", f"{name}.chain"))

    def pkcs12(self, name):
        self.run("openssl", "pkcs12", "-export", "-in", f"{name}.chain", "-inkey", f"{name}.key", "-name", name,
                 "-passout", f"pass:{PASSWORD}", "-out", f"{name}.p12")
        return self.path(f"{name}.p12")

    def jks(self, name):
        self.run("keytool", *FAST_JAVA, "-importkeystore", "-srckeystore", self.pkcs12(name), "-srcstorepass", PASSWORD,
                 "-srcalias", name, "-destkeystore", f"{name}.jks", "-deststoretype", "JKS", "-deststorepass", PASSWORD,
                 "-destkeypass", KEY_PASSWORD)
        return self.path(f"{name}.jks")

    def trust_store(self, name, kind):
        self.run("keytool", *FAST_JAVA, "-importcert", "-noprompt", "-file", f"{name}.crt", "-storetype", kind,
                 "-keystore", f"trust.{kind}", "-storepass", PASSWORD)
        return self.path(f"trust.{kind}")
