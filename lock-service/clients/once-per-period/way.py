"""The hosts of one way in, and what they have printed. experiment.py describes their protocol."""

import os
import signal
import subprocess
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from cluster import Cluster, kill, until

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
        self.trace: list[str] = []
        self.unanswered: set[tuple[int, int]] = set()
        """The host and the period of each start that has no outcome yet."""
        self.ready: set[int] = set()
        self.stopped: set[int] = set()
        self.readers: dict[int, threading.Thread] = {}
        self.hosts = [self.start_host(host) for host in range(HOSTS)]

    def start_host(self, host: int) -> "subprocess.Popen[str]":
        command = [*self.program, str(HOST_WAIT_SECONDS), str(self.timeout)]
        process = self.cluster.processes.start(self.name, command)

        def read() -> None:
            for line in process.stdout or ():
                self.note(host, line.strip())

        self.readers[host] = threading.Thread(target=read, daemon=True)
        self.readers[host].start()
        return process

    def note(self, host: int, line: str) -> None:
        self.trace.append(f"{time.monotonic():.3f} {self.name}-{host}: {line}")
        words = line.split() or [""]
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
        """Signals all processes of a host, as systemd does."""
        self.abandon(host)
        self.note(host, how.name)
        os.killpg(self.hosts[host].pid, how)

    def await_stopped(self) -> None:
        readers = [self.readers[host] for host in self.stopped]
        self.wait("the stopped hosts", lambda: not any(it.is_alive() for it in readers))

    def replace_stopped(self) -> None:
        self.await_stopped()
        while self.stopped:
            host = self.stopped.pop()
            kill(self.hosts[host])
            self.hosts[host] = self.start_host(host)

    def tell(self, host: int, *words: object) -> None:
        print(*words, file=self.hosts[host].stdin, flush=True)

    def seen(self, *kinds: str, period: int | None = None) -> list[Event]:
        named = [] if period is None else [str(self.first + period * HOUR)]
        return [
            it for it in self.events if it.words[0] in kinds and it.words[1:][: len(named)] == named
        ]

    def wait(self, what: str, condition: Callable[[], object]) -> None:
        def is_over() -> object:
            if any(self.hosts[it].poll() is not None for it in set(range(HOSTS)) - self.stopped):
                raise RuntimeError(f"a host of {self.name} has exited; see target/run")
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
        self.tell(host, "start", begin, begin + int(late * HOUR), mode)

    def attempts(self, period: int, kind: str = "run") -> list[int]:
        return sorted(int(it.words[2]) for it in self.seen(kind, period=period))
