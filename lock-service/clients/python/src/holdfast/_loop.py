"""The thread that drives a client's core, and the hand-off between it and the callers.

Only this thread runs the core. So a caller that blocks, or blocks its own event loop, delays no
keep-alive, and no signal handler or killed greenlet leaves a rule half applied. No callback of the
application runs on it.
"""

import atexit
import math
import os
import selectors
import socket
import sys
import threading
import time
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any, Protocol, TypeVar

from ._errors import OutcomeUnknownError
from ._scheduler import Action, Cancelled, Scheduler, Task
from ._threads import (
    Outcome,
    Process,
    become_client_thread,
    closed,
    is_client_thread,
    log,
    native,
    native_ident,
    start_thread,
    wait,
    wait_async,
    wake_callers,
)

T = TypeVar("T")

SLEEP_SECONDS_MAX = 1.0
"""A signal may interrupt a caller after it has cleared `_needs_waking`, and before it rings."""


class Owner(Protocol):
    """The client of a loop."""

    def close(self) -> None:
        """Begins to close, in any thread. The owner calls `Loop.shut_down` when it has finished."""

    def end_stranded_work(self) -> None:
        """Called at exit, by the exiting thread."""

    def join(self, began: float) -> None: ...

    def end(self) -> None:
        """However the loop stops, it calls this."""


_running: dict["Loop", Owner] = {}
"""It includes the loops of parent processes, which are never used and must not be finalized."""


def _selector() -> selectors.BaseSelector:
    # A forked child would share an epoll instance with its parent; poll has no such state.
    if not hasattr(selectors, "PollSelector"):
        return selectors.SelectSelector()

    class NativeSelector(selectors.PollSelector):
        _selector_cls = staticmethod(native("select", "poll"))

    return NativeSelector()


class Loop(Scheduler):
    """Runs on a daemon thread from `start` until `shut_down` or a failure."""

    def __init__(self) -> None:
        super().__init__()
        self.pid = os.getpid()
        self.selector = _selector()
        """The data of a socket is the function that is called with its events."""
        self.after_turn: dict[Action, None] = {}
        self.stopped: Outcome[None] = Outcome()
        self.closing: Outcome[None] = Outcome()
        """From then on no lease is valid, and only `lasting` jobs start."""
        self.end_cause = "the client was closed"
        self._accepting = True
        self._own_thread: threading.Thread | None = None
        self._needs_waking = False
        """Set before the loop looks for work and sleeps, and cleared by whoever wakes it."""
        self._bell_guard = native("_thread", "RLock")()
        """Keeps a caller from writing to a descriptor that has been closed and reused."""

    def start(self, owner: Owner) -> None:
        _ExitHook.install()
        self._bell, self._ear = socket.socketpair()
        for end in self._bell, self._ear:
            end.setblocking(False)
        self.selector.register(self._ear, selectors.EVENT_READ, self._hear)
        self._own_thread = start_thread("holdfast", lambda: self._run(owner))
        _running[self] = owner

    def turn(self) -> None:
        """Sleeps until there is work, does it, and sends what it has written."""
        self._needs_waking = True
        seconds = min(self.next_due() - time.monotonic(), SLEEP_SECONDS_MAX)
        events = self.selector.select(max(0, seconds))
        self._needs_waking = False
        for key, kinds in events:
            key.data(kinds)
        self.run_due()
        while self.after_turn:
            self.after_turn.popitem()[0]()

    def _hear(self, _: int) -> None:
        with suppress(BlockingIOError):
            self._ear.recv(4096)

    def _run(self, owner: Owner) -> None:
        failure = None
        become_client_thread()
        try:
            while self._accepting:
                self.turn()
                wake_callers()
        except BaseException as error:
            failure = error
        died, self._accepting = self._accepting, False
        try:
            if died:
                self.end_cause = f"the client's thread has died ({failure!r})"
            owner.end()
        except BaseException as error:
            failure = failure or error
        finally:
            _running.pop(self, None)
            with suppress(Exception), self._bell_guard:
                for it in self._bell, self._ear, self.selector:
                    it.close()
            self.stopped.set(None)
            wake_callers()
        if died or failure:
            log.error("the client's thread has died, and its leases are lost", exc_info=failure)

    def is_usable(self) -> bool:
        return self._accepting and self.pid == os.getpid() and not sys.is_finalizing()

    def post(self, action: Action) -> bool:
        """Runs an action on the loop, unless it stops first. False if it has. Any thread."""
        if not self.is_usable():  # At exit, a stopped thread may hold the guard.
            return False
        self.ready.append(action)
        if self._needs_waking:
            with self._bell_guard, suppress(OSError):
                self._needs_waking = False
                self._bell.send(b"\0")
        return True

    def shut_down(self) -> None:
        """On the loop. It accepts no more work, and stops after this turn."""
        self._accepting = False

    def join(self, timeout: float = math.inf) -> None:
        wait(self.stopped, timeout=timeout)
        if self.stopped.done and self._own_thread and not sys.is_finalizing():
            self._own_thread.join()


class _ExitHook:
    """Closes all clients at exit, after the application's exit handlers, which may need them.

    `atexit` drops its handlers when all of them have run, and before threads are stopped.
    """

    _installed_in = 0
    _called = False

    @classmethod
    def install(cls) -> None:
        if cls._installed_in != os.getpid():
            cls._installed_in = os.getpid()
            atexit.register(cls())

    def __call__(self) -> None:
        self._called = True

    def __del__(self) -> None:
        if self._called:
            Process.exiting, began = native_ident(), time.monotonic()
            owners = [it for loop, it in _running.copy().items() if loop.pid == os.getpid()]
            for owner in owners:
                owner.end_stranded_work()
                owner.close()
            for owner in owners:
                owner.join(began)


class Job(Task[T]):
    """Work on the loop for a caller in another thread or event loop.

    If the caller is interrupted or cancelled, or the client is closed, the work is cancelled too,
    unless it is `lasting`. A result that came too late for the caller goes to `undo`.
    """

    def __init__(
        self,
        loop: Loop,
        work: Callable[[], Coroutine[Any, Any, T]],
        undo: Callable[[T], object] | None = None,
        lasting: bool = False,
    ) -> None:
        Task.__init__(self, loop)
        self.lasting = lasting
        self._loop = loop
        self._begin = work
        self._undo = undo
        self._is_abandoned = False

    def run(self, *interrupts: Outcome[Any]) -> T:
        """Raises ClientClosedError if the loop stops or one of `interrupts` is set."""
        try:
            if self._loop.post(self._start):
                if is_client_thread():  # The garbage collector runs in any thread.
                    raise OutcomeUnknownError("a destructor cannot wait on a client's thread")
                wait(self, self._loop.stopped, *interrupts)
            return self._report()
        except BaseException:
            self.abandon()
            raise

    async def run_async(self, *interrupts: Outcome[Any]) -> T:
        try:
            if self._loop.post(self._start):
                await wait_async(self, self._loop.stopped, *interrupts)
            return self._report()
        except BaseException:
            self.abandon()
            raise

    def _start(self) -> None:
        if self._loop.closing.done and not self.lasting:
            self.error = Cancelled()
            self.set(None)
        else:
            self.start(self._begin())

    def _failed(self, error: Exception) -> None:
        """It is the caller's."""

    def _report(self) -> T:
        if self.done and not isinstance(self.error, Cancelled):
            return self.result()
        raise closed(self._loop.end_cause)

    def abandon(self) -> None:
        """The caller takes no result, even if `run` has returned it. It may say so repeatedly."""
        if not self.lasting:
            self._loop.post(self._abandon)

    def _abandon(self) -> None:
        if self._is_abandoned:
            return
        self._is_abandoned = True
        if not self.done:
            self.cancel()
        elif self._undo and not self.error:
            self._undo(self.result())
