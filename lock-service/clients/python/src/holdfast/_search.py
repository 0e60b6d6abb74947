"""Chooses the connection in use: a client leaves a peer because another one has served it.

Attempts beside that connection carry only probes. `_search_state` has the transitions.

The search has no socket, timer or clock. It is told of events, and `advance` returns what to do.
Times are nanoseconds since any earlier moment. The Java and Go clients have the same machine, and
all three replay the traces in `lock-service/clients/search-traces`.
"""

from collections.abc import Callable
from enum import Enum, auto
from typing import NamedTuple

from ._budget import Budget
from ._endpoints import Endpoints
from ._peer_connection import Kind, LeaderHint, PeerConnection
from ._search_state import CONNECTING, PROBING, SEARCHING, SERVING, Signal
from ._search_times import (
    BUDGET_DIALS,
    BUDGET_INTERVAL,
    BUDGET_PROBES,
    DRAIN,
    NEVER,
    PROBE_INTERVAL,
    RECONNECT_MIN,
    WELCOME_LATE,
    SearchTimes,
    dial_backoff,
)

WARM_REQUESTS = 16
"""A client with fewer served requests may be short-lived, and knows little of its latency."""


class Verb(Enum):
    DIAL = auto()
    PROBE = auto()
    CLOSE = auto()
    MOVE = auto()
    """Close the connection in use, if there is one, and use this one."""


class Action(NamedTuple):
    verb: Verb
    connection: PeerConnection


class Search:
    def __init__(
        self, endpoints: Endpoints, times: SearchTimes, jitter: Callable[[], float]
    ) -> None:
        """`jitter` gives a factor from 0.75 to 1.25 for each dial."""
        self.state = CONNECTING
        self.wake_at = NEVER
        """When to call `advance` again, even without an event; or never."""
        self._endpoints = endpoints
        self._times = times
        self._jitter = jitter
        self._attempts: list[PeerConnection] = []
        """The open connections that are not in use, oldest first."""
        self._actions: list[Action] = []
        self._used: PeerConnection | None = None
        self._last_used: PeerConnection | None = None
        self._last_dialed: PeerConnection | None = None
        self._leader: LeaderHint | None = None
        """The leader that any peer has named last."""
        self._served = 0
        self._probing_since = self._overloaded_until = 0
        self._dials = Budget(BUDGET_INTERVAL)
        self._probes = Budget(PROBE_INTERVAL)
        self._now = self._deadline = 0
        """The arguments of the last `advance`."""

    def welcomed(
        self, attempt: PeerConnection, peer: str, named: LeaderHint | None, time: int
    ) -> None:
        """Of two attempts that have reached one peer, only the later is known to work."""
        self._close(lambda it: it.peer == peer)
        attempt.welcomed(peer, time)
        # Only the first welcome counts, or a slow link would hide a cluster that is down.
        if self._last_used is None and time - attempt.dialed_at >= WELCOME_LATE:
            self.overloaded(time)
        self.leader_named(attempt, named)

    def answered(self, attempt: PeerConnection, kind: Kind, is_refusal: bool, time: int) -> bool:
        """Returns whether the answer is service.

        A peer that is behind ends a search only by serving its probe, because a trickle of answers
        to old requests renews no session in time.
        """
        if not attempt.answered(kind, is_refusal, time):
            return False
        if attempt is not self._used:
            attempt.is_preferred = True
        elif not self.state.probes() or time < attempt.behind_for(self._times.behind):
            self._signal_service(attempt, time)
        if kind is Kind.QUORUM:
            self._served += 1
            attempt.served_under_leader += 1
        return True

    def leader_changed(self, attempt: PeerConnection, named: LeaderHint | None) -> None:
        """The peer reports a new leader or none, so it may now answer a probe differently."""
        attempt.probe_at = 0
        self.leader_named(attempt, named)

    def leader_named(self, attempt: PeerConnection, named: LeaderHint | None) -> None:
        """A welcome or a refusal has named the leader."""
        self._leader = named
        if named != attempt.leader:
            attempt.leader = named
            attempt.served_under_leader = 0

    def sent_away(self, attempt: PeerConnection, time: int) -> None:
        attempt.drains_until = time + DRAIN
        if attempt is self._used:
            self._signal(Signal.SENT_AWAY)

    def overloaded(self, time: int) -> None:
        """A peer has had no capacity for a connection, or only after a long time."""
        self._overloaded_until = time + self._times.overload_lasts

    def is_overloaded(self, time: int) -> bool:
        return time < self._overloaded_until

    def closed(self, attempt: PeerConnection) -> None:
        """A connection has broken, or could not be opened."""
        if attempt in self._attempts:
            self._attempts.remove(attempt)
        if attempt is self._used:
            self._used = None
            self._signal(Signal.LOST)

    def advance(self, time: int, is_needed: bool, earliest_deadline: int) -> list[Action]:
        """Returns what is due, in order.

        `is_needed` says whether a call, a session or a watch needs a peer, and `earliest_deadline`
        when the first of them runs out of time, or never.
        """
        self._now = time
        self._deadline = earliest_deadline
        self.wake_at = NEVER
        while successor := self._successor():
            self._move_to(successor)
        if not is_needed:
            self._signal(Signal.IDLE)
        while is_needed and self._has_come_or_wake(self._timeout_at()):
            self._probing_since = self._now
            self._signal(Signal.TIMEOUT)
        if self._used and self.state.probes():
            self._probe(self._used)
        elif self._used and self.state is SERVING:
            self._follow_leader(self._used)
        for attempt in self._attempts:
            if attempt.is_welcomed() and (is_needed or attempt.refusals == 0):
                self._probe(attempt)
        while is_needed and self.state.dials() and self._has_come_or_wake(self._dial_at()):
            self._dial(self._next_address())
        due, self._actions = self._actions, []
        return due

    def _signal(self, signal: Signal) -> None:
        self.state = self.state.after(signal)

    def _signal_service(self, attempt: PeerConnection, time: int) -> None:
        self._signal(Signal.SENT_AWAY if time < attempt.drains_until else Signal.SERVED)
        if self.state is SERVING:
            self._endpoints.served()

    def _has_come_or_wake(self, moment: int) -> bool:
        """Whether the moment has come. If not, the search wakes then at the latest."""
        if moment > self._now:
            self.wake_at = min(self.wake_at, moment)
        return moment <= self._now

    def _is_hurried(self) -> bool:
        deadline = self._deadline
        return deadline != NEVER and self._has_come_or_wake(deadline - self._times.haste)

    def _move_to(self, successor: PeerConnection) -> None:
        self._attempts.remove(successor)
        for attempt in self._attempts:
            attempt.is_preferred = False
        self._used = self._last_used = successor
        self._endpoints.reached(successor.address)
        self._actions.append(Action(Verb.MOVE, successor))
        self._signal(Signal.MOVED)
        if successor.is_preferred or self._now < successor.drains_until:
            self._signal_service(successor, self._now)

    def _successor(self) -> PeerConnection | None:
        """The attempt that has served.

        A client without a working connection has no peer to leave, and takes one that has not,
        since a stale read needs no quorum.
        """
        if found := self._first(lambda it: it.is_welcomed() and it.is_preferred):
            return found
        if self._used:
            found = self._first(lambda it: it.refusals > 0)
            broken_at = self._used.silent_for(self._times.broken)
            return found if found and self._has_come_or_wake(broken_at) else None
        found = self._first(lambda it: it.is_welcomed() and self._may_serve(it))
        return found or self._first(PeerConnection.is_welcomed)

    def _may_serve(self, attempt: PeerConnection) -> bool:
        return attempt.refusals == 0 and self._now >= attempt.drains_until

    def _timeout_at(self) -> int:
        used = self._used
        if used is None or not used.is_owing() or self.state is SEARCHING:
            return NEVER
        timeout = self._times.probe_timeout(
            used.latency, self._is_hurried(), self._served >= WARM_REQUESTS
        )
        if self.state is PROBING:
            return self._probing_since + timeout * 3 // 4 + used.jittered(timeout)
        behind_at = used.behind_for(self._times.behind) if self._is_hurried() else NEVER
        return min(used.owing_for(timeout), behind_at)

    def _probe(self, attempt: PeerConnection) -> None:
        """Repetitions leave half of the budget to the probes that are more likely to be served."""
        burst = BUDGET_PROBES // 2 if attempt.refusals and attempt.probe_at else BUDGET_PROBES
        allowed_at = self._probes.allows_at(burst)
        if not attempt.is_probing and self._has_come_or_wake(max(attempt.probe_at, allowed_at)):
            self._probes.spend(self._now)
            attempt.sent(Kind.PROBE, self._now)
            self._actions.append(Action(Verb.PROBE, attempt))

    def _follow_leader(self, current: PeerConnection) -> None:
        """Closes the attempts, except one to the leader, which is dialed once that is worth it.

        Handshakes with the address in use run out: if they were closed, a load balancer that counts
        connections would prefer the peer that hangs, and send all other clients there.
        """
        named = current.leader if self._served >= WARM_REQUESTS else None
        address = None if named is None or _is_at(named, current) else named.address
        self._close(
            lambda it: it.address != address and (it.is_welcomed() or it.address != current.address)
        )
        if (
            address is not None
            and current.served_under_leader >= WARM_REQUESTS
            and not self._first(lambda it: it.address == address)
            and self._has_come_or_wake(self._budget_at())
        ):
            current.served_under_leader = -NEVER  # Once for each leader that it names.
            self._dial(address)

    def _dial_at(self) -> int:
        """When an address is free, and the budget, the backoff and every head start allow it."""
        at = min(map(self._free_at, self._endpoints.all))
        at = max(at, self._budget_at())
        if self._last_dialed:
            is_welcomed = self._first(PeerConnection.is_welcomed) is not None
            backoff = dial_backoff(self._endpoints.rounds(), is_welcomed)
            at = max(at, self._last_dialed.dialed_at + self._last_dialed.jittered(backoff))
        if self._used is None and self._last_used:
            at = max(at, self._last_used.dialed_at + RECONNECT_MIN)
        for attempt in self._attempts:
            if self._may_serve(attempt):
                at = max(at, attempt.dialed_at + attempt.jittered(self._head_start(attempt)))
            if self._last_used is None and attempt.is_connected:
                at = max(at, self._overloaded_until)  # A new client waits in one queue at a time.
        return at

    def _free_at(self, address: str) -> int:
        """A peer gets one attempt at a time. A configured address is no peer until it connects."""
        at = 0
        for attempt in self._attempts:
            if (
                attempt.address == address
                and self._endpoints.is_of_one_peer(address)
                and (attempt.is_connected or not self._endpoints.is_configured(address))
            ):
                at = max(at, attempt.silent_for(self._times.broken))
        return at

    def _budget_at(self) -> int:
        return self._dials.allows_at(BUDGET_DIALS) if self._is_any_open() else 0

    def _is_any_open(self) -> bool:
        return self._used is not None or bool(self._attempts)

    def _head_start(self, attempt: PeerConnection) -> int:
        used = self._used
        is_suspect = (
            used is not None
            and self.state is SEARCHING
            and (
                attempt.peer == used.peer
                if attempt.is_welcomed()
                else attempt.address == used.address
            )
        )
        has_reached_peer = attempt.is_welcomed() or (
            attempt.is_connected and not self._endpoints.is_unproven(attempt.address)
        )
        time_left = self._deadline - attempt.dialed_at
        if has_reached_peer and not is_suspect:
            first = self._times.long_head_start(time_left)
        else:
            first = self._times.short_head_start(self._is_hurried(), self._served >= WARM_REQUESTS)
        if self._last_used:
            return first
        return self._times.new_head_start(first, self._attempts.index(attempt), time_left)

    def _next_address(self) -> str:
        free = [it for it in self._endpoints.all if self._free_at(it) <= self._now]
        leader = self._leader
        hint = None if leader is None or _is_at(leader, self._last_used) else leader.address
        goes_first = (
            hint is not None
            and self._endpoints.is_untried(hint)
            and self._free_at(hint) <= self._now
        )
        return self._endpoints.next(free, hint if goes_first else None)

    def _dial(self, address: str) -> None:
        if self._is_any_open():
            self._dials.spend(self._now)
        attempt = self._last_dialed = PeerConnection(address, self._now, self._jitter())
        self._attempts.append(attempt)
        self._endpoints.dialed(address)
        self._actions.append(Action(Verb.DIAL, attempt))

    def _close(self, which: Callable[[PeerConnection], bool]) -> None:
        for attempt in list(filter(which, self._attempts)):
            self._attempts.remove(attempt)
            self._actions.append(Action(Verb.CLOSE, attempt))

    def _first(self, which: Callable[[PeerConnection], bool]) -> PeerConnection | None:
        return next(filter(which, self._attempts), None)


def _is_at(named: LeaderHint, attempt: PeerConnection | None) -> bool:
    return attempt is not None and (named.peer == attempt.peer or named.address == attempt.address)
