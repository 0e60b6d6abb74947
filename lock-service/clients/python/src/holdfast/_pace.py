"""When the search asks and opens connections, in seconds.

These times only decide how soon the client tries something more. None of them chooses a peer.
"""

import math
import time

from ._connection import Connection
from ._endpoints import Endpoints
from ._loop import backoff

PATIENCE = 0.1
"""Short enough to reach another peer before an election with the default timeouts ends."""
SHORT_PAUSE = 0.25
"""The delay between two connection attempts that RFC 8305 recommends."""
LONG_PAUSE_MIN = 0.2
LONG_PAUSE_MAX = 2.0
DOUBLINGS_MAX = 8
AFTER_WELCOME = 0.01
"""A peer or proxy that ends every connection after one answer must not cause a busy loop."""
BACKOFF_FIRST = 0.05
BACKOFF_MAX = 1.0
BACKOFF_IN_TOUCH_MAX = 4.0
"""A peer that answers will also tell when the cluster has a leader again."""
HANDSHAKE_MIN = 10.0
"""Long, because a handshake that is given up is work that a busy peer has done for nothing."""
HANDSHAKE_MAX = 30.0
HANDSHAKE_MEMORY = 30.0
"""For how long a slow handshake says something about the next."""


class Pace:
    def __init__(self, ttl: float, timeout: float, endpoints: Endpoints) -> None:
        self.attempt_timeout = timeout / 4
        self.handshake_timeout = min(max(HANDSHAKE_MIN, timeout), HANDSHAKE_MAX)
        self.long_pause = min(max(LONG_PAUSE_MIN, ttl / 8), timeout / 8, LONG_PAUSE_MAX)
        self._patience_max = min(timeout / 20, ttl / 12)
        self._endpoints = endpoints
        self._handshake = 0.0
        """How long the last one took. If peers are slow at those, more of them do harm."""
        self._welcomed_at = -math.inf
        self._failures = 0

    def patience(self, connection: Connection) -> float:
        """How long the connection in use may owe an answer before it is probed."""
        return min(self._patience_max, max(PATIENCE, 2 * connection.dues.usual_silence))

    def grace(self, connection: Connection) -> float:
        """How long after that the search begins."""
        return self.patience(connection) * (0.75 + connection.jitter)

    def welcomed(self, connection: Connection) -> None:
        self._welcomed_at = time.monotonic()
        self._handshake = self._welcomed_at - connection.opened_at

    def before_following(self, connection: Connection) -> float:
        """How long to put off a move to the leader, which is never urgent."""
        return self._handshake * connection.jitter

    def head_start(
        self, connection: Connection, used: Connection | None, attempts: list[Connection]
    ) -> float:
        """How long a connection that may yet serve has to itself.

        That is short if it probably leads to the peer that has failed, or to none. It doubles with
        every second attempt that is open, and the short one with every fourth.
        """
        pause = self.long_pause
        is_doubtful = (
            not connection.established
            or self._leads_to_same_peer(connection, used)
            or (not connection.welcome and self._endpoints.is_unproven(connection.address))
        )
        if is_doubtful:
            pause = min(pause, SHORT_PAUSE)
        elif time.monotonic() - self._welcomed_at < HANDSHAKE_MEMORY:
            pause = max(pause, self._handshake)
        if self._may_cost_a_peer(connection):
            beside = sum(it is not connection and self._may_cost_a_peer(it) for it in attempts)
            pause *= 1 << min(beside // (4 if is_doubtful else 2), DOUBLINGS_MAX)
        return min(pause, self.handshake_timeout / 4) * connection.jitter

    def _may_cost_a_peer(self, connection: Connection) -> bool:
        """Behind a load balancer, the members' own addresses often drop packets."""
        return connection.established or connection.address in self._endpoints.configured

    def _leads_to_same_peer(self, connection: Connection, used: Connection | None) -> bool:
        if used is None or used is connection:
            return False
        if connection.welcome:
            return connection.peer == used.peer
        is_silent = used.dues.silent(time.monotonic()) >= self.patience(used)
        return is_silent and connection.address == used.address

    def failed(self, connection: Connection, in_touch: bool) -> float:
        """The pause after an attempt that has brought nothing, counted from its start.

        There is none in the first round over all addresses, because each may be the only one that
        is up. `in_touch` says whether another attempt has reached a peer.
        """
        self._failures += 1
        if rounds := self._failures // len(self._endpoints.all):
            return backoff(rounds, BACKOFF_FIRST, BACKOFF_IN_TOUCH_MAX if in_touch else BACKOFF_MAX)
        return AFTER_WELCOME if connection.welcome else 0.0

    def lost(self, connection: Connection) -> float:
        """The pause after the connection in use has broken, counted from its start."""
        if connection.has_served or time.monotonic() - connection.opened_at >= BACKOFF_MAX:
            self.succeeded()
            return AFTER_WELCOME
        return self.failed(connection, in_touch=False)

    def succeeded(self) -> None:
        self._failures = 0
