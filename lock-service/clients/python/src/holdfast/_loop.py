"""The event loop that owns a client's state, and the hand-off between it and the callers.

The loop has a thread of its own, so a caller that blocks, or blocks its own event loop, delays no
keep-alive. No callback of the application runs on it.
"""

import asyncio
import atexit
import math
import os
import random
import selectors
import sys
import threading
import time
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Any, Generic, Protocol, TypeVar

from ._errors import OutcomeUnknownError
from ._search_times import NEVER
from ._threads import (
    Outcome,
    Process,
    closed,
    log,
    native,
    native_ident,
    running_loop,
    start_thread,
    wait,
    wait_async,
)

T = TypeVar("T")


class Owner(Protocol):
    """The client of a loop."""

    def close(self) -> None:
        """Begins to close, in any thread. The owner calls `Loop.shut_down` when it has finished."""

    def end_stranded_work(self) -> None:
        """Called at exit, by the exiting thread."""

    def join(self, began: float) -> None: ...

    def end(self) -> Coroutine[Any, Any, None]:
        """However the loop stops, it calls this and then tries to run the result."""


_running: dict["Loop", Owner] = {}
"""It includes the loops of parent processes, which are never used and must not be finalized."""


async def first(*futures: "asyncio.Future[Any]", until: float = math.inf) -> None:
    """Waits until one future is done or the monotonic clock reads `until`. Cancels none."""
    if not any(future.done() for future in futures):
        timeout = None if until == math.inf else until - time.monotonic()
        await asyncio.wait(futures, timeout=timeout, return_when=asyncio.FIRST_COMPLETED)


def nanos(seconds: float) -> int:
    """A time in the unit of the search."""
    return int(min(seconds * 1e9, NEVER))


def now_nanos() -> int:
    return int(time.monotonic() * 1e9)


def backoff(failures: int, shortest: float, longest: float) -> float:
    """The pause after one or more failures. It doubles, with jitter in its upper half."""
    return min(longest, shortest * (1 << min(failures - 1, 16))) * random.uniform(0.5, 1)


def _selector() -> selectors.BaseSelector:
    # A forked child would share an epoll instance with its parent; poll has no such state.
    if not hasattr(selectors, "PollSelector"):
        return selectors.SelectSelector()

    class NativeSelector(selectors.PollSelector):
        _selector_cls = staticmethod(native("select", "poll"))

    return NativeSelector()


class Loop(asyncio.SelectorEventLoop):
    """An event loop that runs on a daemon thread from `start` until `shut_down` or a failure."""

    def __init__(self) -> None:
        super().__init__(_selector())
        self.pid = os.getpid()
        self.stopped: Outcome[None] = Outcome()
        self.closing: Outcome[None] = Outcome()
        """From then on no lease is valid, and only `lasting` jobs start."""
        self.end_cause = "the client was closed"
        self.calls: set[asyncio.Task[Any]] = set()
        """The tasks of the jobs that are not `lasting`."""
        self._own_tasks: set[asyncio.Task[Any]] = set()
        self._accepting = True
        self._own_thread: threading.Thread | None = None

    def start(self, owner: Owner) -> None:
        _ExitHook.install()
        self._own_thread = start_thread("holdfast", lambda: self._run(owner))
        _running[self] = owner

    def _run(self, owner: Owner) -> None:
        failure = None
        try:
            self.run_forever()
        except BaseException as error:
            failure = error
        with Process.guard:
            died, self._accepting = self._accepting, False
        try:
            if died:
                self.end_cause = f"the client's thread has died ({failure!r})"
            self.run_until_complete(owner.end())
        except BaseException as error:
            failure = failure or error
        finally:
            _running.pop(self, None)
            with suppress(Exception):
                self.close()
            self.stopped.set(None)
        if died or failure:
            log.error("the client's thread has died, and its leases are lost", exc_info=failure)

    def is_usable(self) -> bool:
        return self._accepting and self.pid == os.getpid() and not sys.is_finalizing()

    def spawn(self, work: Coroutine[Any, Any, T]) -> "asyncio.Task[T]":
        """Starts a task that lives until it ends or the client is closed."""
        task = self.create_task(work)
        self._own_tasks.add(task)
        task.add_done_callback(self._own_tasks.discard)
        return task

    def post(self, action: Callable[[], object]) -> bool:
        """Runs an action on the loop, unless it has stopped. Any thread."""
        if self.is_usable():  # At exit, a stopped thread may hold the guard.
            with Process.guard:
                if self._accepting:
                    self.call_soon_threadsafe(action)
                    return True
        return False

    def shut_down(self) -> None:
        """Accepts no more work, and stops after the work that was posted. Any thread."""
        if self.is_usable():
            with Process.guard:
                self.post(self.stop)
                self._accepting = False

    def join(self, timeout: float = math.inf) -> None:
        wait(self.stopped, timeout=timeout)
        if self.stopped.done() and self._own_thread and not sys.is_finalizing():
            self._own_thread.join()

    async def cancel_tasks(self) -> None:
        while self._own_tasks:
            for task in self._own_tasks:
                task.cancel()
            await asyncio.wait(self._own_tasks)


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


class Job(Generic[T]):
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
        self._loop = loop
        self._work = work
        self._undo = undo
        self._lasting = lasting
        self._task: asyncio.Task[T] | None = None
        self._finished: Outcome[None] = Outcome()

    def run(self, *interrupts: Outcome[Any]) -> T:
        """Raises ClientClosedError if the loop stops or one of `interrupts` is set."""
        try:
            if self._loop.post(self._start):
                if isinstance(running_loop(), Loop):  # The garbage collector runs in any thread.
                    raise OutcomeUnknownError("a destructor cannot wait on a client's thread")
                wait(self._finished, self._loop.stopped, *interrupts)
            return self._result()
        except BaseException:
            self._leave()
            raise

    async def run_async(self, *interrupts: Outcome[Any]) -> T:
        try:
            if self._loop.post(self._start):
                await wait_async(self._finished, self._loop.stopped, *interrupts)
            return self._result()
        except BaseException:
            self._leave()
            raise

    def _start(self) -> None:
        if self._loop.closing.done() and not self._lasting:
            self._finished.set(None)
            return
        self._task = self._loop.spawn(self._work())
        self._task.add_done_callback(self._report)
        if not self._lasting:
            self._loop.calls.add(self._task)

    def _report(self, task: "asyncio.Task[T]") -> None:
        self._loop.calls.discard(task)
        # Asking for the exception keeps asyncio from logging one that nobody waits for.
        if task.cancelled() or isinstance(task.exception(), Exception | None):
            self._finished.set(None)

    def _result(self) -> T:
        if self._task and self._finished.done() and not self._task.cancelled():
            return self._task.result()
        raise closed(self._loop.end_cause)

    def _leave(self) -> None:
        if not self._lasting:
            self._loop.post(self._abandon)

    def _abandon(self) -> None:
        task = self._task
        if task is None or task.cancel() or task.cancelled() or task.exception():
            return
        if self._undo:
            self._undo(task.result())
