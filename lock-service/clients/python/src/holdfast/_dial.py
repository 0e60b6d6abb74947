"""Looks names up and dials. A slow name server costs no connection attempt its time."""

import ipaddress
import math
import random
import socket
import time
from contextlib import suppress
from functools import partial

from ._arguments import host_and_port
from ._connection import Connection
from ._credentials import Credentials
from ._loop import Loop
from ._scheduler import first
from ._threads import Outcome, native, start_thread
from ._transport import Target, dial

REFRESH_SECONDS_MAX = 0.1
"""How long an attempt waits for a lookup if the name's last addresses are known."""
CURRENT_SECONDS = 10.0
"""For how long a lookup vouches for its addresses while the next one has not ended."""


class Dialer:
    def __init__(self, loop: Loop, credentials: Credentials, files_timeout: float) -> None:
        self._loop = loop
        self._credentials = credentials
        self._files_timeout = files_timeout
        self._resolver = Resolver(loop)
        self._expected: set[str] = set()
        self._rereading: Outcome[None] | None = None

    def expect(self, addresses: list[str]) -> None:
        """Looks up the addresses that may be needed."""
        if self._expected != set(addresses):
            self._expected = set(addresses)
            self._resolver.prepare(self._expected)

    def open(self, connection: Connection) -> None:
        """Gives the connection its socket, or closes it."""
        connection.closed.subscribe(self._loop.spawn(self._open(connection)).cancel)

    async def _open(self, connection: Connection) -> None:
        try:
            connection.is_looking_up = True  # A literal address is resolved without a pause.
            targets = await self._resolver.resolve(connection.address)
            connection.is_looking_up = False
            connection.at_former_address = not self._resolver.is_current(connection.address)
            if self._credentials.has_files():
                await first(self._reread_files(), until=time.monotonic() + self._files_timeout)
            await dial(self._loop, connection, targets, self._credentials.tls)
        except Exception as error:
            connection.dial_failed(error)

    def _reread_files(self) -> Outcome[None]:
        """On a thread of its own: a file system that hangs must not stop the keep-alives."""
        if self._rereading and not self._rereading.done:
            return self._rereading
        done: Outcome[None] = Outcome()
        self._rereading = done

        def reread() -> None:
            try:
                self._credentials.reread()
            finally:
                self._loop.post(partial(done.set, None))

        try:
            start_thread("holdfast-files", reread)
        except RuntimeError:  # No thread can be started, as during the exit.
            reread()
        return done


class Resolver:
    def __init__(self, loop: Loop) -> None:
        self._loop = loop
        self._known: dict[str, list[Target]] = {}
        self._found_at: dict[str, float] = {}
        self._turns: dict[str, int] = {}
        """Each dial begins at another address of a name, so that a dead one hides no other."""
        self._lookups: dict[str, Outcome[Exception | None]] = {}

    def prepare(self, addresses: set[str]) -> None:
        """Begins the lookups of new addresses together, and forgets all other addresses."""
        self._known = {it: self._known[it] for it in addresses & self._known.keys()}
        self._found_at = {it: self._found_at[it] for it in addresses & self._found_at.keys()}
        self._turns = {it: self._turns[it] for it in addresses & self._turns.keys()}
        for address in addresses - self._known.keys():
            self._look_up(address)

    async def resolve(self, address: str) -> list[Target]:
        """Raises OSError or ValueError. A lookup that ends too late serves the next attempt."""
        lookup = self._look_up(address)
        seconds = REFRESH_SECONDS_MAX if address in self._known else math.inf
        await first(lookup, until=time.monotonic() + seconds)
        if targets := self._known.get(address):
            turn = self._turns[address] = self._turns.get(address, random.randrange(1 << 20)) + 1
            ordered, start = sorted(targets), turn % len(targets)
            return ordered[start:] + ordered[:start]
        raise (lookup.done and lookup.value) or TimeoutError("the name lookup timed out")

    def is_current(self, address: str) -> bool:
        return time.monotonic() - self._found_at.get(address, -math.inf) < CURRENT_SECONDS

    def _look_up(self, address: str) -> Outcome[Exception | None]:
        if address in self._lookups:
            return self._lookups[address]
        lookup = self._lookups[address] = Outcome()
        host, port = host_and_port(address)

        def ask() -> None:
            try:
                found = native("socket", "getaddrinfo")(host, port, type=socket.SOCK_STREAM)
                result: list[Target] | Exception = [(it[0], it[4]) for it in found]
            except Exception as error:
                result = error
            self._loop.post(partial(self._finish, address, result))

        if family := _family_of_literal(host):
            self._finish(address, [(family, (host, port))])
        else:
            try:
                start_thread("holdfast-lookup", ask)
            except RuntimeError as error:
                self._finish(address, OSError(socket.EAI_AGAIN, str(error)))
        return lookup

    def _finish(self, address: str, result: list[Target] | Exception) -> None:
        self._found_at.pop(address, None)
        if isinstance(result, list):
            self._known[address], self._found_at[address] = result, time.monotonic()
        elif getattr(result, "errno", None) != socket.EAI_AGAIN:
            self._known.pop(address, None)
        self._lookups.pop(address).set(None if isinstance(result, list) else result)


def _family_of_literal(host: str) -> int | None:
    with suppress(ValueError):
        if "%" not in host:
            return socket.AF_INET if ipaddress.ip_address(host).version == 4 else socket.AF_INET6
    return None
