"""Chooses the next address: the leader's if it is known, otherwise the one tried longest ago.

A learned address is followed by a configured one, until a connection is in use. After a rollout,
every member's name may be stale, while a configured load balancer still leads to a peer. Only a
configured address gets several connections at once, because it may lead to several peers.
"""

import random
import time
from collections.abc import Collection

from ._connection import Connection, Hint


class _Avoided:
    """Addresses, each for a while."""

    def __init__(self) -> None:
        self._until: dict[str, float] = {}

    def __contains__(self, address: str) -> bool:
        return address in self._until and time.monotonic() < self._until[address]

    def add(self, address: str, seconds: float) -> None:
        self._until = {it: until for it, until in self._until.items() if it in self}
        self._until[address] = time.monotonic() + seconds

    def discard(self, address: str) -> None:
        self._until.pop(address, None)


class Endpoints:
    def __init__(self, configured: list[str]) -> None:
        self.configured = frozenset(configured)
        self.all: list[str] = []
        """In the order of their turns, which is random at first so that clients spread."""
        self.leader: Hint | None = None
        self._avoided = _Avoided()
        # Separate: one failed move to a peer must not exclude it, because it may be the last one.
        self._avoided_hints = _Avoided()
        self._reached_learned = False
        self._tried_learned = False
        self.learn(())

    def learn(self, members: Collection[str]) -> None:
        """Replaces the addresses of the members."""
        self._members = frozenset(members)
        known = self.configured.union(members)
        new = sorted(known.difference(self.all))
        random.shuffle(new)
        self.all = [it for it in self.all if it in known] + new

    def are_of_two_members(self, one: str, other: str) -> bool:
        """Whether they certainly lead to two peers. Any other may be a balancer or an alias."""
        return one != other and {one, other} <= self._members

    def avoid(self, connection: Connection, seconds: float) -> None:
        """Prefers other addresses for a while. A hint may name the peer by another address."""
        if self.leader and self.leader.peer == connection.peer:
            self.leader = None
        self._avoided.add(connection.address, seconds)

    def avoid_hint(self, address: str, seconds: float) -> None:
        self._avoided_hints.add(address, seconds)

    def is_hint_avoided(self, address: str) -> bool:
        return address in self._avoided or address in self._avoided_hints

    def tried(self, address: str) -> None:
        self._tried_learned = address not in self.configured
        self.all.sort(key=lambda it: it == address)

    def is_unproven(self, address: str) -> bool:
        """Whether it is a learned address, and no such address has led to a peer so far."""
        return not self._reached_learned and address not in self.configured

    def reached(self, address: str) -> None:
        self._reached_learned |= address not in self.configured
        self._tried_learned = False
        self._avoided.discard(address)
        self._avoided_hints.discard(address)

    def choose(self, busy: Collection[str]) -> str:
        """`busy` are the addresses that have a connection."""

        def rank(address: str) -> int:
            if address in busy:
                return 1 if address in self.configured else 2
            return 1 if address in self._avoided else 0

        if self._tried_learned:
            return min((it for it in self.all if it in self.configured), key=rank)
        hint, self.leader = self.leader, None
        if hint and hint.address not in busy and not self.is_hint_avoided(hint.address):
            return hint.address
        return min(self.all, key=rank)
