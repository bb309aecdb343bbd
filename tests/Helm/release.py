"""One installation of the chart, as its user sees it."""

import json
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from kubelet import Kubelet
from tools import ROOT, sh

from harness import checker, history
from harness.waiting import Failed, wait_for

DOMAIN = "barnabas-nodes.default.svc.cluster.local"
BOOTSTRAP = "barnabas.default.svc.cluster.local:9092"
PARTITIONS = 6


class Release:
    def __init__(self, kubelet: Kubelet, chart: Path) -> None:
        self.kubelet, self.plane, self.chart = kubelet, kubelet.plane, chart
        self.values: dict[str, Any] = {}
        self.clients: dict[str, subprocess.Popen[bytes]] = {}

    @staticmethod
    def step(text: str) -> None:
        print(f"{time.strftime('%T')} {text}", flush=True)

    def wait(self, what: str, condition: Callable[[], bool]) -> None:
        wait_for(what, lambda: bool(self.kubelet.failure) or condition(), 400)
        if self.kubelet.failure:
            raise Failed(self.kubelet.failure)

    def upgrade(self, wait: bool = True, fails: bool = False, **changes: Any) -> str:
        self.step(f"helm upgrade --install {changes}"[:110])
        values = {**self.values, **changes}
        self.values = self.values if fails else values
        return sh("helm", "upgrade", "--install", "barnabas", self.chart, "--values", "-", "--timeout", "400s",
                  *(["--wait"] if wait else []), text=json.dumps(values), fails=fails, seconds=500)

    def uninstall(self) -> None:
        self.step("helm uninstall")
        sh("helm", "uninstall", "barnabas")
        self.wait("the end of all pods", lambda: not self.plane.items("pods"))

    def pods(self) -> dict[str, str]:
        """The uids of the nodes' pods."""
        return {name: pod["metadata"]["uid"] for name, pod in self.plane.items("pods").items()
                if "hostname" in pod["spec"]}

    def logs(self, pattern: str) -> str:
        return "".join(path.read_text() for path in self.plane.folder.glob(f"barnabas-{pattern}.log"))

    def tool(self, *arguments: str, server: str = BOOTSTRAP, text: str = "", fails: bool = False) -> str:
        return sh(self.kubelet.image.root / "opt/kafka/bin/barnabas", *arguments, "--bootstrap-server", server,
                  text=text, fails=fails)

    def healthy(self, brokers: list[int], voters: list[int], *options: str) -> Any:
        """Waits for a health report without warnings, with exactly these nodes."""
        reports = []

        def is_healthy() -> bool:
            try:
                reports.append(json.loads(self.tool("cluster", "health", "--output", "json", *options)))
            except Failed:
                time.sleep(1)
                return False
            return ([one["id"] for one in reports[-1]["brokers"]],
                    [one["id"] for one in reports[-1]["quorum"]["voters"]]) == (brokers, voters)

        self.wait(f"a healthy cluster of the brokers {brokers} and the voters {voters}", is_healthy)
        return reports[-1]

    def start_load(self) -> None:
        load = ("/usr/bin/python3", ROOT / "eng/harness/load.py")
        # Not the service: its stand-in has no address while no pod is ready.
        servers = ",".join(f"barnabas-{number}.{DOMAIN}:9092" for number in range(3))
        for name, arguments in (("p1", ("produce", "p1", servers, "source", str(PARTITIONS), "20", "5")),
                                ("r1", ("read", "r1", servers, "source", "readers"))):
            with (self.plane.folder / name).open("wb") as out, (self.plane.folder / f"{name}.log").open("wb") as log:
                self.clients[name] = subprocess.Popen([*load, *arguments], stdout=out, stderr=log)
        self.plane.processes += self.clients.values()
        self.wait("the first records", lambda: '"commit"' in (self.plane.folder / "r1").read_text())

    def check_load(self) -> None:
        """Applies the checker: no acknowledged record is lost, repeated, moved or left unread."""
        for process in self.clients.values():
            process.terminate()
            assert process.wait(300) == 0
        stored = self.plane.folder / "source"
        stored.write_text(sh("kcat", "-C", "-e", "-b", BOOTSTRAP, "-t", "source", "-f", r"%p\t%o\t%k\t%s\n"))
        events = {name: history.read_events(self.plane.folder / name) for name in self.clients}
        result = history.History(events, history.read_topic(stored), {}, {})
        assert result.acked
        assert not (findings := checker.check(result)), findings
        self.step(result.summary())
