"""Remote stores for tiered storage: a directory, and SeaweedFS as an S3 server on loopback."""

import json
import os
from contextlib import closing
from http.client import HTTPConnection
from pathlib import Path

from harness import conda, ports
from harness.nodes import Settings
from harness.processes import Server
from harness.waiting import wait_for

BUCKET, ACCESS_KEY, SECRET_KEY = "tiered", "test", "testtest"


def tiering(replicas: int) -> Settings:
    """For both systems and any store, with short intervals."""
    return {
        "remote.log.storage.system.enable": "true", "remote.log.metadata.manager.listener.name": "PLAINTEXT",
        "rlmm.config.remote.log.metadata.topic.replication.factor": replicas,
        "rlmm.config.remote.log.metadata.topic.min.isr": 1, "rlmm.config.remote.log.metadata.topic.num.partitions": 3,
        "remote.log.manager.task.interval.ms": 500, "log.retention.check.interval.ms": 500,
        "log.initial.task.delay.ms": 100, "log.segment.delete.delay.ms": 100}


def directory(folder: Path) -> Settings:
    return {"remote.log.storage.manager.class.name": "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
            "rsm.config.dir": folder}


def install_seaweed() -> bool:
    return conda.install("seaweedfs-4.18-", "seaweedfs=4.18")


def isolate_from_aws() -> None:
    """Keeps child processes away from the user's credentials, from proxies and from a cloud's metadata service."""
    for name in [name for name in os.environ if name.startswith("AWS_") or name.lower().endswith("_proxy")]:
        del os.environ[name]
    os.environ.update(AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull,
                      AWS_SHARED_CREDENTIALS_FILE=os.devnull)


class Seaweed:
    """One bucket, and a user who cannot create others. Call install_seaweed first."""

    def __init__(self, folder: Path, anonymous_reads: bool = False) -> None:
        isolate_from_aws()
        self.ports = {f"{part}.port{kind}": ports.take()
                      for part in ("master", "volume", "filer", "s3") for kind in ("", ".grpc")}
        self.url = f"http://127.0.0.1:{self.ports['s3.port']}"
        self.server = Server(folder, (
            "weed", "-logtostderr", "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
            "-master.telemetry=false", "-s3", "-s3.port.iceberg=0", "-s3.config=s3.json",
            "-master.volumeSizeLimitMB=1024", "-volume.max=100",
            *(f"-{name}={port}" for name, port in self.ports.items())))
        user = {"name": "test", "credentials": [{"accessKey": ACCESS_KEY, "secretKey": SECRET_KEY}],
                "actions": ["Read", "Write", "List"]}
        others = [{"name": "anonymous", "actions": ["Read", "List"]}] if anonymous_reads else []
        (folder / "s3.json").write_text(json.dumps({"identities": [user, *others]}))

    @property
    def settings(self) -> Settings:
        options = {
            "backend.class": "io.aiven.kafka.tieredstorage.storage.s3.S3Storage", "s3.endpoint.url": self.url,
            "s3.path.style.access.enabled": "true", "s3.bucket.name": BUCKET, "s3.region": "local",
            "aws.access.key.id": ACCESS_KEY, "aws.secret.access.key": SECRET_KEY}
        return {"remote.log.storage.manager.class.name": "io.aiven.kafka.tieredstorage.RemoteStorageManager",
                **{f"rsm.config.storage.{key}": value for key, value in options.items()}}

    def start(self) -> None:
        self.server.start()
        wait_for("the bucket", lambda: self._request("filer", "POST", f"/buckets/{BUCKET}/")[0] in (201, 409))
        wait_for("the S3 listener", lambda: self._request("s3", "GET", "/status")[0] == 200)

    def objects(self, folder: str = f"/buckets/{BUCKET}") -> dict[str, int]:
        """The size of each, by its URL path. Without the markers by which brokers recognize their store."""
        found: dict[str, int] = {}
        status, body = self._request("filer", "GET", f"{folder}/?limit=100000")
        for entry in [] if status == 404 else json.loads(body)["Entries"] or []:
            path, is_folder = entry["FullPath"], entry["Mode"] >> 31
            if not is_folder:
                found[path.removeprefix("/buckets")] = entry["FileSize"]
            elif not Path(path).match("clusters/*/brokers"):
                found |= self.objects(path)
        return found

    def close(self) -> None:
        self.server.kill()

    def _request(self, part: str, method: str, path: str) -> tuple[int, bytes]:
        self.server.check_not_exited()
        with closing(HTTPConnection("127.0.0.1", self.ports[f"{part}.port"], timeout=30)) as connection:
            connection.request(method, path, headers={"Accept": "application/json"})
            response = connection.getresponse()
            return response.status, response.read()
