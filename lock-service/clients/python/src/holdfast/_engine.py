"""The state of a client in one process: its loop, its link and its current session."""

import copy
import math
import socket
import time
import uuid
from collections.abc import Coroutine
from typing import Any

from ._acquire import Acquisition, SkippedError, Terms, WaitUnnamedError
from ._closing import close_session
from ._connection import Connection, Message
from ._connections import Settings
from ._cycles import Cycles
from ._errors import (
    AcquireTimeoutError,
    HoldfastError,
    LeaseLostError,
    OutcomeUnknownError,
    RefusedError,
    UnavailableError,
)
from ._holds import Hold
from ._link import Call, Link, Moment, failure
from ._loop import Job, Loop
from ._scheduler import Task, first
from ._scopes import Scope
from ._session import AT_RISK_AFTER, Session
from ._standby import Retries, Standbys
from ._threads import Process, log, wait_async


class Engine:
    def __init__(self, settings: Settings) -> None:
        self.loop = Loop()
        self.link = Link(self.loop, settings, self._event)
        self._settings = settings
        self._session: Session | None = None
        self._opening: Task[HoldfastError | None] | None = None
        self._opens_again = False
        self._standbys = Standbys(self.loop)
        self._on_session_lost = settings.on_session_lost and settings.on_session_lost.adopted()
        self._winding_down: Task[None] | None = None
        self.loop.start(self)

    def acquire(self, terms: Terms) -> Coroutine[Any, Any, list[Hold]]:
        if terms.stands_by:
            return self._standbys.unless_stopped(lambda: self._acquire(terms))
        return self._acquire(terms)

    async def _acquire(self, terms: Terms) -> list[Hold]:
        start, timeout, wait = time.monotonic(), self._settings.timeout, terms.wait
        # The service gets time to answer after the wait; a try gives it time to elect a leader.
        deadline = start + max(wait + timeout / 10, timeout / 3)
        cycles = Cycles(self._settings.detect_deadlocks, terms.locks, wait)
        retries = Retries(terms, start + wait, self.link.connections)
        holds = None
        granted_before = False
        asked, unnamed_until = terms, math.inf
        while holds is None:
            try:
                with self.link.connections.needed(deadline):
                    session = await self._live_session(deadline, terms.stands_by)
                    sent = asked
                    if session.holds.leftovers.has(asked.waiter):
                        sent = await self._after_leftovers(session, asked, start + wait)
                        if not session.is_alive():
                            continue
                    wait_end = min(start + wait, unnamed_until) if wait else None
                    holds = await Acquisition(session, sent, wait_end, cycles).run(deadline)
            except WaitUnnamedError as unnamed:
                asked, unnamed_until = terms._replace(waiter=None), unnamed.until
                continue
            except AcquireTimeoutError as error:
                is_final = isinstance(error, SkippedError) and error.skip["reason"] != "running"
                if is_final or unnamed_until == math.inf:
                    raise
                asked, unnamed_until = terms, math.inf
                continue
            except HoldfastError as error:
                if await retries.pause_after(error):
                    granted_before |= isinstance(error, OutcomeUnknownError)
                    continue
                if granted_before and isinstance(error, UnavailableError):
                    raise self.link.timed_out(True) from None
                raise
            granted_before = True  # perhaps: in a session that has ended since
        if terms.value is not None:
            await self._proclaim(holds[0], terms.value)
        return holds

    async def _after_leftovers(self, session: Session, terms: Terms, wait_end: float) -> Terms:
        """Waits briefly for the leftovers of the waiter. The terms lose it if some remain."""
        now = time.monotonic()
        until = now + min((wait_end - now) / 10, self._settings.timeout / 3)
        is_settled = await session.holds.leftovers.settled(terms.waiter, until)
        return terms if is_settled else terms._replace(waiter=None)

    async def _proclaim(self, hold: Hold, value: str) -> None:
        try:
            await hold.session.holds.publish(hold, value)
        except BaseException as error:
            hold.session.holds.give_back(hold.grant)
            if isinstance(error, HoldfastError) and not isinstance(error, LeaseLostError):
                raise OutcomeUnknownError(
                    f"elected, but resigned: cannot publish: {error}"
                ) from None
            raise

    async def _live_session(self, deadline: float, stands_by: bool) -> Session:
        deadline = min(deadline, time.monotonic() + self._settings.timeout)
        while self._session is None or not self._session.is_alive():
            if self._opening is None or self._opening.done:
                self._opening = self.loop.spawn(self._open_session())
            opening = self._opening
            distrust = [self.link.connections.distrust] if stands_by else []
            await first(opening, *distrust, until=deadline)
            if distrust and distrust[0].done:
                raise RefusedError("unauthorized", distrust[0].value)
            if not opening.done:
                raise self.link.timed_out(False)
            error = opening.result()
            if error and not (isinstance(error, UnavailableError) and time.monotonic() < deadline):
                raise copy.copy(error)
        return self._session

    async def _open_session(self) -> HoldfastError | None:
        request = {
            "op": "openSession",
            "nonce": str(uuid.uuid4()),
            "ttlMillis": round(self._settings.ttl * 1000),
            "owner": self._settings.owner or f"python {self.loop.pid}@{socket.gethostname()}",
        }
        first_sent = Moment.now()

        def build() -> Message:
            nonlocal first_sent
            if not call.uncertain:  # No earlier attempt can have taken effect.
                first_sent = Moment.now()
            return request

        call = Call(build)
        is_second, self._opens_again = self._opens_again, False
        try:
            reply, connection = await self.link.call(
                call, time.monotonic() + self._settings.timeout
            )
        except OutcomeUnknownError:
            return self.link.timed_out(False)  # There may be a session, but it holds nothing.
        except HoldfastError as error:
            return error
        if reply["ok"]:
            # A retry finds the session of the first attempt, so its life counts from that attempt.
            is_at_risk = first_sent.age() >= reply["ttlMillis"] / 1000 * AT_RISK_AFTER
            self._opens_again = is_at_risk and not is_second
            if self._opens_again:
                return None  # This one would take its first grant with it.
            self._session = Session(self.link, reply, connection, first_sent, self._on_session_lost)
        elif reply["error"] != "session-expired":
            return failure(reply, False)
        return None

    def _event(self, connection: Connection, event: Message) -> None:
        if self._session:
            self._session.event(connection, event)

    def close(self) -> None:
        """Begins to close, and does not wait. Any thread or signal handler may call it."""
        for scope in self.scopes():
            scope.end_if_finished()
        self.loop.closing.set(None)
        self.loop.post(self._close)

    def scopes(self) -> list[Scope]:
        """Those of the work that closing waits for. Any thread."""
        holds = list(self._session.holds.leases.values()) if self._session else []
        return [it for hold in holds for it in hold.scopes if it.is_open()]

    def end_stranded_work(self) -> None:
        for scope in self.scopes():
            scope.end_if_stranded()

    def join(self, began: float) -> None:
        """Waits for the end of the closing, until one timeout after it `began`."""
        self.loop.join(began + self._settings.timeout - time.monotonic())
        if not self.loop.stopped.done:
            log.warning(
                "the client is not closed yet, because work is still running or a release is"
                " unconfirmed; %s",
                "its locks expire with the TTL" if Process.exiting else "it goes on closing",
            )

    async def join_async(self) -> None:
        began = time.monotonic()
        await wait_async(self.loop.stopped, timeout=self._settings.timeout)
        self.join(began)

    def _close(self) -> None:
        calls = [it for it in self.loop.tasks if isinstance(it, Job) and not it.lasting]
        for call in calls:
            call.cancel()
        if self._session:
            self._session.holds.close()
        self._winding_down = self._winding_down or self.loop.spawn(self._wind_down(calls))

    async def _wind_down(self, calls: list[Job[Any]]) -> None:
        try:
            for call in calls:
                await first(call)  # They begin their withdrawals.
            if self._session and self._session.is_alive():
                await close_session(self._session)
        finally:
            self.loop.shut_down()

    def end(self) -> None:
        """A session that is still open expires, since work may be running under its locks."""
        if self._session:
            self._session.end("closed")
        self.loop.cancel_tasks()
        self.link.connections.close()
        self.loop.cancel_tasks()
