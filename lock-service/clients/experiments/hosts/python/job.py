"""The protocol of a host in Python, which experiment.py describes."""

import signal
import sys
import threading
import time
from collections.abc import Callable


class Died(Exception):
    """Ends a job in the mode `die`."""


def say(line: str) -> None:
    sys.stdout.write(line + "\n")
    sys.stdout.flush()


def job(period: int, attempt: int, mode: str) -> None:
    say(f"run {period} {attempt}")
    time.sleep(3600 if (attempt, mode) == (1, "hang") else 0.1)
    if (attempt, mode) == (1, "die"):
        raise Died
    say(f"end {period} {attempt}")


def serve(start: Callable[[int, str], str], keep: Callable[[], bool]) -> None:
    """`start` gets the time and the mode, and returns the outcome."""

    def answer(words: list[str]) -> None:
        try:
            if words[0] == "keep":
                say("kept" if keep() else "busy")
            else:
                say(f"{start(int(words[2]), words[3])} {words[1]}")
        except Exception as error:
            say(f"error {' '.join(words[1:])} {error!r}")

    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    say("ready")
    for line in sys.stdin:
        if line.split()[-1] == "hang":  # Only in the main thread does the handler end a job.
            answer(line.split())
        else:
            threading.Thread(target=answer, args=(line.split(),), daemon=True).start()
