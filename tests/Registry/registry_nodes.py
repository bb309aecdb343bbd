"""Nodes with a schema registry, and requests to it."""

import base64
import http.client
import json
import subprocess
from pathlib import Path

from harness import nodes, ports, systems
from harness.waiting import Failed, wait_for

BINARY = str(Path(systems.barnabas().server[0]).resolve())


def run(*command, text="", fails=False):
    done = subprocess.run([*map(str, command)], input=text, capture_output=True, text=True, timeout=300, check=False)
    if (done.returncode != 0) != fails:
        raise Failed(f"{command} has ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return done.stderr if fails else done.stdout


def expect(wanted, found):
    if wanted != found:
        raise Failed(f"expected {wanted}, found {found}")


def expect_in(wanted, text):
    if wanted not in text:
        raise Failed(f"expected {wanted} in {text}")


def basic(pair):
    return {"Authorization": f"Basic {base64.b64encode(pair.encode()).decode()}"}


def numbered(number):
    """These schemas differ, and are compatible with each other."""
    return {"schema": json.dumps({"type": "int", "n": number})}


class Node(nodes.Node):
    def __init__(self, folder, cleanup, places=None, number=1):
        self.registry = f"127.0.0.1:{ports.take()}"
        super().__init__(folder, places=places, number=number, settings={
            "offsets.topic.replication.factor": len(places) if places else 1,
            "barnabas.schema.registry.listener": self.registry})
        self.url, self.tls = f"http://{self.registry}", None
        self.client_host = "127.0.0.1"
        cleanup.callback(self.kill)
        self.format(systems.barnabas(BINARY))

    def serve(self, settings=None):
        """Starts or restarts it, without waiting."""
        self.server.stop()
        self.configure(settings or {})
        self.launch()
        return self

    def wait(self, line="is ready after"):
        wait_for(line, lambda: self.check_running() or line in self.server.log.read_text(), 300)
        return self

    def tool(self, *arguments):
        return run(BINARY, *arguments, "--bootstrap-server", self.address)

    def call(self, line, body=None, headers=None):
        """The status and the JSON of the response."""
        connection = (http.client.HTTPSConnection(self.registry, timeout=90, context=self.tls) if self.tls
                      else http.client.HTTPConnection(self.registry, timeout=90, source_address=(self.client_host, 0)))
        try:
            connection.request(*line.split(), body and json.dumps(body), headers or {})
            response = connection.getresponse()
            return response.status, json.load(response)
        finally:
            connection.close()

    def ok(self, line, body=None, headers=None):
        """Repeats a request that has timed out, as clients do."""
        for _ in range(4):
            status, result = self.call(line, body, headers)
            if status == 200:
                return result
            if result["error_code"] != 50002:
                break
        raise Failed(f"{line}: {result}")
