"""The state of a client in one process: its loop, its link and its current session."""

import asyncio
import copy
import os
import socket
import time
import uuid
from contextlib import suppress

from ._acquire import Acquisition
from ._connection import Connection, Message
from ._errors import HoldfastError, LeaseLostError, OutcomeUnknownError, UnavailableError
from ._holds import Hold
from ._link import Call, Link, SessionEndedError, Settings, failure
from ._loop import Loop, first
from ._session import Session


class Engine:
    def __init__(self, settings: Settings) -> None:
        self.pid = os.getpid()
        self.loop = Loop()
        self.link = Link(self.loop, settings)
        self.link.on_event = self._event
        self._settings = settings
        self._session: Session | None = None
        self._opening: asyncio.Task[HoldfastError | None] | None = None

    async def acquire(self, terms: Message, wait: float, value: str | None) -> Hold:
        start, timeout = time.monotonic(), self._settings.timeout
        # The service gets time to answer after the wait; a try gives it time to elect a leader.
        deadline = start + max(wait + timeout / 10, timeout / 3)
        hold = None
        granted_before = False
        while hold is None:
            try:
                session = await self._live_session(deadline)
                hold = await Acquisition(session, terms, start + wait if wait else None).run(
                    deadline
                )
            except UnavailableError:
                if granted_before:
                    raise self.link.timed_out(True) from None
                raise
            granted_before = True  # perhaps: in a session that has ended since
        if value is not None:
            await self._proclaim(hold, value)
        return hold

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

    async def _live_session(self, deadline: float) -> Session:
        deadline = min(deadline, time.monotonic() + self._settings.timeout)
        while self._session is None or not self._session.is_alive():
            if self._opening is None or self._opening.done():
                self._opening = self.loop.spawn(self._open_session())
            opening = self._opening
            await first(opening, until=deadline)
            if not opening.done():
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
            "owner": self._settings.owner or f"python {self.pid}@{socket.gethostname()}",
        }
        call = Call(lambda: request)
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
            self._session = Session(
                self.link, reply, connection.welcome["cluster"], call.first_sent
            )
        elif reply["error"] != "session-expired":
            return failure(reply, False)
        return None

    def _event(self, connection: Connection, event: Message) -> None:
        if self._session:
            self._session.event(connection, event)

    async def close(self) -> None:
        """Ends the leases here, then the session at the service if it answers soon."""
        session = self._session if self._session and self._session.is_alive() else None
        if session:
            session.end("closed")
        await self.loop.cancel_tasks()
        if session:
            farewell = _Farewell(session)
            with suppress(HoldfastError, SessionEndedError):
                call = Call(lambda: {"op": "closeSession", "session": session.id})
                await self.link.call(call, time.monotonic() + self._settings.timeout / 3, farewell)
        await self.loop.cancel_tasks()
        self.link.close()


class _Farewell:
    """The scope of the request that closes a session: it must not reach another cluster."""

    def __init__(self, session: Session) -> None:
        self._cluster = session.cluster
        self.ended: asyncio.Future[None] = session.link.loop.create_future()

    def enter(self, connection: Connection) -> None:
        if connection.welcome["cluster"] != self._cluster:
            self.ended.set_result(None)
