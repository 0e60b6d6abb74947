"""Turns a library's try_lock and unlock into a driver for exclusive locks (docs/driver-kit.md).

Each acquire gets a new thread, which also renews and unlocks, so locks may be bound to their
thread. Any exception except Unavailable means an unknown outcome.
"""

import json
import os
import queue
import random
import sys
import threading
import time
import traceback
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from typing import Any, NoReturn, TextIO

__all__ = ["Client", "Hold", "TryLock", "Unavailable", "Unlock", "serve"]

_POLL_SECONDS = (0.02, 0.06)
_RENEWALS_PER_TTL = 3
_TRUSTED_SHARE_OF_TTL = 0.95  # The server's clock may run faster than ours.


class _Failure(Exception):
    def __init__(self, error: str, cause: object, *, definite: bool = False) -> None:
        super().__init__(cause)
        self.response = {"ok": False, "error": error, "definite": definite, "message": str(cause)}


class Unavailable(_Failure):
    """The call had no effect and never will."""

    def __init__(self, cause: object) -> None:
        super().__init__("unavailable", cause, definite=True)


class Hold:
    """What a driver knows about the hold that one try may grant; all of it is optional."""

    # A misspelt attribute is an error.
    __slots__ = ("_lost", "_sent", "remaining_millis", "renew", "token", "ttl_millis")

    def __init__(self, ttl_millis: int) -> None:
        self.token: int | None = None
        self.ttl_millis = ttl_millis
        self.renew: Callable[[], object] | None = None
        self.remaining_millis: Callable[[], float] | None = None
        self._sent = time.monotonic()
        self._lost: Future[None] = Future()

    def lose(self, *_: object) -> None:
        """Reports that the lock is lost, from any thread. Ignores a callback's arguments."""
        with suppress(InvalidStateError):
            self._lost.set_result(None)

    def _valid_millis(self) -> int:
        if self._lost.done():
            return 0
        counted = self.ttl_millis * _TRUSTED_SHARE_OF_TTL - (time.monotonic() - self._sent) * 1000
        return max(0, int(self.remaining_millis() if self.remaining_millis else counted))

    def _renew_once(self) -> None:
        """Also after the TTL has passed, because the service's decision is under test."""
        if self.renew and not self._lost.done():
            now = time.monotonic()
            if self.renew() == 0:
                self.lose()
            else:
                self._sent = now


Unlock = Callable[[], object]
TryLock = Callable[[str, Hold], Unlock | None]


class Client:
    """The settings for one instance of the library. host and port are the first endpoint's."""

    def __init__(self, endpoints: list[str], ttl_millis: int, timeout_millis: int) -> None:
        self.endpoints, self.ttl_millis, self.timeout_millis = endpoints, ttl_millis, timeout_millis
        host, port = endpoints[0].rsplit(":", 1)
        self.host, self.port = host, int(port)
        self._resources = ExitStack()
        self._connecting = threading.Lock()
        self._try_lock: TryLock | None = None
        self._closed = False

    def on_close(self, close: Callable[[], object]) -> None:
        """Calls the function when this client is closed, before those that were added earlier."""
        self._resources.callback(close)

    def _require_open(self) -> None:
        if self._closed:
            raise _Failure("closed", "the client was closed")


@dataclass
class _Lease:
    client: Client
    hold: Hold
    unlock: Unlock
    # The id of the release, or None if the client was closed.
    ending: queue.SimpleQueue[int | None] = field(default_factory=queue.SimpleQueue)


class _Loop:
    """Reads requests on one thread, which never blocks, and gives each acquire another."""

    def __init__(self, name: str, connect: Callable[[Client], TryLock], out: TextIO) -> None:
        self.name, self.connect, self.out = name, connect, out
        self.clients: dict[str, Client] = {}
        self.leases: dict[int, _Lease] = {}
        self.logged: set[type] = set()
        self.mutex = threading.RLock()

    def handle(self, call: int, request: dict[str, Any]) -> None:
        match request["op"]:
            case "hello":
                self.respond(call, name=self.name, features=[])
            case "open":
                self.clients[request["client"]] = Client(
                    request["endpoints"], request["ttlMillis"], request["requestTimeoutMillis"]
                )
                self.respond(call)
            case "acquire" if request["mode"] != "exclusive":
                raise _Failure("unsupported", "the mode " + request["mode"], definite=True)
            case "acquire" | "close" if request["client"] not in self.clients:
                raise _Failure("closed", "the client was closed")
            case "acquire":
                client = self.clients[request["client"]]
                self.spawn(self.acquire, call, client, request["lock"], request["waitMillis"])
            case "remaining":
                lease = self.leases.get(request["lease"])
                self.respond(call, remainingMillis=lease.hold._valid_millis() if lease else 0)
            case "release" if request["lease"] not in self.leases:
                raise _Failure("lease-lost", "there is no such lease")
            case "release":
                self.leases.pop(request["lease"]).ending.put(call)
            case "close":
                client = self.clients.pop(request["client"])
                with self.mutex:
                    client._closed = True
                    for key in [key for key, it in self.leases.items() if it.client is client]:
                        self.leases.pop(key).ending.put(None)
                self.spawn(self.close, call, client)
            case op:
                raise _Failure("unsupported", op, definite=True)

    def acquire(self, call: int, client: Client, lock: str, wait_millis: int) -> None:
        deadline = time.monotonic() + wait_millis / 1000
        with client._connecting:
            client._require_open()
            try:
                try_lock = client._try_lock = client._try_lock or self.connect(client)
            except Exception as cause:
                self.log(cause)
                raise Unavailable(repr(cause)) from cause
        while True:
            client._require_open()
            hold = Hold(client.ttl_millis)
            refusal: dict[str, object] = {"result": "busy"}
            try:
                if unlock := try_lock(lock, hold):
                    return self.keep(call, _Lease(client, hold, unlock))
            except Unavailable as failure:
                refusal = failure.response
            if wait_millis >= 0 and time.monotonic() >= deadline:
                return self.respond(call, **refusal)
            time.sleep(random.uniform(*_POLL_SECONDS))

    def keep(self, call: int, lease: _Lease) -> None:
        """Reports the grant, and renews the hold until it is released or its client is closed."""
        if not callable(lease.unlock):
            raise TypeError(f"try_lock must return a function that unlocks, not {lease.unlock!r}")
        hold = lease.hold
        token = {} if hold.token is None else {"token": int(hold.token)}
        with self.mutex:
            lease.client._require_open()
            self.leases[call] = lease
        self.respond(call, result="granted", remainingMillis=hold._valid_millis(), **token)
        hold._lost.add_done_callback(lambda _: self.report_loss(call))
        while True:
            with suppress(queue.Empty):
                release = lease.ending.get(timeout=hold.ttl_millis / 1000 / _RENEWALS_PER_TTL)
                break
            try:
                hold._renew_once()
            except Exception as cause:
                self.log(cause)
        if release is not None:
            self.guard(self.release, release, lease)

    def report_loss(self, call: int) -> None:
        with self.mutex:
            if call in self.leases:
                self.send({"event": "lost", "lease": call, "reason": "revoked"})

    def release(self, call: int, lease: _Lease) -> None:
        if lease.unlock() == 0 or lease.hold._lost.done():
            raise _Failure("lease-lost", "the lock was no longer held")
        self.respond(call)

    def close(self, call: int, client: Client) -> None:
        with client._connecting:
            client._resources.close()
        self.respond(call)

    def spawn(self, task: Callable[..., None], call: int, *args: object) -> None:
        threading.Thread(target=self.guard, args=(task, call, *args), daemon=True).start()

    def guard(self, task: Callable[..., None], call: int, *args: object) -> None:
        try:
            task(call, *args)
        except _Failure as failure:
            self.respond(call, **failure.response)
        except Exception as cause:
            self.log(cause)
            self.respond(call, **_Failure("outcome-unknown", repr(cause)).response)

    def log(self, cause: Exception) -> None:
        """Once for each type, because faults cause thousands."""
        if type(cause) not in self.logged:
            self.logged.add(type(cause))
            traceback.print_exception(cause)

    def respond(self, call: int, **fields: object) -> None:
        self.send({"id": call, "ok": True, **fields})

    def send(self, message: dict[str, object]) -> None:
        with self.mutex:
            print(json.dumps(message), file=self.out, flush=True)


def serve(name: str, connect: Callable[[Client], TryLock]) -> NoReturn:
    """Serves standard input, and exits at its end. What the library prints goes to standard error.

    connect is called at a client's first acquire, and at the next one if it fails.
    """
    loop = _Loop(name, connect, os.fdopen(os.dup(1), "w"))
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    for line in sys.stdin.buffer:
        request = json.loads(line)
        loop.guard(loop.handle, request["id"], request)
    os._exit(0)  # A library's threads may wait for servers that are gone.
