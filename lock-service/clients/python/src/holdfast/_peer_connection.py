"""What the search knows about one connection, from its dial to its end.

Only an answer that needed a quorum counts as service. A peer that is cut off from the others still
sends events, refusals and what it knows by itself.
"""

from collections import deque
from enum import Enum, auto
from typing import NamedTuple

from ._search_times import NEVER, probe_backoff

ROUND_TRIPS_PER_HANDSHAKE = 4


class Kind(Enum):
    """What a request needs from the peer."""

    LOCAL = auto()
    QUORUM = auto()
    PROBE = auto()


class LeaderHint(NamedTuple):
    """The leader, as a peer names it."""

    peer: str
    address: str


class PeerConnection:
    def __init__(self, address: str, dialed_at: int, jitter: float) -> None:
        """`jitter` is a factor around 1 for the pauses that depend on this connection."""
        self.address = address
        self.dialed_at = dialed_at
        self._jitter = jitter
        self.is_connected = False
        self.peer: str | None = None
        """None until the welcome."""
        self.leader: LeaderHint | None = None
        """The leader that the peer has named last."""
        self.served_under_leader = 0
        """The requests that the peer has served since it named that leader."""
        self.is_preferred = False
        """Whether the client moves here once it is welcomed."""
        self.drains_until = 0
        """Until then the peer is left although it serves; 0 unless it has sent the client away."""
        self.refusals = 0
        """The probes that the peer has refused since it last served."""
        self.is_probing = False
        self.probe_at = 0
        """The earliest time for the next probe."""
        self.latency = 0
        """The longest of the recent waits for a message, which follows the network and the load."""
        self._in_flight = 0
        self._needing_quorum = 0
        self._silent_since = NEVER
        self._unserved_since = NEVER
        self._backlog: deque[int] = deque()
        """When the unanswered requests for a quorum were sent. An answer counts for the oldest."""
        self._probe_served_at = 0

    def jittered(self, nanos: int) -> int:
        return int(nanos * self._jitter)

    def is_welcomed(self) -> bool:
        return self.peer is not None

    def welcomed(self, name: str, now: int) -> None:
        self.is_connected = True
        self.peer = name
        self.latency = (now - self.dialed_at) // ROUND_TRIPS_PER_HANDSHAKE

    def sent(self, kind: Kind, now: int) -> None:
        self.is_probing |= kind is Kind.PROBE
        self._in_flight += 1
        self._silent_since = min(self._silent_since, now)
        if kind is not Kind.LOCAL:
            self._needing_quorum += 1
            self._unserved_since = min(self._unserved_since, now)
        if kind is Kind.QUORUM:
            self._backlog.append(now)

    def heard(self, now: int) -> None:
        """Messages have arrived."""
        if self._in_flight > 0:
            self.latency = max(now - self._silent_since, self.latency // 2)
            self._silent_since = now

    def answered(self, kind: Kind, is_refusal: bool, now: int) -> bool:
        """Whether the answer is service. After any other, service that was owed stays owed."""
        self._in_flight = max(0, self._in_flight - 1)
        self._silent_since = NEVER if self._in_flight == 0 else self._silent_since
        self.is_probing &= kind is not Kind.PROBE
        if kind is Kind.LOCAL:
            return False
        self._needing_quorum = max(0, self._needing_quorum - 1)
        if kind is Kind.QUORUM and self._backlog:
            self._backlog.popleft()
        elif kind is Kind.PROBE and not is_refusal:
            self._probe_served_at = now
        if not is_refusal:
            self.refusals = 0
            self._unserved_since = NEVER if self._needing_quorum == 0 else now
        elif kind is Kind.PROBE:
            self.refusals += 1
            self.probe_at = now + self.jittered(probe_backoff(self.refusals))
        return not is_refusal

    def silent_for(self, nanos: int) -> int:
        """When the peer will have sent nothing for this long, although it owes an answer."""
        return NEVER if self._silent_since == NEVER else self._silent_since + nanos

    def owing_for(self, nanos: int) -> int:
        """When the peer will have been silent or have given no service for this long; or never."""
        return min(self._silent_since, self._unserved_since) + nanos if self.is_owing() else NEVER

    def behind_for(self, nanos: int) -> int:
        """When a request will have waited for this long, however many answers arrive; or never.

        A served probe gives the peer a quarter of that time, so that a search ends if all peers
        are as slow.
        """
        if not self._backlog:
            return NEVER
        return max(self._backlog[0] + nanos, self._probe_served_at + nanos // 4)

    def is_owing(self) -> bool:
        return self._in_flight > 0 or self._unserved_since != NEVER
