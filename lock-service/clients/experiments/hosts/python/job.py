"""The job and the requests of periods/table.py, for the client and for the HTTP API."""

import signal
import sys
import time
from collections.abc import Callable

from hosts.python.protocol import say, serve


class Died(Exception):
    """Ends a job in the mode `die`."""


def job(period: int, attempt: int, mode: str) -> None:
    say("run", period, attempt)
    time.sleep(3600 if (attempt, mode) == (1, "hang") else 0.1)
    if (attempt, mode) == (1, "die"):
        raise Died
    say("end", period, attempt)


def serve_jobs(start: Callable[[int, str], str], keep: Callable[[], bool]) -> None:
    """`start` gets the time and the mode, and returns the outcome."""
    verbs: dict[str, Callable[..., None]] = {
        "start": lambda period, now, mode: say(start(int(now), mode), period),
        "keep": lambda: say("kept" if keep() else "busy"),
    }
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    serve(verbs, on_this_thread="hang")
