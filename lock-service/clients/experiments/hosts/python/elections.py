"""Runs the recipe of the Python page; contest.py has the protocol."""

import os
import signal
import socket
import sys
import threading
from typing import Any

import holdfast


def task(token: int) -> bool:
    with socket.create_connection(("127.0.0.1", int(os.environ["TASK_PORT"]))) as table:
        table.sendall(b"%d\n" % token)
        answer = table.recv(1)
    if answer == b"t":
        raise RuntimeError("the task has failed")
    return answer == b"c"


def run_until_done(lease: holdfast.Lease) -> None:
    while task(lease.token):
        pass


def main(recipe: str) -> None:
    with holdfast.Client.from_environment() as client:
        names: dict[str, Any] = {"client": client, "signal": signal, "schedule_jobs": task}

        def obey() -> None:
            os.read(0, 1)
            names["leading"].stop()

        threading.Thread(target=obey, daemon=True).start()
        if os.environ["CASE"] == "returns":  # The recipe's loop never does.
            client.leader_loop("python", "host").run(run_until_done)
        else:
            exec(recipe, names)
        if os.environ["CASE"] in ("resigns", "returns"):
            threading.Event().wait()  # The handover must not depend on the client's close.


if __name__ == "__main__":
    main(sys.argv[1])
