"""Three hosts start the same 100 ms job up to a second apart, while leaders are killed.

No period may run twice, and nearly every period must run, through each way in. First a control
without keep-for must run twice. Start it with ./check, which builds the hosts.

A host gets the keep-for time and the request timeout in milliseconds as its arguments, and prints
`ready`. For each input line `PERIOD keep` or `PERIOD plain` it tries its lock once. The job prints
`run PERIOD`, and the host then prints `done PERIOD`, `skip PERIOD` or `error PERIOD MESSAGE`.
"""

import json
import os
import random
import socket
import subprocess
import sys
import threading
import time
import urllib.request
from collections import Counter
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
HOLDFAST = str(HERE.parents[2] / "holdfast")
WAYS = ("java", "spring", "python", "go", "command")
HOSTS = 3
PERIODS = 20
PERIODS_RUN_MIN = 17
CONTROLS = ("control-1", "control-2", "control-3")
SPREAD_SECONDS = 1.0

# The keep outlasts the spread by this margin, for a slow start or a try that waits for an election.
# It grows on a slow machine. A period lasts about as long as the keep.
MARGIN_SECONDS = 1.5

# In these periods the leader is killed as soon as a host of that way has reported that event.
KILLS = {3: ("java", "run"), 9: ("command", "run"), 15: ("go", "done")}
WAIT_SECONDS = 180


def until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            sys.exit(f"once-per-period: timed out waiting for {what}")
        time.sleep(0.05)


class Processes:
    """Starts processes with their standard error in one directory, and ends them all."""

    def __init__(self, directory: Path, stack: ExitStack) -> None:
        self.directory = directory
        self.stack = stack
        self.environment = dict(os.environ)

    def start(self, log: str, command: list[str]) -> "subprocess.Popen[str]":
        with open(self.directory / f"{log}.log", "a") as errors:
            process = subprocess.Popen(
                command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                text=True,
                env=self.environment,
            )
        self.stack.callback(process.wait)
        self.stack.callback(process.kill)
        return process


class Cluster:
    def __init__(self, processes: Processes) -> None:
        self.processes = processes
        with ExitStack() as stack:
            servers = [
                stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(6)
            ]
            ports = [server.getsockname()[1] for server in servers]
        self.addresses = {str(n): f"127.0.0.1:{ports[n + 2]}" for n in (1, 2, 3)}
        self.members = ",".join(f"{n}=127.0.0.1:{ports[n - 1]}:{ports[n + 2]}" for n in (1, 2, 3))
        self.peers = {peer: self.start(peer) for peer in self.addresses}
        self.kills = 0

    def start(self, peer: str) -> "subprocess.Popen[str]":
        settings = [
            "cluster.id=period",
            f"cluster.peers={self.members}",
            f"peer.id={peer}",
            f"data.dir={self.processes.directory / peer}",
        ]
        command = [HOLDFAST, "server", "--stop-with-parent", *(f"--set={it}" for it in settings)]
        return self.processes.start(f"peer-{peer}", command)

    def get(self, peer: str, path: str) -> Any:
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with (
            suppress(OSError),
            direct.open(f"http://{self.addresses[peer]}{path}", timeout=1) as it,
        ):
            return json.load(it)
        return None

    def is_ready(self) -> bool:
        return all(self.get(peer, "/health/ready") for peer in self.peers)

    def kill_leader(self) -> bool:
        for peer, process in self.peers.items():
            state = self.get(peer, "/v1/cluster") or {}
            if (state.get("leader") or {}).get("clientAddress") == self.addresses[peer]:
                process.kill()
                process.wait()
                self.kills += 1
                # The others must elect a leader without it.
                time.sleep(MARGIN_SECONDS)
                self.peers[peer] = self.start(peer)
                return True
        return False


class Experiment:
    def __init__(self, processes: Processes, programs: dict[str, list[str]]) -> None:
        self.processes = processes
        self.cluster = Cluster(processes)
        processes.environment["HOLDFAST_ENDPOINTS"] = ",".join(self.cluster.addresses.values())
        self.lock = threading.Lock()
        self.events: Counter[tuple[str, str, str]] = Counter()
        self.trace: list[str] = []
        self.kills = {(way, event, str(period)) for period, (way, event) in KILLS.items()}
        until("the cluster", self.cluster.is_ready)
        margin = MARGIN_SECONDS * max(1, self.seconds_to_start_commands())
        self.keep_seconds = SPREAD_SECONDS + margin
        self.kept_until = 0.0
        # A try ends within a third of the request timeout.
        millis = [str(round(1000 * seconds)) for seconds in (self.keep_seconds, 3 * margin)]
        self.hosts = {
            way: [self.follow(way, [*program, *millis]) for _ in range(HOSTS)]
            for way, program in programs.items()
        }
        until("the hosts", lambda: all(self.events[way, "ready", ""] == HOSTS for way in WAYS))

    def seconds_to_start_commands(self) -> float:
        begin = time.monotonic()
        command = [HOLDFAST, "lock", "warm-up", "--shared", "--timeout=2m", "true"]
        for process in [self.processes.start("warm-up", command) for _ in range(HOSTS)]:
            process.wait()
        return time.monotonic() - begin

    def follow(self, way: str, command: list[str]) -> "subprocess.Popen[str]":
        process = self.processes.start(way, command)

        def read() -> None:
            for line in process.stdout or ():
                self.note(way, line.strip())

        threading.Thread(target=read, daemon=True).start()
        return process

    def note(self, way: str, line: str) -> None:
        event, period, *_ = [*line.split(" ", 2), ""]
        with self.lock:
            self.trace.append(f"{time.monotonic():.3f} {way}: {line}")
            self.events[way, event, period] += 1
            if event == "done" and period not in CONTROLS:
                self.kept_until = time.monotonic() + self.keep_seconds
            if (way, event, period) in self.kills and self.events[way, event, period] == 1:
                arguments = ("a leader", self.cluster.kill_leader)
                threading.Thread(target=until, args=arguments, daemon=True).start()

    def run(self, period: str, mode: str, delays: list[float]) -> None:
        begin = time.monotonic()
        for delay, host in sorted(zip(delays, range(HOSTS), strict=True)):
            time.sleep(max(0, begin + delay - time.monotonic()))
            for hosts in self.hosts.values():
                print(period, mode, file=hosts[host].stdin, flush=True)

        def outcomes() -> int:
            kinds = ("done", "skip", "error")
            return sum(self.events[way, kind, period] for kind in kinds for way in WAYS)

        until(f"the outcomes of period {period}", lambda: outcomes() == len(WAYS) * HOSTS)
        # The next period begins while the latest keep still lasts, so its first host may skip.
        time.sleep(max(0, self.kept_until - SPREAD_SECONDS / 2 - time.monotonic()))

    def count(self, event: str, way: str, periods: list[str]) -> list[int]:
        return [self.events[way, event, period] for period in periods]

    def problems(self) -> list[str]:
        for control in CONTROLS:
            self.run(control, "plain", [0, SPREAD_SECONDS / 2, SPREAD_SECONDS])
        periods = [str(number) for number in range(PERIODS)]
        draw = random.Random(1)
        for period in periods:
            if int(period) in KILLS:
                until("all peers", self.cluster.is_ready)
            delays = [0, draw.uniform(0, SPREAD_SECONDS), SPREAD_SECONDS]
            self.run(period, "keep", draw.sample(delays, HOSTS))

        print(f"keep-for {self.keep_seconds:.1f} s; {self.cluster.kills} leaders killed")
        found = []
        if self.cluster.kills != len(KILLS):
            found.append(f"{self.cluster.kills} of {len(KILLS)} leaders were killed")
        for way in WAYS:
            runs, control_runs = (
                self.count("run", way, periods),
                self.count("run", way, [*CONTROLS]),
            )
            print(
                f"{way:8} runs per period: {''.join(map(str, runs))}; "
                f"errors: {sum(self.count('error', way, periods))}; "
                f"without keep-for: {control_runs}"
            )
            if max(runs) > 1:
                found.append(f"{way}: a period ran twice")
            if PERIODS - runs.count(0) < PERIODS_RUN_MIN:
                found.append(f"{way}: {runs.count(0)} periods did not run")
            if max(control_runs) < 2:
                found.append(f"{way}: the control never ran twice, so the test shows nothing")
        return found


def main(directory: Path) -> None:
    class_path = f"{HERE}/target/classes:{(HERE / 'target/classpath').read_text().strip()}"
    java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-cp", class_path]
    programs = {
        "java": [*java, "io.holdfast.period.JavaHost"],
        "spring": [*java, "io.holdfast.period.SpringHost"],
        "python": [sys.executable, str(HERE / "host.py")],
        "go": [str(directory / "go-host")],
        "command": [str(HERE / "host.sh"), HOLDFAST],
    }
    with ExitStack() as stack:
        experiment = Experiment(Processes(directory, stack), programs)
        try:
            problems = experiment.problems()
        finally:
            (directory / "trace.log").write_text("\n".join(experiment.trace) + "\n")
    if problems:
        sys.exit("\n".join(f"once-per-period: {problem}" for problem in problems))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
