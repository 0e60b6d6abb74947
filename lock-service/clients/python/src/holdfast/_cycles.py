"""Detection may name the failure of an acquire, but neither moves nor hastens it.

The service refuses the request that closes a cycle. If any wait in the cycle has a time limit, the
request is repeated without its waiter, which the service cannot refuse. The other waits learn of
the cycle from an event, so whichever times out can report it.
"""

import math
from typing import Literal

from ._connection import Message
from ._errors import AcquireTimeoutError, HoldfastError, deadlock
from ._threads import log

Detection = bool | Literal["at-once"]


def detection_of(value: Detection | None) -> Detection:
    if value is None:
        return True
    if isinstance(value, bool) or value == "at-once":
        return value
    raise ValueError(f'detect_deadlocks must be True, False or "at-once"; it is {value!r}')


def quoted(locks: list[str]) -> str:
    return ", ".join(map(repr, locks))


class Cycles:
    """What one acquire knows about the cycles that it has been part of."""

    def __init__(self, detection: Detection, locks: list[str], wait: float) -> None:
        self._detection = detection
        self._locks = locks
        self._wait = wait
        self._cause: str | None = None

    def closed_by_another(self) -> None:
        if self._detection is True:  # With "at-once", only the block that closes a cycle names it.
            self._cause = self._cause or "a holder of the lock was waiting for this block"

    def refused(self, refusal: Message) -> float:
        """Raises DeadlockError, or returns for how many seconds to wait without the waiter."""
        millis, cycle = refusal.get("cycleWaitMillis"), refusal.get("cycle", [])
        other_wait = millis / 1000 if millis and millis > 0 else math.inf
        never_ends = min(self._wait, other_wait) == math.inf
        if self._detection == "at-once" or (self._detection and never_ends):
            raise deadlock(refusal["message"], self._wait)
        self._cause = refusal["message"]
        log.warning("waiting for %s despite a deadlock: %s", quoted(self._locks), cycle)
        if self._detection and self._wait == math.inf:
            # The service would miss a later cycle through this wait, and that one may never end.
            return 2 * other_wait + 1
        return math.inf

    def timeout(self) -> HoldfastError:
        message = f"{quoted(self._locks)} was not granted in time"
        if self._detection and self._cause:
            return deadlock(f"{message}: {self._cause}", self._wait)
        return AcquireTimeoutError("busy", message)
