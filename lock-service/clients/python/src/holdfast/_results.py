"""Work that a function returns instead of doing it."""

import asyncio
import inspect
import sys
import threading
import weakref
from concurrent.futures import Future
from contextlib import AbstractAsyncContextManager, AbstractContextManager
from traceback import walk_tb
from typing import Any

from ._cover import Part
from ._errors import LeaseLostError, UnrecordedError
from ._threads import log, running_task


def refuse_unstarted(function: object, result: object) -> None:
    """Refuses a result whose work would begin only after the release."""
    if inspect.iscoroutine(result):
        result.close()
    elif not inspect.isgenerator(result) and not inspect.isasyncgen(result):
        return
    raise TypeError(f"{function!r} returned {result!r}, which would run without the lock")


def is_lazy(result: object) -> bool:
    """Whether a result runs code when its receiver uses it."""
    if isinstance(result, AbstractContextManager | AbstractAsyncContextManager):
        return type(result).__module__ == "contextlib" and hasattr(result, "gen")
    return (
        (inspect.isawaitable(result) and not asyncio.isfuture(result))
        or inspect.isgenerator(result)
        or inspect.isasyncgen(result)
        or isinstance(result, map | filter)
    )


def started_work(result: object) -> list[Any]:
    """The futures, threads and greenlets that a result is, or that a collection directly has."""
    items: Any = result.values() if type(result) is dict else result
    if type(result) not in (list, tuple, set, frozenset, dict):
        items = [result]
    greenlet = getattr(sys.modules.get("gevent"), "Greenlet", Future)
    kinds = Future, asyncio.Future, threading.Thread, greenlet
    items = list(items)
    found = {kind for kind in set(map(type, items)) if issubclass(kind, kinds)}
    return [it for it in items if type(it) in found and _has_started(it)] if found else []


def _has_started(work: Any) -> bool:
    """The caller's own thread or task is not work that the function has started."""
    if isinstance(work, threading.Thread):
        return work.is_alive() and work is not threading.current_thread()
    if isinstance(work, asyncio.Future):
        return weakref.ref(work) != running_task()
    return isinstance(work, Future) or bool(work)


def is_running(work: object) -> bool:
    """For started work. A future may be complete already."""
    return not (isinstance(work, Future | asyncio.Future) and work.done())


def ends_when_cancelled(work: object) -> bool:
    """Unlike a task, a bare future is done at once, though its executor's thread goes on."""
    return type(work) is asyncio.Future


def when_ended(work: Any, part: Part) -> None:
    """Ends the part with the work."""
    if isinstance(work, threading.Thread):

        def join() -> None:
            work.join()
            part.end(False)

        part.scope.end_if_finished = lambda: None if work.is_alive() else part.end(False)
        threading.Thread(target=join, name="holdfast-join", daemon=work.daemon).start()
    elif isinstance(work, Future | asyncio.Future):
        abandoned = _when_abandoned(work, part)

        def ended(future: Any) -> None:
            abandoned.detach()
            # Asking keeps asyncio from logging an exception that nobody retrieves.
            failed = part.cover.terms.needs_outcome and _has_failed(future)
            if failed and not future.cancelled():
                log.warning("the work under %s has failed: %r", part.cover.terms.names, future)
            part.end(failed)

        def end_if_finished() -> None:
            if (future := known()) is not None and future.done():
                ended(future)

        if work.done():
            ended(work)
        else:
            known = weakref.ref(work)  # An abandoned future must be collected.
            part.scope.end_if_finished = end_if_finished
            work.add_done_callback(ended)
    else:
        work.rawlink(lambda greenlet: part.end(not _has_succeeded(greenlet, part)))


def _has_succeeded(greenlet: Any, part: Part) -> bool:
    """gevent calls a killed greenlet successful, but it has not finished the work of a period."""
    was_killed = isinstance(greenlet.value, sys.modules["gevent"].GreenletExit)
    return greenlet.successful() and not (was_killed and part.cover.terms.has_period)


def _when_abandoned(future: object, part: Part) -> "weakref.finalize[..., object]":
    """Nobody can complete a future that has been collected."""
    abandoned: weakref.finalize[..., object] = weakref.finalize(future, part.end, True)
    abandoned.atexit = False  # type: ignore[misc]  # It is a property.
    return abandoned


def _has_failed(future: "Future[Any] | asyncio.Future[Any]") -> bool:
    return future.cancelled() or future.exception() is not None


class Relay(Future[Any]):
    """The outcome of another future, reported after the release. A lost lease fails it."""

    def __init__(self, source: "Future[Any]", part: Part) -> None:
        super().__init__()
        self._source = source
        self._part = part
        self._abandoned = _when_abandoned(source, part)
        vars(self).update(vars(source) | vars(self))  # Attributes that the application has set.
        source.add_done_callback(self._report)

    def __eq__(self, other: object) -> bool:
        """The function may have stored the other future as a key."""
        return other is self or self._source == other

    def __hash__(self) -> int:
        return hash(self._source)

    def set_running_or_notify_cancel(self) -> bool:
        return self._source.set_running_or_notify_cancel()

    def cancel(self) -> bool:
        return self._source.cancel() and super().cancel()

    def set_result(self, result: Any) -> None:
        self._source.set_result(result)

    def set_exception(self, exception: BaseException | None) -> None:
        self._source.set_exception(exception)

    def running(self) -> bool:
        return not self.done() and (self._source.running() or self._source.done())

    def _report(self, source: "Future[Any]") -> None:
        self._abandoned.detach()
        error = None if source.cancelled() else source.exception()
        try:
            self._part.end_and_wait(_has_failed(source), raised=_has_failed(source))
        except (LeaseLostError, UnrecordedError) as loss:
            error = loss
        finally:
            if source.cancelled():
                super().cancel()
                super().set_running_or_notify_cancel()
            elif error is not None:
                super().set_exception(error)
            else:
                super().set_result(source.result())


def warn_of_abandoned_thread(function: object, error: BaseException) -> None:
    """Python cannot stop a thread, and a cancelled `run_in_executor` does not wait for it.

    The awaited future is gone by now, so this looks for interrupted code that calls that method,
    as `asyncio.to_thread` does.
    """
    cancellation = error if isinstance(error, asyncio.CancelledError) else error.__cause__
    if not isinstance(cancellation, asyncio.CancelledError):
        return
    frames = [it for each in (error, cancellation) for it, _ in walk_tb(each.__traceback__)]
    if any("run_in_executor" in it.f_code.co_names for it in frames):
        log.warning(
            "%r was cancelled, but a thread of its asyncio.to_thread or run_in_executor may go on"
            " without the lock; take the lock in the function that the thread runs",
            function,
        )
