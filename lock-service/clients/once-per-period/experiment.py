"""Three hosts with standbys run an hourly job for 50 periods, while leaders and jobs are killed.

Through each way in, every period must have exactly one recorded success or be reported as
superseded, and have a second attempt only after a kill. A lock with keep-for must stay taken
through all of it. Start it with ./check, which builds the hosts.

The hours are simulated: the experiment tells each host what time it is, up to 0.9 of a period after
the tick, and starts it as late in real time. A period waits until the one before it has run, and
every timeout is minutes long, so a slow machine takes longer to reach the same verdict.

A host gets its timeout, wait and TTL in seconds as its argument, and prints `ready`. Its input:

- `start PERIOD NOW MODE`, with times in seconds since 1970: it asks for the period as a standby.
  The job prints `run PERIOD ATTEMPT`, as the grant says, and works for 100 ms. In the mode `hang`
  its first attempt never ends, and in the mode `die` it is killed or throws. The host then prints
  the outcome and the period: `succeeded` if that is recorded, `failed`, `done`, `superseded`,
  `running`, or `error` with a message.
- `keep`: it tries another lock with a keep-for of one hour, and prints `kept` or `busy`.
"""

import random
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

from cluster import HOLDFAST, Cluster, Processes, kill, until

HERE = Path(__file__).resolve().parent
HOSTS = 3
PERIODS = 50
HOUR = 3600
LATE_MAX = 0.9
PERIOD_SECONDS = 0.6
HOST_TIMEOUT_SECONDS = 1800
OUTCOMES = ("succeeded", "failed", "done", "superseded", "running", "error")

# The leader is killed as soon as the job of that way and period runs.
LEADER_KILLS = {("java", 4), ("command", 20), ("go", 38)}

# Each further way has its kills of jobs so much later, which spreads the restarts of hosts.
HANG_PERIOD, DIE_PERIODS, STAGGER = 8, (2, 15, 22), 5


class Event(NamedTuple):
    host: int
    words: list[str]


class Way:
    """The hosts of one way in, and what they have printed."""

    def __init__(self, name: str, number: int, program: list[str], cluster: Cluster) -> None:
        self.name = name
        self.program = [*program, str(HOST_TIMEOUT_SECONDS)]
        self.cluster = cluster
        self.random = random.Random(number)
        self.modes = {STAGGER * number + period: "die" for period in DIE_PERIODS}
        self.modes[STAGGER * number + HANG_PERIOD] = "hang"
        self.first = (int(time.time()) // HOUR - PERIODS) * HOUR
        self.events: list[Event] = []
        self.trace: list[str] = []
        self.expected: dict[int, int] = {}
        self.hosts = [self.start_host(host) for host in range(HOSTS)]
        self.starts = HOSTS

    def start_host(self, host: int) -> "subprocess.Popen[str]":
        process = self.cluster.processes.start(self.name, self.program)

        def read() -> None:
            for line in process.stdout or ():
                self.trace.append(f"{time.monotonic():.3f} {self.name}-{host}: {line.strip()}")
                self.events.append(Event(host, line.split() or [""]))

        threading.Thread(target=read, daemon=True).start()
        return process

    def tell(self, host: int, *words: object) -> None:
        print(*words, file=self.hosts[host].stdin, flush=True)

    def seen(self, *kinds: str, period: int | None = None) -> list[Event]:
        named = [] if period is None else [str(self.first + period * HOUR)]
        return [
            it for it in self.events if it.words[0] in kinds and it.words[1:][: len(named)] == named
        ]

    def wait(self, what: str, condition: Callable[[], object]) -> None:
        def is_over() -> object:
            if any(host.poll() not in (None, -signal.SIGKILL) for host in self.hosts):
                raise RuntimeError(f"a host of {self.name} has exited; see target/run")
            return condition() or self.seen("error")

        until(f"{what} of {self.name}", is_over)
        for error in self.seen("error"):
            raise RuntimeError(f"{self.name}: {' '.join(error.words)}")

    def await_hosts(self) -> None:
        self.wait("the hosts", lambda: len(self.seen("ready")) == self.starts)

    def await_outcomes(self, last: int) -> None:
        def are_in() -> bool:
            due = [it for it in self.expected.items() if it[0] <= last]
            return all(len(self.seen(*OUTCOMES, period=period)) >= count for period, count in due)

        self.wait(f"the outcomes up to period {last}", are_in)
        self.expected = {period: count for period, count in self.expected.items() if period > last}

    def start(self, host: int, period: int, late: float, mode: str) -> None:
        begin = self.first + period * HOUR
        self.expected[period] = self.expected.get(period, 0) + 1
        self.tell(host, "start", begin, begin + int(late * HOUR), mode)

    def play(self, period: int, killer: ThreadPoolExecutor) -> None:
        mode = self.modes.get(period, "work")
        kills_leader = (self.name, period) in LEADER_KILLS
        # A host that is killed must have nothing else to report.
        self.await_outcomes(period - (1 if mode == "hang" else 3))
        if kills_leader:
            self.wait("all peers", self.cluster.is_ready)
        lates = [self.random.uniform(0, LATE_MAX) for _ in range(HOSTS - 1)] + [LATE_MAX]
        self.random.shuffle(lates)
        killing = killer.submit(self.kill_leader, period) if kills_leader else None
        begin = time.monotonic()
        for late, host in sorted(zip(lates, range(HOSTS), strict=True)):
            time.sleep(max(0, begin + late * PERIOD_SECONDS - time.monotonic()))
            self.start(host, period, late, mode)
        self.wait(f"period {period}", lambda: self.seen("run", *OUTCOMES, period=period))
        if mode == "hang":
            self.kill_holder(period)
        if killing:
            killing.result()
        time.sleep(max(0, begin + PERIOD_SECONDS - time.monotonic()))

    def kill_leader(self, period: int) -> None:
        self.wait(f"period {period}", lambda: self.seen("run", *OUTCOMES, period=period))
        self.cluster.kill_leader()

    def kill_holder(self, period: int) -> None:
        """Ends the killed host's session, as its TTL would: a short TTL can expire by itself."""
        path = f"/v1/locks/{self.name}"
        self.wait("the standbys", lambda: self.cluster.ask("GET", path)["waiting"] == HOSTS - 1)
        session = self.cluster.ask("GET", path)["holders"][0]["session"]
        host = self.seen("run", period=period)[0].host
        kill(self.hosts[host])
        self.expected[period] -= 1
        self.cluster.ask("DELETE", f"/v1/sessions/{session}")
        self.hosts[host] = self.start_host(host)
        self.starts += 1
        self.await_outcomes(period)
        self.await_hosts()

    def try_kept_lock(self, host: int) -> str:
        before = len(self.seen("kept", "busy"))
        self.tell(host, "keep")
        self.wait("the kept lock", lambda: len(self.seen("kept", "busy")) > before)
        return self.seen("kept", "busy")[-1].words[0]

    def run(self) -> None:
        self.await_hosts()
        self.try_kept_lock(0)
        with ThreadPoolExecutor(1) as killer:
            for period in range(PERIODS):
                self.play(period, killer)
        self.await_outcomes(PERIODS)

    def attempts(self, period: int) -> list[int]:
        return sorted(int(it.words[2]) for it in self.seen("run", period=period))

    def problem(self, period: int) -> str | None:
        attempts = self.attempts(period)
        outcomes = sorted(it.words[0] for it in self.seen(*OUTCOMES, period=period))
        mode = self.modes.get(period, "work")
        ran = [it for it in outcomes if it not in ("done", "superseded")]
        died = ["failed"] if mode == "die" else []
        succeeded = attempts == ([1] if mode == "work" else [1, 2]) and ran == [*died, "succeeded"]
        # The next period may be granted before a standby for this one has arrived.
        superseded = attempts == [1] and outcomes == [*died, "superseded", "superseded"] and died
        if succeeded or superseded:
            return None
        return f"period {period} ({mode}) had the attempts {attempts} and the outcomes {outcomes}"

    def problems(self) -> list[str]:
        """Judges the periods. Then, after all kills, hosts ask for what they must not get."""
        found = [it for it in map(self.problem, range(PERIODS)) if it]
        for period, answer in ((PERIODS - 1, "done"), (-1, "superseded")):
            before = len(self.seen(*OUTCOMES, period=period))
            self.expected[period] = before
            self.start(0, period, LATE_MAX, "work")
            self.await_outcomes(period)
            got = self.seen(*OUTCOMES, period=period)[-1].words[0]
            if got != answer:
                found.append(f"a very late start of period {period} was {got}, not {answer}")
        self.try_kept_lock(1)
        keeps = [it.words[0] for it in self.seen("kept", "busy")]
        if keeps != ["kept", "busy"]:
            found.append(f"two tries of a lock with keep-for were {keeps}")
        return [f"{self.name}: {it}" for it in found]

    def summary(self) -> str:
        attempts = "".join(str(len(self.attempts(period))) for period in range(PERIODS))
        counts = ", ".join(f"{len(self.seen(it))} {it}" for it in OUTCOMES if self.seen(it))
        return f"{self.name:8} attempts per period: {attempts}; {counts}"


def programs(directory: Path) -> dict[str, list[str]]:
    class_path = f"{HERE}/target/classes:{(HERE / 'target/classpath').read_text().strip()}"
    java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-cp", class_path]
    return {
        "spring": [*java, "io.holdfast.period.SpringHost"],
        "java": [*java, "io.holdfast.period.JavaHost"],
        "command": [str(HERE / "host.sh"), HOLDFAST],
        "python": [sys.executable, str(HERE / "host.py")],
        "go": [str(directory / "go-host")],
        "http": [sys.executable, str(HERE / "http_host.py")],
    }


def main(directory: Path) -> None:
    with ExitStack() as stack:
        processes = Processes(directory, stack)
        cluster = Cluster(processes)
        processes.environment["HOLDFAST_ENDPOINTS"] = ",".join(cluster.addresses.values())
        ways = [
            Way(name, number, program, cluster)
            for number, (name, program) in enumerate(programs(directory).items())
        ]
        try:
            until("the cluster", cluster.is_ready)
            with ThreadPoolExecutor(len(ways)) as threads:
                list(threads.map(Way.run, ways))
                problems = [it for found in threads.map(Way.problems, ways) for it in found]
        finally:
            trace = sorted(line for way in ways for line in way.trace)
            (directory / "trace.log").write_text("\n".join(trace) + "\n")
    print("\n".join(way.summary() for way in ways))
    if problems:
        sys.exit("\n".join(f"once-per-period: {problem}" for problem in problems))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
