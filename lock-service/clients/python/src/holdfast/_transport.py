"""Carries the bytes of a connection over a non-blocking socket, with or without TLS."""

import os
import socket
import ssl
from contextlib import suppress
from selectors import EVENT_READ, EVENT_WRITE
from typing import Any

from ._arguments import host_and_port
from ._connection import Connection
from ._loop import Loop
from ._scheduler import first
from ._threads import Outcome, native

READ_BYTES_MAX = 64 << 10

Target = tuple[int, Any]
"""An address family and a socket address."""


async def dial(
    loop: Loop, connection: Connection, targets: list[Target], tls: ssl.SSLContext | None
) -> None:
    """Connects to the first target that accepts, or raises the error of the last."""
    for target in targets[:-1]:
        with suppress(OSError):
            opened = await _open_socket(loop, target)
            break
    else:
        opened = await _open_socket(loop, targets[-1])
    connection.state.is_connected = True
    Transport(loop, opened, connection).start(tls)


async def _open_socket(loop: Loop, target: Target) -> socket.socket:
    family, address = target
    opened: socket.socket = native("socket", "socket")(
        family, socket.SOCK_STREAM, socket.IPPROTO_TCP
    )
    try:
        opened.setblocking(False)
        opened.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, True)
        with suppress(BlockingIOError, InterruptedError):
            opened.connect(address)
        ended: Outcome[int] = Outcome()
        loop.selector.register(opened, EVENT_WRITE, ended.set)
        try:
            await first(ended)
        finally:
            loop.selector.unregister(opened)
        if code := opened.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            raise OSError(code, f"{os.strerror(code)} {address}")
    except BaseException:
        opened.close()
        raise
    return opened


class Transport:
    """Sends all that one turn of the loop has written together."""

    def __init__(self, loop: Loop, opened: socket.socket, connection: Connection) -> None:
        self._loop = loop
        self._socket = opened
        self._connection = connection
        self._tls: ssl.SSLObject | None = None
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._is_established = False
        self._written = self._unsent = bytearray()
        """The same, unless TLS makes the second of the first."""
        self._events = EVENT_READ
        loop.selector.register(opened, self._events, self._on_ready)
        connection.closed.subscribe(self._close)

    def start(self, tls: ssl.SSLContext | None) -> None:
        if tls:
            name = host_and_port(self._connection.address)[0]
            self._tls = tls.wrap_bio(self._incoming, self._outgoing, server_hostname=name)
            self._unsent = bytearray()
            self._decrypt(self._tls)
        else:
            self._establish()

    def write(self, data: bytes) -> None:
        self._written += data
        self._loop.after_turn[self._send] = None

    def _close(self) -> None:
        self._loop.selector.unregister(self._socket)
        self._socket.close()

    def _establish(self) -> None:
        self._is_established = True
        self._connection.connection_made(self.write)

    def _on_ready(self, events: int) -> None:
        if events & EVENT_WRITE:
            self._loop.after_turn[self._send] = None
        if not events & EVENT_READ or self._connection.closed.done:
            return
        try:
            if not (data := self._socket.recv(READ_BYTES_MAX)):
                self._lost(None)
            elif self._tls:
                self._incoming.write(data)
                self._decrypt(self._tls)
            else:
                self._connection.data_received(data)
        except BlockingIOError:
            pass
        except Exception as error:
            with suppress(OSError):
                if not self._unsent and self._outgoing.pending:
                    self._socket.send(self._outgoing.read())  # An alert tells the peer why.
            self._lost(error)

    def _decrypt(self, tls: ssl.SSLObject) -> None:
        self._loop.after_turn[self._send] = None  # TLS may have to answer.
        with suppress(ssl.SSLWantReadError):
            if not self._is_established:
                tls.do_handshake()
                self._establish()
            while not self._connection.closed.done:
                if data := tls.read(READ_BYTES_MAX):
                    self._connection.data_received(data)
                else:
                    self._lost(None)

    def _send(self) -> None:
        if self._connection.closed.done:
            return
        try:
            if self._tls:
                with suppress(ssl.SSLWantReadError):
                    while self._written:
                        del self._written[: self._tls.write(self._written)]
                self._unsent += self._outgoing.read()
            if self._unsent:
                del self._unsent[: self._socket.send(self._unsent)]
        except BlockingIOError:
            pass
        except OSError as error:
            self._lost(error)
            return
        events = EVENT_READ | EVENT_WRITE if self._unsent else EVENT_READ
        if events != self._events:
            self._events = events
            self._loop.selector.modify(self._socket, events, self._on_ready)

    def _lost(self, error: Exception | None) -> None:
        if self._is_established:
            self._connection.connection_lost(error)
        else:
            self._connection.dial_failed(error or ConnectionResetError("closed during TLS setup"))
