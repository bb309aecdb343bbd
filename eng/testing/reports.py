"""Reads what a part has left in test-results/."""

import re
from dataclasses import dataclass, field
from xml.etree import ElementTree

from parts import RESULTS, Part

TRX = "{http://microsoft.com/schemas/VisualStudio/TeamTest/2010}"
SUMMARY = re.compile(r"(\d+) passed, (\d+) failed, (\d+) skipped")
SEEDS = re.compile(r"\b[Ss]eeds:? \d")
DETAIL_LINES_MAX = 60


@dataclass
class Report:
    passed: int = 0
    failed: int = 0
    skipped: int = 0
    # What is printed under the part's line: failures, reasons for skipping, and the seeds of simulations.
    details: list[str] = field(default_factory=list)
    seconds_by_test: dict[str, float] = field(default_factory=dict)

    def __str__(self) -> str:
        return f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped"


def read_report(part: Part, exit_code: int) -> Report:
    """A part that crashes or runs no test counts as one failure, so that it cannot vanish from the sum."""
    output = (RESULTS / f"{part.name}.log").read_text(encoding="utf-8", errors="replace").splitlines()
    if part.report == "trx":
        report = read_trx(part)
    elif part.report == "line":
        report = read_output(output)
    else:
        seeds = [line for line in output if SEEDS.search(line)]
        report = Report(passed=int(exit_code == 0), details=seeds[:DETAIL_LINES_MAX])
    if not report.failed and (exit_code != 0 or report.passed + report.skipped == 0):
        report.failed = 1
        problem = f"ended with exit code {exit_code}" if exit_code else "ran no test"
        report.details += [f"FAILED: it {problem}. Its last lines:", *output[-30:]]
    return report


def read_output(output: list[str]) -> Report:
    summary = SUMMARY.fullmatch(output[-1]) if output else None
    if summary is None:
        return Report()
    details = [line for line in output if line.startswith(("WRONG", "FAILED", "skip", "  "))]
    return Report(int(summary[1]), int(summary[2]), int(summary[3]), details[:DETAIL_LINES_MAX])


def read_trx(part: Part) -> Report:
    report = Report()
    try:
        results = ElementTree.parse(RESULTS / f"{part.name}.trx").iter(f"{TRX}UnitTestResult")
    except (OSError, ElementTree.ParseError):
        return report
    failures, skips, seeds = [], set(), []
    for result in results:
        name, outcome = result.attrib["testName"], result.attrib["outcome"]
        hours, minutes, seconds = result.get("duration", "0:0:0").split(":")
        report.seconds_by_test[name] = int(hours) * 3600 + int(minutes) * 60 + float(seconds)
        message = result.findtext(f".//{TRX}Message", "")
        output = result.findtext(f".//{TRX}StdOut", "")
        seeds += [f"{name.partition('.Tests.')[2]}: {line}" for line in output.splitlines() if SEEDS.search(line)]
        if outcome == "Passed":
            report.passed += 1
        elif outcome == "NotExecuted":
            report.skipped += 1
            skips.add(f"skip  {message or output}".strip())
        else:
            report.failed += 1
            failures += [f"FAILED {name}", *(f"  {line[:300]}" for line in message.splitlines()[:8])]
    report.details = [*sorted(seeds), *sorted(skips), *failures[:DETAIL_LINES_MAX]]
    return report
