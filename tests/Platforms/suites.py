"""Runs a test project in xunit's console runner under Wine, and sorts its failures."""

import os
import re
import subprocess
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

import wine
from harness.waiting import Failed, wait_for
from quick_start import Program, expect

RESULTS = wine.ROOT / "out/wine"
LEFT_OUT = ("Suite=Interop", "Suite=Faults", "Needs=Linux")
# A suite runs in parts, by the initials of its classes, so that a crash of Wine costs only one part.
PARTS = ("AB", "C", "DEFGHIJKL", "MNO", "PQ", "R", "S", "TUVWXYZ")
# Of these projects, only some classes are for other systems than Linux.
CLASSES = {"Platform": ("PortableDiskTests", "ReopeningDiskTests", "SocketNetworkTests", "SocketReactorTests")}
ATTEMPTS = 3
# Now and then Wine 8 faults while it unwinds for an exception, until the stack is used up, and ends that thread.
WINE_CRASH = "virtual_setup_exception stack overflow"
PROGRESS = re.compile(r"^\s*(.+) \[(STARTING|FINISHED)\]", re.MULTILINE)


def unfinished(output: str) -> list[str]:
    running: Counter[str] = Counter()
    for name, event in PROGRESS.findall(output):
        running[name] += 1 if event == "STARTING" else -1
    return list(+running)


def judge(reports: list[Path]) -> None:
    results: Counter[str] = Counter()
    for test in (test for report in reports for test in ElementTree.parse(report).iter("test")):
        result, failure = test.attrib["result"], f"{test.get('name')}: {' '.join(test.itertext())}"
        if result == "Fail":
            result = next((f"Fail, as Wine {gap}" for sign, gap in wine.GAPS.items() if sign in failure), result)
        if result == "Fail":
            print(failure)
        results[result] += 1
    print("\n".join(f"{count:5} {result}" for result, count in results.most_common()))
    if results["Fail"] or not results["Pass"]:
        raise Failed(f"{results['Fail']} of {results.total()} tests failed")


def attempt(runner: Program, methods: list[str], report: Path) -> str:
    log = report.with_suffix(".log")
    report.unlink(missing_ok=True)
    filters = [*(("-notrait", trait) for trait in LEFT_OUT), *(("-method", method) for method in methods)]
    command = [*runner.command, *(word for pair in filters for word in pair), "-verbose", "-xml", f"Z:{report}"]
    variables = os.environ | runner.variables | {"WINEDEBUG": "-all,err+virtual"}
    with log.open("wb") as file, subprocess.Popen(
            command, env=variables, stdin=subprocess.DEVNULL, stdout=file, stderr=file) as process:
        try:
            # After a crash the process may hang.
            wait_for("the tests", lambda: process.poll() is not None or any(
                sign in log.read_text(errors="replace") for sign in (WINE_CRASH, "Fatal error.")), 3600)
        finally:
            process.kill()
    return log.read_text(errors="replace")


def run_part(runner: Program, methods: list[str], report: Path) -> Path:
    for _ in range(ATTEMPTS):
        output = attempt(runner, methods, report)
        # .NET prints the latter for an overflow in the tests or the product.
        if WINE_CRASH not in output or "Stack overflow." in output:
            break
        print(f"Wine crashed during {unfinished(output)}", flush=True)
    if not report.exists():
        raise Failed(f"the runner crashed during {unfinished(output)}; see {report.with_suffix('.log')}")
    expect(output, "SUMMARY")
    if re.search(r"Errors: [1-9]", output):
        raise Failed(f"errors outside of tests; see {report.with_suffix('.log')}")
    return report


def run(name: str, runner: Program, methods: list[str]) -> None:
    """All tests, or only these methods."""
    RESULTS.mkdir(parents=True, exist_ok=True)
    if methods:
        parts = {"chosen": methods}
    elif name in CLASSES:
        parts = {"portable": [f"Barnabas.{name}.Tests.{one}.*" for one in CLASSES[name]]}
    else:
        parts = {part: [f"Barnabas.{name}.Tests.{initial}*" for initial in part] for part in PARTS}
    judge([run_part(runner, patterns, RESULTS / f"{name}-{part}.xml") for part, patterns in parts.items()])
