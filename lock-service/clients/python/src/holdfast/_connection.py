"""One connection to one peer: the upgrade, frames, and the matching of answers to requests."""

import asyncio
import json
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any, cast

Message = dict[str, Any]

FRAME_BYTES_MAX = 1 << 20
UPGRADE_BYTES_MAX = 16 << 10
RESERVED_IN_FLIGHT = 8
"""So many of the requests that a peer allows in flight are kept for urgent ones."""

_encode = json.JSONEncoder(ensure_ascii=False, separators=(",", ":")).encode


@dataclass
class Watch:
    """The watch of one lock, which its observers share."""

    answer: "asyncio.Future[Message | None]"
    changed: "asyncio.Future[None]"
    """The next change."""
    observers: int = 0


class Connection(asyncio.Protocol):
    def __init__(
        self, address: str, token: str | None, on_event: Callable[["Connection", Message], None]
    ) -> None:
        self._loop = asyncio.get_running_loop()
        self.address = address
        self.token = token
        self.welcome: Message = {}
        self.established: asyncio.Future[None] = self._loop.create_future()
        """The socket is connected, and its handshakes begin."""
        self.upgraded: asyncio.Future[None] = self._loop.create_future()
        self.closed: asyncio.Future[str] = self._loop.create_future()
        self.leader: Message | None = None
        self.leader_changed: asyncio.Future[None] = self._loop.create_future()
        self.expecting = asyncio.Event()
        """Set while the peer owes a response, and after the end."""
        self.received_at = 0.0
        self._served_at = 0.0
        self.refusing_since: float | None = None
        self.watches: dict[str, Watch] = {}
        self._on_event = on_event
        self._transport: asyncio.Transport | None = None
        self._buffer = bytearray()
        self._last_id = 0
        self._in_flight_max = 1
        self._in_flight: dict[int, asyncio.Future[Message | None]] = {}
        self._backlog: deque[tuple[Message, asyncio.Future[Message | None]]] = deque()

    def welcomed(self, welcome: Message) -> None:
        self.welcome = welcome
        self.leader = self.leader or welcome.get("leader")
        self._in_flight_max = max(1, welcome["limits"]["requestsInFlightMax"] - RESERVED_IN_FLIGHT)

    def send(self, request: Message, urgent: bool = False) -> "asyncio.Future[Message | None]":
        """Returns the future answer, which is None if the connection ends first."""
        answer: asyncio.Future[Message | None] = self._loop.create_future()
        if self.closed.done():
            answer.set_result(None)
        elif urgent or len(self._in_flight) < self._in_flight_max:
            self._write(request, answer)
        else:
            self._backlog.append((request, answer))
        return answer

    @contextmanager
    def watching(self, name: str) -> Iterator[Watch]:
        """A peer limits the watches of a connection, so the last observer ends the watch."""
        if name not in self.watches:
            answer = self.send({"op": "watch", "lock": name})
            self.watches[name] = Watch(answer, self._loop.create_future())
        watch = self.watches[name]
        watch.observers += 1
        try:
            yield watch
        finally:
            watch.observers -= 1
            if not watch.observers:
                del self.watches[name]
                if watch.answer.done():
                    self._unwatch(watch.answer)
                else:
                    watch.answer.add_done_callback(self._unwatch)

    def _unwatch(self, watching: "asyncio.Future[Message | None]") -> None:
        def close_if_refused(answer: "asyncio.Future[Message | None]") -> None:
            if (reply := answer.result()) and not reply["ok"] and reply["error"] != "not-found":
                self.close(f"cannot end a watch: {reply['message']}")

        if (reply := watching.result()) and reply["ok"]:
            answer = self.send({"op": "unwatch", "watch": reply["watch"]})
            answer.add_done_callback(close_if_refused)

    def close(self, why: str) -> None:
        if self.closed.done():
            return
        self.closed.set_result(why)
        self.expecting.set()
        if self._transport:
            self._transport.abort()
        for answer in [*self._in_flight.values(), *(answer for _, answer in self._backlog)]:
            if not answer.done():
                answer.set_result(None)

    def close_if_silent(self, since: float) -> None:
        if self._served_at < since:
            self.close("the peer is not responding")

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        if self.closed.done():
            self._transport.abort()
            return
        self._transport.write(
            f"GET /v1/stream HTTP/1.1\r\nHost: {self.address}\r\n"
            "Connection: Upgrade\r\nUpgrade: holdfast/1\r\n\r\n".encode()
        )

    def connection_lost(self, exc: Exception | None) -> None:
        hint = "" if self.upgraded.done() else "; check the port and the TLS settings"
        self.close(f"{exc or 'the peer closed the connection'}{hint}")

    def data_received(self, data: bytes) -> None:
        self.received_at = time.monotonic()
        self._buffer += data
        try:
            if self.upgraded.done() or self._read_upgrade():
                self._read_frames()
        except (ValueError, LookupError, TypeError, AttributeError) as error:
            self.close(f"protocol error: {error}")

    def _write(self, request: Message, answer: "asyncio.Future[Message | None]") -> None:
        assert self._transport
        self._last_id += 1
        self._in_flight[self._last_id] = answer
        self.expecting.set()
        body = _encode({"id": self._last_id, **request}).encode()
        self._transport.write(len(body).to_bytes(4, "big") + body)

    def _read_upgrade(self) -> bool:
        head, complete, rest = self._buffer.partition(b"\r\n\r\n")
        if not complete and len(head) < UPGRADE_BYTES_MAX:
            return False
        lines = head.decode("latin-1").split("\r\n")
        if " 101 " not in lines[0] or "upgrade: holdfast/1" not in map(str.lower, lines):
            raise ValueError(f"not a Holdfast client port; the response is {lines[0][:80]!r}")
        self._buffer = rest
        self.upgraded.set_result(None)
        return True

    def _read_frames(self) -> None:
        while len(self._buffer) >= 4:
            size = int.from_bytes(self._buffer[:4], "big")
            if not 1 <= size <= FRAME_BYTES_MAX:
                raise ValueError(f"a frame of {size} bytes")
            if len(self._buffer) < 4 + size:
                return
            frame = json.loads(self._buffer[4 : 4 + size])
            del self._buffer[: 4 + size]
            for message in frame if isinstance(frame, list) else [frame]:
                if self.closed.done():
                    return
                self._dispatch(message)

    def _dispatch(self, message: Message) -> None:
        # A follower answers pings even if it has lost contact with the leader.
        is_ping = message.get("result") == "cluster"
        if not is_ping or (message.get("leader") or {}).get("peer") == message["peer"]:
            self._served_at = self.received_at
        if message.get("event") == "leader":
            self.leader = message.get("leader")
            self.leader_changed.set_result(None)
            self.leader_changed = self._loop.create_future()
        if "event" in message:
            self._on_event(self, message)
        elif message["id"] == 0:
            self.close(message["message"])
        elif answer := self._in_flight.pop(message["id"], None):
            if not self._in_flight:
                self.expecting.clear()
            if not answer.done():
                answer.set_result(message)
            while self._backlog and len(self._in_flight) < self._in_flight_max:
                request, answer = self._backlog.popleft()
                if not answer.done():
                    self._write(request, answer)
