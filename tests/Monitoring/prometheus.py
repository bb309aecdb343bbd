"""A Prometheus on loopback that scrapes the nodes and evaluates the project's alert rules."""

import json
import re
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path

from harness import commands, ports
from harness.processes import Server
from harness.waiting import Failed

FILES = commands.ROOT / "eng/packaging/helm/monitoring"
JOB = "barnabas"
# Replaces each `for`. It takes three scrapes, so one that times out on a slow machine raises no alert.
PENDING = "for: 20s"
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def get(port: int, path: str) -> str:
    with HTTP.open(f"http://127.0.0.1:{port}{path}", timeout=30) as response:
        return response.read().decode()


def queries_of(dashboard: Path) -> list[str]:
    found: list[str] = []
    json.loads(dashboard.read_text(), object_hook=lambda entry: found.append(entry.get("expr", "")))
    return [query for query in found if query]


class Prometheus(Server):
    def __init__(self, folder: Path, targets: list[int]) -> None:
        self.port = ports.take()
        super().__init__(folder, ("prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
                                  f"--web.listen-address=127.0.0.1:{self.port}"))
        rules = (FILES / "alerts.yaml").read_text()
        self.alerts = set(re.findall(r"- alert: Barnabas(\w+)", rules))
        (folder / "alerts.yaml").write_text(re.sub(r"for: \d+m", PENDING, rules))
        (folder / "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "10s", "scrape_timeout": "10s", "evaluation_interval": "5s"},
            "rule_files": ["alerts.yaml"],
            "scrape_configs": [
                {"job_name": JOB, "static_configs": [{"targets": [f"127.0.0.1:{port}" for port in targets]}]}]}))

    def query(self, expression: str) -> list[tuple[dict[str, str], float]]:
        try:
            answer = json.loads(get(self.port, "/api/v1/query?" + urllib.parse.urlencode({"query": expression})))
        except urllib.error.HTTPError as error:
            if error.code == 503:
                raise
            raise Failed(f"{expression}: {error.read().decode()}") from error
        return [(series["metric"], float(series["value"][1])) for series in answer["data"]["result"]]

    def value(self, expression: str) -> float | None:
        return next((value for _, value in self.query(expression)), None)

    def fired(self) -> set[str]:
        """The alerts that have fired at any time, without their prefix."""
        return {labels["alertname"].removeprefix("Barnabas")
                for labels, _ in self.query('count_over_time(ALERTS{alertstate="firing"}[1d])')}
