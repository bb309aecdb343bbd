"""Checks of the chart that need only Helm."""

from pathlib import Path

from tools import sh

MONITORING = ("monitoring.prometheusOperator=true,monitoring.dashboard=true,monitoring.labels.release=p,"
              "monitoring.docsUrl=http://localhost/manual/,tls.secretName=t")
S3 = "tiering.s3.bucket=b,tiering.s3.region=r,tiering.s3.endpoint=http://localhost:1"
VALID = (
    "tiering=null",
    MONITORING, "replicas=1", "replicas=5,rackLabel=", "controllers.dedicated=true,external.type=NodePort",
    "tls.secretName=t,tls.issuerRef.name=i,auth.secretName=a,users.u.secretName=s,topics.t.partitions=3",
    r"schemaRegistry.enabled=true,auth.secretName=a,config.barnabas\.schema\.registry\.allow\.plain\.http=true",
)
# Each error names its cause.
INVALID = {
    "replica=3": "replica", "storage.sise=1Gi": "sise", "replicas=0": "replicas", "topics.t.partition=1": "partition",
    "external.type=Ingress": "type", "users.u.secretName=s": "auth.secretName", "users.u.password=p": "password",
    r"config.ssl\.key\.password=p": "configSecret", r"config.node\.id=1": "set by the chart",
    "config.listeners=x": "set by the chart", "tls.issuerRef.name=i": "tls.secretName",
    "external.type=LoadBalancer,external.host=h": "{id}",
    "schemaRegistry.enabled=true,auth.secretName=a": "tls.secretName",
    "tiering.backupName=n": "needs a bucket", "tiering.restore.from=n": "needs a bucket",
    f"{S3},tiering.restore.from=n,tiering.backupName=n": "a new tiering.backupName",
    "tiering.s3.bucket=b": "tiering.s3.region", f"{S3},tiering.claimName=c": "either",
    r"config.rsm\.config\.storage\.aws\.secret\.access\.key=k": "configSecret",
}


def check(chart: Path) -> None:
    for values in VALID:
        sh("helm", "lint", "--strict", chart, "--set", values)
        assert "kind: StatefulSet" in sh("helm", "template", chart, "--set", values)
    monitoring = sh("helm", "template", "a", chart, "--show-only", "templates/monitoring.yaml", "--set", MONITORING)
    for part in ('up{job="default/a-barnabas"}', "runbook_url: http://localhost/manual/monitor/monitoring.md#",
                 "timeseries"):
        assert part in monitoring, part
    assert "job=~" not in monitoring
    assert "8081" not in sh("helm", "template", chart)
    registry = sh("helm", "template", "a", chart, "--set", "schemaRegistry.enabled=true")
    for part in ("name: schema-registry, port: 8081", "0.0.0.0:8081", "a-barnabas.default,a-barnabas.default.svc."):
        assert part in registry, part
    bucket = sh("helm", "template", chart, "--set", f"{S3},tiering.serviceAccountAnnotations.role=x")
    for part in (r'bucket.name\":\"b', r'endpoint.url\":\"http://localhost:1', 'annotations: {"role":"x"}'):
        assert bucket.count(part) == 1, part
    assert r'backup.name\":\"n' in sh("helm", "template", chart, "--set", f"{S3},tiering.backupName=n")
    claim = sh("helm", "template", chart, "--set", "tiering.claimName=c,controllers.dedicated=true")
    assert (claim.count('claimName: "c"'), claim.count("remote.log.storage.system.enable")) == (1, 2)
    restore = sh("helm", "template", chart, "--set",
                 "tiering.claimName=c,controllers.dedicated=true,tiering.restore.from=old")
    for part in ('claimName: "c"', r'"from\":\"old', "/var/lib/kafka/remote, readOnly: true"):
        assert restore.count(part) == 2, part
    for values, nodes in (("replicas=4", 4), ("replicas=4,controllers.dedicated=true", 7)):
        assert f"or vector(0)) < {nodes}'" in sh("helm", "template", chart, "--set", f"{MONITORING},{values}")
    for values, cause in INVALID.items():
        assert cause in (error := sh("helm", "template", chart, "--set", values, fails=True)), error
