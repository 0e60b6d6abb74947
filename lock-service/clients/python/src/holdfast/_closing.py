"""Closes a session.

That frees its locks and records its runs as lost. So it comes after the work that runs under them,
after the releases that keep a lock or end a run, and after the withdrawal of waits for a period.
"""

import asyncio
import time
from contextlib import suppress

from ._connection import CREDENTIAL_ERRORS, Connection
from ._errors import HoldfastError
from ._link import Call, SessionEndedError
from ._loop import first
from ._session import Session
from ._threads import log, wait_async


async def close_session(session: Session) -> None:
    """After `Holds.close`. If a release stays unconfirmed, the session is left to expire."""
    holds, timeout = session.holds, session.link.settings.timeout
    for hold in [it for it in holds.leases.values() if it.is_stopped]:
        await wait_async(hold.given_up)
    await _confirm_releases(session, time.monotonic() + timeout)
    if unconfirmed := holds.unconfirmed_releases():
        names = ", ".join(repr(it.grant.lock) for it in unconfirmed)
        log.warning("the release of %s is not confirmed, so its work may run again", names)
        return
    deadline = time.monotonic() + timeout / 3
    for withdrawal in list(session.period_withdrawals):
        await first(withdrawal, until=deadline)
    await _confirm_releases(session, deadline)  # These give back what the withdrawals have found.
    if session.is_alive():
        session.end("closed")
        with suppress(SessionEndedError):
            await _close_at_service(session, deadline)


async def _close_at_service(session: Session, deadline: float) -> None:
    """Refused credentials may be in the middle of a renewal, so they are retried."""
    link, farewell = session.link, _Farewell(session)
    while time.monotonic() < deadline:
        with suppress(HoldfastError):
            call = Call(lambda: {"op": "closeSession", "session": session.id})
            reply, _ = await link.call(call, deadline, farewell)
            if reply.get("error") not in CREDENTIAL_ERRORS:
                return
        await asyncio.sleep(min(session.retry_seconds(), link.settings.timeout / 30))


async def _confirm_releases(session: Session, deadline: float) -> None:
    with session.link.connections.needed(deadline):
        while (holds := session.holds.unconfirmed_releases()) and time.monotonic() < deadline:
            await asyncio.wait(
                [it.release for it in holds if it.release], timeout=deadline - time.monotonic()
            )


class _Farewell:
    """The scope of the request that closes a session: it must not reach another cluster."""

    def __init__(self, session: Session) -> None:
        self._cluster = session.cluster
        self.ended: asyncio.Future[None] = session.link.loop.create_future()

    def enter(self, connection: Connection) -> None:
        if connection.welcome["cluster"] != self._cluster and not self.ended.done():
            self.ended.set_result(None)
