"""For DriverKitTest: locks in memory, whose names select their behaviour."""

import sys
import threading

from holdfast_driver import Client, Hold, TryLock, Unavailable, Unlock, serve

held: dict[str, threading.Thread] = {}
refused: set[Client] = set()


def try_lock(name: str, hold: Hold) -> Unlock | None:
    thread = threading.current_thread()
    if name.startswith("broken"):
        raise OSError(name)
    if name == "down":
        raise Unavailable(name)
    if name == "blocks":
        cancelled = threading.Event()
        hold.on_cancel(cancelled.set)
        cancelled.wait()
        raise InterruptedError
    if held.setdefault(name, thread) is not thread:
        return None
    hold.token = 2**63 - 1
    if name.startswith("waits"):
        hold.token = hold.wait_millis
    if name.startswith("thread"):
        hold.token = threading.get_ident()
    if name == "lost":
        hold.lose()
    if name == "counted":
        hold.remaining_millis = lambda: 42
    if name in ("brief", "renewed", "revoked"):
        hold.ttl_millis = 150
    if name in ("renewed", "revoked"):
        hold.renew = lambda: name == "renewed" and threading.current_thread() is thread
    return lambda: held.pop(name) is threading.current_thread() and "stolen" not in name


def connect(client: Client) -> TryLock:
    print("a library's banner", flush=True)
    if client.host == "flaky" and client not in refused:
        refused.add(client)
        raise OSError(f"port {client.port}")
    client.on_close(held.clear)
    return try_lock


if len(sys.argv) == 1:
    serve("memory", connect)
opts_in = sys.argv[1] == "opt-in"
serve("memory", connect, wait=opts_in, cancel=opts_in, many_locks=opts_in)
