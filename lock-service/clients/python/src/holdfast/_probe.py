"""Finds the next leader when the connected peer stops responding without closing its socket.

A peer that is silent with requests in flight is pinged. If the ping is not answered either, another
peer is asked for the leader. The silent connection stays in use meanwhile, so a false alarm costs
one idle connection and repeats no request.
"""

import itertools
import math
import time
from collections.abc import Callable
from typing import TYPE_CHECKING

from ._connection import Connection
from ._loop import first

if TYPE_CHECKING:
    from ._link import Link

CHECK_SECONDS = 0.1
"""Short enough to reach another peer before an election with the default timeouts ends."""
PING_SECONDS_MAX = 1.0
"""Bounds the load that waiting clients add to a slow peer."""
CONNECT_SECONDS = 0.5


async def probe(link: "Link", connection: Connection) -> None:
    """Runs until the connection is closed."""
    interval = min(PING_SECONDS_MAX, link.settings.timeout / 8)
    pinged = -math.inf

    def is_silent() -> bool:
        return connection.received_at < pinged and not connection.closed.done()

    while not connection.closed.done():
        await connection.expecting.wait()
        since = time.monotonic()
        await first(connection.closed, until=since + CHECK_SECONDS)
        if connection.received_at < since and time.monotonic() >= pinged + interval:
            pinged = time.monotonic()
            ping = connection.send({"op": "cluster"}, urgent=True)
            await first(ping, until=pinged + CHECK_SECONDS)
            for address in itertools.cycle(link.addresses_beside(connection)):
                if not is_silent():
                    break
                await _ask(link, connection, address, is_silent)


async def _ask(
    link: "Link", silent: Connection, address: str, is_silent: Callable[[], bool]
) -> None:
    """Follows every other leader that the peer at `address` names, for as long as it is needed."""
    other = await link.open(address, CONNECT_SECONDS)
    if isinstance(other, Connection):
        try:
            while is_silent() and other.welcome["cluster"] == silent.welcome["cluster"]:
                if other.leader and other.leader["peer"] != silent.welcome["peer"]:
                    link.follow(other.leader["clientAddress"])
                until = time.monotonic() + CHECK_SECONDS
                await first(other.leader_changed, other.closed, silent.closed, until=until)
                if other.closed.done():
                    break
        finally:
            other.close("the probe has ended")
    await first(silent.closed, until=time.monotonic() + CHECK_SECONDS)
