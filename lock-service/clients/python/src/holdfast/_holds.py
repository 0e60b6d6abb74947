"""The holds of one session, and the rule that makes them converge with the service's.

The client releases only what the service granted to one of its own requests: when the application
gives the lease back, when no lease was made of the grant, or when the maximum hold time is over.
Any other hold of the session is somebody else's. A release is repeated until the service reports
that the hold or the session is gone.
"""

import math
import time
from collections.abc import Callable
from contextlib import AbstractContextManager, suppress
from dataclasses import dataclass, field
from datetime import datetime
from functools import partial
from typing import Literal, NamedTuple, Protocol

from ._connection import Connection, Message
from ._errors import HoldfastError, LeaseLostError, LossReason, OutcomeUnknownError, UnrecordedError
from ._leftovers import Leftovers
from ._link import Call, Link, Moment, SessionEndedError, failure
from ._scheduler import Task, first
from ._scopes import Scope
from ._threads import Outcome, log

CLOCK_SECONDS_MAX = 1.0
"""Timers stop in a suspended machine, so the clock is read at least this often."""


RunOutcome = Literal["succeeded", "failed", "given-back"]


class Grant(NamedTuple):
    lock: str
    token: int

    def fields(self) -> Message:
        return {"lock": self.lock, "token": self.token}


class Keep(NamedTuple):
    """For how long a lock stays taken after its release."""

    seconds: float = 0
    after_failure: bool = False

    def parting(self, failed: bool) -> tuple[float, RunOutcome]:
        """What the release after such work says: the seconds, and the outcome of a period."""
        seconds = self.seconds if self.after_failure or not failed else 0
        return seconds, "failed" if failed else "succeeded"


def grants_in(message: Message) -> list[Grant]:
    """The grants that a response or an event reports."""
    if "grants" in message:
        return [Grant(it["lock"], it["token"]) for it in message["grants"]]
    return [Grant(message["lock"], message["token"])] if "token" in message else []


class HoldingSession(Protocol):
    """What holds and leases need of their session."""

    link: Link
    holds: "Holds"
    ended: Outcome[None]
    at_risk: bool
    loss: LossReason

    def remaining(self) -> float: ...

    def is_alive(self) -> bool: ...

    def numbered_call(self, op: str, fields: Message) -> AbstractContextManager[Call]: ...

    async def call(self, call: Call, deadline: float) -> tuple[Message, Connection]: ...

    async def pause(self) -> None: ...


@dataclass(eq=False)
class Hold:
    """The state of a lease. Other threads may call `remaining` and `loss`."""

    session: HoldingSession
    grant: Grant
    seconds_max: float
    waiter: str | None = None
    began: Moment = field(default_factory=Moment.now)
    keep: Keep = Keep()  # noqa: RUF009 - it is immutable
    released: bool = False
    kept_for: float = 0
    """The seconds for which the lock stays taken after the release."""
    period: datetime | None = None
    attempt: int = 0
    outcome: RunOutcome | None = None
    """What the release reports of the period."""
    received: Outcome[bool] = field(default_factory=Outcome)
    """Whether the application got the lease before the client was closed. A group shares it."""
    scopes: tuple[Scope, ...] = ()
    """The work that the client sees under the lease; none for a bare `acquire`."""
    is_stopped: bool = False
    """Whether a closing client has ended the lease, and holds the lock until its work ends."""
    release: Task[HoldfastError | None] | None = None
    given_up: Outcome[None] = field(default_factory=Outcome)
    """Set when no later acquire can overtake the start of its release on the client's loop."""
    gone: Outcome[None] = field(default_factory=Outcome)
    """Set when the release is confirmed, or the session has ended."""
    at_risk_callbacks: list[Callable[[], object]] = field(default_factory=list)
    ended: Outcome[LossReason | None] = field(default_factory=Outcome)
    """The reason that the application is given, or None after a release."""
    lost: LossReason | None = None
    """The first loss. After a leader's resignation or a stop, it may differ from `ended`."""
    release_loss: LossReason | None = None
    """A loss that the service has reported during the release."""
    client: object = None
    """Keeps the client from being collected, and so closed, while the lock is held."""

    def remaining(self) -> float:
        if self.released or self.ended.done or self.session.link.loop.closing.done:
            return 0.0
        return min(self.session.remaining(), self.allowed())

    def allowed(self) -> float:
        """Seconds until the end of the maximum hold time. Once 0, always 0."""
        if self.seconds_max == math.inf:
            return math.inf
        if (left := self.seconds_max - self.began.age()) > 0:
            return left
        self.seconds_max = -math.inf
        return 0.0

    def loss(self) -> LossReason | None:
        """By the clock, even if no timer has noticed yet."""
        if self.ended.done:
            return self.lost
        if not self.session.remaining():
            return self.session.loss
        return None if self.allowed() else "hold-expired"

    def end(self, reason: LossReason | None) -> None:
        self.lost = self.lost or reason
        self.ended.set(reason)

    def release_fields(self) -> Message:
        """A lost lease keeps nothing, and reports no outcome."""
        fields = self.grant.fields()
        if self.kept_for and not self.loss():
            fields["keepMillis"] = math.ceil(self.kept_for * 1000)
        if self.outcome and not self.loss():
            fields["outcome"] = self.outcome
        return fields

    def is_received(self, unless_decided: bool) -> bool:
        """The application and the closing client both ask, and the first decides. Any thread."""
        self.received.set(unless_decided)
        return self.received.value

    def has_work(self) -> bool:
        scopes = self.scopes  # Another thread may add one, and end these meanwhile.
        return any(it.is_open() for it in scopes) or scopes is not self.scopes

    def is_confirmed(self) -> bool:
        """Whether the service has accepted the release."""
        task = self.release
        return bool(task and task.done and not task.error and not task.result())

    def on_at_risk(self, callback: Callable[[], object]) -> None:
        self.at_risk_callbacks.append(callback)
        if self.session.at_risk and not self.ended.done:
            callback()


@dataclass
class Pending:
    """An acquire without a final answer. Events may overtake the answers that they belong to."""

    locks: list[str]
    not_granted: Moment
    """The latest moment at which it was certainly not granted."""
    outcome: Outcome[Message] = field(default_factory=Outcome)
    doubted: Outcome[None] = field(default_factory=Outcome)
    """Done if its event may have been lost, so that it must be sent again."""
    in_cycle: Callable[[], object] | None = None
    """Called if it may be part of a cycle that another request closes."""
    lost: set[Grant] = field(default_factory=set)

    def doubt(self) -> None:
        self.doubted.set(None)


class Holds:
    def __init__(self, session: HoldingSession) -> None:
        self._session = session
        self.leases: dict[Grant, Hold] = {}
        self.pending: dict[int, Pending] = {}
        self.leftovers = Leftovers()
        self._releasing: dict[Grant, Hold] = {}

    def add(self, grant: Grant, seconds_max: float, waiter: str | None) -> Hold:
        hold = self.leases[grant] = Hold(self._session, grant, seconds_max, waiter)
        if seconds_max < math.inf:
            self._watch_clock(grant)
        return hold

    def _watch_clock(self, grant: Grant) -> None:
        if hold := self.leases.get(grant):
            if left := hold.allowed():
                due = time.monotonic() + min(left, CLOCK_SECONDS_MAX)
                self._session.link.loop.call_at(due, partial(self._watch_clock, grant))
            else:
                self.give_back(grant, "hold-expired")

    def close(self) -> None:
        """Ends every lease. A lock stays held only for as long as work runs under it."""
        idle = []
        for grant, hold in list(self.leases.items()):
            if not hold.is_received(unless_decided=False):
                hold.outcome = "given-back" if hold.period else None
                self.give_back(grant, hold.loss())
            elif hold.released:
                self.give_back(grant, hold.loss())
            elif hold.has_work():
                hold.is_stopped, hold.lost = True, hold.loss()
                hold.ended.set(hold.lost or "closed")
            else:
                hold.end(hold.loss() or "closed")
                idle.append(grant)
        if any(it.is_stopped for it in self.leases.values()):  # Otherwise the session ends now.
            for grant in idle:
                self.give_back(grant)

    def unconfirmed_releases(self) -> list[Hold]:
        """Those that the end of the session must not overtake."""
        holds = self._releasing.values()
        return [it for it in holds if it.kept_for or it.period or it.outcome or it.is_stopped]

    def requested_releases(self) -> list[Task[HoldfastError | None]]:
        """Those in flight that the application has asked for."""
        return [it.release for it in self._releasing.values() if it.released and it.release]

    def end_all(self, reason: LossReason) -> None:
        while self.leases:
            _, hold = self.leases.popitem()
            hold.end(reason)
            hold.given_up.set(None)
            hold.gone.set(None)

    def lose(self, grant: Grant, reason: LossReason = "revoked") -> None:
        """A hold has ended, or may have. Keep-alives list a loss until it is released."""
        for pending in self.pending.values():
            if grant.lock in pending.locks:
                pending.lost.add(grant)
        self.give_back(grant, reason)
        if hold := self._releasing.get(grant):
            hold.release_loss = hold.release_loss or reason

    def compare(self, believed: list[Grant], held: list[Grant]) -> None:
        """`held` is the service's complete list, requested when the leases were `believed`."""
        for grant in set(believed).difference(held):
            if grant in self.leases:
                self.lose(grant)
        locks = {it.lock for it in held if it not in self.leases and it not in self._releasing}
        for pending in self.pending.values():
            if not locks.isdisjoint(pending.locks):
                pending.doubt()

    async def check_each(self, believed: list[Grant]) -> None:
        """For a session with too many holds for `attach` and too many losses for `keepAlive`."""
        with suppress(SessionEndedError):
            for grant in believed:
                if grant not in self.leases:
                    continue
                current = await self._is_current(grant)
                if current is None and grant in self.leases:
                    # The hold may stand, and its work may run: only the application releases it.
                    self.leases[grant].end("revoked")
                elif current is False:
                    self.lose(grant)

    async def _is_current(self, grant: Grant) -> bool | None:
        """None if the service will not say, for instance without the `read` permission."""
        while True:
            try:
                check = Call(partial(dict, op="check", **grant.fields()))
                reply, _ = await self._session.call(check, math.inf)
                return bool(reply.get("current")) if reply["ok"] else None
            except HoldfastError:
                await self._session.pause()

    def give_back(
        self,
        grant: Grant,
        reason: LossReason | None = None,
        outcome: RunOutcome | None = None,
        waiter: str | None = None,
    ) -> None:
        """Ends the lease, and releases in the background.

        `outcome` and `waiter` are for a grant without a lease.
        """
        hold = self.leases.pop(grant, None)
        hold = hold or Hold(self._session, grant, math.inf, waiter, outcome=outcome)
        hold.given_up.set(None)
        hold.end(reason)
        if grant not in self._releasing and not self._session.ended.done:
            self._releasing[grant] = hold
            hold.release = self._session.link.loop.spawn(self._release(hold))
            self.leftovers.add(hold.waiter, hold.release)

    async def succeed(self, hold: Hold) -> None:
        """Waits until the success is recorded, or the hold or its session is lost."""
        if self._session.is_alive() and hold.grant in self.leases:
            self.give_back(hold.grant, hold.loss())
        if reason := hold.loss():
            raise LeaseLostError(hold.grant.lock, reason)
        assert hold.release
        await first(hold.release)
        if error := hold.release.result():
            raise error

    async def release(self, holds: list[Hold]) -> None:
        """Gives leases back and waits for the confirmations. Reports a loss before all else."""
        link = self._session.link
        deadline = time.monotonic() + link.settings.timeout
        self._session.is_alive()
        releases = {}
        for hold in holds:
            if hold.grant in self.leases:
                self.give_back(hold.grant, hold.loss())
                if hold.release and not hold.loss():
                    releases[hold.grant] = hold.release
        for releasing in releases.values():
            with link.connections.needed(deadline):
                await first(releasing, until=deadline)
        for hold in holds:
            is_unconfirmed = hold.grant in releases and not hold.gone.done
            if reason := hold.loss() or (hold.release_loss if is_unconfirmed else None):
                raise LeaseLostError(hold.grant.lock, reason)
        error = None
        for releasing in releases.values():
            found = releasing.result() if releasing.done else link.timed_out(True)
            if isinstance(found, LeaseLostError):
                raise found
            error = error or found
        if error:
            raise error

    async def _release(self, hold: Hold) -> HoldfastError | None:
        try:
            error = await self._release_until_gone(hold)
        finally:
            del self._releasing[hold.grant]
            hold.gone.set(None)
        if error and hold.release_loss:
            error = LeaseLostError(hold.grant.lock, hold.release_loss)
        if error and hold.outcome == "succeeded":
            if not isinstance(error, LeaseLostError):
                error = UnrecordedError(hold.grant.lock, error)
            log.warning("a job has ended without a confirmed success: %s", error)
        return error

    async def _release_until_gone(self, hold: Hold) -> HoldfastError | None:
        """A refusal may be stored under its request id. The token makes a new id safe."""
        session = self._session
        uncertain = False
        report = log.warning
        grant, fields = hold.grant, hold.release_fields()
        keep_end = time.monotonic() + fields.get("keepMillis", 0) / 1000
        while True:
            with session.numbered_call("release", fields) as call:
                call.advisory = {"maxHold": True} if hold.lost == "hold-expired" else None
                try:
                    reply, _ = await session.call(call, math.inf)
                    if reply["ok"]:
                        return None
                    if reply["error"] == "not-holder" and uncertain:
                        return failure(reply, True)
                    if reply["error"] == "not-holder":
                        return LeaseLostError(grant.lock, "revoked")
                    why = reply["message"]
                except SessionEndedError:
                    if uncertain or call.uncertain or session.loss != "session-ended":
                        return OutcomeUnknownError("the session ended during the release")
                    return LeaseLostError(grant.lock, session.loss)
                except HoldfastError as error:
                    why = str(error)
                uncertain |= call.uncertain
            report("the release of %r failed and is retried: %s", grant.lock, why)
            report = log.debug
            await session.pause()
            if time.monotonic() >= keep_end:  # The refusals have kept the lock for long enough.
                fields.pop("keepMillis", None)

    async def publish(self, hold: Hold, value: str) -> None:
        if reason := hold.loss():
            raise LeaseLostError(hold.grant.lock, reason)
        session = self._session
        deadline = time.monotonic() + session.link.settings.timeout
        with session.numbered_call("publish", hold.grant.fields() | {"value": value}) as call:
            try:
                reply, _ = await session.call(call, deadline)
            except SessionEndedError:
                raise LeaseLostError(hold.grant.lock, session.loss) from None
        if reply.get("error") == "not-holder" and not hold.released:
            self.lose(hold.grant)
            raise LeaseLostError(hold.grant.lock, hold.loss() or "revoked")
        if not reply["ok"]:
            raise failure(reply, call.uncertain)
