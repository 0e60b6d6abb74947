"""Chooses the connection in use. A client leaves a peer because another one has served it.

A connection in use that is late is probed. If that is late too, or the peer sends the client away,
the connection stays in use while attempts are opened beside it. They carry only probes, and the
first connection that serves ends the search. The client follows the leader in the same way.
"""

import asyncio
import math
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ._connection import Connection, Message
from ._credentials import Credentials
from ._dial import Dialer
from ._endpoints import Endpoints
from ._loop import Loop
from ._pace import AFTER_WELCOME, SHORT_PAUSE, Pace
from ._threads import log

AVOIDED_HINT_SECONDS = 30.0
"""How long to ignore hints to an address that could not be reached."""
AVOIDED_BROKEN_SECONDS = 1.0
AVOIDED_STOPPING_SECONDS = 5.0


class _Alarm:
    """One timer for the earliest of several times that have not come yet."""

    def __init__(self, loop: Loop, action: Callable[[], None]) -> None:
        self._loop = loop
        self._action = action
        self._at = math.inf
        self._timer: asyncio.TimerHandle | None = None

    def is_due(self, moment: float) -> bool:
        """Whether the time has come. If not, the alarm rings then at the latest."""
        if time.monotonic() >= moment:
            return True
        self.ring_by(moment)
        return False

    def ring_by(self, moment: float) -> None:
        if moment < self._at:
            self.cancel()
            self._at, self._timer = moment, self._loop.call_at(moment, self._action)

    def cancel(self) -> None:
        self._at = math.inf
        if self._timer:
            self._timer.cancel()


class Search:
    def __init__(
        self,
        loop: Loop,
        endpoints: Endpoints,
        pace: Pace,
        credentials: Credentials,
        on_event: Callable[[Connection, Message], None],
    ) -> None:
        self.used: Connection | None = None
        self.outcome: asyncio.Future[Message | None] = loop.create_future()
        """The next choice of a connection, or a refusal of the credentials while there is none."""
        self.distrust: asyncio.Future[str] = loop.create_future()
        """The next refusal of a certificate, once every configured address has ended in one."""
        self._distrusted: set[str] = set()
        self._loop = loop
        self._endpoints = endpoints
        self._pace = pace
        self._credentials = credentials
        self._on_event = on_event
        self._dialer = Dialer(loop, credentials, pace.medium_pause)
        self._alarm = _Alarm(loop, self._review)
        self._attempts: list[Connection] = []
        self._left_over: set[Connection] = set()
        """Handshakes that are no longer needed, and are closed when they end."""
        self._cluster: str | None = None
        self._troubles: dict[str, str] = {}
        self._needs = 0
        self._configured_failed = False
        """Until then, a learned address that refuses the credentials may be a stranger's."""
        self._late_since: float | None = None
        self._open_at = self._follow_at = -math.inf
        self._searching = self._watching = self._closed = False

    @contextmanager
    def needed(self) -> Iterator[None]:
        """The client searches only while a call, a session or a watch needs a peer."""
        self._needs += 1
        self._watch()
        try:
            yield
        finally:
            self._needs -= 1

    def troubles(self) -> dict[str, str]:
        """Why each address does not serve."""
        troubles, now = dict(self._troubles), time.monotonic()
        for it in self._connections():
            silent = it.dues.silent(now) if it.welcome else now - it.opened_at
            if silent > (SHORT_PAUSE if it.address in troubles else 0):
                troubles[it.address] = it.silence
        return troubles

    def token_changed(self) -> None:
        """A token is valid for a connection, so a new token needs a new connection."""
        token = self._credentials.token
        self._drop(lambda it: it.greeted and it.token != token, "the token was replaced")
        self._open_at = -math.inf
        self._review()

    def close(self) -> None:
        self._closed = True
        self._alarm.cancel()
        self._attempts += self._left_over
        self._drop(lambda it: True, "the client was closed")

    def _connections(self) -> list[Connection]:
        return [*self._attempts, self.used] if self.used else [*self._attempts]

    def _drop(self, which: Callable[[Connection], bool], why: str) -> None:
        """Closes connections without holding it against their addresses."""
        for connection in filter(which, self._connections()):
            self._forget(connection)
            connection.close(why)

    def _forget(self, connection: Connection) -> None:
        if connection is self.used:
            self.used = self._late_since = None
        else:
            self._attempts.remove(connection)

    def _watch(self) -> None:
        if not self._watching:
            self._watching = True
            self._loop.call_soon(self._review)

    def _review(self) -> None:
        """Does what is due, and sets the alarm for what is not."""
        if self._closed:
            return
        self._alarm.cancel()
        used, needed, searched = self.used, self._needs > 0, self._searching
        if used and self._is_broken(used) and self._best_attempt():
            used.close(used.silence)
            return
        self._searching = (
            used is None or self._is_late(used) or used.leaving or self._may_be_overtaken(used)
        )
        self._watching = needed and (self._searching or bool(used and used.dues.is_owing()))
        if self._searching and needed:
            self._open_another()
        elif used and not self._searching:
            self._follow(used, searched)
        for attempt in self._attempts:
            if attempt.welcome and (needed or not attempt.refusals):
                self._probe(attempt)

    def _is_late(self, used: Connection) -> bool:
        now = time.monotonic()
        if not self._needs or not used.dues.is_owing():
            self._late_since = None
            return False
        if self._late_since is None:
            if not self._alarm.is_due(now - used.dues.waited(now) + self._pace.patience(used)):
                return False
            self._late_since = now
        self._probe(used)
        return self._alarm.is_due(self._late_since + self._pace.grace(used))

    def _may_be_overtaken(self, used: Connection) -> bool:
        """A welcome alone does not end a search."""
        is_untried = not used.has_served and used.dues.is_owing()
        return is_untried and self._searching and bool(self._needs and self._attempts)

    def _is_broken(self, used: Connection) -> bool:
        """One on which nothing at all arrives counts as broken, once another has got an answer."""
        return used.dues.silent(time.monotonic()) >= self._pace.attempt_timeout

    def _probe(self, connection: Connection) -> None:
        if not connection.is_probing() and self._alarm.is_due(connection.probe_at):
            connection.probe()

    def _open_another(self) -> None:
        """Opens an attempt, unless a connection that may yet serve still has its time."""

        def alone_until(connection: Connection) -> float:
            return connection.opened_at + self._pace.head_start(
                connection, self.used, self._attempts
            )

        if self.used and self.used.leaving:  # If it falls silent, the head starts become shorter.
            now = time.monotonic()
            self._alarm.is_due(now + self._pace.patience(self.used) - self.used.dues.silent(now))
        connections = self._connections()
        hopeful = [it for it in connections if not (it.has_served or it.refusals or it.leaving)]
        if self._alarm.is_due(max([self._open_at, *map(alone_until, hopeful)])):
            address = self._endpoints.choose({it.address for it in connections})
            self._alarm.ring_by(alone_until(self._open(address)))

    def _follow(self, used: Connection, searched: bool) -> None:
        """The connection in use serves. Keeps an attempt only if it leads to the leader."""
        leader = self._leader_beside(used)
        if searched:
            self._leave_handshakes_with(used.address)
        self._drop(
            lambda it: it is not used and it.address != leader and (searched or bool(it.welcome)),
            "another connection serves",
        )
        is_tried = any(it.address == leader for it in self._attempts)
        if leader and not is_tried and self._alarm.is_due(self._follow_at):
            self._open(leader)

    def _leave_handshakes_with(self, address: str) -> None:
        """Lets them run out, or a balancer that counts connections would prefer a hung peer."""
        self._left_over.update(
            it for it in self._attempts if it.address == address and not it.welcome
        )
        self._attempts = [it for it in self._attempts if it not in self._left_over]

    def _leader_beside(self, used: Connection) -> str | None:
        """The address of the leader, if that is another peer and may be reachable."""
        hint = used.leader
        if hint is None or hint.peer == used.peer or hint.address == used.address:
            return None
        return None if self._endpoints.is_hint_avoided(hint.address) else hint.address

    def _open(self, address: str) -> Connection:
        attempt = Connection(address, self._credentials, self, self._pace.handshake_timeout)
        self._attempts.append(attempt)
        self._endpoints.tried(address)
        self._dialer.expect(self._endpoints.all)
        self._dialer.open(attempt)
        return attempt

    def _best_attempt(self) -> Connection | None:
        """The welcomed attempt that is most likely to serve."""
        welcomed = (it for it in self._attempts if it.welcome)
        return min(welcomed, key=lambda it: bool(it.refusals or it.leaving), default=None)

    def _use(self, attempt: Connection) -> None:
        self._drop(lambda it: it is self.used, f"{attempt.address} has served")
        self._attempts.remove(attempt)
        self.used, self._configured_failed = attempt, False
        log.debug("connected to %s", attempt.address)
        self._follow_at = time.monotonic() + self._pace.before_following(attempt)
        self._endpoints.reached(attempt.address)
        if attempt.leaving:
            self._fruitless(attempt)
        elif attempt.has_served:
            self._succeeded(attempt)
        self._ask_for_members(attempt)
        self._announce(None)

    def _announce(self, refusal: Message | None) -> None:
        self.outcome.set_result(refusal)
        self.outcome = self._loop.create_future()

    def _succeeded(self, used: Connection) -> None:
        self._configured_failed = False
        self._pace.succeeded()
        self._open_at = used.opened_at + AFTER_WELCOME

    def _fruitless(self, connection: Connection) -> None:
        in_touch = self._best_attempt() is not None
        self._pause_after(connection, self._pace.failed(connection, in_touch))

    def _pause_after(self, connection: Connection, seconds: float) -> None:
        self._open_at = max(self._open_at, connection.opened_at + seconds)

    def _ask_for_members(self, used: Connection) -> None:
        def learn(answer: "asyncio.Future[Message | None]") -> None:
            peers = (answer.result() or {}).get("peers", [])
            members = [it["clientAddress"] for it in peers if "clientAddress" in it]
            if members and used.welcome["cluster"] == self._cluster and not self._closed:
                self._endpoints.learn(members)
                self._dialer.expect(self._endpoints.all)

        used.send({"op": "cluster"}, urgent=True).add_done_callback(learn)

    def _admits(self, attempt: Connection) -> bool:
        """Ends a connection to another cluster, before anything is sent on it.

        Only a configured address moves the client to another cluster, and only while no peer of its
        own serves it: a learned address, or one that a name once had, may now be a stranger's.
        """
        cluster, used = attempt.welcome["cluster"], self.used
        self._cluster = self._cluster or cluster
        if cluster == self._cluster:
            return True
        is_served = used and used.dues.waited(time.monotonic()) < self._pace.attempt_timeout
        is_chosen = attempt.address in self._endpoints.configured and not attempt.at_former_address
        if is_served or not is_chosen:
            attempt.close(f"it belongs to cluster {cluster}, not to {self._cluster}")
            return False
        self._drop(lambda it: it is not attempt, f"{attempt.address} belongs to cluster {cluster}")
        self._cluster = cluster
        self._endpoints.learn(())
        return True

    def welcomed(self, connection: Connection) -> None:
        if connection in self._left_over:
            connection.close("another connection serves")
            return
        self._pace.welcomed(connection)
        self._distrusted.clear()
        if not self._admits(connection):
            return
        self._endpoints.leader = connection.leader
        if self.used is None:
            # There is no peer to leave. Unless it serves, the search goes on.
            self._use(connection)
        elif twins := [
            it for it in self._attempts if it is not connection and it.peer == connection.peer
        ]:
            self._drop(lambda it: it in twins, "a later attempt has reached the same peer")
            self._fruitless(connection)
        self._review()

    def asked(self, connection: Connection) -> None:
        if connection is self.used:
            self._watch()

    def answered(self, connection: Connection, reply: Message, served: bool) -> None:
        if served:
            self._troubles.clear()
            if connection is not self.used:
                self._use(connection)
            elif not connection.leaving:
                self._succeeded(connection)
            self._late_since = None
        elif reply.get("retry"):
            self._troubles[connection.address] = f"{reply['error']}: {reply.get('message')}"
        if not reply["ok"] and reply.get("leader"):
            self._endpoints.leader = connection.leader
        if not reply["ok"] or (served and self._searching):
            self._review()

    def event(self, connection: Connection, event: Message) -> None:
        if event["event"] == "goingAway":
            self._endpoints.avoid(connection, AVOIDED_STOPPING_SECONDS)
            self._review()
        elif event["event"] == "leader" and connection.welcome:
            self._endpoints.leader = connection.leader
            if connection is self.used:
                self._ask_for_members(connection)
            self._review()
        elif connection is self.used:
            self._on_event(connection, event)

    def _note_trust(self, ended: Connection, why: str) -> None:
        if not ended.has_certificate_error():
            return
        self._distrusted.add(ended.address)
        if self.used is None and self._distrusted.issuperset(self._endpoints.configured):
            self.distrust.set_result(f"a certificate was refused ({ended.address}: {why})")
            self.distrust = self._loop.create_future()

    def ended(self, connection: Connection, why: str, refusal: Message | None) -> None:
        log.debug("disconnected from %s: %s", connection.address, why)
        self._left_over.discard(connection)
        if connection not in self._connections():
            return
        used = self.used
        if connection.address in self._endpoints.configured:
            self._configured_failed |= connection is not self.used
        elif connection is not self.used and not self._configured_failed:
            refusal = None
        self._forget(connection)
        self._troubles[connection.address] = why
        self._note_trust(connection, why)
        self._endpoints.avoid(connection, AVOIDED_BROKEN_SECONDS)
        if connection is used:
            self._pause_after(connection, self._pace.lost(connection))
        elif used and not self._searching:
            self._endpoints.avoid_hint(connection.address, AVOIDED_HINT_SECONDS)
            if used.leader and used.leader.address == connection.address:
                used.leader = None  # It is not followed until it is named again.
        else:
            self._fruitless(connection)
            if refusal and used and self._is_broken(used):
                used.close(used.silence)
        if self.used is None:
            if attempt := self._best_attempt():
                self._use(attempt)
            elif refusal:
                self._announce(refusal)
        self._watching = False
        self._watch()
