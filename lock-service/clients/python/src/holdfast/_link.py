"""Carries requests to the cluster: chooses a peer, follows the leader, retries."""

import asyncio
import random
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from itertools import cycle
from typing import NamedTuple, Protocol

from ._connection import Connection, Message
from ._credentials import Credentials
from ._cycles import Detection
from ._dial import Resolver, Target, dial
from ._errors import HoldfastError, OutcomeUnknownError, RefusedError, UnavailableError
from ._loop import Loop, first
from ._probe import probe
from ._threads import Callback, log, start_thread

DOUBLINGS_MAX = 4
RETRY_SECONDS_FIRST = 0.02
RECONNECT_SECONDS_FIRST = 0.01
CREDENTIAL_ERRORS = ("unauthorized", "forbidden")


@dataclass
class Settings:
    endpoints: list[str]
    ttl: float
    timeout: float
    owner: str | None
    credentials: Credentials
    on_session_lost: Callback | None
    detect_deadlocks: Detection


class Moment(NamedTuple):
    """A reading of both clocks. The monotonic one stops while the machine is suspended."""

    monotonic: float
    wall: float

    @staticmethod
    def now() -> "Moment":
        return Moment(time.monotonic(), time.time())

    def age(self) -> float:
        """Seconds since this moment. The wall clock can only make them more."""
        return max(time.monotonic() - self.monotonic, time.time() - self.wall)


class Scope(Protocol):
    """The session that a call belongs to."""

    ended: "asyncio.Future[None]"

    def enter(self, connection: Connection) -> None:
        """Called before each attempt. Ends the session if it cannot go on there."""


class SessionEndedError(Exception):
    """The session of a call has ended. Never reaches the application."""


@dataclass
class Call:
    """A request and what is known about its attempts."""

    build: Callable[[], Message]
    uncertain: bool = False
    """Whether an attempt may have taken effect without a final answer."""
    first_sent: Moment = field(default_factory=Moment.now)
    """No attempt that can have taken effect was sent before this."""


class Link:
    def __init__(self, loop: Loop, settings: Settings) -> None:
        self.loop = loop
        self.settings = settings
        self.on_event: Callable[[Connection, Message], None] = lambda connection, event: None
        self.never: asyncio.Future[None] = loop.create_future()
        self._connection: Connection | None = None
        self._cluster: str | None = None
        self._members: dict[str, str] = {}
        """The client address of each peer."""
        self._resolver = Resolver(loop)
        self._untried: list[str] = []
        self._rounds = 0
        self._next_replacement = time.monotonic()
        self._troubles: dict[str, str] = {}
        self._connecting: asyncio.Task[Message | None] | None = None
        self._rereading: asyncio.Future[None] | None = None
        self._following: dict[str, asyncio.Task[None]] = {}
        # For a connection or a leader: short, so that a bad peer costs little of a session's life.
        self._step = max(0.2, min(settings.ttl / 8, settings.timeout / 4, 2.0))

    async def call(
        self, call: Call, deadline: float, scope: Scope | None = None
    ) -> tuple[Message, Connection]:
        """Sends a request until it has an answer that a retry would not change.

        The answer may be a failure. Raises UnavailableError or OutcomeUnknownError at the deadline.
        """
        ended = scope.ended if scope else self.never
        attempt = refusals = 0
        while True:
            try:
                connection = await self.connect(deadline, ended)
            except RefusedError as refusal:
                if call.uncertain:
                    raise OutcomeUnknownError(
                        f"an earlier attempt got no response ({refusal})"
                    ) from None
                raise
            if scope and connection:
                scope.enter(connection)
            if ended.done():
                raise SessionEndedError
            if connection is None or time.monotonic() >= deadline:
                raise self.timed_out(call.uncertain)
            backoff = 2 ** min(attempt, DOUBLINGS_MAX)
            attempt += 1
            reply = await self._attempt(call, connection, ended, deadline, backoff)
            if reply and self._may_be_renewed(reply):
                connection.close(reply["message"])  # Only the refusal of the next `hello` counts.
            elif reply and (reply["ok"] or not reply.get("retry")):
                return reply, connection
            if reply:
                pause = _retry_pause(reply, refusals)
                refusals += 1
                await first(ended, connection.closed, until=min(deadline, time.monotonic() + pause))

    def _may_be_renewed(self, reply: Message) -> bool:
        return reply.get("error") == "unauthorized" and self.settings.credentials.has_files()

    async def _attempt(
        self,
        call: Call,
        connection: Connection,
        ended: "asyncio.Future[None]",
        deadline: float,
        backoff: int,
    ) -> Message | None:
        sent = Moment.now()
        was_uncertain, call.uncertain = call.uncertain, True
        if not was_uncertain:
            call.first_sent = sent
        overdue = sent.monotonic + self.settings.timeout / 4 * backoff
        answer = connection.send(call.build())
        try:
            await first(answer, ended, until=min(deadline, overdue))
        finally:
            answer.cancel()
        if answer.cancelled():
            if not ended.done():
                self._troubles[connection.address] = "the peer is not responding"
            if time.monotonic() >= overdue:
                connection.close_if_silent(sent.monotonic)
            return None
        reply = answer.result()
        if reply:
            self.note_health(connection, reply)
            if reply["ok"] or reply.get("definite"):
                call.uncertain = was_uncertain
        return reply

    def timed_out(self, uncertain: bool) -> HoldfastError:
        causes = "; ".join(f"{address}: {why}" for address, why in self._troubles.items())
        causes = f" ({causes})" if causes else ""
        if uncertain:
            return OutcomeUnknownError(
                f"timed out waiting for a response; the request may take effect{causes}"
            )
        return UnavailableError("unavailable", f"no peer served the request in time{causes}")

    def note_health(self, connection: Connection, reply: Message) -> None:
        """Leaves a peer that keeps refusing, for instance because it is cut off from the others."""
        if reply["ok"] or not reply.get("retry"):
            connection.refusing_since = None
            self._rounds = 0
            self._untried.clear()
            self._troubles.clear()
            return
        why = self._troubles[connection.address] = f"{reply['error']}: {reply.get('message')}"
        if reply["error"] == "overloaded":
            return
        if connection.refusing_since is None:
            connection.refusing_since = time.monotonic()
        elif time.monotonic() - connection.refusing_since >= self._step:
            connection.close(why)

    async def connect(self, deadline: float, ended: "asyncio.Future[None]") -> Connection | None:
        """The connection in use; None if the deadline or `ended` comes first."""
        while not self._is_connected():
            if self._connecting is None or self._connecting.done():
                self._connecting = self.loop.spawn(self._connect_next())
            connecting = self._connecting
            await first(connecting, ended, until=deadline)
            if not connecting.done():
                return None
            if refusal := connecting.result():
                raise RefusedError(refusal["error"], refusal["message"])
        return self._connection

    def close(self) -> None:
        if self._connection:
            self._connection.close("the client was closed")

    def token_changed(self) -> None:
        """A token is valid for a connection, so a new token needs a new connection."""
        if self._connection and self._connection.token != self.settings.credentials.token:
            self._connection.close("the token was replaced")

    def _is_connected(self) -> bool:
        return self._connection is not None and not self._connection.closed.done()

    async def _connect_next(self) -> Message | None:
        """Tries one address. Returns the peer's answer if it refuses the credentials."""
        if not self._untried:
            await self._start_round()
        if self._is_connected():
            return None
        address = self._untried.pop(0)
        connection = await self.open(address)
        if not isinstance(connection, Connection):
            return connection
        cluster = connection.welcome["cluster"]
        if self._is_connected():
            connection.close("another connection is in use")
        elif cluster == self._cluster:
            self._use(connection)
        elif address in self.settings.endpoints:
            self._cluster, self._members, self._untried = cluster, {}, []
            self._use(connection)
        else:
            # A learned address may have been given to a stranger.
            self._troubles[address] = f"it belongs to cluster {cluster}, not to {self._cluster}"
            connection.close("another cluster")
        return None

    async def _start_round(self) -> None:
        """Configured addresses come first; in each group, the one that has just failed is last.

        A configured address also follows each learned one but the last: after a rollout, every
        member's name may be stale, while a load balancer still leads to a peer.
        """
        if self._rounds:  # No peer has served since the last round began.
            pause = min(RECONNECT_SECONDS_FIRST * 2 ** min(self._rounds, 10), self._step)
            await asyncio.sleep(pause * random.uniform(0.5, 1))
        elif self._connection:
            # A peer or proxy that closes every connection after one answer causes no busy loop.
            if (pause := self._next_replacement - time.monotonic()) > 0:
                await asyncio.sleep(pause)
            self._next_replacement = time.monotonic() + RECONNECT_SECONDS_FIRST
        self._rounds += 1
        configured = self.settings.endpoints
        failed = self._connection and self._connection.address
        addresses = {*configured, *self._members.values()}
        self._resolver.prepare(addresses)
        ordered = sorted(
            addresses,
            key=lambda address: (address not in configured, address == failed, random.random()),
        )
        learned_from = len(set(configured))
        self._untried = ordered[: learned_from + 1]
        for again, learned in zip(cycle(ordered[:learned_from]), ordered[learned_from + 1 :]):
            self._untried += [again, learned]

    def addresses_beside(self, connection: Connection) -> list[str]:
        """Those of the other peers. A configured one may be an alias of the connected peer."""
        members = [it for peer, it in self._members.items() if peer != connection.welcome["peer"]]
        random.shuffle(members)
        addresses = dict.fromkeys([*members, *self.settings.endpoints])
        return [it for it in addresses if it != connection.address]

    async def open(self, address: str, timeout: float = 0) -> Connection | Message | None:
        """A greeted connection, the peer's refusal of the credentials, or None."""
        timeout = timeout or self._step * 2 ** min(max(self._rounds - 1, 0), DOUBLINGS_MAX)
        try:
            targets = await self._resolver.resolve(address, timeout)
        except (OSError, ValueError) as error:
            self._troubles[address] = f"{type(error).__name__}: {error}"
            return None
        if self.settings.credentials.has_files():
            await first(self._reread_files(), until=time.monotonic() + timeout)
        connection = Connection(address, self.settings.credentials.token, self._event)
        greeting = self.loop.spawn(self._greet(connection, targets))
        began = time.monotonic()
        try:
            await first(greeting, connection.established, until=began + timeout)
            if connection.established.done():
                # The timeout starts again. The handshakes take up to three round trips, so on a
                # slow link they also get twice the time that the connection took.
                now = time.monotonic()
                await first(greeting, until=now + timeout + 2 * (now - began))
        except asyncio.CancelledError:
            connection.close("the connection is not needed")
            raise
        finally:
            if greeting.cancel() or greeting.cancelled():
                connection.close("the connection timed out; check the port and the TLS settings")
        if connection.token != self.settings.credentials.token:
            connection.close("the token was replaced")
            return None
        if not connection.closed.done():
            return connection
        self._troubles[address] = connection.closed.result()
        return greeting.result() if greeting.done() else None

    def _reread_files(self) -> "asyncio.Future[None]":
        """On a thread of its own: a file system that hangs must not stop the keep-alives."""
        if self._rereading and not self._rereading.done():
            return self._rereading
        done = self._rereading = self.loop.create_future()

        def reread() -> None:
            try:
                self.settings.credentials.reread()
            finally:
                with suppress(RuntimeError):  # The loop is closed.
                    self.loop.call_soon_threadsafe(done.set_result, None)

        try:
            start_thread("holdfast-files", reread)
        except RuntimeError:  # No thread can be started, as during the exit.
            reread()
        return done

    async def _greet(self, connection: Connection, targets: list[Target]) -> Message | None:
        try:
            await dial(connection, targets, self.settings.credentials.tls)
        except (OSError, ValueError) as error:
            connection.close(f"{type(error).__name__}: {error}")
        await first(connection.upgraded, connection.closed)
        hello = {"op": "hello", "protocol": 1, "client": "python", "token": connection.token}
        reply = await connection.send(hello)
        if reply and not reply["ok"]:
            connection.close(reply["message"])
            return reply if reply["error"] in CREDENTIAL_ERRORS else None
        if reply and "cluster" not in reply:
            connection.close(
                "the peer reports no cluster identity:"
                " it is starting, healing, or below feature level 4"
            )
        elif reply:
            connection.welcomed(reply)
        return None

    def _use(self, connection: Connection) -> None:
        if self._connection:
            self._connection.close("moved to the leader")
        self._connection = connection
        log.debug("connected to %s", connection.address)

        def closed(why: "asyncio.Future[str]") -> None:
            log.debug("disconnected from %s: %s", connection.address, why.result())
            if connection is self._connection:
                self._troubles[connection.address] = why.result()

        connection.closed.add_done_callback(closed)
        self.loop.spawn(probe(self, connection))
        self._leader_named(connection)

    def _leader_named(self, connection: Connection) -> None:
        def learn(answer: "asyncio.Future[Message | None]") -> None:
            peers = (answer.result() or {}).get("peers", [])
            addresses = {it["peer"]: it["clientAddress"] for it in peers if "clientAddress" in it}
            self._members = addresses or self._members

        connection.send({"op": "cluster"}, urgent=True).add_done_callback(learn)
        if connection.leader and connection.leader["peer"] != connection.welcome["peer"]:
            self.follow(connection.leader["clientAddress"])

    def follow(self, address: str) -> None:
        """Moves to the leader, which saves a hop. The connection in use serves meanwhile."""
        if address not in self._following:
            for outdated in self._following.values():
                outdated.cancel()
            self._following[address] = self.loop.spawn(self._move_to(address))
            self._following[address].add_done_callback(lambda _: self._following.pop(address))

    async def _move_to(self, address: str) -> None:
        connection = await self.open(address)
        if isinstance(connection, Connection):
            welcome = connection.welcome
            leads = (connection.leader or {}).get("peer") == welcome["peer"]
            if leads and welcome["cluster"] == self._cluster:
                self._use(connection)
            else:
                connection.close("not the leader")

    def _event(self, connection: Connection, event: Message) -> None:
        kind = event["event"]
        if kind == "goingAway":
            connection.close("the peer is stopping")
        elif connection is not self._connection:
            return
        elif kind == "leader":
            self._leader_named(connection)
        elif kind in ("lock", "watchReset"):
            for name, watch in connection.watches.items():
                if event.get("lock", name) == name:
                    watch.changed.set_result(None)
                    watch.changed = self.loop.create_future()
        else:
            self.on_event(connection, event)

    async def read(self, request: Message) -> Message:
        """Sends a request that changes nothing, so that every failure is definite."""
        deadline = time.monotonic() + self.settings.timeout
        try:
            reply, _ = await self.call(Call(lambda: request), deadline)
        except OutcomeUnknownError:
            raise self.timed_out(False) from None
        if not reply["ok"]:
            raise RefusedError(reply["error"], reply["message"])
        return reply


def _retry_pause(reply: Message, earlier_refusals: int) -> float:
    """A first unknown outcome needs none: the peer keeps the retry until there is a leader."""
    if not earlier_refusals and reply.get("error") == "outcome-unknown":
        return 0
    return (
        RETRY_SECONDS_FIRST * (1 << min(earlier_refusals, DOUBLINGS_MAX)) * random.uniform(0.5, 1)
    )


def failure(reply: Message, uncertain: bool) -> HoldfastError:
    """The exception for a failed answer. A refusal says nothing about earlier attempts."""
    if uncertain or not reply.get("definite"):
        return OutcomeUnknownError(f"the request may have taken effect ({reply['message']})")
    return RefusedError(reply["error"], reply["message"])
