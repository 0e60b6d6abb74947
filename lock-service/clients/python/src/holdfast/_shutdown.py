"""Tells a shutdown from the end of a job, without touching the application's signal handlers."""

import asyncio
import signal
import sys
import threading
from collections.abc import Callable
from contextlib import ExitStack, suppress
from contextvars import ContextVar
from functools import partial
from traceback import walk_stack, walk_tb
from types import FrameType
from typing import Any

from ._frames import KNOWS_BYTECODE, has_returned, is_loop_callback, is_signal_handler, stack_from
from ._threads import Process, running_task

_works: ContextVar[tuple["Cancellations", ...]] = ContextVar("holdfast-works", default=())

LOOK_SECONDS = 0.1


def is_interruption(error: object) -> bool:
    """Whether an exception that is otherwise an orderly end was forced on the work."""
    if not isinstance(error, SystemExit):
        return isinstance(error, GeneratorExit)
    handled = error.__context__
    if Process.exiting or isinstance(handled, KeyboardInterrupt | asyncio.CancelledError):
        return True
    frames = [it for each in (error, handled) if each for it, _ in walk_tb(each.__traceback__)]
    return any(is_signal_handler(it) or is_loop_callback(it) for it in frames)


class Cancellations(ExitStack):
    """Around work: tells its own cancellations of the task from all others. Needs Python 3.11.

    The work's timers, callbacks and tasks inherit its context, so a call of `cancel` or `uncancel`
    in that context is its own. A task of its own would separate the work from its caller's
    context variables, cancel scopes and task-owned locks.
    """

    def __init__(self) -> None:
        super().__init__()
        task: Any = asyncio.current_task()
        self._count: Callable[[], int] = lambda: 0
        self._callers = dict(walk_stack(sys._getframe().f_back))
        self.callback(self._callers.clear)
        self.callback(_works.reset, _works.set((*_works.get(), self)))
        with suppress(AttributeError):  # With such a task, no cancellation counts.
            for name in "uncancel", "cancel":
                method = getattr(task, name)
                setattr(task, name, partial(self._counting, method))
                if getattr(method, "__self__", None) is task:
                    self.callback(delattr, task, name)
                else:  # A job around this one has replaced it.
                    self.callback(setattr, task, name, method)
            self._count = task.cancelling
        self._task, self._earlier, self._own = running_task(), self._count(), 0
        self._on_sigint = signal.getsignal(signal.SIGINT)  # It always has a handler.

    def came_from_outside(self) -> bool:
        """One that the work has withdrawn with `uncancel` does not count."""
        return self._count() > self._earlier + max(0, self._own)

    def may_hide_signal(self) -> bool:
        """A guess: a callback or task that a signal handler starts may inherit the context too."""
        on_sigint, on_sigterm = map(signal.getsignal, (signal.SIGINT, signal.SIGTERM))
        return self._own > 0 and (on_sigint != self._on_sigint or callable(on_sigterm))

    def _counting(self, call: Callable[..., object], /, *given: object, **named: object) -> object:
        before, result = self._count(), call(*given, **named)
        # A signal handler runs in the context that it interrupts, or that has installed it.
        frames = dict(walk_stack(sys._getframe().f_back)).keys() - self._callers.keys()
        if self in _works.get() and not any(map(is_signal_handler, frames)):
            if running_task() != self._task:  # Only the task repeats one that it has withdrawn.
                self._own = max(0, self._own)
            self._own += self._count() - before
        return result


class MainThread:
    """A program may return from its main thread, and leave its jobs to other threads.

    So it is stopping only if the main thread was thrown out of the call in which it was last seen,
    and out of the program, as by Ctrl-C or the `sys.exit` of a signal handler.
    """

    def __init__(self) -> None:
        self._calls: list[FrameType] = []

    def was_stopped(self) -> bool:
        """Ask every LOOK_SECONDS."""
        calls = stack_from(sys._current_frames().get(threading.main_thread().ident or 0))
        if getattr(threading, "_SHUTTING_DOWN", False):
            calls = self._calls if KNOWS_BYTECODE else []
            return bool(calls) and not (has_returned(calls[0]) or has_returned(calls[-1]))
        self._calls = calls
        return False
