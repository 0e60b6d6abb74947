"""The releases and withdrawals in flight in one session, by waiter.

Until one ends, the service may still count its hold or wait, and would see a cycle through it. So
a request names no waiter that has a leftover: it misses a deadlock at worst, and gets no false one.
"""

import asyncio
from collections import Counter


class Leftovers:
    """Owned by the client's loop."""

    def __init__(self) -> None:
        self._counts: Counter[str] = Counter()

    def __contains__(self, waiter: str | None) -> bool:
        return waiter in self._counts

    def add(self, waiter: str | None, cleanup: "asyncio.Task[object]") -> None:
        if waiter:
            self._counts[waiter] += 1
            cleanup.add_done_callback(lambda _: self._remove(waiter))

    def _remove(self, waiter: str) -> None:
        self._counts[waiter] -= 1
        if not self._counts[waiter]:
            del self._counts[waiter]
