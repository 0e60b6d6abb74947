"""A lock that is granted until its period has succeeded."""

import functools
import logging
import math
from collections.abc import Awaitable, Callable, Coroutine
from datetime import timedelta
from typing import TYPE_CHECKING, Any, ParamSpec, TypeVar, cast, overload

from . import _arguments
from ._acquire import SkippedError
from ._connection import Message
from ._cover import Cover
from ._errors import AcquireTimeoutError
from ._guard import Guard, current_lease
from ._lease import Lease
from ._periods import JobPeriod, PeriodResult, skipped, warn_of_mismatch
from ._shutdown import Cancellations
from ._threads import log
from ._turn import Turn, guard_of
from ._waiter import Claim
from ._wrappers import Kind, kind_of, layers

if TYPE_CHECKING:
    from ._lock import Lock

P = ParamSpec("P")
T = TypeVar("T")


class PeriodLock:
    """Runs a job so that at most one success is recorded for each period. From `Lock.once_per`.

    `run`, `acquire` and a decorated function stand by for the `wait` of the lock. Each call names
    its period when it begins. Safe for all threads and tasks.
    """

    def __init__(
        self,
        lock: "Lock",
        period: JobPeriod | Callable[..., JobPeriod],
        max_attempts: int | None,
        *,
        stand_by: bool = False,
        retry_delay: float | timedelta | None = None,
        late_after: float | timedelta | None = None,
    ) -> None:
        terms = lock._unnamed
        if terms.fields.get("mode") != "exclusive":
            raise ValueError("once_per needs an exclusive lock from client.lock")
        if terms.keep.seconds:
            raise ValueError("once_per replaces keep_for; remove that")
        self._lock = lock
        self._period = period if callable(period) else _checked(period)
        if not isinstance(stand_by, bool):
            raise TypeError(f"stand_by must be a bool, not {stand_by!r}; the lock has the `wait`")
        self._stands_by = stand_by
        self._options: Message = {"confirmsStart": True, "confirmsEveryStart": True}
        if max_attempts is not None:
            most = _arguments.PERMITS_MAX
            self._options["maxAttempts"] = _arguments.count("max_attempts", max_attempts, most)
        if retry_delay is not None and (
            delay := _millis("retry_delay", retry_delay, 0, _arguments.KEEP_SECONDS_MAX)
        ):
            self._options["retryDelayMillis"] = delay
        if late_after is not None:
            self._options["lateAfterMillis"] = _millis(
                "late_after", late_after, 0.001, _arguments.HOLD_SECONDS_MAX
            )

    def run(self, work: Callable[[Lease], T]) -> PeriodResult[T]:
        """Calls `work` if the period is granted, under the rules of a `Lock`'s decorator.

        Records a success if it returns, and a failure if it raises or the client was closed. It may
        call `Lease.succeed` or `Lease.give_back` instead. Raises LeaseLostError if the success is
        not recorded, and OutcomeUnknownError if it may be unrecorded.
        """
        return self._run(self._request(), work)

    def run_if_free(self, work: Callable[[Lease], T]) -> PeriodResult[T]:
        """As `run`, without standing by."""
        return self._run(self._request()._trying(), work)

    async def run_async(self, work: Callable[[Lease], Awaitable[T]]) -> PeriodResult[T]:
        """As `run`. A cancellation withdraws the wait, or is a failure of the work."""
        return await self._run_async(self._request(), work)

    async def run_if_free_async(self, work: Callable[[Lease], Awaitable[T]]) -> PeriodResult[T]:
        """As `run_async`, without standing by."""
        return await self._run_async(self._request()._trying(), work)

    def acquire(self) -> PeriodResult[None]:
        """Asks for the period. End a granted lease with `succeed` or `give_back`, or by `with`."""
        request, claim = self._request(), Claim(None)
        try:
            return _granted(request._acquire(claim, is_scoped=False), None)
        except AcquireTimeoutError as refusal:
            return _skip(request, refusal, logging.DEBUG)
        except BaseException:
            claim.abandon()
            raise

    async def acquire_async(self) -> PeriodResult[None]:
        """As `acquire`. A cancellation withdraws the wait."""
        request, claim = self._request(), Claim(None)
        try:
            return _granted(await request._acquire_async(claim, is_scoped=False), None)
        except AcquireTimeoutError as refusal:
            return _skip(request, refusal, logging.DEBUG)
        except BaseException:
            claim.abandon()
            raise

    @overload
    def __call__(  # type: ignore[overload-overlap]  # A coroutine is a result, too.
        self, function: Callable[P, Coroutine[Any, Any, T]]
    ) -> Callable[P, Coroutine[Any, Any, PeriodResult[T]]]: ...

    @overload
    def __call__(self, function: Callable[P, T]) -> Callable[P, PeriodResult[T]]: ...

    def __call__(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """Decorates a plain or `async` function: a call is a `run`, and returns its result."""
        is_async = kind_of(function) is Kind.COROUTINE
        if kind_of(function) is Kind.PLAIN and Kind.COROUTINE in map(kind_of, layers(function)):
            # The wrapper may run the coroutine or return it, so a call may be awaited or not.
            raise TypeError(
                "a job cannot decorate a plain wrapper of an `async def` function; put the job's"
                " decorator directly above `async def`"
            )
        guard = self._guard(function, awaits_result=is_async)
        self._lock._names.refuse_templates(function)

        def plain(*arguments: object, **options: object) -> PeriodResult[object]:
            request = self._request_of_call(arguments, options)
            turn = Turn(request, request._terms.names)
            value = turn.take(lambda _: turn.call(guard, function, *arguments, **options))
            return _result(request, turn, value)

        async def asynchronous(*arguments: object, **options: object) -> PeriodResult[object]:
            request = self._request_of_call(arguments, options)
            turn = Turn(request, request._terms.names)
            value = await turn.take_async(
                lambda _: _finish(turn, guard, function, *arguments, **options)
            )
            return _result(request, turn, value)

        return functools.wraps(function)(asynchronous if is_async else plain)

    def current(self) -> Lease:
        """The lease of the running call of a function that this object decorates."""
        return cast(Lease, current_lease(self))

    def _guard(self, work: Callable[..., object], awaits_result: bool) -> Guard:
        """A release on return would record the success of work that may still fail."""
        terms = self._lock._unnamed._replace(release_on_return=False)
        return guard_of(self, terms, work, awaits_result)

    def _run(self, request: "Lock", work: Callable[[Lease], T]) -> PeriodResult[T]:
        guard = self._guard(work, awaits_result=False)
        turn = Turn(request, request._terms.names)
        value = turn.take(lambda lease: turn.call(guard, work, lease))
        return _result(request, turn, value)

    async def _run_async(
        self, request: "Lock", work: Callable[[Lease], Awaitable[T]]
    ) -> PeriodResult[T]:
        guard = self._guard(work, awaits_result=True)
        turn = Turn(request, request._terms.names)
        value = await turn.take_async(lambda lease: _finish(turn, guard, work, lease))
        return _result(request, turn, value)

    def _request(self) -> "Lock":
        if callable(self._period):
            raise TypeError("a period that is a function of a call's arguments needs the decorator")
        return self._for_period(self._lock, self._period)

    def _request_of_call(self, arguments: tuple[object, ...], options: dict[str, object]) -> "Lock":
        period = self._period(*arguments, **options) if callable(self._period) else self._period
        return self._for_period(self._lock._of_call(arguments, options), _checked(period))

    def _for_period(self, lock: "Lock", period: JobPeriod) -> "Lock":
        fields = lock._terms.fields | period._of_call() | self._options
        return lock._with(lock._terms._replace(fields=fields, stands_by=self._stands_by))


def _millis(name: str, length: float | timedelta, least: float, most: float) -> int:
    seconds = length.total_seconds() if isinstance(length, timedelta) else length
    return math.ceil(_arguments.seconds(name, seconds, least, most) * 1000)


async def _finish(turn: Turn, guard: Guard, /, *call: Any, **options: object) -> object:
    """Work that catches a cancellation from outside, and returns, has failed all the same."""
    with Cancellations() as cancellations:
        value = await turn.call(guard, *call, **options)
    cover = cast(Cover, turn.cover)
    if cancellations.came_from_outside() and cover.lease.is_valid():
        cover.function_failed = True
        log.warning(
            "the work of %s has returned after a cancellation, which records a failure; if it"
            " finishes regardless, it must call succeed_async()",
            cover.terms.names,
        )
    elif cancellations.may_hide_signal() and cover.lease.is_valid():
        log.warning("%s succeeds; if a signal stopped its work, that must raise", cover.terms.names)
    return value


def _checked(period: object) -> JobPeriod:
    if not isinstance(period, JobPeriod):
        raise TypeError(
            f'period must be a JobPeriod, such as JobPeriod.every("1h"), not {period!r}'
        )
    return period


def _result(request: "Lock", turn: Turn, value: Any) -> PeriodResult[Any]:
    if turn.cover:
        return _granted(cast(Lease, turn.cover.lease), value)
    return _skip(request, turn.refusal, logging.INFO)


def _granted(lease: Lease, value: T) -> PeriodResult[T]:
    return PeriodResult(lease.lock, "granted", lease.period, None, value, lease)


def _skip(request: "Lock", refusal: AcquireTimeoutError | None, level: int) -> PeriodResult[T]:
    fields = request._terms.fields
    unanswered = {"reason": "running", "period": fields.get("period")}
    skip = refusal.skip if isinstance(refusal, SkippedError) else unanswered
    result: PeriodResult[T] = skipped(fields["lock"], skip)
    warn_of_mismatch(fields, result.period)
    if result.status == "superseded":
        log.warning("%s; the job started very late, or a clock is wrong", result)
    else:
        log.log(level, "the work was skipped: %s", result)
    return result
