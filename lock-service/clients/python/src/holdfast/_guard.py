"""Runs a function under a lock until its own code has ended.

The function, and each wrapper around it, is a part of the call: it joins the call's lease when it
begins, in whichever thread or task, and so does the future or thread that it returns. A part that
begins after all others have ended acquires the lock again.
"""

import asyncio
import inspect
import itertools
import sys
from collections.abc import AsyncGenerator, Awaitable, Callable, Coroutine, Generator, Iterator
from concurrent.futures import Future
from contextlib import closing, contextmanager
from contextvars import ContextVar
from functools import partial
from threading import Thread
from types import FrameType
from typing import Any, NamedTuple, NoReturn, Protocol, cast

from . import _results, _returned
from ._cover import Cover, Part
from ._lease import Holding
from ._threads import log, running_loop
from ._waiter import Claim
from ._wrappers import Function, Kind, hidden_wrapper, intercepted, kind_of, layers

_ASYNC_KINDS = {Kind.COROUTINE, Kind.ASYNC_GENERATOR}

_numbers = itertools.count()
_running: ContextVar[tuple[tuple["_Call", Cover], ...]] = ContextVar("holdfast", default=())


class Source(Protocol):
    """Acquires the lock of one call."""

    def _cover(self, claim: Claim) -> Cover: ...

    def _cover_async(self, claim: Claim) -> Awaitable[Cover]: ...


class NoSecondAcquire:
    """For work that was granted one lease, and must not run under another."""

    def __init__(self, name: str) -> None:
        self._name = name

    def _cover(self, claim: object) -> NoReturn:
        message = f"the work of {self._name} is not run: its wrapper has ended the term or turn"
        log.warning("%s", message)
        raise RuntimeError(message)

    _cover_async = _cover


def abandon(claim: Claim | None, part: Part | None) -> None:
    """Ends the part of a call, or else the request that was to begin it."""
    if part:
        part.abandon()
    elif claim:
        claim.abandon()
    if claim:
        claim.leave()


def current_lease(lock: object) -> Holding:
    for call, cover in _running.get():
        if call.guard.lock is lock:
            return cover.lease
    raise RuntimeError("current() is called outside a function that this lock decorates")


class Guard:
    """What all calls of one guarded function share."""

    def __init__(
        self,
        lock: object,
        function: Function,
        release_on_return: bool | None,
        awaits_result: bool = False,
    ) -> None:
        self.lock = lock
        self.release_on_return = release_on_return
        self.awaits_result = awaits_result
        self._has_warned = False
        self._has_guessed = False
        if hidden := hidden_wrapper(function):
            log.warning(
                "cannot see through the wrapper %r: the lock does not cover work that outlasts its"
                " call; put the lock's decorator below it",
                hidden,
            )

    def call(
        self,
        source: Source,
        cover: Cover | None,
        function: Function,
        /,
        *arguments: object,
        **options: object,
    ) -> Any:
        """`cover` is a lease that the caller already has for the call."""
        return _Call(self, source, next(_numbers)).run(cover, function, *arguments, **options)

    def warn_of_unguarded(self, function: Function, work: object) -> None:
        if not self._has_warned:
            self._has_warned = True
            log.warning("%r returned %r, which runs without the lock", function, work)

    def warn_of_guess(self, function: Function, work: object) -> None:
        if self.release_on_return is None and not self._has_guessed:
            self._has_guessed = True
            log.warning(
                "%r returned %r, so its lock stays held until that work has ended; confirm this"
                " with release_on_return=False, or choose True to release when it returns",
                function,
                work,
            )


class _Call(NamedTuple):
    guard: Guard
    source: Source
    number: int

    def run(
        self, outer: Cover | None, function: Function, /, *arguments: object, **options: object
    ) -> Any:
        """Calls a layer of the function. `outer` is the cover of the layer around it."""
        return _RUNNERS[kind_of(function)](_Layer(self, outer, function, arguments, options))

    def covers(self, outer: Cover | None) -> list[Cover]:
        """A later call counts too: its wrapper may reuse the function that it saved in this one."""
        covers = [outer] if outer else []
        for call, cover in _running.get():
            if (call.guard, call.source) == (
                self.guard,
                self.source,
            ) and call.number >= self.number:
                covers.append(cover)
        return covers


class _Layer:
    """One call of a wrapper or of the function. As a context manager, it is a part of a cover."""

    _part: Part
    """Set before it joins its cover, so that `_abandon` finds it."""

    def __init__(
        self,
        call: _Call,
        outer: Cover | None,
        function: Function,
        arguments: tuple[object, ...],
        options: dict[str, object],
    ) -> None:
        self._call = call
        self._outer = outer
        self._function = function
        self._arguments = arguments
        self._options = options
        self._has_joined = False
        self._claim: Claim | None = None

    def run_plain(self) -> object:
        try:
            self._has_joined = self._join()
            kinds = map(kind_of, layers(self._function))
            if not self._has_joined and running_loop() and not _ASYNC_KINDS.isdisjoint(kinds):
                # A wait would block the loop, which the holder may need. The coroutine acquires.
                return self._guarded_if_coroutine(self._begin(None), self._outer)
            with self, self._current():
                result = self._follow(self._begin(self._part))
        except BaseException:
            self._abandon()
            raise
        return self._guarded_if_coroutine(result, self._part.cover)

    def _guarded_if_coroutine(self, result: object, outer: Cover | None) -> object:
        """A plain wrapper may return a coroutine that does more than await the function."""
        if not inspect.iscoroutine(result):
            return result
        return _Layer(self._call, outer, self._function, (), {})._await(result)

    async def _await(self, coroutine: Coroutine[object, object, object]) -> object:
        with closing(coroutine), self._abandoning():
            async with self:
                with self._current():
                    return await coroutine

    async def run_coroutine(self) -> object:
        try:
            async with self:
                with self._current():
                    return self._follow(await self._begin(self._part), was_awaited=True)
        except BaseException:
            self._abandon()
            raise

    def run_generator(self) -> Generator[object, object, object]:
        with self._abandoning(), self:
            generator = self._begin(self._part)
            step: Callable[[], object] = partial(generator.send, None)
            while True:
                try:
                    with self._current():
                        value = step()
                except StopIteration as stop:
                    return stop.value
                try:
                    step = partial(generator.send, (yield value))
                except BaseException as error:
                    step = partial(generator.throw, error)

    async def run_async_generator(self) -> AsyncGenerator[object, object]:
        with self._abandoning():
            async with self:
                generator = self._begin(self._part)
                step = _first_step(generator)
                while True:
                    try:
                        with self._current():
                            value = await step
                    except StopAsyncIteration:
                        return
                    try:
                        step = generator.asend((yield value))
                    except BaseException as error:
                        step = generator.athrow(error)

    def _begin(self, part: Part | None) -> Any:
        around = partial(self._call.run, part.cover if part else self._outer)
        wrapper = intercepted(self._function, around)
        if wrapper is None and part:
            part.is_function = True
            part.cover.function_failed = False
        return (self._function if wrapper is None else wrapper)(*self._arguments, **self._options)

    def _follow(self, result: object, was_awaited: bool = False) -> object:
        """Makes the work that the layer has returned a part. The caller may get a copy."""
        is_function = self._part.is_function
        if is_function and not self._call.guard.awaits_result:
            if not was_awaited:
                _results.refuse_unstarted(self._function, result)
            if _results.is_lazy(result):
                self._call.guard.warn_of_unguarded(self._function, result)
        elif asyncio.isfuture(result) or _results.is_lazy(result):
            self._part.cover.is_deferred = True
        if is_function and self._call.guard.release_on_return:
            return result
        copy = result
        for work in _results.started_work(result):
            on_loop = isinstance(work, asyncio.Future)
            if on_loop and not is_function:
                continue  # Such a future may end before the function, which is a part by itself.
            if is_function and isinstance(work, Thread) and work.daemon:  # It may never end.
                self._call.guard.warn_of_unguarded(self._function, work)
                continue
            part = self._part.cover.part("this-loop" if on_loop else "elsewhere")
            part.cover.join(part)
            part.is_function = is_function
            if on_loop:
                part.ends_on(work.get_loop())
            is_awaited = self._call.guard.awaits_result and not was_awaited
            if is_function and not is_awaited and _results.is_running(work):
                self._call.guard.warn_of_guess(self._function, work)
                _returned.prolongs(work, part)
            if work is result and type(work) is Future and not work.done():
                return _results.Relay(work, part)
            _results.when_ended(work, part)
            if work is result and _results.ends_when_cancelled(work):
                copy = asyncio.shield(cast(Awaitable[object], work))
        return copy

    @contextmanager
    def _current(self) -> Iterator[None]:
        previous = _running.set(((self._call, self._part.cover), *_running.get()))
        try:
            yield
        finally:
            _running.reset(previous)

    def _claiming(self, frame: FrameType | None) -> Claim:
        self._claim = Claim(frame)
        return self._claim

    def _join(self) -> bool:
        for cover in self._call.covers(self._outer):
            self._part = cover.part()
            if cover.join(self._part):
                return True
            del self._part
        return False

    def _abandon(self) -> None:
        """After any exception, because an interrupt may have come in `__enter__` or `__exit__`."""
        abandon(self._claim, getattr(self, "_part", None))

    @contextmanager
    def _abandoning(self) -> Iterator[None]:
        try:
            yield
        except BaseException:
            self._abandon()
            raise

    def __enter__(self) -> None:
        if not (self._has_joined or self._join()):
            if self._outer:
                self._outer.wait_released()
            self._part = self._call.source._cover(self._claiming(sys._getframe().f_back)).first

    async def __aenter__(self) -> None:
        if not self._join():
            if self._outer:
                await self._outer.wait_released_async()
            claim = self._claiming(sys._getframe().f_back)
            self._part = (await self._call.source._cover_async(claim)).first

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> None:
        if sys.is_finalizing():  # The client is closed, and a stopped thread may hold any lock.
            return
        if self._claim:
            self._claim.leave()
        failed = self._part.cover.lease._is_failure(kind, *details)
        self._part.end_and_wait(failed, raised=kind is not None)

    async def __aexit__(self, kind: type[BaseException] | None, *details: object) -> None:
        if sys.is_finalizing():
            return
        if self._claim:
            self._claim.leave()
        if isinstance(details[0], BaseException) and len(list(layers(self._function))) == 1:
            _results.warn_of_abandoned_thread(self._function, details[0])
        failed = self._part.cover.lease._is_failure(kind, *details)
        await self._part.end_and_wait_async(failed, raised=kind is not None)


def _first_step(generator: AsyncGenerator[object, object]) -> Awaitable[object]:
    """Hides the generator from the event loop, which would close it beside the one around it."""
    hooks = sys.get_asyncgen_hooks()
    sys.set_asyncgen_hooks(firstiter=None, finalizer=lambda _: None)
    try:
        return generator.asend(None)
    finally:
        sys.set_asyncgen_hooks(*hooks)


_RUNNERS: dict[Kind, Callable[[_Layer], object]] = {
    Kind.PLAIN: _Layer.run_plain,
    Kind.COROUTINE: _Layer.run_coroutine,
    Kind.GENERATOR: _Layer.run_generator,
    Kind.ASYNC_GENERATOR: _Layer.run_async_generator,
}
