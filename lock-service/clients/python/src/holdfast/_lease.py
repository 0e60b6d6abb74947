"""What the application holds."""

import math
import os
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime
from functools import partial
from typing import TypeVar

from . import _arguments
from ._errors import (
    ClientClosedError,
    LeaseLostError,
    LossReason,
    OutcomeUnknownError,
    UnrecordedError,
)
from ._holds import Hold, RunOutcome
from ._loop import Job
from ._scopes import Scope, Site
from ._shutdown import is_interruption
from ._threads import Callback, Outcome, Process, closed, log, wait, wait_async

Self = TypeVar("Self", bound="Holding")


class Holding:
    """What a lease and a group of leases have in common.

    As a context manager it releases at the end of the block, like the `Lock` that it came from.
    """

    def __init__(self, holds: list[Hold]) -> None:
        self._holds = holds
        self._session = holds[0].session
        self._loop = self._session.link.loop
        self._keep = holds[0].keep

    def is_valid(self) -> bool:
        """Whether the lock is certainly held now, by the clock. Once false, always false."""
        return self.remaining() > 0

    def remaining(self) -> float:
        """Seconds for which the lease is certain without a further keep-alive; 0 after its end."""
        return 0.0 if self._is_inherited() else min(map(Hold.remaining, self._holds))

    def on_at_risk(self, callback: Callable[[], object]) -> None:
        """Calls back whenever two thirds of the TTL pass without a renewal.

        A function runs on a new thread, a coroutine function on the caller's event loop.
        """
        _arguments.callback("callback", callback)
        if self.is_valid():
            self._loop.post(partial(self._holds[0].on_at_risk, Callback(callback)))

    def on_lost(self, callback: Callable[[LossReason], object]) -> None:
        """Calls back once, like `on_at_risk`, when the lease is lost; at once if it already is."""
        _arguments.callback("callback", callback)
        notify = Callback(callback)
        loss: Outcome[LossReason] = Outcome()
        loss.subscribe(lambda: notify(loss.value))

        def ended(hold: Hold) -> None:
            if reason := hold.ended.value:
                loss.set(reason)

        if self._is_inherited():
            loss.set("forked")
        else:
            for hold in self._holds:
                hold.ended.subscribe(partial(ended, hold))

    def wait_ended(self, timeout: float | None = None) -> bool:
        """Waits until the lease is lost or released. False if it is still valid at the timeout."""
        if not self._is_inherited():
            wait(*self._ends(), timeout=math.inf if timeout is None else timeout)
        return not self.is_valid()

    async def wait_ended_async(self, timeout: float | None = None) -> bool:
        """As `wait_ended`."""
        if not self._is_inherited():
            await wait_async(*self._ends(), timeout=math.inf if timeout is None else timeout)
        return not self.is_valid()

    def release(self, *, keep_for: float | None = None) -> None:
        """Gives the lock back and waits for the confirmation. A second call does nothing.

        The lock stays taken for `keep_for` more seconds; by default, for those of its `Lock`. For a
        period it records a failure; see `Lease.succeed`.

        Raises LeaseLostError if the lease was lost before, and OutcomeUnknownError if there is no
        confirmation in time; the client then keeps trying.
        """
        self._end(keep_for, "failed")

    async def release_async(self, *, keep_for: float | None = None) -> None:
        """As `release`. A cancellation does not stop the release."""
        await self._end_async(keep_for, "failed")

    def __enter__(self: Self) -> Self:
        try:
            self._begin_scope("here")
            if self._is_stopped():  # The closing client may have missed the scope.
                self._give_back(0, "given-back")
                raise LeaseLostError(self._holds[0].grant.lock, "closed")
            return self
        except BaseException:
            self._abandon((0, "given-back"))
            raise

    def __exit__(self, kind: type[BaseException] | None, *details: object) -> None:
        try:
            with EndOfBlock(failed=kind is not None):
                self._finish(*self._keep.parting(self._is_failure(kind, *details)))
        except BaseException:
            self._abandon()
            raise

    async def __aenter__(self: Self) -> Self:
        return self.__enter__()

    async def __aexit__(self, kind: type[BaseException] | None, *details: object) -> None:
        try:
            with EndOfBlock(failed=kind is not None):
                await self._finish_async(*self._keep.parting(self._is_failure(kind, *details)))
        except BaseException:
            self._abandon()
            raise

    def _is_failure(
        self, kind: type[BaseException] | None, error: object = None, *_: object
    ) -> bool:
        """Takes the arguments of `__exit__`.

        Neither `sys.exit(0)` nor closing a generator fails, unless it interrupts a period's work.
        """
        if self._holds[0].period and is_interruption(error):
            return True
        if isinstance(error, SystemExit):
            return error.code not in (None, 0)
        return kind not in (None, GeneratorExit)

    def _begin_scope(self, site: Site) -> Scope:
        scope = Scope([hold.given_up for hold in self._holds], site)
        with Process.guard:
            for hold in self._holds:
                hold.scopes = (*filter(Scope.is_open, hold.scopes), scope)
        return scope

    def _is_stopped(self) -> bool:
        """Whether the client was closed before the release."""
        return self._loop.closing.done and not all(hold.released for hold in self._holds)

    def _finish(self, keep_for: float, outcome: RunOutcome) -> None:
        """As `_end`, at the end of work that the client has seen."""
        with self._finishing(keep_for, outcome) as parting:
            self._end(*parting)

    async def _finish_async(self, keep_for: float, outcome: RunOutcome) -> None:
        with self._finishing(keep_for, outcome) as parting:
            await self._end_async(*parting)

    @contextmanager
    def _finishing(
        self, keep_for: float, outcome: RunOutcome
    ) -> Iterator[tuple[float, RunOutcome]]:
        """Work that returns after a close may have stopped early, so it has failed."""
        if not self._is_stopped():
            yield keep_for, outcome
            return
        with suppress(OutcomeUnknownError):
            yield max(self._holds[0].kept_for, self._keep.parting(failed=True)[0]), "failed"
        raise LeaseLostError(self._holds[0].grant.lock, "closed")

    def _end(self, keep_for: float | None, outcome: RunOutcome) -> None:
        seconds = self._keep.seconds if keep_for is None else _arguments.keep_for(keep_for)
        try:
            with self._releasing(seconds, outcome) as job:
                job.run()
        except BaseException:
            self._abandon((seconds, outcome))
            raise

    async def _end_async(self, keep_for: float | None, outcome: RunOutcome) -> None:
        seconds = self._keep.seconds if keep_for is None else _arguments.keep_for(keep_for)
        try:
            with self._releasing(seconds, outcome) as job:
                await job.run_async()
        except BaseException:
            self._abandon((seconds, outcome))
            raise

    def _abandon(self, parting: tuple[float, RunOutcome] | None = None) -> None:
        """Releases what an interrupt has left held, by default as after a failure. Repeatable."""
        holds = [it for it in self._holds if it.grant in self._session.holds.leases]
        if holds and not self._is_inherited():
            self._mark_released(*(parting or self._keep.parting(failed=True)))
            self._loop.post(partial(give_back, holds))
            self._mark_given_up()

    def _ends(self) -> list[Outcome[LossReason | None]]:
        return [hold.ended for hold in self._holds]

    def _is_inherited(self) -> bool:
        return os.getpid() != self._loop.pid

    def _refuse_if_inherited(self) -> None:
        if self._is_inherited():
            raise LeaseLostError(self._holds[0].grant.lock, "forked")

    def _refuse_if_lost(self) -> None:
        self._refuse_if_inherited()
        for hold in self._holds:
            if reason := hold.loss():
                raise LeaseLostError(hold.grant.lock, reason)

    def _resign(self) -> None:
        """Ends the lease for its user. The lock stays taken until `release`."""
        for hold in self._holds:
            hold.end(hold.loss())

    def _give_back(self, keep_for: float, outcome: RunOutcome) -> None:
        """As `release`, without waiting for the confirmation."""
        self._refuse_if_inherited()
        holds = [hold for hold in self._holds if not hold.released]
        self._mark_released(keep_for, outcome)
        self._loop.post(partial(give_back, holds))
        self._mark_given_up()
        self._refuse_if_lost()

    def _set_keep(self, keep_for: float) -> None:
        for hold in self._holds:
            if not hold.released:
                hold.kept_for = keep_for

    def _mark_released(self, keep_for: float, outcome: RunOutcome) -> None:
        self._set_keep(keep_for)
        for hold in self._holds:
            if hold.period and not hold.released:
                hold.outcome = outcome
            elif (hold.outcome, outcome) == ("failed", "succeeded"):
                log.warning(
                    "the work of %r has released its own lease, which records a failure, so the"
                    " job may run again; return without release(), or call succeed()",
                    hold.grant.lock,
                )
            hold.released = True

    def _mark_given_up(self) -> None:
        """After the release was posted. Its caller may not have waited for the loop to begin it."""
        for hold in self._holds:
            hold.given_up.set(None)

    @contextmanager
    def _releasing(self, seconds: float, outcome: RunOutcome) -> Iterator[Job[None]]:
        self._refuse_if_inherited()
        holds = self._holds
        repeated = all(hold.released for hold in holds)
        self._mark_released(seconds, outcome)
        succeeds = outcome == holds[0].outcome == "succeeded"
        try:
            if succeeds:
                yield Job(self._loop, partial(self._session.holds.succeed, holds[0]), lasting=True)
            else:
                yield Job(self._loop, partial(self._session.holds.release, holds), lasting=True)
        except ClientClosedError as error:
            for hold in holds:
                if reason := hold.loss() if hold.ended.done else "closed":
                    raise LeaseLostError(hold.grant.lock, reason) from None
            if succeeds and not holds[0].is_confirmed():
                raise UnrecordedError(holds[0].grant.lock, error) from None
            if not repeated and not all(hold.is_confirmed() for hold in holds):
                raise OutcomeUnknownError(f"{error} during the release") from None
        except OutcomeUnknownError:
            self._refuse_if_lost()
            raise
        finally:
            self._mark_given_up()


class Lease(Holding):
    """One hold of a lock. Safe for all threads. In a forked child it is lost."""

    def __repr__(self) -> str:
        return f"<Lease of {self.lock!r}, token {self.token}, {self.remaining():.3f} s remaining>"

    def __del__(self) -> None:
        # The work may go on without the object, so a release would be unsafe.
        if not hasattr(self, "_keep") or self._holds[0].given_up.done:  # See `Claim.abandon`.
            return
        if not self._holds[0].released and self._loop.is_usable() and self.is_valid():
            message = f"the lease of {self.lock!r} was dropped without a release, and stays held"
            log.warning("%s", message)
            warnings.warn(message, ResourceWarning, stacklevel=1, source=self)

    @property
    def lock(self) -> str:
        """The name of the lock."""
        return self._holds[0].grant.lock

    @property
    def token(self) -> int:
        """The fencing token: larger than that of every earlier grant of the lock."""
        return self._holds[0].grant.token

    @property
    def period(self) -> datetime | None:
        """When the granted period begins, in UTC; None for a lock without `once_per`."""
        return self._holds[0].period

    @property
    def attempt(self) -> int:
        """The attempt at the period, from 1; 0 without a period."""
        return self._holds[0].attempt

    def succeed(self) -> None:
        """Releases the lock and records that its period is done.

        It retries until the service answers or the session is lost. Raises LeaseLostError if the
        success is not recorded, and OutcomeUnknownError if it may be unrecorded.
        """
        self._end(0, self._reportable("succeeded"))

    async def succeed_async(self) -> None:
        """As `succeed`. A cancellation does not stop the release."""
        await self._end_async(0, self._reportable("succeeded"))

    def give_back(self) -> None:
        """As `release`, for a period of which no work was done. The attempt does not count."""
        self._end(0, self._reportable("given-back"))

    async def give_back_async(self) -> None:
        """As `give_back`."""
        await self._end_async(0, self._reportable("given-back"))

    def _reportable(self, outcome: RunOutcome) -> RunOutcome:
        hold = self._holds[0]
        if not hold.period:
            raise RuntimeError(f"the lease of {self.lock!r} has no period; use release()")
        if hold.released and hold.outcome != outcome:
            raise RuntimeError(f"{self.lock!r} has already been released as {hold.outcome}")
        return outcome

    def publish(self, value: str) -> None:
        """Sets the value that readers of an exclusive lock see, until the hold ends."""
        self._publishing(value).run()

    async def publish_async(self, value: str) -> None:
        """As `publish`."""
        await self._publishing(value).run_async()

    def _publishing(self, value: str) -> Job[None]:
        _arguments.text("value", value, _arguments.VALUE_BYTES_MAX, 0)
        self._refuse_if_inherited()
        return Job(self._loop, partial(self._session.holds.publish, self._holds[0], value))


class LeaseGroup(Holding):
    """The leases of locks that were granted together. `group[name]` is the lease of one.

    It is valid while all of them are. After a loss, the others stay held until `release`.
    """

    def __init__(self, holds: list[Hold]) -> None:
        super().__init__(holds)
        self._leases = {hold.grant.lock: Lease([hold]) for hold in holds}

    def __repr__(self) -> str:
        return f"<LeaseGroup of {list(self._leases)}, {self.remaining():.3f} s remaining>"

    def __getitem__(self, name: str) -> Lease:
        return self._leases[name]

    def __iter__(self) -> Iterator[Lease]:
        return iter(self._leases.values())


def give_back(holds: list[Hold]) -> None:
    """On the client's loop."""
    for hold in holds:
        if hold.period and not hold.released:  # The application never had the lease.
            hold.outcome = "given-back"
        if hold.grant in hold.session.holds.leases:
            hold.session.holds.give_back(hold.grant, hold.loss())


class EndOfBlock:
    """Around the release after work, which has `failed` or not: decides what the caller learns."""

    def __init__(self, failed: bool) -> None:
        self._failed = failed

    def __enter__(self) -> None:
        pass

    def __exit__(self, _: object, error: BaseException | None, __: object) -> bool | None:
        if error is None:
            return None
        if isinstance(error, LeaseLostError | UnrecordedError):
            if not self._failed:
                if isinstance(ending := closed(str(error)), SystemExit):
                    raise ending from None
                return None
            if not Process.exiting:
                log.warning("%s", error)
            return True
        if isinstance(error, OutcomeUnknownError):
            log.warning("a release is not confirmed: %s", error)  # The work itself was protected.
            return True
        return None
