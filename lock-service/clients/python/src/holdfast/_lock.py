"""What the application waits for."""

import functools
import inspect
import sys
from collections.abc import Callable, Iterator
from contextlib import AsyncExitStack, ExitStack, contextmanager
from contextvars import ContextVar
from typing import Any, Generic, TypeVar, cast

from . import _arguments
from ._acquire import Terms
from ._blocks import Blocks, Place
from ._engine import Engine
from ._holds import Hold
from ._lease import Holding, Lease, LeaseGroup, end_of_block
from ._loop import Job

H = TypeVar("H", bound=Holding)
F = TypeVar("F", bound=Callable[..., Any])

_decorated_calls: ContextVar[tuple[tuple[object, Holding], ...]] = ContextVar(
    "holdfast", default=()
)


class Acquirable(Generic[H]):
    """What a lock and a group of locks have in common."""

    _holding: Callable[[list[Hold]], H]

    def __init__(self, engine: Callable[[], Engine], terms: Terms) -> None:
        self._engine = engine
        self._terms = terms
        self._blocks: Blocks[H] = Blocks()

    def acquire(self) -> H:
        """Waits for a lease that the caller must release. An interrupt withdraws the wait."""
        return self._granted(self._acquiring().run())

    async def acquire_async(self) -> H:
        """As `acquire`. A cancellation withdraws the wait."""
        return self._granted(await self._acquiring().run_async())

    def __enter__(self) -> H:
        place = Place(sys._getframe().f_back)
        lease = self.acquire()
        self._blocks.begin(place, lease)
        return lease

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> None:
        if sys.is_finalizing():  # The client is closed, and a stopped thread may hold any lock.
            return
        due, possible = self._blocks.end(Place(sys._getframe().f_back))
        with ExitStack() as releases:
            for lease in due:
                releases.callback(lease.__exit__, kind, *details)
            _report_loss(possible, kind)

    async def __aenter__(self) -> H:
        place = Place(sys._getframe().f_back)
        lease = await self.acquire_async()
        self._blocks.begin(place, lease)
        return lease

    async def __aexit__(self, kind: type[BaseException] | None, *details: object) -> None:
        if sys.is_finalizing():
            return
        due, possible = self._blocks.end(Place(sys._getframe().f_back))
        async with AsyncExitStack() as releases:
            for lease in due:
                releases.push_async_callback(lease.__aexit__, kind, *details)
            _report_loss(possible, kind)

    def __call__(self, function: F) -> F:
        """Decorates a plain or `async` function, so that each call is a block."""
        _arguments.callback("function", function)
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"cannot decorate the generator {function!r}; use `with` inside it")

        def plain(*arguments: object, **options: object) -> object:
            with self.acquire() as lease, self._making_current(lease):
                return finished(function, function(*arguments, **options))

        async def asynchronous(*arguments: object, **options: object) -> object:
            async with await self.acquire_async() as lease:
                with self._making_current(lease):
                    return await function(*arguments, **options)

        wrapper = asynchronous if inspect.iscoroutinefunction(function) else plain
        return cast(F, functools.wraps(function)(wrapper))

    def current(self) -> H:
        """The lease of the running call of a function that this object decorates."""
        for lock, lease in _decorated_calls.get():
            if lock is self:
                return cast(H, lease)
        raise RuntimeError("current() is called outside a function that this lock decorates")

    @contextmanager
    def _making_current(self, lease: H) -> Iterator[None]:
        previous = _decorated_calls.set(((self, lease), *_decorated_calls.get()))
        try:
            yield
        finally:
            _decorated_calls.reset(previous)

    def _acquiring(self) -> Job[list[Hold]]:
        engine = self._engine()
        return Job(engine.loop, functools.partial(engine.acquire, self._terms), undo=_give_back)

    def _granted(self, holds: list[Hold]) -> H:
        for hold in holds:
            hold.client = self._engine
            hold.keep = self._terms.keep
        return self._holding(holds)


class Lock(Acquirable[Lease]):
    """How to acquire a lock: with `with`, `async with`, `acquire` or as a decorator. Not reentrant.

    Threads and tasks may share one; each acquire competes for itself. The end of a block releases
    the lease, and raises LeaseLostError if it was lost and the block itself raised nothing.
    """

    _holding = Lease


class LockGroup(Acquirable[LeaseGroup]):
    """As `Lock`, for several exclusive locks that are granted together or not at all."""

    _holding = LeaseGroup


def finished(function: object, result: object) -> object:
    """Refuses a result whose work would begin only after the release."""
    if inspect.iscoroutine(result):
        result.close()
    elif not inspect.isgenerator(result) and not inspect.isasyncgen(result):
        return result
    raise TypeError(f"{function!r} returned {result!r}, which would run without the lock")


def _give_back(holds: list[Hold]) -> None:
    for hold in holds:
        hold.session.holds.give_back(hold.grant)


def _report_loss(leases: list[H], kind: type[BaseException] | None) -> None:
    for lease in leases:
        with end_of_block(failed=kind is not None):
            lease._refuse_if_lost()
