"""Closes a session.

That frees its locks and records its runs as lost. So it comes after the work that runs under them,
after the releases that keep a lock or end a run, and after the withdrawal of waits for a period.
The application's other releases get a short time for their answers, which their callers wait for.
"""

import time
from contextlib import suppress
from functools import partial

from ._connection import CREDENTIAL_ERRORS, Connection
from ._errors import HoldfastError
from ._link import Call, SessionEndedError
from ._scheduler import first, sleep
from ._session import Session
from ._threads import Outcome, log

ANSWER_SECONDS_MAX = 1.0
"""The wait for ordinary releases is short, since the end of the session frees their locks too."""


async def close_session(session: Session) -> None:
    """After `Holds.close`. If a release stays unconfirmed, the session is left to expire."""
    holds, timeout = session.holds, session.link.settings.timeout
    for hold in [it for it in holds.leases.values() if it.is_stopped]:
        ended: Outcome[None] = Outcome()
        hold.given_up.subscribe(partial(session.link.loop.post, partial(ended.set, None)))
        await first(ended)
    await _confirm_releases(session, time.monotonic() + timeout)
    if unconfirmed := holds.unconfirmed_releases():
        names = ", ".join(repr(it.grant.lock) for it in unconfirmed)
        log.warning("the release of %s is not confirmed, so its work may run again", names)
        return
    deadline = time.monotonic() + timeout / 3
    answers_due = time.monotonic() + min(ANSWER_SECONDS_MAX, timeout / 6)
    for release in holds.requested_releases():
        await first(release, until=answers_due)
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
        await sleep(min(session.retry_seconds(), link.settings.timeout / 30))


async def _confirm_releases(session: Session, deadline: float) -> None:
    with session.link.connections.needed(deadline):
        while (holds := session.holds.unconfirmed_releases()) and time.monotonic() < deadline:
            assert holds[0].release
            await first(holds[0].release, until=deadline)


class _Farewell:
    """The scope of the request that closes a session: it must not reach another cluster."""

    def __init__(self, session: Session) -> None:
        self._cluster = session.cluster
        self.ended: Outcome[None] = Outcome()

    def enter(self, connection: Connection) -> None:
        if connection.welcome["cluster"] != self._cluster:
            self.ended.set(None)
