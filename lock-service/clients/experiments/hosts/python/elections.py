"""Runs the election recipe of the Python page, for elections/contest.py."""

import signal
import threading
from queue import SimpleQueue
from typing import Any

import holdfast

from hosts.python.protocol import say, serve
from rig.manual import ELECTIONS, recipe

answers: SimpleQueue[str] = SimpleQueue()


def task(token: int) -> bool:
    say("task", token)
    if (answer := answers.get()) == "throw":
        raise RuntimeError("the task has failed")
    return answer == "continue"


def run_until_done(lease: holdfast.Lease) -> None:
    while task(lease.token):
        pass


def main(row: str, case: str) -> None:
    with holdfast.Client.from_environment() as client:
        names: dict[str, Any] = {"client": client, "signal": signal, "schedule_jobs": task}

        def stop() -> None:
            names["leading"].stop()

        verbs = {"finish": answers.put, "resign": stop, "close": stop}
        threading.Thread(target=serve, args=[verbs], daemon=True).start()
        if case == "returns":  # The recipe's loop never does.
            client.leader_loop(row, "host").run(run_until_done)
        else:
            exec(recipe("python.md", ELECTIONS, lock=row), names)
        if case in ("resigns", "returns"):
            threading.Event().wait()  # The handover must not depend on the client's close.
