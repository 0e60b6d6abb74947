"""Work outlasts its client or its wrapper's lease. It writes `old`, and a waiting rival `new`."""

import signal
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from cancellations.commands import Command
from cancellations.link import Link
from cancellations.rival import RIVAL_SECONDS, Rival
from cancellations.row import Library, Row
from rig.cluster import WAIT_SECONDS, kill, until

# Long enough for work that still runs to write, and for a lock that was freed to reach the rival.
OVERLAP_SECONDS = 1

# It answers SIGTERM with a clean-up that never ends.
JOB = """trap 'echo told >>"$0"' TERM; while :; do echo old >>"$0"; sleep 0.02; done"""


def file_of(row: Row, lock: str) -> Path:
    return row.cluster.processes.directory / f"{row.name}-{lock}.writes"


@contextmanager
def succeeded_by(rival: Rival, lock: str, file: Path) -> Iterator[None]:
    """The rival queues behind the work. It must get the lock, and only after the last write."""

    def succeed() -> None:
        rival.acquire(lock, 3 * RIVAL_SECONDS)
        with file.open("a") as lines:
            lines.write("new\n")

    until("the work", file.exists)
    with ThreadPoolExecutor(1) as background:
        succession = background.submit(succeed)
        until("the rival's wait", lambda: succession.done() or rival.waiting(lock))
        yield
        succession.result()
    time.sleep(OVERLAP_SECONDS)
    if late := file.read_text().partition("new")[2].count("old"):
        raise AssertionError(f"{late} writes have followed the first of the next holder")


def close_client(row: Library, rival: Rival) -> None:
    """A second call waits for the rival's lock. Its withdrawal shows that the close has begun."""
    file = file_of(row, "closed")
    with ThreadPoolExecutor(3) as threads:
        calls = [
            threads.submit(row.ask, "write", lock, f"{row.name}/{lock}", str(file))
            for lock in ("closed", "z")
        ]
        try:
            until("the wait", rival.waiting)
            with succeeded_by(rival, "closed", file):
                closing = threads.submit(row.connect)
                until("the withdrawal", lambda: not rival.waiting())
                time.sleep(OVERLAP_SECONDS)
                Path(f"{file}.end").touch()
        finally:
            Path(f"{file}.end").touch()
        closing.result()
        for call in calls:
            call.result()


def lose_wrapper(way: str, row: Command) -> None:
    lock = way.replace(" ", "-")
    file, link, rival = file_of(row, lock), Link(row.cluster), Rival(row)
    # After its loss, `once` stands by until the wait ends.
    options = "--grace=2s", "--wait=10s", f"--endpoints={link.endpoints}"
    job = "--", "sh", "-c", JOB, str(file)
    wrapper = row.start("1", f"{row.name}/{lock}", *options, ttl="3s", work=job)
    try:
        with succeeded_by(rival, lock, file):
            if way == "suspended":
                wrapper.send_signal(signal.SIGSTOP)
            else:
                link.cut.set()
        wrapper.send_signal(signal.SIGCONT)
        if not wrapper.wait(WAIT_SECONDS):
            raise AssertionError("the wrapper of a killed job has exited with 0")
        if "told" not in file.read_text():
            raise AssertionError("the job was killed without its grace")
    finally:
        kill(wrapper)
    rival.take_all()
