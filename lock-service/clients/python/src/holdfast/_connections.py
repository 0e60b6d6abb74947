"""Runs the search: gives it the events of the connections and a timer, and does what it says."""

import math
import random
from collections.abc import Callable
from dataclasses import dataclass

from ._connection import CREDENTIAL_ERRORS, Connection, Message
from ._credentials import Credentials
from ._cycles import Detection
from ._dial import Dialer
from ._endpoints import Endpoints
from ._loop import Loop
from ._peer_connection import Kind, LeaderHint, PeerConnection
from ._scheduler import nanos, now_nanos
from ._search import Action, Search, Verb
from ._search_state import SERVING
from ._search_times import NEVER, PROBE_TIMEOUT_MIN, SearchTimes
from ._threads import Callback, Outcome, log
from ._troubles import Troubles

HANDSHAKE_SECONDS_MIN = 10.0
"""Long, because a handshake that is given up is work that a busy peer has done for nothing."""
HANDSHAKE_SECONDS_MAX = 30.0
FILES_SECONDS_MIN = 0.2
FILES_SECONDS_MAX = 2.0
"""How long a dial waits for the credentials' files."""


@dataclass
class Settings:
    endpoints: list[str]
    ttl: float
    timeout: float
    owner: str | None
    credentials: Credentials
    on_session_lost: Callback | None
    detect_deadlocks: Detection


class Need:
    """A call, a session or a watch that needs a peer until the end of a `with` block."""

    def __init__(self, needs: set["Need"], deadline: float) -> None:
        self.deadline = deadline
        """The reading of the monotonic clock at which it runs out of time. It may be put off."""
        self._needs = needs

    def __enter__(self) -> "Need":
        self._needs.add(self)
        return self

    def __exit__(self, *_: object) -> None:
        self._needs.remove(self)


class Connections:
    def __init__(
        self, loop: Loop, settings: Settings, on_event: Callable[[Connection, Message], None]
    ) -> None:
        ttl, timeout, credentials = settings.ttl, settings.timeout, settings.credentials
        self.used: Connection | None = None
        self.outcome: Outcome[Message | None] = Outcome()
        """The next choice of a connection, or a refusal of the credentials while there is none."""
        self.distrust: Outcome[str] = Outcome()
        """The next refusal of a certificate, once every configured address has ended in one."""
        self._distrusted: set[str] = set()
        self._loop = loop
        self._credentials = credentials
        self._on_event = on_event
        self._handshake_timeout = min(max(HANDSHAKE_SECONDS_MIN, timeout), HANDSHAKE_SECONDS_MAX)
        files_timeout = min(max(FILES_SECONDS_MIN, ttl / 8), timeout / 8, FILES_SECONDS_MAX)
        self._dialer = Dialer(loop, credentials, files_timeout)
        self._times = SearchTimes(nanos(ttl), nanos(timeout))
        self._endpoints = Endpoints(settings.endpoints, random.randrange(1 << 20))
        self._search = Search(self._endpoints, self._times, lambda: random.uniform(0.75, 1.25))
        self.troubles = Troubles(nanos(timeout))
        self._open: dict[PeerConnection, Connection] = {}
        self._needs: set[Need] = set()
        self._cluster: str | None = None
        self._timer = 0
        self._timer_at = NEVER
        self._configured_failed = False
        """Until then, a learned address that refuses the credentials may be a stranger's."""
        self._is_closed = False

    def needed(self, deadline: float = math.inf) -> Need:
        """The client searches only while something needs a peer, and hurries near its deadline."""
        self.watch()
        return Need(self._needs, deadline)

    def trouble(self) -> str:
        """Why no peer serves, in brackets after a space; empty if one does."""
        return self.troubles.in_brackets(self._open.values(), now_nanos())

    def may_be_overloaded(self) -> bool:
        """Whether a handshake was slow, or refused for overload, within the last timeout."""
        return self._search.is_overloaded(now_nanos())

    def token_changed(self) -> None:
        """A token is valid for a connection, so a new token needs a new connection."""
        token = self._credentials.token
        self._drop(lambda it: it.greeted and it.token != token, "the token was replaced")
        self._wake_by(0)

    def close(self) -> None:
        self._is_closed = True
        self._cancel_timer()
        self._drop(lambda it: True, "the client was closed")

    def _drop(self, which: Callable[[Connection], bool], why: str) -> None:
        """Closes connections without holding it against their addresses."""
        for connection in list(filter(which, self._open.values())):
            self._forget(connection)
            connection.close(why)

    def _forget(self, connection: Connection) -> None:
        del self._open[connection.state]
        self._search.closed(connection.state)
        if connection is self.used:
            self.used = None

    def watch(self) -> None:
        """A request was sent, or needs a peer. At one that serves, it costs no timer of its own."""
        self._wake_by(now_nanos() + PROBE_TIMEOUT_MIN if self._search.state is SERVING else 0)

    def _wake_by(self, moment: int) -> None:
        if moment < self._timer_at and not self._is_closed:
            self._cancel_timer()
            self._timer_at, self._timer = moment, self._loop.call_at(moment / 1e9, self._advance)

    def _cancel_timer(self) -> None:
        self._timer_at = NEVER
        self._loop.cancel_timer(self._timer)

    def _advance(self) -> None:
        if self._is_closed:
            return
        self._cancel_timer()
        deadline = min((it.deadline for it in self._needs), default=math.inf)
        actions = self._search.advance(now_nanos(), bool(self._needs), nanos(deadline))
        self._wake_by(self._search.wake_at)
        for action in actions:
            self._perform(action)

    def _perform(self, action: Action) -> None:
        connection = self._open.get(action.connection)
        if action.verb is Verb.DIAL:
            self._dial(action.connection)
        elif connection is None:
            return  # It has ended since the search decided.
        elif action.verb is Verb.PROBE:
            connection.probe()
        elif action.verb is Verb.CLOSE:
            self._drop(lambda it: it is connection, "the connection is not needed")
        else:
            self._use(connection)

    def _dial(self, state: PeerConnection) -> None:
        self._open[state] = Connection(
            self._loop, state, self._credentials, self, self._handshake_timeout
        )
        self._dialer.expect(self._endpoints.all)
        self._dialer.open(self._open[state])

    def _use(self, connection: Connection) -> None:
        self._drop(lambda it: it is self.used, f"moving to {connection.address}")
        self.used, self._configured_failed = connection, False
        log.debug("connected to %s", connection.address)
        self._ask_for_members(connection)
        self._announce(None)

    def _announce(self, refusal: Message | None) -> None:
        self.outcome.set(refusal)
        self.outcome = Outcome()

    def _ask_for_members(self, used: Connection) -> None:
        def learn(reply: Message | None) -> None:
            peers = (reply or {}).get("peers", [])
            members = [it["clientAddress"] for it in peers if "clientAddress" in it]
            if members and used.welcome["cluster"] == self._cluster and not self._is_closed:
                self._endpoints.learn(members)
                self._dialer.expect(self._endpoints.all)
                self.watch()

        self._loop.when(used.send({"op": "cluster"}, urgent=True), learn)

    def _admits(self, attempt: Connection) -> bool:
        """Ends a connection to another cluster, before anything is sent on it.

        Only a configured address moves the client to another cluster, and only while no peer of its
        own serves it: a learned address, or one that a name once had, may now be a stranger's.
        """
        cluster, used = attempt.welcome["cluster"], self.used
        self._cluster = self._cluster or cluster
        if cluster == self._cluster:
            return True
        is_served = used and now_nanos() < used.state.owing_for(self._times.broken)
        is_chosen = self._endpoints.is_configured(attempt.address) and not attempt.at_former_address
        if is_served or not is_chosen:
            attempt.close(f"it belongs to cluster {cluster}, not to {self._cluster}")
            return False
        self._drop(lambda it: it is not attempt, f"{attempt.address} belongs to cluster {cluster}")
        self._cluster = cluster
        self._endpoints.learn([])
        return True

    def welcomed(self, connection: Connection) -> None:
        self._distrusted.clear()
        if self._admits(connection):
            welcome = connection.welcome
            self._search.welcomed(connection.state, welcome["peer"], _hint_in(welcome), now_nanos())
            self._wake_by(0)

    def slow_handshake(self) -> None:
        self._search.overloaded(now_nanos())

    def answered(self, connection: Connection, kind: Kind, reply: Message) -> None:
        now = now_nanos()
        is_refusal = not reply["ok"] and reply["error"] != "session-expired"
        is_routine = connection is self.used and self._search.state is SERVING
        is_service = self._search.answered(connection.state, kind, is_refusal, now)
        self.troubles.answered(connection.address, reply, is_service, now)
        if not reply["ok"] and (named := _hint_in(reply)):
            self._search.leader_named(connection.state, named)
        self._configured_failed &= not is_service
        if not is_routine:
            self._wake_by(0)

    def event(self, connection: Connection, event: Message) -> None:
        if event["event"] == "goingAway":
            self._search.sent_away(connection.state, now_nanos())
            self._wake_by(0)
        elif event["event"] == "leader" and connection.welcome:
            self._search.leader_changed(connection.state, _hint_in(event))
            if connection is self.used:
                self._ask_for_members(connection)
            self._wake_by(0)
        elif connection is self.used:
            self._on_event(connection, event)

    def _note_trust(self, ended: Connection, why: str) -> None:
        if not ended.has_certificate_error():
            return
        self._distrusted.add(ended.address)
        if self.used is None and self._distrusted.issuperset(self._endpoints.configured):
            self.distrust.set(f"a certificate was refused ({ended.address}: {why})")
            self.distrust = Outcome()

    def ended(self, connection: Connection, why: str, refusal: Message | None) -> None:
        """`refusal` is the peer's answer if it has refused the whole connection."""
        log.debug("disconnected from %s: %s", connection.address, why)
        if connection.state not in self._open:
            return
        was_used = connection is self.used
        self._forget(connection)
        self.troubles.note(connection.address, why)
        code = refusal and refusal.get("error")
        if refusal and code == "overloaded":
            self.troubles.answered(connection.address, refusal, False, now_nanos())
            self._search.overloaded(now_nanos())
        self._note_trust(connection, why)
        if not was_used and self._endpoints.is_configured(connection.address):
            self._configured_failed = True
        is_current = not connection.welcome and connection.token == self._credentials.token
        if code in CREDENTIAL_ERRORS and is_current and self._configured_failed:
            used = self.used
            if used and now_nanos() >= used.state.silent_for(self._times.broken):
                used.close(used.silence())
            if not any(it.welcome for it in self._open.values()):
                self._announce(refusal)
        self._wake_by(0)


def _hint_in(message: Message) -> LeaderHint | None:
    leader = message.get("leader")
    return LeaderHint(leader["peer"], leader["clientAddress"]) if leader else None
