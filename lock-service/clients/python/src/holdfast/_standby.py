"""Until its wait ends, an acquire retries overload, and a standby all that time can cure."""

import time
from collections.abc import Awaitable, Callable
from typing import Any

from ._acquire import Terms
from ._connections import Connections
from ._errors import ClientClosedError, HoldfastError, OutcomeUnknownError, UnavailableError
from ._holds import Hold
from ._lease import give_back
from ._scheduler import Cancelled, Scheduler, Task, backoff, now_nanos, sleep
from ._shutdown import LOOK_SECONDS, MainThread
from ._threads import log

PAUSE_SECONDS_FIRST = 0.2
PAUSE_SECONDS_MAX = 5.0
SLOW_RETRIES_MAX = 3
"""A slow handshake may also be that of a proxy whose peers are down."""


class Retries:
    """Those of one acquire. `end` is a reading of the monotonic clock."""

    def __init__(self, terms: Terms, end: float, connections: Connections) -> None:
        self._terms = terms
        self._connections = connections
        self._end = end
        self._failures = self._slow_retries = 0

    async def pause_after(self, error: HoldfastError) -> bool:
        """False, without a pause, if the failure is final."""
        left = self._end - time.monotonic()
        if left <= 0 or not self._is_retried(error):
            return False
        report = log.debug if self._failures else log.warning
        report("standing by for %s until the service is available: %s", self._terms.names, error)
        self._failures += 1
        pause = backoff(self._failures, PAUSE_SECONDS_FIRST, PAUSE_SECONDS_MAX)
        await sleep(min(left, pause))
        return True

    def _is_retried(self, error: HoldfastError) -> bool:
        if not isinstance(error, UnavailableError):
            return self._terms.stands_by and isinstance(error, OutcomeUnknownError)
        if self._terms.stands_by or self._connections.troubles.is_overloaded(now_nanos()):
            return True
        self._slow_retries += 1
        return self._connections.may_be_overloaded() and self._slow_retries <= SLOW_RETRIES_MAX


class Standbys:
    """Withdraws a client's standbys when the program stops: no signal reaches their threads."""

    def __init__(self, loop: Scheduler) -> None:
        self._loop = loop
        self._main = MainThread()
        self._tasks: set[Task[Any]] = set()
        self._watching: Task[None] | None = None

    async def unless_stopped(self, acquire: Callable[[], Awaitable[list[Hold]]]) -> list[Hold]:
        task = self._loop.running
        assert task
        self._tasks.add(task)
        if self._watching is None or self._watching.done:
            self._watching = self._loop.spawn(self._watch())
        try:
            holds = await acquire()
            if not self._main.was_stopped():
                return holds
            give_back(holds)
        except Cancelled:
            if not self._main.was_stopped():
                raise
        finally:
            self._tasks.remove(task)
        raise ClientClosedError("the standby has withdrawn, because the program is stopping")

    async def _watch(self) -> None:
        while not self._main.was_stopped():
            if not self._tasks:
                self._main = MainThread()  # Its frames would keep their variables alive.
                return
            await sleep(LOOK_SECONDS)
        for task in self._tasks:
            task.cancel()
