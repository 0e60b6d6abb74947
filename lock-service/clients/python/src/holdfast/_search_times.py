"""The times of the search, in nanoseconds.

They only decide how soon the client tries something more: none of them chooses a peer.
"""

NEVER = 2**63 - 1
MILLI = 1_000_000

PROBE_TIMEOUT_MIN = 100 * MILLI
"""Short enough to reach another peer before an election with the default timeouts ends."""
HEAD_START_SHORT = 250 * MILLI
"""The delay between two connection attempts that RFC 8305 recommends."""
HEAD_START_MAX = 2_500 * MILLI
INITIAL_TIMEOUT = 1_000 * MILLI
"""The initial timeout of RFC 6298, for a client that knows little about its cluster."""
RECONNECT_MIN = 10 * MILLI
"""A peer or proxy that closes every connection after one answer must not cause a busy loop."""
WELCOME_LATE = 1_000 * MILLI
"""A peer reports overload once a connection has waited for so long."""
DRAIN = 5_000 * MILLI
"""For how long a peer that has sent the client away is left although it serves."""
BUDGET_DIALS = 16
"""Beside an open connection, a client may dial so often at once, and then once per interval."""
BUDGET_INTERVAL = 500 * MILLI
"""Shorter than the longest backoff, so that a long outage leaves the budget full."""
BUDGET_PROBES = 8
"""On all its connections, a client may probe so often at once, and then once per interval."""
PROBE_INTERVAL = 125 * MILLI
DIAL_BACKOFF_FIRST = 40 * MILLI
PROBE_BACKOFF_FIRST = 16 * MILLI
BACKOFF_MAX = 800 * MILLI
BACKOFF_WELCOMED_MAX = 3_200 * MILLI
"""A peer that has welcomed an attempt will report when the cluster has a leader again."""
DOUBLINGS_MAX = 8


class SearchTimes:
    def __init__(self, ttl: int, timeout: int) -> None:
        self.haste = timeout // 3
        """The client hurries when a deadline is this close. It is the time that a try may take."""
        self.broken = timeout // 4
        """A connection on which nothing at all has arrived for this long counts as broken."""
        self.overload_lasts = timeout
        """For so long after a sign of overload, the cluster counts as overloaded."""
        self._probe_timeout_hurried_max = min(self.broken // 5, ttl // 12)
        self._initial_timeout = max(
            HEAD_START_SHORT, min(INITIAL_TIMEOUT, ttl // 8, self.broken // 2)
        )
        self.behind = self._initial_timeout
        """A peer is behind once a request has waited for this long, even if it answers others."""
        self._head_start_max = max(
            self._initial_timeout, min(HEAD_START_MAX, ttl // 4, self.broken)
        )

    def probe_timeout(self, latency: int, hurried: bool, warm: bool) -> int:
        """How long the peer in use may owe an answer before it is probed."""
        least = PROBE_TIMEOUT_MIN if hurried or warm else self._initial_timeout
        most = self._probe_timeout_hurried_max if hurried else self.broken
        return min(most, max(least, 2 * latency))

    def short_head_start(self, hurried: bool, warm: bool) -> int:
        """That of an attempt that probably leads to no peer, or to the one that has failed."""
        return HEAD_START_SHORT if hurried or warm else self._initial_timeout

    def long_head_start(self, time_left: int) -> int:
        """That of an attempt that may be queued at a busy peer."""
        return min(self._head_start_max, max(self._initial_timeout, time_left // 3))

    def new_head_start(self, first: int, earlier: int, time_left: int) -> int:
        """Until a client has been welcomed, each earlier attempt that is still open doubles it.

        That goes only as far as the deadline leaves time for further dials.
        """
        return max(first, _doubled(first, earlier + 1, time_left - self.broken))


def dial_backoff(rounds: int, is_welcomed: bool) -> int:
    """The pause after a dial. The first round has none, because any address may be the only one."""
    most = BACKOFF_WELCOMED_MAX if is_welcomed else BACKOFF_MAX
    return 0 if rounds == 0 else _doubled(DIAL_BACKOFF_FIRST, rounds, most)


def probe_backoff(refusals: int) -> int:
    return _doubled(PROBE_BACKOFF_FIRST, refusals, BACKOFF_MAX)


def _doubled(first: int, times: int, most: int) -> int:
    return min(most, first << min(times - 1, DOUBLINGS_MAX))
