"""Runs work if its lock is granted, so that the caller can tell a skip from the work's failure."""

import inspect
import sys
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from typing import Any

from . import _arguments
from ._acquire import Terms
from ._cover import Cover
from ._errors import AcquireTimeoutError, DeadlockError
from ._guard import Guard, NoSecondAcquire, Source, abandon
from ._results import refuse_unstarted
from ._waiter import Claim
from ._wrappers import Function, Kind, kind_of, layers


def guard_of(lock: object, terms: Terms, work: Function, awaits_result: bool) -> Guard:
    """Refuses work that would run after the call, before an attempt is spent on it."""
    _arguments.callback("work", work)
    if {Kind.GENERATOR, Kind.ASYNC_GENERATOR} & set(map(kind_of, layers(work))):
        raise TypeError(f"the generator {work!r} would run without the lock")
    if kind_of(work) is Kind.COROUTINE and not awaits_result:
        raise TypeError(f"{work!r} must be awaited; use the method that ends in _async")
    return Guard(lock, work, terms.release_on_return, awaits_result)


class Turn:
    """A block that is entered with the lock or with its refusal. Only the acquire can refuse."""

    def __init__(self, source: Source, names: str) -> None:
        self._source = source
        self._names = names
        self.cover: Cover | None = None
        self.refusal: AcquireTimeoutError | None = None
        self._claim: Claim | None = None

    def take(self, work: Callable[[Any], object]) -> object:
        """Calls `work` with the lease. None after a refusal."""
        try:
            with self:
                return self.cover and work(self.cover.lease)
        except BaseException:
            abandon(self._claim, self.cover.first if self.cover else None)
            raise

    async def take_async(self, work: Callable[[Any], Awaitable[object]]) -> object:
        try:
            async with self:
                return self.cover and await work(self.cover.lease)
        except BaseException:
            abandon(self._claim, self.cover.first if self.cover else None)
            raise

    def call(self, guard: Guard, work: Function, /, *arguments: object, **options: object) -> Any:
        source = NoSecondAcquire(self._names)
        result = guard.call(source, self.cover, work, *arguments, **options)
        if not guard.awaits_result:
            refuse_unstarted(work, result)
        elif not inspect.isawaitable(result):
            raise TypeError(f"{work!r} returned {result!r}, which cannot be awaited")
        return result

    def __enter__(self) -> "Turn":
        self._claim = Claim(sys._getframe().f_back)
        with self._asking():
            self.cover = self._source._cover(self._claim)
        return self

    async def __aenter__(self) -> "Turn":
        self._claim = Claim(sys._getframe().f_back)
        with self._asking():
            self.cover = await self._source._cover_async(self._claim)
        return self

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> None:
        if self._claim and self.cover and not sys.is_finalizing():
            self._claim.leave()
            failed = self.cover.lease._is_failure(kind, *details)
            self.cover.first.end_and_wait(failed, raised=kind is not None)

    async def __aexit__(self, kind: type[BaseException] | None, *details: object) -> None:
        if self._claim and self.cover and not sys.is_finalizing():
            self._claim.leave()
            failed = self.cover.lease._is_failure(kind, *details)
            await self.cover.first.end_and_wait_async(failed, raised=kind is not None)

    @contextmanager
    def _asking(self) -> Iterator[None]:
        try:
            yield
        except DeadlockError:
            raise
        except AcquireTimeoutError as refusal:
            self.refusal = refusal
