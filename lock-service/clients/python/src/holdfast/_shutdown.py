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
        self._earlier = self._count()
        self._thrown: list[BaseException | None] = []
        """For each cancellation that is not withdrawn, the exception that the work got."""

    def is_pending(self) -> bool:
        """Those of the work's own timeouts and task groups do not count."""
        return bool(self._count() > self._earlier + sum(map(_is_own, self._thrown)))

    def watch(self, work: Awaitable[T]) -> Awaitable[T]:
        """Before Python 3.13, task groups and libraries may not withdraw their cancellations."""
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
            finally:
                del self._thrown[self._count() - self._earlier :]
            thrown = None
            try:
                step = partial(steps.send, (yield awaited))
            except BaseException as error:
                step, thrown = partial(steps.throw, error), error
            self._thrown += [thrown] * (self._count() - self._earlier - len(self._thrown))


def _is_own(cancellation: BaseException | None) -> bool:
    """Whether a timeout or a task group absorbed it, judged by the last frame that it reached."""
    if cancellation is None or cancellation.__traceback__ is None:
        return False
    frame = cancellation.__traceback__.tb_frame
    if frame.f_globals.get("__name__", "").startswith(("asyncio.taskgroups", "aiohttp.")):
        return True
    names = set(frame.f_code.co_names)  # That of async-timeout ends in its caller's frame.
    has_timeout = not names.isdisjoint(("timeout", "timeout_at"))
    return has_timeout and names.isdisjoint(("CancelledError", "BaseException"))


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
