"""Tells a shutdown from the end of a job, without touching the application's signal handlers."""

import asyncio
import sys
import threading
import types
from collections.abc import Awaitable, Generator
from functools import partial
from traceback import walk_tb
from typing import Any, TypeVar, cast

from ._frames import Frame, is_signal_handler, stack_from
from ._threads import Process

T = TypeVar("T")

LOOK_SECONDS = 0.1


def is_interruption(error: object) -> bool:
    """Whether an exception that is otherwise an orderly end was forced on the work."""
    if not isinstance(error, SystemExit):
        return isinstance(error, GeneratorExit)
    handled = error.__context__
    if Process.exiting or isinstance(handled, KeyboardInterrupt | asyncio.CancelledError):
        return True
    frames = [it for each in (error, handled) if each for it, _ in walk_tb(each.__traceback__)]
    return any(map(is_signal_handler, frames))


class Cancellations:
    """Finds a cancellation of the running task that the work has caught. Needs Python 3.11."""

    def __init__(self) -> None:
        self._count = getattr(asyncio.current_task(), "cancelling", lambda: 0)
        self._explained = self._count()

    def is_pending(self) -> bool:
        """The work's own timeouts have withdrawn theirs."""
        return bool(self._count() > self._explained)

    def watch(self, work: Awaitable[T]) -> Awaitable[T]:
        """Before Python 3.13, a TaskGroup whose task fails during its exit withdraws nothing."""
        is_affected = sys.version_info[:2] in ((3, 11), (3, 12))
        return cast(Awaitable[T], self._stepping(work)) if is_affected else work

    @types.coroutine
    def _stepping(self, work: Awaitable[T]) -> Generator[Any, Any, T]:
        async def awaiting() -> T:
            return await work

        steps = awaiting()
        step = partial(steps.send, None)
        while True:
            try:
                awaited = step()
            except StopIteration as stop:
                result: T = stop.value
                return result
            group = _exiting_task_group(steps)
            was_cancelling = _is_cancelling(group)
            try:
                step = partial(steps.send, (yield awaited))
            except BaseException as error:
                step = partial(steps.throw, error)
            self._explained += _is_cancelling(group) and not was_cancelling


def _exiting_task_group(coroutine: Any) -> object:
    while isinstance(coroutine.cr_await, types.CoroutineType):
        coroutine = coroutine.cr_await
    frame = coroutine.cr_frame
    is_group = frame.f_globals.get("__name__") == "asyncio.taskgroups"
    return frame.f_locals.get("self") if is_group else None


def _is_cancelling(group: object) -> bool:
    return getattr(group, "_parent_cancel_requested", False)


class MainThread:
    """A program may return from its main thread, and leave its jobs to other threads.

    So it is stopping only if the main thread was thrown out of the call in which it was last seen,
    and out of the program, as by Ctrl-C or the `sys.exit` of a signal handler.
    """

    def __init__(self) -> None:
        self._calls: list[Frame] = []

    def was_stopped(self) -> bool:
        """Ask every LOOK_SECONDS."""
        calls = stack_from(sys._current_frames().get(threading.main_thread().ident or 0))
        if getattr(threading, "_SHUTTING_DOWN", False):
            calls = self._calls
            return bool(calls) and not (calls[0].has_returned() or calls[-1].has_returned())
        self._calls = calls
        return False
