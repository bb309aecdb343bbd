"""Waits for conditions, and the two ways in which a test fails."""

import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")


class Failed(Exception):
    """Something that a test depends on did not work, such as a node that does not start."""


class Wrong(Exception):
    """A result is wrong. The message says what is missing, repeated or out of order."""


def holds_within(seconds: float, condition: Callable[[], bool]) -> bool:
    """A network error counts as false. Any other exception ends the wait."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            if condition():
                return True
        except OSError:
            pass
        if time.monotonic() > deadline:
            return False
        time.sleep(0.2)


def wait_for(what: str, condition: Callable[[], bool], seconds: float = 120) -> None:
    if not holds_within(seconds, condition):
        raise Failed(f"not within {seconds:g} s: {what}")


def wait_until(condition: Callable[[], T | None], what: str, seconds: float = 120) -> T:
    """Returns the first true result. Unlike wait_for, it tolerates no network error."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise Failed(f"after {seconds} s still waiting for {what}")
        time.sleep(0.1)
    return result
