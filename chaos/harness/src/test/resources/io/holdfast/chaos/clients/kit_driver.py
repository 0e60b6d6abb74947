"""For DriverKitTest: locks in memory, whose names select their behaviour."""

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
    if held.setdefault(name, thread) is not thread:
        return None
    hold.token = 2**63 - 1
    if name == "lost":
        hold.lose()
    if name == "counted":
        hold.remaining_millis = lambda: 42
    if name in ("brief", "renewed", "revoked"):
        hold.ttl_millis = 150
    if name in ("renewed", "revoked"):
        hold.renew = lambda: name == "renewed" and threading.current_thread() is thread
    return lambda: held.pop(name) is threading.current_thread() and name != "stolen"


def connect(client: Client) -> TryLock:
    print("a library's banner", flush=True)
    if client.host == "flaky" and client not in refused:
        refused.add(client)
        raise OSError(f"port {client.port}")
    client.on_close(held.clear)
    return try_lock


serve("memory", connect)
