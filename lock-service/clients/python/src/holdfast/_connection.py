"""One connection to one peer: the handshake, frames, and the matching of answers to requests."""

import json
import re
import ssl
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Any, Protocol

from ._credentials import Credentials
from ._peer_connection import Kind, PeerConnection
from ._scheduler import Scheduler, now_nanos
from ._threads import Outcome

Message = dict[str, Any]

FRAME_BYTES_MAX = 1 << 20
UPGRADE_BYTES_MAX = 16 << 10
RESERVED_IN_FLIGHT = 8
"""So many of the requests that a peer allows in flight are kept for urgent ones."""
QUEUED_NANOS = 7_000_000_000
"""An overloaded peer admits or closes a connection after 8 s at the latest, and under TLS it can
give no other sign. A peer that hangs does neither, and wrong settings fail at once."""
LEVEL_MIN = 10
"""The feature level that a peer must support. The enabled one lags after a restart."""
FIELD_LEVELS = {"maxHold": 11}
CREDENTIAL_ERRORS = ("unauthorized", "forbidden")

PROBE = {"op": "keepAlive", "session": 2**53 - 1}
"""Needs a quorum, but no permission, and changes nothing: this session never exists."""
LOCAL_OPS = frozenset({"cluster", "watch", "unwatch"})
"""A peer answers these without a quorum."""

_encode = json.JSONEncoder(ensure_ascii=False, check_circular=False, separators=(",", ":")).encode
_decode = json.JSONDecoder().decode


@dataclass
class Watch:
    """The watch of one lock, which its observers share."""

    answer: Outcome[Message | None]
    changed: Outcome[None]
    """The next change."""
    observers: int = 0


class Owner(Protocol):
    """What a connection reports to."""

    def slow_handshake(self) -> None: ...

    def welcomed(self, connection: "Connection") -> None: ...

    def watch(self) -> None: ...

    def answered(self, connection: "Connection", kind: Kind, reply: Message) -> None: ...

    def event(self, connection: "Connection", event: Message) -> None: ...

    def ended(self, connection: "Connection", why: str, refusal: Message | None) -> None: ...


class Connection:
    def __init__(
        self,
        scheduler: Scheduler,
        state: PeerConnection,
        credentials: Credentials,
        owner: Owner,
        timeout: float,
    ) -> None:
        """The owner learns at once what happens. `timeout` is that of the handshake."""
        self._scheduler = scheduler
        self.state = state
        """What the search knows about the connection."""
        self.address = state.address
        self.is_looking_up = False
        self.at_former_address = False
        """It goes to an address that the host's name once had, and may have lost."""
        self.greeted = False
        self.token: str | None = None
        self.welcome: Message = {}
        self.closed: Outcome[str] = Outcome()
        self.error: BaseException | None = None
        """With which the socket has failed."""
        self.leader_named: Outcome[None] = Outcome()
        """The next event that names a leader."""
        self.watches: dict[str, Watch] = {}
        self._credentials = credentials
        self._owner = owner
        self._handshake = scheduler.call_at(
            time.monotonic() + timeout, lambda: self.close(self.silence())
        )
        self._output: Callable[[bytes], object] | None = None
        self._buffer = bytearray()
        self._last_id = 0
        self._in_flight_max = 1
        self._in_flight: dict[int, tuple[Kind, Outcome[Message | None]]] = {}
        self._backlog: deque[tuple[Message, Outcome[Message | None]]] = deque()

    def send(self, request: Message, urgent: bool = False) -> Outcome[Message | None]:
        """The answer is None if the connection ends first. Set it to withdraw an unsent request."""
        answer: Outcome[Message | None] = Outcome()
        if self.closed.done:
            answer.set(None)
        elif urgent or len(self._in_flight) < self._in_flight_max:
            self._ask(request, answer)
        else:
            self._backlog.append((request, answer))
        return answer

    def probe(self) -> None:
        """Asks the peer for service."""
        self._write(PROBE, Kind.PROBE, Outcome())

    def silence(self) -> str:
        """What the user is told if nothing more happens."""
        if self.welcome:
            return "the peer is not responding"
        if self.state.is_connected:
            hint = "" if self.greeted else ", or the port or the TLS settings are wrong"
            return f"the handshake timed out; the peer may be overloaded or stalled{hint}"
        if self.is_looking_up:
            return "the name lookup timed out"
        return "the connection timed out; check the port and the TLS settings"

    def known_of(self, advisory: Message) -> Message:
        """The fields that this peer does not refuse as unknown."""
        level = self.welcome["level"]
        return {name: value for name, value in advisory.items() if FIELD_LEVELS[name] <= level}

    def has_certificate_error(self) -> bool:
        """Whether either side has refused the certificate of the other."""
        reason = (
            str(getattr(self.error, "reason", "")) if isinstance(self.error, ssl.SSLError) else ""
        )
        return "CERTIFICATE" in reason or "UNKNOWN_CA" in reason

    @contextmanager
    def watching(self, name: str) -> Iterator[Watch]:
        """A peer limits the watches of a connection, so the last observer ends the watch."""
        if name not in self.watches:
            answer = self.send({"op": "watch", "lock": name})
            self.watches[name] = Watch(answer, Outcome())
        watch = self.watches[name]
        watch.observers += 1
        try:
            yield watch
        finally:
            watch.observers -= 1
            if not watch.observers:
                del self.watches[name]
                self._scheduler.when(watch.answer, self._unwatch)

    def _unwatch(self, watched: Message | None) -> None:
        def close_if_refused(reply: Message | None) -> None:
            if reply and not reply["ok"] and reply["error"] != "not-found":
                self.close(f"cannot end a watch: {reply['message']}")

        if watched and watched["ok"]:
            answer = self.send({"op": "unwatch", "watch": watched["watch"]})
            self._scheduler.when(answer, close_if_refused)

    def close(self, why: str, refusal: Message | None = None) -> None:
        if self.closed.done:
            return
        self.closed.set(why)
        self._scheduler.cancel_timer(self._handshake)
        for _, answer in [*self._in_flight.values(), *self._backlog]:
            answer.set(None)
        self._owner.ended(self, why, refusal)

    def connection_made(self, output: Callable[[bytes], object]) -> None:
        """`output` takes the bytes for the peer. Its socket must end when `closed` is set."""
        self._output = output
        output(
            f"GET /v1/stream HTTP/1.1\r\nHost: {self.address}\r\n"
            "Connection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n".encode()
        )

    def connection_lost(self, exc: Exception | None) -> None:
        hint = "" if self.greeted else "; a proxy may have no live peer, or only one side uses TLS"
        self._failed(exc, f"{exc or 'the other side closed the connection'}{hint}")

    def dial_failed(self, error: Exception) -> None:
        self._failed(error, f"{type(error).__name__}: {error}")

    def _failed(self, error: BaseException | None, why: str) -> None:
        """The socket has ended, or could not be opened."""
        self.error = error
        if self._credentials.tls and self._was_queued():
            self._owner.slow_handshake()
            why = f"closed after a long handshake; the cluster may be overloaded or down: {why}"
        self.close(why)

    def _was_queued(self) -> bool:
        """Whether a handshake that ends now may have waited in a peer's queue."""
        is_pending = self.state.is_connected and not self.welcome and not self.closed.done
        return is_pending and now_nanos() - self.state.dialed_at >= QUEUED_NANOS

    def data_received(self, data: bytes) -> None:
        self.state.heard(now_nanos())
        self._buffer += data
        try:
            if self.greeted or self._read_upgrade():
                self._read_frames()
        except (ValueError, LookupError, TypeError, AttributeError) as error:
            self.close(f"protocol error: {error}")

    def _ask(self, request: Message, answer: Outcome[Message | None]) -> None:
        kind = Kind.LOCAL if request["op"] in LOCAL_OPS or request.get("stale") else Kind.QUORUM
        self.state.sent(kind, now_nanos())
        self._write(request, kind, answer)
        self._owner.watch()

    def _write(self, request: Message, kind: Kind, answer: Outcome[Message | None]) -> None:
        assert self._output
        self._last_id += 1
        self._in_flight[self._last_id] = kind, answer
        body = _encode({"id": self._last_id, **request}).encode()
        self._output(len(body).to_bytes(4, "big") + body)

    def _read_upgrade(self) -> bool:
        head, complete, rest = self._buffer.partition(b"\r\n\r\n")
        if not complete and len(head) < UPGRADE_BYTES_MAX:
            return False
        lines = head.decode("latin-1").split("\r\n")
        if re.match(r"HTTP/\S+ 50[234]", lines[0]):
            length = re.search(rb"\ncontent-length: *(\d+)", head.lower())
            if not length or len(rest) >= min(int(length[1]), UPGRADE_BYTES_MAX):
                refusal = _refusal_of_upgrade(lines[0], rest)
                self.close(refusal["message"], refusal)
            return False
        if " 101 " not in lines[0] or "upgrade: holdfast/1" not in map(str.lower, lines):
            raise ValueError(f"not a Holdfast client port; the response is {lines[0][:80]!r}")
        self._buffer = rest
        self.greeted, self.token = True, self._credentials.token
        hello = {"op": "hello", "protocol": 1, "client": "python", "token": self.token}
        self._write(hello, Kind.LOCAL, Outcome())
        return True

    def _read_frames(self) -> None:
        while len(self._buffer) >= 4:
            size = int.from_bytes(self._buffer[:4], "big")
            if not 1 <= size <= FRAME_BYTES_MAX:
                raise ValueError(f"a frame of {size} bytes")
            if len(self._buffer) < 4 + size:
                return
            frame = _decode(self._buffer[4 : 4 + size].decode())
            del self._buffer[: 4 + size]
            for message in frame if isinstance(frame, list) else [frame]:
                if self.closed.done:
                    return
                self._dispatch(message)

    def _dispatch(self, message: Message) -> None:
        if "event" in message:
            self._event(message)
        elif message["id"] == 0:
            self.close(message["message"], message)
        elif message["id"] in self._in_flight:
            kind, answer = self._in_flight.pop(message["id"])
            answer.set(message)
            if self.welcome:
                self._answered(kind, message)
            else:
                self._hello_answered(message)

    def _event(self, event: Message) -> None:
        if event["event"] == "leader" and event.get("leader"):
            self.leader_named.set(None)
            self.leader_named = Outcome()
        elif event["event"] in ("lock", "watchReset"):
            for name, watch in self.watches.items():
                if event.get("lock", name) == name:
                    watch.changed.set(None)
                    watch.changed = Outcome()
        self._owner.event(self, event)

    def _hello_answered(self, reply: Message) -> None:
        if not reply["ok"]:
            self.close(reply["message"], reply)
        elif (level := reply.get("level", 0)) < LEVEL_MIN:
            self.close(
                f"{reply['peer']} supports only feature level {level}, and this client needs"
                f" {LEVEL_MIN}; upgrade the peers before the clients"
            )
        elif "cluster" not in reply:
            self.close("the peer reports no cluster identity: it is starting or healing")
        else:
            self._scheduler.cancel_timer(self._handshake)
            if self._was_queued():
                self._owner.slow_handshake()
            self._in_flight_max = max(
                1, reply["limits"]["requestsInFlightMax"] - RESERVED_IN_FLIGHT
            )
            self.welcome = reply
            self._owner.welcomed(self)

    def _answered(self, kind: Kind, reply: Message) -> None:
        self._owner.answered(self, kind, reply)
        while self._backlog and len(self._in_flight) < self._in_flight_max:
            request, answer = self._backlog.popleft()
            if not answer.done:
                self._ask(request, answer)


def _refusal_of_upgrade(status: str, body: bytearray) -> Message:
    with suppress(ValueError, LookupError, TypeError):  # A proxy's body need not be JSON.
        if (problem := json.loads(body))["error"] == "overloaded":
            return {"error": "overloaded", "message": problem.get("detail", status)}
    code = "overloaded" if status.endswith(" 503 Cluster Overloaded") else "unavailable"
    return {"error": code, "message": f"the response is {status[:80]!r}"}
