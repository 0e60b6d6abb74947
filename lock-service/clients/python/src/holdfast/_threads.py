"""Threads and waits that work the same with and without gevent.

gevent turns threads into greenlets of one thread. The client's loop needs a real thread: there it
runs while the application computes, and the application does not see it as its own running loop.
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
from collections.abc import Callable, Coroutine, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from typing import Any, Generic, TypeVar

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

    def __init__(self) -> None:
        self._values: list[T] = []
        self._listeners: dict[object, Callable[[], object]] = {}

    def done(self) -> bool:
        return bool(self._values)

    def value(self) -> T:
        return self._values[0]

    def set(self, value: T) -> None:
        """Does nothing if there is a value already."""
        if not self._values:
            self._values.append(value)
        self._notify()

    def subscribe(self, listener: Callable[[], object]) -> object:
        """The listener is called once, in any thread, and must not block."""
        key = object()
        self._listeners[key] = listener
        if self._values:
            self._notify()
        return key

    @contextmanager
    def subscribed(self, listener: Callable[[], object]) -> Iterator[None]:
        key = self.subscribe(listener)
        try:
            yield
        finally:
            self._listeners.pop(key, None)

    def _notify(self) -> None:
        for key in list(self._listeners):
            if listener := self._listeners.pop(key, None):
                listener()


def wait(*outcomes: Outcome[Any], timeout: float = math.inf) -> None:
    """Blocks the thread or greenlet until one outcome is set, the timeout, a fork or the exit."""
    if sys.is_finalizing():
        return
    end, pid = time.monotonic() + timeout, os.getpid()
    wake, sleep = _sleeper()
    with ExitStack() as subscriptions:
        for outcome in outcomes:
            subscriptions.enter_context(outcome.subscribed(wake))
        while not any(outcome.done() for outcome in outcomes):
            left = end - time.monotonic()
            if left <= 0 or os.getpid() != pid:
                return
            with suppress(Empty):
                sleep(timeout=min(left, WAIT_SLICE_SECONDS))


def waits_by_yielding() -> bool:
    """Whether other greenlets of this thread run during a `wait`. The hub itself cannot yield."""
    gevent = _gevent()
    return bool(gevent and gevent.getcurrent() is not gevent.get_hub())


def _sleeper() -> tuple[Callable[[], object], Callable[..., object]]:
    """A function that any thread may call to end a sleep, and the sleep."""
    if waits_by_yielding():
        event = importlib.import_module("gevent.event").Event()
        return partial(_gevent().get_hub().loop.run_callback_threadsafe, event.set), event.wait
    queue: SimpleQueue[None] = SimpleQueue()
    return partial(queue.put, None), queue.get


async def wait_async(*outcomes: Outcome[Any], timeout: float = math.inf) -> None:
    """As `wait`, for a task of the application's event loop."""
    loop = asyncio.get_running_loop()
    woken = asyncio.Event()

    def wake() -> None:
        with suppress(RuntimeError):  # The loop is closed.
            loop.call_soon_threadsafe(woken.set)

    with ExitStack() as subscriptions:
        if timeout < math.inf:
            subscriptions.callback(loop.call_later(timeout, woken.set).cancel)
        for outcome in outcomes:
            subscriptions.enter_context(outcome.subscribed(wake))
        await woken.wait()


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None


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
