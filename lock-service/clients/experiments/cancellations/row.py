"""A row of the table, and the requests of its host, whose protocol rig/host.py describes.

The host ends each request with the event `answer CALLER OUTCOME...`.

    connect CALLER
        Closes the client and makes a new one, which connects only when it is used. Its TTL is an
        hour, and its request timeout a minute.
    call CALLER OUTER WAY MICROSECONDS FIRST SECOND
        Holds the lock OUTER. Inside, it takes the chain FIRST and gives up after that time, and
        then takes the chain SECOND without a limit. Each chain has an outcome: `done`, `gave-up`
        or `deadlock`. Anything else is a failure.
    write CALLER LOCK FILE
        Work under LOCK that ignores its lease, in a form that shows the work to the client. It
        appends the line `old` to FILE every WORK_SECONDS until FILE.end exists. The host answers
        however the call ends.

A chain such as `a,b` nests its locks around WORK_SECONDS of work, and `a+b` is a multi-lock. The
way `cancel` is the language's cancellation, `limit` a time limit of the wait, and `expire` a
maximum hold time.
"""

import time
from abc import ABC, abstractmethod
from collections import Counter
from queue import Empty, SimpleQueue
from statistics import median
from threading import Lock
from typing import NamedTuple

from rig.cluster import WAIT_SECONDS, Cluster
from rig.host import Host, program

WORK_SECONDS = 0.005


class Call(NamedTuple):
    caller: str
    outer: str
    way: str
    microseconds: int
    first: str
    second: str

    def words(self) -> list[str]:
        return [str(it) for it in self]


class Row(ABC):
    callers: int
    calls_min: int
    """Of each caller in a round."""
    nests: bool
    """Whether it takes whole chains, with deadlock detection."""

    def __init__(self, name: str, cluster: Cluster) -> None:
        self.name = name
        self.cluster = cluster
        self.counts: Counter[str] = Counter()
        self.failure: str | None = None
        self._counting = Lock()
        self.seconds = [0.4]
        """What its calls have taken, after a first guess."""

    def count(self, *events: str) -> None:
        with self._counting:
            self.counts.update(events)

    def log(self, text: str) -> None:
        with open(self.cluster.processes.directory / f"{self.name}.log", "a") as log:
            log.write(text + "\n")

    def lacks(self, ordered: bool) -> list[str]:
        """The outcomes without which the row has shown nothing."""
        needed = ["done", "gave-up"] + (["deadlock"] if self.nests and not ordered else [])
        return [it for it in needed if not self.counts[it]]

    @abstractmethod
    def begin_round(self) -> None: ...

    @abstractmethod
    def moment(self, share: float) -> float:
        """The seconds after which to give up: a share, from 0 to 1, of what a call takes here."""

    @abstractmethod
    def run(self, call: Call) -> list[str]:
        """Returns the outcomes of the chains."""


class Library(Row):
    callers = 4
    calls_min = 15
    nests = True

    def __init__(self, name: str, cluster: Cluster, language: str) -> None:
        super().__init__(name, cluster)
        self._events: dict[str, SimpleQueue[list[str]]] = {}
        """By caller."""
        command = [*program(cluster.processes, language), "cancellations", name]
        self._host = Host(cluster.processes, name, command, self._note)

    def begin_round(self) -> None:
        self.connect()

    def connect(self) -> None:
        self.ask("connect", "owner")

    def moment(self, share: float) -> float:
        return share**3 * median(self.seconds[-20:])  # The first steps are the shortest.

    def run(self, call: Call) -> list[str]:
        began = time.monotonic()
        outcomes = self.ask("call", *call.words())
        self.seconds.append(time.monotonic() - began)
        return outcomes

    def ask(self, verb: str, caller: str, *words: str) -> list[str]:
        events = self._events[caller] = SimpleQueue()
        self._host.tell(verb, caller, *words)
        request = " ".join([verb, caller, *words])
        try:
            kind, _, *outcomes = events.get(timeout=WAIT_SECONDS)
        except Empty:
            raise AssertionError(f"'{request}' hangs") from None
        if kind != "answer":
            raise AssertionError(f"'{request}' has failed: {' '.join(outcomes[len(words) :])}")
        return outcomes

    def _note(self, event: list[str]) -> None:
        if event[0] in ("answer", "error"):
            self._events[event[1]].put(event)


class OrderedLibrary(Library):
    """Its client detects no deadlock, so its callers keep to one order in every round."""

    nests = False
