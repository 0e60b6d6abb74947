"""The state of a lock, and the leader of an election."""

import math
import time
from contextlib import suppress
from dataclasses import dataclass

from ._connection import Message
from ._errors import RefusedError, UnavailableError
from ._link import Link
from ._scheduler import first, sleep
from ._threads import log

POLL_SECONDS = 0.5
REFUSED_SECONDS_MAX = 5.0
"""The longest pause between attempts with refused credentials."""


@dataclass(frozen=True)
class Holder:
    """One hold of a lock. `owner` labels the acquire, `client` the client that made it.

    A `revoked` hold has ended by a forced release, and only delays the next grant.
    """

    token: int
    owner: str
    client: str
    revoked: bool = False


@dataclass(frozen=True)
class LockInfo:
    """The holders of a lock, the length of its queue, and the value that its holder published."""

    holders: tuple[Holder, ...]
    waiting: int
    value: str | None


@dataclass(frozen=True)
class Leader:
    """The leader of an election. `value` is None until it has published one."""

    token: int
    value: str | None


async def read(link: Link, name: str) -> LockInfo:
    reply = await link.read({"op": "getLock", "lock": name})
    holders = (
        Holder(it["token"], it["owner"], it.get("client", ""), it.get("revoked", False))
        for it in reply["holders"]
    )
    return LockInfo(tuple(holders), reply["waiting"], reply.get("value"))


async def leader(link: Link, name: str) -> Leader | None:
    info = await read(link, name)
    return next((Leader(it.token, info.value) for it in info.holders if not it.revoked), None)


class Observation:
    """The changes of an election's leader after `known`."""

    def __init__(self, name: str, known: Leader | None, raise_refused: bool | None) -> None:
        self.name = name
        self.known = known
        self._raise_refused = raise_refused
        self._has_watched = False
        self._refused_since = math.inf

    async def next_leader(self, link: Link) -> Leader | None:
        """Waits for a change. Refused credentials may be replaced, or accepted again."""
        while True:
            try:
                with link.connections.needed():
                    if await self._watch(link):
                        return self.known
            except RefusedError as refusal:
                if refusal.code != "unauthorized":
                    raise
                if self._refused_since == math.inf:
                    self._refused_since = time.monotonic()
                    log.warning("the observer of %r is refused and retries: %s", self.name, refusal)
                refused_for = time.monotonic() - self._refused_since
                if self._raises(link) and refused_for >= link.settings.timeout:
                    raise
                await sleep(min(POLL_SECONDS + refused_for / 10, REFUSED_SECONDS_MAX))

    def _raises(self, link: Link) -> bool:
        if self._raise_refused is None:
            return not link.settings.credentials.has_files()
        return self._raise_refused

    async def _watch(self, link: Link) -> bool:
        """Whether the leader changed while a watch lasted. Reads after each event, so misses none.

        If the peer has no room for the watch, it reads once and pauses.
        """
        period = link.settings.timeout / 2  # A periodic read finds a connection that died silently.
        connection = await link.connect(math.inf, link.never)
        assert connection
        deadline = math.inf
        with connection.watching(self.name) as watch:
            while not connection.closed.done:
                until = time.monotonic() + period
                await first(watch.answer, until=until)
                refused = watch.answer.done and self._is_refused(watch.answer.value)
                changed = watch.changed
                with suppress(UnavailableError), link.connections.needed(deadline):
                    current = await leader(link, self.name)
                    self._refused_since = math.inf
                    if current != self.known:
                        self.known = current
                        return True
                if refused:
                    break
                await first(changed, connection.closed, until=until)
                # A periodic read stands in for a keep-alive, so it is hurried as a try is.
                is_periodic = not changed.done
                deadline = time.monotonic() + link.settings.timeout / 3 if is_periodic else math.inf
        await first(connection.closed, until=time.monotonic() + POLL_SECONDS)
        return False

    def _is_refused(self, reply: Message | None) -> bool:
        """Raises a final refusal. The limit of watches ends only a new observation."""
        if reply is None:
            return False
        if reply["ok"]:
            self._has_watched = True
            return False
        if reply.get("retry") or (reply["error"] == "limit-exceeded" and self._has_watched):
            return True
        raise RefusedError(reply["error"], reply["message"])
