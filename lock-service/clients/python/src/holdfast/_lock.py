"""What the application waits for."""

import functools
import sys
from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack, ExitStack
from datetime import timedelta
from types import FrameType
from typing import Any, Generic, TypeVar, cast

from . import _arguments, _returned
from ._acquire import Terms
from ._blocks import Blocks
from ._cover import Cover, Part
from ._engine import Engine
from ._errors import AcquireTimeoutError, AwaitedDeadlockError, DeadlockError
from ._guard import Guard, current_lease
from ._holds import Hold
from ._lease import EndOfBlock, Holding, Lease, LeaseGroup, give_back
from ._loop import Job
from ._names import Names
from ._period_lock import PeriodLock
from ._periods import JobPeriod
from ._threads import closed
from ._turn import Turn, guard_of
from ._waiter import Claim
from ._wrappers import Kind, kind_of

H = TypeVar("H", bound=Holding)
Self = TypeVar("Self", bound="Acquirable[Any]")
F = TypeVar("F", bound=Callable[..., Any])


class Acquirable(Generic[H]):
    """What a lock and a group of locks have in common."""

    _holding: Callable[[list[Hold]], H]

    def __init__(
        self, engine: Callable[[], Engine], terms: Terms, names: Names | None = None
    ) -> None:
        """Without `names`, those in `terms` apply."""
        names = names or Names(terms.locks, is_group="locks" in terms.fields)
        self._engine = engine
        self._unnamed = terms
        self._names = names
        self._named = None
        if names.fields:
            self._named = terms._replace(fields=terms.fields | names.fields)
        self._blocks: Blocks[H] = Blocks()

    @property
    def _terms(self) -> Terms:
        if self._named is None:
            raise TypeError(
                "a lock whose name is a function of a call's arguments can only be a decorator"
            )
        return self._named

    def acquire(self) -> H:
        """Waits for a lease that the caller must release. An interrupt withdraws the wait."""
        claim = Claim(None)
        try:
            return self._acquire(claim, is_scoped=False)
        except BaseException:  # Python 3.10 also runs signal handlers when a call has returned.
            claim.abandon()
            raise

    async def acquire_async(self) -> H:
        """As `acquire`. A cancellation withdraws the wait."""
        return await self._acquire_async(Claim(None), is_scoped=False)

    def run_if_free(self, work: Callable[[H], object]) -> bool:
        """Tries once, and calls `work` with the lease under the rules of the decorator.

        Returns whether the work ran. Whatever it raises reaches the caller, also a timeout.
        """
        guard = guard_of(self, self._terms, work, awaits_result=False)
        turn = Turn(self._trying(), self._terms.names)
        turn.take(lambda lease: turn.call(guard, work, lease))
        return turn.cover is not None

    async def run_if_free_async(self, work: Callable[[H], Awaitable[object]]) -> bool:
        """As `run_if_free`."""
        guard = guard_of(self, self._terms, work, awaits_result=True)
        turn = Turn(self._trying(), self._terms.names)
        await turn.take_async(lambda lease: turn.call(guard, work, lease))
        return turn.cover is not None

    def __enter__(self) -> H:
        claim = Claim(sys._getframe().f_back)
        try:
            lease = self._acquire(claim)
            self._blocks.begin(claim, lease)
            return lease
        except BaseException:
            self._blocks.abandon(claim)
            raise

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> None:
        decided: list[dict[Claim, H]] = []
        try:
            if sys.is_finalizing():  # The client is closed, and a stopped thread may hold any lock.
                return
            possible = self._blocks.end(sys._getframe().f_back, decided)
            due = [*decided[0].values()]
            if len(due) == 1 and not possible:
                return due[0].__exit__(kind, *details)
            with ExitStack() as releases:
                for lease in due:
                    releases.callback(lease.__exit__, kind, *details)
                _report_loss(possible, kind)
        except BaseException:
            self._abandon_block(sys._getframe().f_back, decided)
            raise

    async def __aenter__(self) -> H:
        claim = Claim(sys._getframe().f_back)
        try:
            lease = await self._acquire_async(claim)
            self._blocks.begin(claim, lease)
            return lease
        except BaseException:
            self._blocks.abandon(claim)
            raise

    async def __aexit__(self, kind: type[BaseException] | None, *details: object) -> None:
        decided: list[dict[Claim, H]] = []
        try:
            if sys.is_finalizing():
                return
            possible = self._blocks.end(sys._getframe().f_back, decided)
            due = [*decided[0].values()]
            if len(due) == 1 and not possible:
                return await due[0].__aexit__(kind, *details)
            async with AsyncExitStack() as releases:
                for lease in due:
                    releases.push_async_callback(lease.__aexit__, kind, *details)
                _report_loss(possible, kind)
        except BaseException:
            self._abandon_block(sys._getframe().f_back, decided)
            raise

    def _abandon_block(self, caller: FrameType | None, decided: list[dict[Claim, H]]) -> None:
        if not sys.is_finalizing():
            self._blocks.end(caller, decided)
            for lease in decided[0].values():
                lease._abandon()

    def __call__(self, function: F) -> F:
        """Decorates a plain or `async` function: each call holds the lock until its code has ended.

        That holds in whichever thread or task the decorators below this one run it, even after they
        have given up waiting. It includes a returned future or thread, unless `release_on_return`.
        """
        _arguments.callback("function", function)
        kind = kind_of(function)
        if kind in (Kind.GENERATOR, Kind.ASYNC_GENERATOR):
            raise TypeError(f"cannot decorate the generator {function!r}; use `with` inside it")
        self._names.refuse_templates(function)
        guard = Guard(self, function, self._unnamed.release_on_return)

        def plain(*arguments: object, **options: object) -> object:
            lock = self._of_call(arguments, options)
            return guard.call(lock, None, function, *arguments, **options)

        async def asynchronous(*arguments: object, **options: object) -> object:
            lock = self._of_call(arguments, options)
            return await guard.call(lock, None, function, *arguments, **options)

        wrapper = asynchronous if kind is Kind.COROUTINE else plain
        return cast(F, functools.wraps(function)(wrapper))

    def current(self) -> H:
        """The lease of the running call of a function that this object decorates."""
        return cast(H, current_lease(self))

    def _of_call(self: Self, arguments: tuple[object, ...], options: dict[str, object]) -> Self:
        names = self._names.of_call(arguments, options)
        return self if names is self._names else type(self)(self._engine, self._unnamed, names)

    def _with(self: Self, terms: Terms) -> Self:
        return type(self)(self._engine, terms)

    def _trying(self: Self) -> Self:
        return self._with(self._terms._replace(wait=0))

    def _cover(self, claim: Claim) -> Cover:
        return Cover(self._acquire(claim), self._terms)

    async def _cover_async(self, claim: Claim) -> Cover:
        return Cover(await self._acquire_async(claim), self._terms)

    def _acquire(self, claim: Claim, is_scoped: bool = True) -> H:
        try:
            job = self._acquiring(claim)
            Part.refuse_to_block_loop(self._terms)
            return self._granted(claim, job.run(), is_scoped)
        except BaseException:
            _abandon(claim)
            raise

    async def _acquire_async(self, claim: Claim, is_scoped: bool = True) -> H:
        try:
            return self._granted(claim, await self._acquiring(claim).run_async(), is_scoped)
        except BaseException as error:
            _abandon(claim)
            if isinstance(error, DeadlockError):
                detection = self._engine().link.settings.detect_deadlocks
                if detection is True and not isinstance(error, AcquireTimeoutError):
                    raise AwaitedDeadlockError(*error.args) from None
            raise

    def _acquiring(self, claim: Claim, makes_way: bool = True) -> Job[list[Hold]]:
        terms, engine = self._terms, self._engine()
        if makes_way:
            _returned.requesting(claim, terms, engine.link.settings.endpoints)
        if claim.waiter:
            terms = terms._replace(waiter=claim.waiter)
        job = Job(engine.loop, functools.partial(engine.acquire, terms), undo=give_back)
        claim.undo = job.abandon
        return job

    def _granted(self, claim: Claim, holds: list[Hold], is_scoped: bool = True) -> H:
        _returned.requested(claim)
        claim.holds = [hold.given_up for hold in holds]
        loop = holds[0].session.link.loop
        for hold in holds:
            hold.client = self._engine
            hold.keep = self._terms.keep
        lease = self._holding(holds)
        if is_scoped:
            lease._begin_scope("here")
        if not holds[0].is_received(unless_decided=not loop.closing.done):
            raise closed(loop.end_cause)
        return lease


class Lock(Acquirable[Lease]):
    """How to acquire a lock: with `with`, `async with`, `acquire` or as a decorator. Not reentrant.

    Threads and tasks may share one; each acquire competes for itself. The end of a block releases
    the lease, and raises LeaseLostError if it was lost and the block itself raised nothing.
    """

    _holding = Lease

    def once_per(
        self,
        period: JobPeriod | Callable[..., JobPeriod],
        *,
        max_attempts: int | None = None,
        stand_by: bool = False,
        retry_delay: float | timedelta | None = None,
        late_after: float | timedelta | None = None,
    ) -> PeriodLock:
        """This lock for a job that must succeed at most once in each period, on whichever host.

        For a decorator, `period` may be a function, which gets the arguments of each call. After
        `max_attempts` failures a period counts as done; 1 means at most once.

        With `stand_by`, the lock's `wait` also covers a service that is unavailable. After a
        failure, no host gets the period for `retry_delay` seconds. The service reports the job as
        late if it has not started, or is being retried, `late_after` seconds after it was due; by
        default, 300.
        """
        return PeriodLock(
            self,
            period,
            max_attempts,
            stand_by=stand_by,
            retry_delay=retry_delay,
            late_after=late_after,
        )


class LockGroup(Acquirable[LeaseGroup]):
    """As `Lock`, for several exclusive locks that are granted together or not at all."""

    _holding = LeaseGroup


def _abandon(claim: Claim) -> None:
    _returned.requested(claim)
    claim.abandon()


def _report_loss(leases: list[H], kind: type[BaseException] | None) -> None:
    for lease in leases:
        with EndOfBlock(failed=kind is not None):
            lease._refuse_if_lost()
