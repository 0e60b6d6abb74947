"""For FurtherCallsIT: a lock library over a QueueServer, with the bug that its argument names."""

import socket
import sys
import threading
import time
import uuid
from contextlib import ExitStack

from holdfast_driver import Client, Hold, TryLock, Unlock, serve

BUG = sys.argv[1]
local = threading.local()


def connect(client: Client) -> TryLock:
    def try_lock(name: str, hold: Hold) -> Unlock | None:
        entry, cancelled = uuid.uuid4().hex, threading.Event()
        hold.on_cancel(cancelled.set)
        deadline = time.monotonic() + hold.wait_millis / 1000
        with ExitStack() as resources:
            server = resources.enter_context(socket.create_connection((client.host, client.port)))
            responses = resources.enter_context(server.makefile())

            def call(command: str) -> str:
                server.sendall(f"{command} {name} {entry} {client.ttl_millis}\n".encode())
                return next(responses).strip()

            first = ahead = call("join")
            while ahead != "none" and not (BUG == "wait" and ahead != first):
                if time.monotonic() >= deadline or cancelled.wait(0.05):
                    call("leave")
                    return None
                ahead = call("look")
            if BUG == "cancel" and cancelled.is_set():
                call("persist")
                raise InterruptedError
            local.holds = number = getattr(local, "holds", 0) + 1
            kept = resources.pop_all()

        def unlock() -> None:
            with kept:
                call("persist" if BUG == "manyLocks" and number == 60 else "leave")

        return unlock

    return try_lock


wait, cancel, many_locks = (BUG in (it, "none") for it in ("wait", "cancel", "manyLocks"))
serve("queue", connect, wait=wait, cancel=cancel, many_locks=many_locks)
