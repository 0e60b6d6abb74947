"""The rows of the command line. Each call is a process that takes the last lock of its chain."""

import itertools
import json
import os
import re
import shlex
import signal
import time
from collections.abc import Sequence
from contextlib import suppress
from datetime import datetime, timezone
from pathlib import Path
from statistics import median

from cancellations.row import Call, Row
from rig.cluster import HOLDFAST, WAIT_SECONDS, Cluster, Process, until

WORK = "--", "sleep", "0.1"

# Not granted, an unknown outcome, unavailable, skipped, the end of --max-hold, and a stop signal.
GAVE_UP_CODES = {1, 3, 4, 75, 76, -signal.SIGINT, -signal.SIGTERM}


def has_connected(process: Process) -> bool:
    """By the kernel's tables. The start of the JVM would otherwise take up most random moments."""
    with suppress(OSError):
        files = {os.readlink(it) for it in Path(f"/proc/{process.pid}/fd").iterdir()}
        if any(it.startswith("socket:") for it in files):
            tables = (it.read_text().splitlines() for it in Path("/proc/net").glob("tcp*"))
            return any(f"socket:[{it.split()[9]}]" in files for it in itertools.chain(*tables))
    return False


class Command(Row):
    callers = 2
    calls_min = 3
    nests = False

    def __init__(self, name: str, cluster: Cluster) -> None:
        super().__init__(name, cluster)
        self._periods = itertools.count(1_600_000_000)
        self._sessions: dict[str, int] = {}

    def begin_round(self) -> None:
        """The first caller of `acquire` names a session, which outlives its commands."""
        if self.name == "acquire":
            opened = self.cluster.ask("POST", "/v1/sessions", {"ttlMillis": 3_600_000})
            self._sessions["0"] = opened["session"]

    def moment(self, share: float) -> float:
        return share * median(self.seconds[-20:])

    def run(self, call: Call) -> list[str]:
        lock, limit = re.split("[,+]", call.first)[-1], f"{call.microseconds // 1000 + 1}ms"
        stops = call.way == "cancel" or (call.way, self.name) == ("expire", "acquire")
        options = [f"--wait={limit if call.way == 'limit' else '1h'}"]
        if call.way == "expire" and not stops:
            options += [f"--max-hold={limit}"]
        process = self.start(call.caller, lock, *options)
        until("a connection", lambda: process.poll() is not None or has_connected(process))
        connected, runs = time.monotonic(), process.poll() is None
        if stops:
            time.sleep(call.microseconds / 1e6)
            process.send_signal(signal.SIGINT if call.microseconds % 2 else signal.SIGTERM)
        elif process.wait(WAIT_SECONDS) == 0 and runs:
            self.seconds.append(time.monotonic() - connected)
        return [self.finish(process, lock)]

    def start(
        self, caller: str, lock: str, *options: str, ttl: str = "1h", work: Sequence[str] = WORK
    ) -> Process:
        words = [self.name, lock, "--timeout=3s", *options]
        session = self._sessions.get(caller)
        words += [f"--session={session}" if session else f"--ttl={ttl}"]
        if self.name == "once":
            period = datetime.fromtimestamp(next(self._periods), timezone.utc)
            words += [f"--period={period.isoformat()}"]
        return self._holdfast(*words, *(["--json"] if self.name == "acquire" else work))

    def finish(self, process: Process, lock: str) -> str:
        """Does what a user would do after the command has exited, and returns its outcome."""
        output, errors = self._output(process)
        for arguments in re.findall(r"(?m)^To clean up, run: holdfast (.*)$", errors):
            self._succeed(*shlex.split(arguments))
            self.count("cleaned-up")
        if output:  # Only `acquire` prints, and then it holds the lock whatever its exit code.
            grant = json.loads(output)
            if "token" in grant:
                hold = [lock, f"--session={grant['session']}", f"--token={grant['token']}"]
                self._succeed("release", *hold)
                return "done"
        if process.returncode == 0 and self.name != "acquire":
            return "done"
        if process.returncode in GAVE_UP_CODES:
            return "gave-up"
        return f"exit code {process.returncode} of {process.args!r}: {errors}"

    def _succeed(self, *words: str) -> None:
        """Runs a command once a leader answers."""
        until("a leader", self.cluster.leader)
        process = self._holdfast(*words)
        _, errors = self._output(process)
        if process.returncode:
            raise AssertionError(f"holdfast {shlex.join(words)} has failed: {errors}")

    def _holdfast(self, *words: str) -> Process:
        return self.cluster.processes.start(None, [HOLDFAST, *words])

    def _output(self, process: Process) -> tuple[str, str]:
        output, errors = process.communicate(timeout=WAIT_SECONDS)
        self.log(f"{process.args!r} exited with {process.returncode}\n{output}{errors}")
        return output, errors
