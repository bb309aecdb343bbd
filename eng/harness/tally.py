"""Runs legs, prints one line for each, and counts the results."""

import shutil
import time
from collections.abc import Callable

from harness.waiting import Failed, Wrong


class Tally:
    def __init__(self, folder: str) -> None:
        """`folder` has the files of all legs. It is kept if one fails."""
        self.folder = folder
        self.passed = self.failed = self.skipped = 0

    def leg(self, name: str, work: Callable[[], object]) -> None:
        began = time.monotonic()
        try:
            verdict, detail = "ok", work()
            self.passed += 1
        except (Wrong, Failed, AssertionError) as failure:
            verdict, detail = "WRONG", failure
            self.failed += 1
        seconds = time.monotonic() - began
        print(f"{verdict:5} {name}: {detail} ({seconds:.0f} s)", flush=True)

    def skip(self, name: str, why: str) -> None:
        print(f"skip  {name}: {why}", flush=True)
        self.skipped += 1

    def finish(self) -> int:
        """Prints the last line and returns the exit code."""
        if self.passed + self.failed + self.skipped == 0:
            print("WRONG no leg has run; is a name misspelled?")
            self.failed += 1
        if self.failed:
            print(f"      kept: {self.folder}")
        else:
            shutil.rmtree(self.folder)
        print(f"{self.passed} passed, {self.failed} failed, {self.skipped} skipped")
        return 1 if self.failed else 0
