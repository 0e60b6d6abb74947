"""Threads and waits that work the same with and without gevent.

gevent turns threads into greenlets of one thread. The client's loop needs a real thread: there it
runs while the application computes.
Callers and callbacks stay greenlets. A process may be patched after this module is imported.
"""

import asyncio
import importlib
import inspect
import logging
import math
import os
import sys
import threading
import time
import weakref
from _queue import Empty, SimpleQueue
from collections import deque
from collections.abc import Callable, Coroutine, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any, ClassVar, Generic, TypeVar

from ._errors import ClientClosedError, RefusedError

T = TypeVar("T")
log = logging.getLogger("holdfast")

WAIT_SLICE_SECONDS = 0.2
"""On Windows, Ctrl-C takes effect only between waits."""


def _gevent() -> Any:
    """The gevent package if it has patched this process, or None."""
    monkey = sys.modules.get("gevent.monkey")
    return sys.modules["gevent"] if monkey and monkey.is_anything_patched() else None


def refuse_eventlet() -> None:
    """Its threads are greenlets, on which the client's loop cannot run."""
    patcher = sys.modules.get("eventlet.patcher")
    if patcher and patcher.is_monkey_patched("thread"):
        raise RefusedError(
            "unsupported", "eventlet has patched this process; use gevent, threads or asyncio"
        )


def native(module: str, name: str) -> Any:
    """A member of the standard library as it was before any patch by gevent."""
    if gevent := _gevent():
        return gevent.monkey.get_original(module, name)
    return getattr(importlib.import_module(module), name)


native_ident: Callable[[], int] = native("_thread", "get_ident")


class Process:
    """What all clients of a process share."""

    guard = native("_thread", "RLock")()
    """For short sections that neither wait nor switch greenlets."""
    exiting = 0
    """The id of the thread that closes the clients at exit."""


if hasattr(os, "register_at_fork"):
    os.register_at_fork(
        after_in_child=lambda: setattr(Process, "guard", native("_thread", "RLock")())
    )


def closed(message: str) -> BaseException:
    """The error for a call that a closed client fails. At exit, daemon threads end silently."""
    if not sys.is_finalizing() and Process.exiting not in (0, native_ident()):
        return SystemExit()
    return ClientClosedError(message)


def start_thread(name: str, action: Callable[[], object]) -> threading.Thread | None:
    """Starts a daemon thread of the operating system. Under gevent it has no `Thread`."""
    if _gevent():
        native("_thread", "start_new_thread")(action, ())
        return None
    thread = threading.Thread(target=action, name=name, daemon=True)
    thread.start()
    return thread


class Outcome(Generic[T]):
    """A value that is set once. It takes no lock, so signal handlers and destructors may use it."""

    __slots__ = ("_listeners", "_values", "done")

    def __init__(self) -> None:
        self.done = False
        self._values: list[T] = []
        self._listeners: dict[Callable[[], object], bool] = {}

    @property
    def value(self) -> T:
        return self._values[0]

    def set(self, value: T) -> None:
        """Keeps the value if there is one already."""
        if not self.done:
            self._values.append(value)
            self.done = True
        if self._listeners:
            for listener in list(self._listeners):
                if self._listeners.pop(listener, False):
                    listener()

    def subscribe(self, listener: Callable[[], object]) -> None:
        """The listener is called once, in any thread, and must not block."""
        self._listeners[listener] = True
        if self.done and self._listeners.pop(listener, False):
            listener()

    def unsubscribe(self, listener: Callable[[], object]) -> None:
        self._listeners.pop(listener, False)

    @contextmanager
    def subscribed(self, listener: Callable[[], object]) -> Iterator[None]:
        try:
            self.subscribe(listener)
            yield
        finally:
            self.unsubscribe(listener)


def all_done(outcomes: list[Outcome[None]]) -> bool:
    for outcome in outcomes:  # noqa: SIM110 - a generator costs several times as much
        if not outcome.done:
            return False
    return True


def wait(*outcomes: Outcome[Any], timeout: float = math.inf) -> None:
    """Blocks the thread or greenlet until one outcome is set, the timeout, a fork or the exit."""
    if sys.is_finalizing():
        return
    end, pid = time.monotonic() + timeout, os.getpid()
    sleeper = _SleepingGreenlet() if waits_by_yielding() else _SleepingThread()
    wake = sleeper.wake
    try:
        for outcome in outcomes:
            outcome.subscribe(wake)
        while (left := end - time.monotonic()) > 0:
            if sleeper.sleep(min(left, WAIT_SLICE_SECONDS)):
                return
            if os.getpid() != pid or any(it.done for it in outcomes):
                return
    finally:
        sleeper.leave()
        for outcome in outcomes:
            outcome.unsubscribe(wake)


def waits_by_yielding() -> bool:
    """Whether other greenlets of this thread run during a `wait`. The hub itself cannot yield."""
    gevent = _gevent()
    return bool(gevent and gevent.getcurrent() is not gevent.get_hub())


class _SleepingGreenlet:
    def __init__(self) -> None:
        event = importlib.import_module("gevent.event").Event()
        self.wake = partial(_gevent().get_hub().loop.run_callback_threadsafe, event.set)
        self.sleep: Callable[[float], bool] = event.wait

    def leave(self) -> None:
        pass


class _SleepingThread:
    """The threads that a client wakes pass that on one by one, or all would fight for the GIL.

    If a signal handler holds one of them up, the others go on after their slice of the wait.
    """

    due: ClassVar[deque["_SleepingThread"]] = deque()

    def __init__(self) -> None:
        self._bell: SimpleQueue[bool] = SimpleQueue()
        self._has_left = False

    def wake(self) -> None:
        if is_client_thread():
            self.due.append(self)
        else:
            self._bell.put(True)

    def sleep(self, seconds: float) -> bool:
        """Whether it was woken."""
        try:
            return self._bell.get(timeout=seconds)
        except Empty:
            return False

    def leave(self) -> None:
        self._has_left = True
        self.wake_next()

    @classmethod
    def wake_next(cls) -> None:
        while cls.due:
            try:
                sleeper = cls.due.popleft()
            except IndexError:  # Another thread was faster.
                return
            sleeper._bell.put(True)
            if not sleeper._has_left:
                return


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_SleepingThread.due.clear)


async def wait_async(*outcomes: Outcome[Any], timeout: float = math.inf) -> None:
    """As `wait`, for a task of the application's event loop."""
    loop = asyncio.get_running_loop()
    woken = loop.create_future()
    wake = partial(_wake_task, woken)
    timer = loop.call_later(timeout, _resolve, [woken]) if timeout < math.inf else None
    try:
        for outcome in outcomes:
            outcome.subscribe(wake)
        await woken
    finally:
        if timer:
            timer.cancel()
        for outcome in outcomes:
            outcome.unsubscribe(wake)


_client_thread = native("_thread", "_local")()
"""On a client's thread, `woken` has the waits of tasks that have ended since `wake_callers`."""


def become_client_thread() -> None:
    """From now on, the waits that this thread ends go on until it calls `wake_callers`."""
    _client_thread.woken = []


def is_client_thread() -> bool:
    return hasattr(_client_thread, "woken")


def wake_callers() -> None:
    if _client_thread.woken:
        waits, _client_thread.woken = _client_thread.woken, []
        _wake_loops(waits)
    _SleepingThread.wake_next()


def _wake_task(woken: "asyncio.Future[None]") -> None:
    if is_client_thread():
        _client_thread.woken.append(woken)
    else:
        _wake_loops([woken])


def _wake_loops(waits: list["asyncio.Future[None]"]) -> None:
    by_loop: dict[asyncio.AbstractEventLoop, list[asyncio.Future[None]]] = {}
    for woken in waits:
        by_loop.setdefault(woken.get_loop(), []).append(woken)
    for loop, own in by_loop.items():
        with suppress(RuntimeError):  # The loop is closed.
            loop.call_soon_threadsafe(_resolve, own)


def _resolve(waits: list["asyncio.Future[None]"]) -> None:
    for woken in waits:
        if not woken.done():
            woken.set_result(None)


running_loop: Callable[[], asyncio.AbstractEventLoop | None] = asyncio._get_running_loop


def running_task() -> object:
    """A value that is equal within one task, and None outside of tasks."""
    task = asyncio.current_task(loop) if (loop := running_loop()) else None
    return None if task is None else weakref.ref(task)


_callback_tasks: set["asyncio.Task[Any]"] = set()


class Callback:
    """A function of the application. Create it in the thread that registers the function.

    Each call gets a thread or greenlet, so that one that blocks delays no other. A coroutine runs
    on the event loop that registered it, or on a new one if that is not running.
    """

    def __init__(
        self, function: Callable[..., object], loop: asyncio.AbstractEventLoop | None = None
    ) -> None:
        self._function = function
        self._loop = loop or running_loop()
        self._gevent = _gevent()
        self._hub = self._gevent and self._gevent.get_hub()

    def adopted(self) -> "Callback":
        """The same for the calling thread, whose process may since be forked or patched."""
        return Callback(self._function, self._loop)

    def __call__(self, *arguments: object) -> None:
        if Process.exiting:
            return
        run = partial(self._run, arguments)
        try:
            if self._gevent:
                self._hub.loop.run_callback_threadsafe(self._gevent.spawn, run)
            else:
                start_thread("holdfast-callback", run)
        except Exception:
            log.exception("cannot start the callback %r", self._function)

    def _run(self, arguments: tuple[object, ...]) -> None:
        result = self._function(*arguments)
        if inspect.iscoroutine(result):
            if self._loop and self._loop.is_running():
                self._loop.call_soon_threadsafe(_start_task, result)
            else:
                asyncio.run(result)


def _start_task(work: Coroutine[Any, Any, object]) -> None:
    task = asyncio.create_task(work)
    _callback_tasks.add(task)  # A loop refers to its tasks only weakly.
    task.add_done_callback(_callback_tasks.discard)
