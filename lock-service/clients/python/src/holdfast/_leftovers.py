"""The releases and withdrawals in flight in one session, by waiter.

Until one ends, the service may still count its hold or wait, and would report a cycle through it to
any client. So a request names no waiter that has a leftover, and first waits for them to end.
"""

import time
from typing import Any

from ._scheduler import Task, first


class Leftovers:
    """Owned by the client's loop."""

    def __init__(self) -> None:
        self._cleanups: dict[str, set[Task[Any]]] = {}

    def add(self, waiter: str | None, cleanup: Task[Any]) -> None:
        if waiter:
            self._cleanups.setdefault(waiter, set()).add(cleanup)
            cleanup.subscribe(lambda: self._remove(waiter, cleanup))

    def has(self, waiter: str | None) -> bool:
        return waiter in self._cleanups

    async def settled(self, waiter: str | None, until: float) -> bool:
        """Whether the waiter has no leftovers, at the latest when the clock reads `until`."""
        while pending := self._cleanups.get(waiter or ""):
            if time.monotonic() >= until:
                return False
            await first(*pending, until=until)
        return True

    def _remove(self, waiter: str, cleanup: Task[Any]) -> None:
        self._cleanups[waiter].remove(cleanup)
        if not self._cleanups[waiter]:
            del self._cleanups[waiter]
