"""Runs the client's core: its rules are coroutines, which wait only for outcomes and for the clock.

Neither the scheduler nor the core has a socket or a thread. A driver passes in what has arrived,
calls `run_due`, and sends what the core has written. One thread at a time may do so.
"""

import heapq
import math
import random
import time
import types
from collections import deque
from collections.abc import Callable, Coroutine, Generator
from functools import partial
from typing import Any, Generic, TypeVar

from ._search_times import NEVER
from ._threads import Outcome, log

T = TypeVar("T")
Action = Callable[[], object]
Wait = tuple[tuple[Outcome[Any], ...], float]

ACTIONS_PER_TURN_MAX = 1024
"""So that no stream of calls keeps the driver from its sockets."""
CANCELLED_TIMERS_KEPT = 64


class Cancelled(BaseException):
    """Is raised where a cancelled task waits. Never reaches the application."""


@types.coroutine
def first(*outcomes: Outcome[Any], until: float = math.inf) -> Generator[Wait, None, None]:
    """Waits until the core sets one of the outcomes, or the monotonic clock reads `until`."""
    for outcome in outcomes:
        if outcome.done:
            return
    yield outcomes, until


async def sleep(seconds: float) -> None:
    await first(until=time.monotonic() + seconds)


def nanos(seconds: float) -> int:
    """A time in the unit of the search."""
    return int(min(seconds * 1e9, NEVER))


def now_nanos() -> int:
    return int(time.monotonic() * 1e9)


def backoff(failures: int, shortest: float, longest: float) -> float:
    """The pause after one or more failures. It doubles, with jitter in its upper half."""
    return min(longest, shortest * (1 << min(failures - 1, 16))) * random.uniform(0.5, 1)


class Scheduler:
    """Actions run in the order in which they became due, and never inside one another."""

    def __init__(self) -> None:
        self.ready: deque[Action] = deque()
        self.tasks: dict[Task[Any], None] = {}
        """Those that have not ended, oldest first."""
        self.running: Task[Any] | None = None
        self._timers: dict[int, Action] = {}
        self._moments: list[tuple[float, int]] = []
        """A heap of when each timer is due. It may still have cancelled ones."""
        self._last_timer = 0

    def spawn(self, work: Coroutine[Any, Any, T]) -> "Task[T]":
        """Starts a task that lives until it ends or the client is closed."""
        task: Task[T] = Task(self)
        task.start(work)
        return task

    def when(self, outcome: Outcome[T], action: Callable[[T], object]) -> None:
        """Runs an action with the value of an outcome that the core sets."""
        outcome.subscribe(partial(self.ready.append, lambda: action(outcome.value)))

    def call_at(self, moment: float, action: Action) -> int:
        """Returns the timer's number, which is never 0."""
        timer = self._last_timer = self._last_timer + 1
        self._timers[timer] = action
        heapq.heappush(self._moments, (moment, timer))
        return timer

    def cancel_timer(self, timer: int) -> None:
        self._timers.pop(timer, None)

    def next_due(self) -> float:
        """The reading of the monotonic clock at which `run_due` has work."""
        if len(self._moments) > 2 * len(self._timers) + CANCELLED_TIMERS_KEPT:
            self._moments = sorted(it for it in self._moments if it[1] in self._timers)
        while self._moments and self._moments[0][1] not in self._timers:
            heapq.heappop(self._moments)
        if self.ready:
            return -math.inf
        return self._moments[0][0] if self._moments else math.inf

    def run_due(self) -> None:
        now = time.monotonic()
        while self._moments and self._moments[0][0] <= now:
            self.ready.append(partial(self._fire, heapq.heappop(self._moments)[1]))
        self._run_ready()

    def cancel_tasks(self) -> None:
        """Returns when all have ended, also those that they start meanwhile."""
        while self.tasks or self.ready:
            for task in self.tasks:
                task.cancel()
            self._run_ready()

    def _fire(self, timer: int) -> None:
        if action := self._timers.pop(timer, None):
            action()

    def _run_ready(self) -> None:
        ready = self.ready
        for _ in range(ACTIONS_PER_TURN_MAX):
            if not ready:
                return
            try:
                ready.popleft()()
            except Exception:
                log.exception("an action of the client has failed")


class Task(Outcome[None], Generic[T]):
    """A coroutine of the core. As an outcome, it is set when the coroutine has ended."""

    error: BaseException | None = None
    _result: T
    _awaited: tuple[Outcome[Any], ...] = ()
    _timer = 0
    _is_waiting = _is_cancelled = False

    def __init__(self, scheduler: Scheduler) -> None:
        Outcome.__init__(self)
        self._scheduler = scheduler

    def start(self, work: Coroutine[Any, Any, T]) -> None:
        self._work = work
        self._scheduler.tasks[self] = None
        self._scheduler.ready.append(self._step)

    def result(self) -> T:
        """Of a task that has ended."""
        if self.error:
            raise self.error
        return self._result

    def cancel(self) -> None:
        self._is_cancelled = True
        self._wake()

    def _failed(self, error: Exception) -> None:
        log.error("a task of the client has failed", exc_info=error)

    def _wake(self) -> None:
        if self._is_waiting:
            self._is_waiting = False
            self._scheduler.ready.append(self._step)

    def _step(self) -> None:
        scheduler, wake = self._scheduler, self._wake
        for outcome in self._awaited:
            outcome.unsubscribe(wake)
        if self._timer:
            scheduler.cancel_timer(self._timer)
        is_cancelled, self._is_cancelled = self._is_cancelled, False
        scheduler.running = self
        try:
            wait: Wait = self._work.throw(Cancelled()) if is_cancelled else self._work.send(None)
        except StopIteration as stop:
            self._result = stop.value
        except (Exception, Cancelled) as error:
            self.error = error
            if isinstance(error, Exception):
                self._failed(error)
        except BaseException:  # It ends the driver, which tells the callers why.
            del scheduler.tasks[self]
            raise
        else:
            self._awaited, until = wait
            self._is_waiting = True
            self._timer = scheduler.call_at(until, wake) if until < math.inf else 0
            for outcome in self._awaited:
                outcome.subscribe(wake)
            if self._is_cancelled:  # by its own step
                wake()
            return
        finally:
            scheduler.running = None
        self._awaited = ()
        del scheduler.tasks[self]
        self.set(None)
