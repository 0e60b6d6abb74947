"""Turns a library's try_lock and unlock into a driver for exclusive locks (docs/driver-kit.md).

Each acquire gets a new thread, which also renews and unlocks, so locks may be bound to their
thread. Any exception except Unavailable means an unknown outcome.
"""

import json
import math
import os
import random
import sys
import threading
import time
import traceback
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from functools import partial
from typing import Any, NoReturn, TextIO

__all__ = ["Client", "Hold", "TryLock", "Unavailable", "Unlock", "serve"]

_POLL_SECONDS = (0.02, 0.06)
_RENEWALS_PER_TTL = 3
_TRUSTED_SHARE_OF_TTL = 0.95  # The server's clock may run faster than ours.
# A lease counts from the start of its try, so a longer wait would leave nothing to rely on.
_WAITS_PER_TTL = 2
_PARKED_THREADS_MAX = 4_000


class _Failure(Exception):
    def __init__(self, error: str, cause: object, *, definite: bool = False) -> None:
        super().__init__(cause)
        self.response = {"ok": False, "error": error, "definite": definite, "message": str(cause)}


class Unavailable(_Failure):
    """The call had no effect and never will."""

    def __init__(self, cause: object) -> None:
        super().__init__("unavailable", cause, definite=True)


class _Cancellation:
    """Cancels one acquire by the functions of its try, which run only during that try."""

    def __init__(self, *, cancelled: bool, log: Callable[[Exception], None]) -> None:
        self.cancelled, self.log = cancelled, log
        self.functions: list[Callable[[], object]] = []
        self.mutex = threading.RLock()

    def cancel(self) -> None:
        with self.mutex:
            self.cancelled = True
            while self.functions:
                try:
                    self.functions.pop()()
                except Exception as cause:
                    self.log(cause)

    def add(self, function: Callable[[], object]) -> None:
        with self.mutex:
            self.functions.append(function)
            if self.cancelled:
                self.cancel()

    def end_try(self) -> bool:
        """Returns whether the try was cancelled, after its functions have returned."""
        with self.mutex:
            self.functions.clear()
            return self.cancelled


class Hold:
    """What a driver knows about the hold that one try may grant; all of it is optional."""

    # A misspelt attribute is an error.
    __slots__ = (
        "_cancellation",
        "_lost",
        "_sent",
        "remaining_millis",
        "renew",
        "token",
        "ttl_millis",
        "wait_millis",
    )

    def __init__(self, ttl_millis: int, wait_millis: int = 0) -> None:
        self.wait_millis = wait_millis
        """How long this try may wait. It is at most half the TTL, and 0 without the option wait."""
        self._cancellation = _Cancellation(cancelled=False, log=traceback.print_exception)
        self.token: int | None = None
        self.ttl_millis = ttl_millis
        self.renew: Callable[[], object] | None = None
        self.remaining_millis: Callable[[], float] | None = None
        self._sent = time.monotonic()
        self._lost: Future[None] = Future()

    def on_cancel(self, cancel: Callable[[], object]) -> None:
        """Calls the function on another thread if this try is cancelled, or at once if it was."""
        self._cancellation.add(cancel)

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
        self._shared: tuple[str, _Worker] | None = None  # The thread that acquires named last.

    def on_close(self, close: Callable[[], object]) -> None:
        """Calls the function when this client is closed, before those that were added earlier."""
        self._resources.callback(close)

    def _require_open(self) -> None:
        if self._closed:
            raise _Failure("closed", "the client was closed")


class _Worker:
    """A thread of the application: it acquires, renews and unlocks, and ends when it is idle.

    Python gives the identifier of an ended thread to a new one, which a reentrant lock would take
    for its holder. So a thread that may still hold a lock is parked instead.
    """

    def __init__(self, loop: "_Loop") -> None:
        self.loop = loop
        self.changed = threading.Condition()
        self.tasks: deque[Callable[[], None]] = deque()
        self.running = False
        # Only the worker's thread uses these.
        self.due: dict[Hold, float] = {}
        self.unsettled: set[Hold] = set()  # The tries that were neither refused nor unlocked.

    def execute(self, task: Callable[[], None]) -> None:
        """Starts a new thread if the last one has ended."""
        with self.changed:
            self.tasks.append(task)
            self.changed.notify()
            if not self.running:
                threading.Thread(target=self.run, daemon=True).start()
                self.running = True

    def keep(self, hold: Hold) -> None:
        self.due[hold] = time.monotonic() + hold.ttl_millis / 1000 / _RENEWALS_PER_TTL

    def drop(self, hold: Hold) -> None:
        self.due.pop(hold, None)

    def run(self) -> None:
        while True:
            task, must_park = self.next()
            if task is None:
                break
            task()
        if must_park:
            self.loop.park()

    def next(self) -> tuple[Callable[[], None] | None, bool]:
        """A task comes first, so that slow renewals cannot put off a release for ever."""
        with self.changed:
            while self.due and not self.tasks:
                hold = min(self.due, key=self.due.__getitem__)
                if (seconds := self.due[hold] - time.monotonic()) <= 0:
                    return partial(self.renew, hold), False
                self.changed.wait(seconds)
            if self.tasks:
                return self.tasks.popleft(), False
            unsettled, self.unsettled, self.running = self.unsettled, set(), False
            return None, bool(unsettled)

    def renew(self, hold: Hold) -> None:
        try:
            hold._renew_once()
        except Exception as cause:
            self.loop.log(cause)
        self.keep(hold)


@dataclass
class _Acquire:
    client: Client
    lock: str
    wait_millis: int
    worker: _Worker
    cancellation: _Cancellation


@dataclass
class _Lease:
    client: Client
    hold: Hold
    unlock: Unlock
    worker: _Worker


class _Loop:
    """Reads requests on one thread, which never blocks, and gives each acquire another."""

    def __init__(
        self, name: str, connect: Callable[[Client], TryLock], features: list[str], out: TextIO
    ) -> None:
        self.name, self.connect, self.features, self.out = name, connect, features, out
        self.clients: dict[str, Client] = {}
        self.leases: dict[int, _Lease] = {}
        self.cancellations: dict[int, _Cancellation] = {}
        self.parked: deque[threading.Event] = deque()
        self.logged: set[type] = set()
        self.mutex = threading.RLock()

    def handle(self, call: int, request: dict[str, Any]) -> None:
        match request["op"]:
            case "hello":
                self.respond(call, name=self.name, features=self.features)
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
                self.start(call, self.clients[request["client"]], request)
            case "cancel" if "cancel" in self.features:
                self.spawn(self.cancel, call, request["call"])
            case "remaining":
                lease = self.leases.get(request["lease"])
                self.respond(call, remainingMillis=lease.hold._valid_millis() if lease else 0)
            case "release" if request["lease"] not in self.leases:
                raise _Failure("lease-lost", "there is no such lease")
            case "release":
                lease = self.leases.pop(request["lease"])
                lease.worker.execute(partial(self.guard, self.release, call, lease))
            case "close":
                client = self.clients.pop(request["client"])
                with self.mutex:
                    client._closed = True
                    for key in [key for key, it in self.leases.items() if it.client is client]:
                        lease = self.leases.pop(key)
                        lease.worker.execute(partial(lease.worker.drop, lease.hold))
                self.spawn(self.close, call, client)
            case op:
                raise _Failure("unsupported", op, definite=True)

    def start(self, call: int, client: Client, request: dict[str, Any]) -> None:
        worker = _Worker(self)
        if "thread" in request:
            if client._shared is None or client._shared[0] != request["thread"]:
                client._shared = request["thread"], worker
            worker = client._shared[1]
        cancellation = _Cancellation(cancelled=request.get("cancelled", False), log=self.log)
        self.cancellations[call] = cancellation
        acquire = _Acquire(client, request["lock"], request["waitMillis"], worker, cancellation)

        def run() -> None:
            self.guard(self.acquire, call, acquire)
            del self.cancellations[call]

        worker.execute(run)

    def cancel(self, call: int, acquire: int) -> None:
        if cancellation := self.cancellations.get(acquire):
            cancellation.cancel()
        self.respond(call)

    def acquire(self, call: int, acquire: _Acquire) -> None:
        client, worker = acquire.client, acquire.worker
        wait_seconds = math.inf if acquire.wait_millis < 0 else acquire.wait_millis / 1000
        deadline = time.monotonic() + wait_seconds
        slice_millis = client.ttl_millis // _WAITS_PER_TTL if "wait" in self.features else 0
        with client._connecting:
            client._require_open()
            try:
                try_lock = client._try_lock = client._try_lock or self.connect(client)
            except Exception as cause:
                self.log(cause)
                raise Unavailable(repr(cause)) from cause
        while True:
            client._require_open()
            left_millis = max(0, (deadline - time.monotonic()) * 1000)
            hold = Hold(client.ttl_millis, math.ceil(min(slice_millis, left_millis)))
            hold._cancellation = acquire.cancellation
            worker.unsettled.add(hold)
            unlock, failure = None, None
            try:
                unlock = try_lock(acquire.lock, hold)
            except Exception as cause:
                failure = cause
            if acquire.cancellation.end_try():
                self.undo(unlock, failure)
                return self.respond(call, result="cancelled")
            if unlock:
                return self.keep(call, _Lease(client, hold, unlock, worker))
            if failure is not None and not isinstance(failure, Unavailable):
                raise failure
            worker.unsettled.remove(hold)
            if time.monotonic() >= deadline:
                return self.respond(call, **(failure.response if failure else {"result": "busy"}))
            time.sleep(random.uniform(*_POLL_SECONDS))

    def undo(self, unlock: Unlock | None, failure: Exception | None) -> None:
        """Ends a cancelled try. If its unlock fails, the acquire had an effect all the same."""
        if failure is not None:
            self.log(failure)
        try:
            if unlock:
                unlock()
        except Exception as cause:
            self.log(cause)

    def keep(self, call: int, lease: _Lease) -> None:
        """Reports the grant. The worker renews the hold until its release or the client's close."""
        if not callable(lease.unlock):
            raise TypeError(f"try_lock must return a function that unlocks, not {lease.unlock!r}")
        hold = lease.hold
        token = {} if hold.token is None else {"token": int(hold.token)}
        with self.mutex:
            lease.client._require_open()
            self.leases[call] = lease
        lease.worker.keep(hold)
        millis, renews = hold._valid_millis(), hold.renew is not None
        self.respond(call, result="granted", remainingMillis=millis, renews=renews, **token)
        hold._lost.add_done_callback(lambda _: self.report_loss(call))

    def report_loss(self, call: int) -> None:
        with self.mutex:
            if call in self.leases:
                self.send({"event": "lost", "lease": call, "reason": "revoked"})

    def release(self, call: int, lease: _Lease) -> None:
        lease.worker.drop(lease.hold)
        if lease.unlock() == 0 or lease.hold._lost.done():
            raise _Failure("lease-lost", "the lock was no longer held")
        lease.worker.unsettled.remove(lease.hold)
        self.respond(call)

    def close(self, call: int, client: Client) -> None:
        with client._connecting:
            client._resources.close()
        self.respond(call)

    def park(self) -> None:
        """Keeps the current thread's identifier in use. At the limit, the oldest thread ends."""
        evicted = threading.Event()
        with self.mutex:
            self.parked.append(evicted)
            if len(self.parked) > _PARKED_THREADS_MAX:
                self.parked.popleft().set()
        evicted.wait()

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


def serve(
    name: str,
    connect: Callable[[Client], TryLock],
    *,
    wait: bool = False,
    cancel: bool = False,
    many_locks: bool | None = None,
) -> NoReturn:
    """Serves standard input, and exits at its end. What the library prints goes to standard error.

    connect is called at a client's first acquire, and at the next one if it fails. The options
    select further kinds of call: try_lock lets the library wait for hold.wait_millis, it passes a
    function to hold.on_cancel, and one thread may hold dozens of locks. Only the last is on by
    default, except under the promise connections.
    """
    options = {
        "wait": wait,
        "cancel": cancel,
        "manyLocks": many_locks,
        "sharedThread": many_locks is None,
    }
    features = [feature for feature in options if options[feature]]
    loop = _Loop(name, connect, features, os.fdopen(os.dup(1), "w"))
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    for line in sys.stdin.buffer:
        request = json.loads(line)
        loop.guard(loop.handle, request["id"], request)
    os._exit(0)  # A library's threads may wait for servers that are gone.
