"""A host is a process that uses the client of one language. All hosts speak one protocol.

A host starts as `PROGRAM EXPERIMENT ROW ARGUMENT...`, and finds the peers in HOLDFAST_ENDPOINTS. It
prints `ready`. Each line of its input is a request, a verb and its words, which it handles on a
thread or task of its own. Each line of its output is an event, whose first word is its kind. If a
request fails unexpectedly, the event is `error`, the request's words and a message. Logs go to
standard error.

Each experiment describes its arguments, requests and events. Only `updates` has no requests or
events, because its recipes are web applications.
"""

import logging
import os
import signal
import sys
from collections.abc import Callable
from threading import Thread

from rig.cluster import EXPERIMENTS, HOLDFAST, Processes

JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m"]


def program(processes: Processes, language: str) -> list[str]:
    """The host of a language, as ../check has built it."""
    built = processes.directory
    classes = f"{EXPERIMENTS}/hosts/jvm/target/classes:{(built / 'classpath').read_text()}"
    return {
        "java": [*JAVA, "-cp", classes, "io.holdfast.experiments.Host"],
        "python": [sys.executable, "-m", "hosts.python"],
        "go": [str(built / "go-host")],
        "node": ["node", str(built / "node/tools/hosts/host.mts")],
        "shell": [str(EXPERIMENTS / "hosts/command.sh"), HOLDFAST],
    }[language]


class Host:
    """Passes the words of each event to `note`, in order. The trace has all lines and signals."""

    def __init__(
        self, processes: Processes, log: str, command: list[str], note: Callable[[list[str]], None]
    ) -> None:
        self.process = processes.start(log, command)
        self._trace = logging.getLogger(f"{log}-{self.process.pid}")
        self.reader = Thread(target=self._read, args=[note], daemon=True)
        """Ends when all processes of the host have."""
        self.reader.start()

    def tell(self, *words: object) -> None:
        line = " ".join(map(str, words))
        self._trace.info("< %s", line)
        assert self.process.stdin
        os.write(self.process.stdin.fileno(), f"{line}\n".encode())  # One write is atomic.

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        """Signals all processes of the host, as systemd does."""
        self._trace.info(how.name)
        os.killpg(self.process.pid, how)

    def has_exited(self) -> bool:
        return self.process.poll() is not None

    def _read(self, note: Callable[[list[str]], None]) -> None:
        for line in self.process.stdout or ():
            self._trace.info("> %s", line.strip())
            if words := line.split():
                note(words)
