"""A row of the table, and the protocol of a host: a process with one client of some language.

A host reads lines, and answers each with one that begins with the same word.

    connect
        Closes the client and makes a new one, which connects only when it is used. Its TTL is an
        hour, and its request timeout a minute. The answer is `connect`.
    CALLER OUTER WAY MICROSECONDS FIRST SECOND
        A call on a thread or task of its own, beside all others. It holds the lock OUTER. Inside,
        it takes the chain FIRST and gives up after that time, and then takes the chain SECOND
        without a limit. The answer is CALLER and an outcome for each chain: `done`, `gave-up` or
        `deadlock`. Anything else is a failure.
    CALLER LOCK work 0 FILE -
        Work under LOCK that ignores its lease, in a form that shows the work to the client. It
        appends the line `old` to FILE every WORK_SECONDS until FILE.end exists. The answer is
        CALLER, however the call ends.

A chain such as `a,b` nests its locks around WORK_SECONDS of work, and `a+b` is a multi-lock. The
way `cancel` is the language's cancellation, `limit` a time limit of the wait, and `expire` a
maximum hold time.
"""

import time
from abc import ABC, abstractmethod
from collections import Counter, defaultdict
from queue import Empty, SimpleQueue
from statistics import median
from threading import Lock, Thread
from typing import NamedTuple

from cluster import WAIT_SECONDS, Cluster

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


class Host(Row):
    callers = 4
    calls_min = 15
    nests = True

    def __init__(self, name: str, cluster: Cluster, command: list[str]) -> None:
        super().__init__(name, cluster)
        self._process = cluster.processes.start(name, command)
        self._answers: defaultdict[str, SimpleQueue[list[str]]] = defaultdict(SimpleQueue)
        self._writing = Lock()
        Thread(target=self._read, daemon=True).start()

    def begin_round(self) -> None:
        self.ask("connect")

    def moment(self, share: float) -> float:
        return share**3 * median(self.seconds[-20:])  # The first steps are the shortest.

    def run(self, call: Call) -> list[str]:
        began = time.monotonic()
        outcomes = self.ask(*call.words())
        self.seconds.append(time.monotonic() - began)
        return outcomes

    def ask(self, *words: str) -> list[str]:
        assert self._process.stdin
        with self._writing:
            answers = self._answers[words[0]]
            print(*words, file=self._process.stdin, flush=True)
        try:
            return answers.get(timeout=WAIT_SECONDS)
        except Empty:
            raise AssertionError(f"'{' '.join(words)}' hangs") from None

    def _read(self) -> None:
        assert self._process.stdout
        for line in self._process.stdout:
            key, *words = line.split()
            self._answers[key].put(words)


class OrderedHost(Host):
    """Its client detects no deadlock, so its callers keep to one order in every round."""

    nests = False
