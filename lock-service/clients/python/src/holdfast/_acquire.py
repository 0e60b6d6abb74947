"""One acquire request in one session. However it ends, it leaves no unknown hold behind."""

import math
import time
from contextlib import suppress
from typing import NamedTuple

from ._connection import CREDENTIAL_ERRORS, Message
from ._cycles import Cycles, quoted
from ._errors import AcquireTimeoutError, HoldfastError
from ._holds import Grant, Hold, Keep, Pending, RunOutcome, grants_in
from ._link import Call, Moment, SessionEndedError, failure
from ._periods import instant_in, warn_of_mismatch
from ._scheduler import first
from ._session import Session
from ._threads import Outcome, log

WAIT_SECONDS_MAX = 24 * 60 * 60
NO_TOKEN = 2**63 - 1


class Terms(NamedTuple):
    """What to acquire. Times are in seconds, and may be infinite."""

    fields: Message
    """Those of an `acquire`, with `lock`, or of an `acquireAll`, with `locks`."""
    wait: float
    max_hold: float
    value: str | None = None
    keep: Keep = Keep()
    waiter: str | None = None
    release_on_return: bool | None = None
    stands_by: bool = False

    @property
    def locks(self) -> list[str]:
        return self.fields.get("locks") or [self.fields["lock"]]

    @property
    def names(self) -> str:
        return quoted(self.locks)

    @property
    def has_period(self) -> bool:
        return "period" in self.fields or "every" in self.fields or "cron" in self.fields

    @property
    def needs_outcome(self) -> bool:
        return bool(self.keep.seconds) or self.has_period

    def is_excluded_by(self, held: list["Terms"]) -> bool:
        """Whether the request must wait for as long as these are held."""
        others = [it.fields for it in held if not set(it.locks).isdisjoint(self.locks)]
        if "limit" in self.fields:
            permits = sum(it.get("permits", 0) for it in [self.fields, *others])
            return bool(permits > self.fields["limit"])
        return bool(others) and any(it.get("mode") != "shared" for it in [self.fields, *others])


class WaitUnnamedError(Exception):
    """The request holds nothing, and must be repeated without its waiter."""

    def __init__(self, seconds: float) -> None:
        self.until = time.monotonic() + seconds
        """When to name the waiter again."""


class SkippedError(AcquireTimeoutError):
    """The period was not granted. It reaches the application as a PeriodResult."""

    def __init__(self, skip: Message) -> None:
        super().__init__("skipped", skip["reason"])
        self.skip = skip


class Acquisition:
    def __init__(
        self, session: Session, terms: Terms, wait_end: float | None, cycles: Cycles
    ) -> None:
        """`wait_end` is a reading of the monotonic clock, or None to try once."""
        self._session = session
        self._terms = terms
        self._locks = terms.locks
        self._wait_end = wait_end
        self._number = session.open_number()
        self._sent = Moment.now()
        self._pending = Pending(self._locks, self._sent)
        self._pending.in_cycle = cycles.closed_by_another if terms.waiter else None
        self._cycles = cycles
        self._call = Call(self._request, number=self._number)
        self._call.on_reply = session.answered  # Neither a wait nor a retry holds the window.
        self._queued = False

    def _request(self) -> Message:
        self._sent = Moment.now()
        if self._pending.doubted.done:
            self._pending.doubted = Outcome()
        if self._wait_end is None:
            millis = 0
        else:
            left = self._wait_end - time.monotonic()
            millis = -1 if left > WAIT_SECONDS_MAX else max(1, math.ceil(left * 1000))
        op = "acquireAll" if "locks" in self._terms.fields else "acquire"
        fields = self._session.request(op, self._number, self._terms.fields)
        fields["waitMillis"] = millis
        if self._terms.waiter:
            fields["waiter"] = self._terms.waiter
        if self._terms.max_hold < math.inf:
            fields["holdMillis"] = math.ceil(self._terms.max_hold * 1000)
        return fields

    async def run(self, deadline: float) -> list[Hold] | None:
        """Returns None if the acquire must be repeated, because its grant or session has ended."""
        session = self._session
        session.holds.pending[self._number] = self._pending
        omitted = session.lost_omitted
        try:
            reply = await self._ask(deadline)
            holds = self._take(reply) if reply and session.is_alive() else None
            if holds and session.lost_omitted != omitted:
                session.audit()  # The comparison that followed those losses missed this grant.
            if reply and holds and reply.get("unconfirmed"):
                holds = holds if await self._confirm_start(holds[0], deadline) else None
            if holds and holds[0].period:
                warn_of_mismatch(self._terms.fields, holds[0].period)
            return holds
        except SessionEndedError:
            return None
        finally:
            del session.holds.pending[self._number]
            del self._call.build  # Otherwise only the garbage collector would free this object.
            if self._pending.outcome.done:
                for grant in grants_in(self._pending.outcome.value):
                    if grant not in session.holds.leases:
                        self._give_back(grant)
            if self._call.uncertain and not session.ended.done:
                withdrawal = session.link.loop.spawn(self._withdraw())
                session.holds.leftovers.add(self._terms.waiter, withdrawal)
                if self._terms.has_period:
                    session.period_withdrawals.add(withdrawal)
                    withdrawal.subscribe(lambda: session.period_withdrawals.discard(withdrawal))
            else:
                session.close_number(self._number)

    def _take(self, reply: Message) -> list[Hold] | None:
        session, grants = self._session, grants_in(reply)
        seconds = self._terms.max_hold
        if seconds < math.inf:
            # The service allows one TTL more than the maximum hold time. Half of it covers a grant
            # that is reported late (docs/http-api.md, "Maximum hold time").
            before = [self._pending.not_granted, *session.moments_before(reply.get("index", 0))]
            seconds -= max(0, max(before).age() - session.ttl / 2)
        held = reply.get("held", not reply.get("repeated"))
        if held and seconds > 0 and self._pending.lost.isdisjoint(grants):
            holds = [session.holds.add(grant, seconds, self._terms.waiter) for grant in grants]
            for hold in holds:
                hold.received = holds[0].received
            if self._terms.has_period:
                holds[0].period, holds[0].attempt = instant_in(reply, "period"), reply["attempt"]
            return holds
        for grant in grants:
            self._give_back(grant)
        return None

    async def _confirm_start(self, hold: Hold, deadline: float) -> bool:
        """Makes the attempt count. Until the service answers, any end gives the period back."""
        session = self._session
        start = {"op": "start", "session": session.id, **hold.grant.fields()}
        hold.outcome = "given-back"
        try:
            reply, _ = await session.call(Call(lambda: start, uncertain=True), deadline)
            if reply.get("error") not in (None, "not-holder"):
                raise failure(reply, False)
            if reply["ok"] and hold.remaining():
                hold.outcome = None
        finally:
            if hold.outcome:
                session.holds.give_back(hold.grant)
        return not hold.outcome

    def _give_back(self, grant: Grant) -> None:
        outcome: RunOutcome | None = "given-back" if self._terms.has_period else None
        self._session.holds.give_back(grant, None, outcome, self._terms.waiter)

    async def _ask(self, deadline: float) -> Message | None:
        reply = await self._wait(deadline)
        if self._call.uncertain and not grants_in(reply) and not _is_final(reply):
            reply = await self._settle(deadline) or reply
        self._call.uncertain = False
        if grants_in(reply):
            return reply
        if skip := _skip_in(reply):
            raise SkippedError(skip)
        if reply.get("error") == "request-too-old":
            return None  # The id of a request that waits or holds is never forgotten.
        if reply.get("error") == "deadlock" and self._terms.waiter:
            raise WaitUnnamedError(self._cycles.refused(reply))
        if "error" in reply:
            raise failure(reply, False)
        raise self._cycles.timeout()

    async def _wait(self, deadline: float) -> Message:
        """The last answer or event. It is `queued` if the time to wait ended first."""
        session, pending = self._session, self._pending
        while True:
            reply, connection = await session.call(self._call, deadline)
            if reply.get("result") != "queued":
                return reply
            self._queued = self._call.uncertain = True
            pending.not_granted = self._sent
            # The service's own end of a standby's wait says who has the lock.
            grace = session.link.settings.timeout / 20 if self._terms.has_period else 0
            until = self._wait_end + grace if self._wait_end else deadline
            await first(
                pending.outcome, pending.doubted, connection.closed, session.ended, until=until
            )
            if pending.outcome.done:
                return pending.outcome.value
            if time.monotonic() >= until:
                return reply

    async def _settle(self, deadline: float) -> Message | None:
        """Makes sure that no attempt waits or will run. Returns a grant or skip that one got."""
        session, number = self._session, self._number
        refusal = None
        if not self._queued:
            # An attempt may still be on its way. A request that changes nothing uses up its id.
            use_up = Call(
                lambda: session.request("release", number, Grant(self._locks[0], NO_TOKEN).fields())
            )
            use_up.uncertain = True
            reply, _ = await session.call(use_up, deadline)
            if reply.get("error") == "not-holder":
                return None
            if reply.get("error") in CREDENTIAL_ERRORS:
                refusal = reply  # It has not reached the log, so the id may still be unused.
        cancel = {"op": "cancelWait", "session": session.id, "requestId": number}
        reply, _ = await session.call(Call(lambda: cancel, uncertain=True), deadline)
        if reply["ok"]:
            if refusal and reply.get("outcome") == "ended":
                raise failure(refusal, True)
            return {"held": False} | reply if grants_in(reply) or _skip_in(reply) else None
        if reply["error"] != "request-too-old" and (
            self._queued or reply["error"] in CREDENTIAL_ERRORS or not reply.get("definite")
        ):
            raise failure(reply, True)
        return None  # The stored answer to the acquire; or its id is forgotten, so holds nothing.

    async def _withdraw(self) -> None:
        """The caller has gone: ends the wait, and gives back a grant."""
        report = log.warning
        with suppress(SessionEndedError):
            while True:
                try:
                    for grant in grants_in(await self._settle(math.inf) or {}):
                        self._give_back(grant)
                    break
                except HoldfastError as error:
                    self._session.answered(self._number)
                    report("the wait for %s is not withdrawn yet: %s", self._terms.names, error)
                    report = log.debug
                    await self._session.pause()
        self._session.close_number(self._number)


def _skip_in(reply: Message) -> Message | None:
    return reply if reply.get("result") == "skipped" else reply.get("skipped")


def _is_final(reply: Message) -> bool:
    """Whether a message that grants nothing speaks for all attempts."""
    return (
        reply.get("event") == "waitEnded"
        or reply.get("result") in ("busy", "skipped")
        or reply.get("error") == "request-too-old"
    )
