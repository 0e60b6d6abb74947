"""The state of a lock, and the leader of an election."""

import math
import time
from contextlib import suppress
from dataclasses import dataclass

from ._errors import RefusedError, UnavailableError
from ._link import Link
from ._loop import first


@dataclass(frozen=True)
class Holder:
    """One hold of a lock. `owner` labels the acquire, `client` the client that made it."""

    token: int
    owner: str
    client: str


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
    holders = (Holder(it["token"], it["owner"], it.get("client", "")) for it in reply["holders"])
    return LockInfo(tuple(holders), reply["waiting"], reply.get("value"))


async def leader(link: Link, name: str) -> Leader | None:
    info = await read(link, name)
    return Leader(info.holders[0].token, info.value) if info.holders else None


async def next_leader(link: Link, name: str, known: Leader | None) -> Leader | None:
    """Waits until the leader is another than `known`. Reads after each event, so misses none."""
    period = link.settings.timeout / 2  # A periodic read finds a connection that died silently.
    while True:
        connection = await link.connect(math.inf, link.never)
        assert connection
        with connection.watching(name) as watch:
            while not connection.closed.done():
                until = time.monotonic() + period
                await first(watch.answer, until=until)
                if watch.answer.done() and (reply := watch.answer.result()) and not reply["ok"]:
                    if not reply.get("retry"):
                        raise RefusedError(reply["error"], reply["message"])
                    connection.close(reply["message"])
                changed = watch.changed
                with suppress(UnavailableError):
                    if (current := await leader(link, name)) != known:
                        return current
                await first(changed, connection.closed, until=until)
