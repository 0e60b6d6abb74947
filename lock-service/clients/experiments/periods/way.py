"""The hosts of one way in, and what they have printed. table.py describes their requests."""

import signal
import time
from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from rig.cluster import Cluster, kill, until
from rig.host import Host

HOSTS = 3
HOUR = 3600
HOST_WAIT_SECONDS = 1800
OUTCOMES = ("succeeded", "failed", "done", "superseded", "running", "error")


class Event(NamedTuple):
    host: int
    words: list[str]


class Way:
    def __init__(self, name: str, program: list[str], cluster: Cluster, periods: int) -> None:
        self.name = name
        self.program = program
        self.cluster = cluster
        self.timeout = HOST_WAIT_SECONDS
        self.first = (int(time.time()) // HOUR - periods) * HOUR
        self.events: list[Event] = []
        self.unanswered: set[tuple[int, int]] = set()
        """The host and the period of each start that has no outcome yet."""
        self.ready: set[int] = set()
        self.stopped: set[int] = set()
        self.hosts = [self.start_host(host) for host in range(HOSTS)]

    def start_host(self, host: int) -> Host:
        command = [*self.program, str(HOST_WAIT_SECONDS), str(self.timeout)]
        return Host(self.cluster.processes, self.name, command, partial(self.note, host))

    def note(self, host: int, words: list[str]) -> None:
        if words[0] in OUTCOMES and host in self.stopped:
            return  # How its call has ended says nothing about the record.
        self.events.append(Event(host, words))
        if words[0] == "ready":
            self.ready.add(host)
        elif words[0] in OUTCOMES and words[0] != "error":
            self.unanswered.discard((host, (int(words[1]) - self.first) // HOUR))

    def abandon(self, host: int) -> None:
        """Expects no further outcome from a host, which must then be stopped."""
        self.stopped.add(host)
        self.ready.discard(host)
        self.unanswered -= {it for it in self.unanswered.copy() if it[0] == host}

    def stop(self, host: int, how: signal.Signals = signal.SIGTERM) -> None:
        self.abandon(host)
        self.hosts[host].stop(how)

    def await_stopped(self) -> None:
        readers = [self.hosts[host].reader for host in self.stopped]
        self.wait("the stopped hosts", lambda: not any(it.is_alive() for it in readers))

    def replace_stopped(self) -> None:
        self.await_stopped()
        while self.stopped:
            host = self.stopped.pop()
            kill(self.hosts[host].process)
            self.hosts[host] = self.start_host(host)

    def seen(self, *kinds: str, period: int | None = None) -> list[Event]:
        named = [] if period is None else [str(self.first + period * HOUR)]
        return [
            it for it in self.events if it.words[0] in kinds and it.words[1:][: len(named)] == named
        ]

    def wait(self, what: str, condition: Callable[[], object]) -> None:
        def is_over() -> object:
            if any(self.hosts[it].has_exited() for it in set(range(HOSTS)) - self.stopped):
                raise RuntimeError(f"a host of {self.name} has exited; see target/periods")
            return condition() or self.seen("error")

        until(f"{what} of {self.name}", is_over)
        for error in self.seen("error"):
            raise RuntimeError(f"{self.name}: {' '.join(error.words)}")

    def await_hosts(self) -> None:
        self.wait("the hosts", lambda: len(self.ready) == HOSTS)

    def await_outcomes(self, last: int) -> None:
        def are_in() -> bool:
            return all(period > last for _, period in self.unanswered.copy())

        self.wait(f"the outcomes up to period {last}", are_in)

    def await_standbys(self, count: int) -> None:
        path = f"/v1/locks/{self.name}"
        self.wait(f"{count} standbys", lambda: self.cluster.ask("GET", path)["waiting"] == count)

    def await_holder(self, period: int) -> int:
        """Returns the host that runs the job, once all others stand by."""
        self.wait(f"period {period}", lambda: self.seen("run", period=period))
        self.await_standbys(HOSTS - 1)
        return self.seen("run", period=period)[0].host

    def start(self, host: int, period: int, late: float, mode: str) -> None:
        begin = self.first + period * HOUR
        self.unanswered.add((host, period))
        self.hosts[host].tell("start", begin, begin + int(late * HOUR), mode)

    def attempts(self, period: int, kind: str = "run") -> list[int]:
        return sorted(int(it.words[2]) for it in self.seen(kind, period=period))
