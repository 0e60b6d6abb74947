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
MEDIUM_PAUSE_MIN = 0.2
MEDIUM_PAUSE_MAX = 2.0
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


class Pace:
    def __init__(self, ttl: float, timeout: float, endpoints: Endpoints, uses_tls: bool) -> None:
        self.attempt_timeout = timeout / 4
        self.handshake_timeout = min(max(HANDSHAKE_MIN, timeout), HANDSHAKE_MAX)
        self.medium_pause = min(max(MEDIUM_PAUSE_MIN, ttl / 8), timeout / 8, MEDIUM_PAUSE_MAX)
        long_pause = max(self.medium_pause, min(ttl, timeout) / 3)
        self._head_starts = (min(SHORT_PAUSE, self.medium_pause), self.medium_pause, long_pause)
        self._ttl = ttl
        self._uses_tls = uses_tls
        self._patience_max = min(timeout / 20, ttl / 12)
        self._endpoints = endpoints
        self._handshake = 0.0
        """How long the last one took."""
        self._lost_at, self._lost_address = -math.inf, ""
        """Of a connection in use that broke, unless a peer has served since."""
        self._failures = 0

    def patience(self, connection: Connection) -> float:
        """How long the connection in use may owe an answer before it is probed."""
        return min(self._patience_max, max(PATIENCE, 2 * connection.dues.usual_silence))

    def grace(self, connection: Connection) -> float:
        """How long after that the search begins."""
        return self.patience(connection) * (0.75 + connection.jitter)

    def welcomed(self, connection: Connection) -> None:
        self._handshake = time.monotonic() - connection.opened_at

    def before_following(self, connection: Connection) -> float:
        """How long to put off a move to the leader, which is never urgent."""
        return self._handshake * connection.jitter

    def head_start(
        self, connection: Connection, used: Connection | None, attempts: list[Connection]
    ) -> float:
        """How long a connection that may yet serve has to itself.

        That is short if it probably leads to the peer that has failed, or to none. Otherwise it is
        a step longer once it is established, and a step longer if it waits for the TLS handshake of
        a running peer. It doubles with every second attempt that is open, and the short one with
        every fourth.
        """
        is_doubtful = self._leads_to_same_peer(connection, used) or (
            not connection.welcome and self._endpoints.is_unproven(connection.address)
        )
        may_queue = self._uses_tls and self._leads_to_running_peer(connection, used)
        step = 0 if is_doubtful else connection.established + may_queue
        pause = self._head_starts[step]
        if self._may_cost_a_peer(connection):
            beside = sum(it is not connection and self._may_cost_a_peer(it) for it in attempts)
            pause *= 1 << min(beside // (2 if step else 4), DOUBLINGS_MAX)
        return min(pause, self.handshake_timeout / 3) * connection.jitter

    def _may_cost_a_peer(self, connection: Connection) -> bool:
        """Behind a load balancer, the members' own addresses often drop packets."""
        return connection.established or connection.address in self._endpoints.configured

    def _leads_to_running_peer(self, connection: Connection, used: Connection | None) -> bool:
        """If one peer has failed, the others run, but are busy with the handshakes of its clients.

        If it sends its clients away and still answers, it runs too.
        """
        are_of_two_members = self._endpoints.are_of_two_members
        if used and used is not connection:
            still_runs = used.leaving and not self._is_silent(used)
            return still_runs or are_of_two_members(connection.address, used.address)
        is_recent = time.monotonic() - self._lost_at < self._ttl
        return is_recent and are_of_two_members(connection.address, self._lost_address)

    def _leads_to_same_peer(self, connection: Connection, used: Connection | None) -> bool:
        if used is None or used is connection:
            return False
        if connection.welcome:
            return connection.peer == used.peer
        return connection.address == used.address and self._is_silent(used)

    def _is_silent(self, used: Connection) -> bool:
        return used.dues.silent(time.monotonic()) >= self.patience(used)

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
        self._lost_at, self._lost_address = time.monotonic(), connection.address
        if connection.has_served or self._lost_at - connection.opened_at >= BACKOFF_MAX:
            self._failures = 0
            return AFTER_WELCOME
        return self.failed(connection, in_touch=False)

    def succeeded(self) -> None:
        self._failures, self._lost_at = 0, -math.inf
