"""Three hosts with standbys run an hourly job for 50 periods, while leaders and jobs are killed.

Outages and deployments follow; see disruptions.py. Through each way in, every period must have
exactly one recorded success, whose work reached its last line. Until the outages, it must have a
second attempt only after a kill, and a lock with keep-for must stay taken. To check only another
client, give the command of its host, with absolute paths: `check periods --host COMMAND...`. That
host reads HOLDFAST_ENDPOINTS, and the lock of its job is `host`.

The hours are simulated: the experiment tells each host what time it is, up to 0.9 of a period after
the tick, and starts it as late in real time. A period waits until the one before it has run, and
until the outages every timeout is minutes long, so a slow machine reaches the same verdict.

A host speaks the protocol of rig/host.py. Its arguments are its wait, and its timeout and TTL, in
seconds. On SIGTERM, it ends its job in the usual orderly way of its language, and exits. Requests:

- `start PERIOD NOW MODE`, with times in seconds since 1970: it asks for the period as a standby,
  by a cron expression if NOW is odd (Spring always does). The job prints `run PERIOD ATTEMPT`, as
  the grant says, works for 100 ms, and prints `end PERIOD ATTEMPT`. In the mode `hang` its first
  attempt never ends, and in the mode `die` it is killed or throws. The host then prints the outcome
  and the period: `succeeded` if that is recorded, `failed`, `done`, `superseded`, `running`, or
  `error` with a message.
- `keep`: it tries another lock with a keep-for of one hour, and prints `kept` or `busy`, or
  `unsupported` if its client has no keep-for.
"""

import random
import signal
import time
from argparse import PARSER, Namespace
from concurrent.futures import ThreadPoolExecutor

from periods.disruptions import DISRUPTIONS, disrupt
from periods.way import HOSTS, OUTCOMES, Way
from rig.cluster import Cluster
from rig.host import program
from rig.run import parser_of, run

# The language of each way in.
ROWS = {
    "spring": "java",
    "java": "java",
    "command": "shell",
    "python": "python",
    "go": "go",
    "http": "python",
    "node": "node",
}

PERIODS = 50
ALL_PERIODS = PERIODS + len(DISRUPTIONS)
LATE_MAX = 0.9
PERIOD_SECONDS = 0.6
KEEPS = ("kept", "busy", "unsupported")

# The leader is killed as soon as the job of that way and period runs.
LEADER_KILLS = {("java", 4), ("command", 20), ("go", 38), ("host", 4), ("host", 20)}

# Each further way has its kills of jobs so much later, which spreads the restarts of hosts.
HANG_PERIOD, DIE_PERIODS, STAGGER = 8, (2, 15, 22), 5


class KilledWay(Way):
    """A way in whose jobs and leaders are killed."""

    def __init__(self, name: str, number: int, program: list[str], cluster: Cluster) -> None:
        super().__init__(name, program, cluster, ALL_PERIODS)
        self.random = random.Random(number)
        self.modes = {STAGGER * number + period: "die" for period in DIE_PERIODS}
        self.modes[STAGGER * number + HANG_PERIOD] = "hang"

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
        elif mode == "die":  # Else the next period could be granted before a standby has arrived.
            self.await_outcomes(period)
        if killing:
            killing.result()
        time.sleep(max(0, begin + PERIOD_SECONDS - time.monotonic()))

    def kill_leader(self, period: int) -> None:
        self.wait(f"period {period}", lambda: self.seen("run", *OUTCOMES, period=period))
        self.cluster.kill_leader()

    def kill_holder(self, period: int) -> None:
        """Ends the killed host's session, as its TTL would: a short TTL can expire by itself."""
        host = self.await_holder(period)
        session = self.cluster.ask("GET", f"/v1/locks/{self.name}")["holders"][0]["session"]
        self.stop(host, signal.SIGKILL)
        self.cluster.ask("DELETE", f"/v1/sessions/{session}")
        self.replace_stopped()
        self.await_outcomes(period)
        self.await_hosts()

    def try_kept_lock(self, host: int) -> str:
        before = len(self.seen(*KEEPS))
        self.hosts[host].tell("keep")
        self.wait("the kept lock", lambda: len(self.seen(*KEEPS)) > before)
        return self.seen(*KEEPS)[-1].words[0]

    def run(self) -> None:
        self.await_hosts()
        self.try_kept_lock(0)
        with ThreadPoolExecutor(1) as killer:
            for period in range(PERIODS):
                self.play(period, killer)
        self.await_outcomes(PERIODS)

    def problem(self, period: int) -> str | None:
        attempts = self.attempts(period)
        outcomes = sorted(it.words[0] for it in self.seen(*OUTCOMES, period=period))
        mode = self.modes.get(period, "work")
        ran = [it for it in outcomes if it not in ("done", "superseded")]
        died = ["failed"] if mode == "die" else []
        succeeded = attempts == ([1] if mode == "work" else [1, 2]) and ran == [*died, "succeeded"]
        finished = self.attempts(period, "end")
        if succeeded and finished == attempts[-1:]:
            return None
        return f"period {period} ({mode}): attempts {attempts}, finished {finished}, {outcomes}"

    def problems(self) -> list[str]:
        """Judges the periods. Then, after all kills, hosts ask for what they must not get."""
        found = [it for it in map(self.problem, range(PERIODS)) if it]
        for period, answer in ((PERIODS - 1, "done"), (-1, "superseded")):
            self.start(0, period, LATE_MAX, "work")
            self.await_outcomes(period)
            got = self.seen(*OUTCOMES, period=period)[-1].words[0]
            if got != answer:
                found.append(f"a very late start of period {period} was {got}, not {answer}")
        self.try_kept_lock(1)
        keeps = [it.words[0] for it in self.seen(*KEEPS)]
        if keeps not in (["kept", "busy"], ["unsupported"] * 2):
            found.append(f"two tries of a lock with keep-for were {keeps}")
        return [f"{self.name}: {it}" for it in found]

    def summary(self) -> str:
        attempts = "".join(str(len(self.attempts(period))) for period in range(ALL_PERIODS))
        counts = ", ".join(f"{len(self.seen(it))} {it}" for it in OUTCOMES if self.seen(it))
        return f"{self.name:8} attempts per period: {attempts}; {counts}"


def experiment(cluster: Cluster, options: Namespace) -> bool:
    def way_of(row: str) -> KilledWay:
        command = [*program(cluster.processes, ROWS[row]), "periods", row]
        return KilledWay(row, list(ROWS).index(row), command, cluster)

    if options.host:
        ways = [KilledWay("host", 0, options.host, cluster)]
    else:
        ways = [way_of(row) for row in options.rows]
    with ThreadPoolExecutor(len(ways)) as threads:
        list(threads.map(KilledWay.run, ways))
        problems = [it for found in threads.map(KilledWay.problems, ways) for it in found]
    problems += disrupt(cluster, [*ways], PERIODS)
    print(*(way.summary() for way in ways), *problems, sep="\n")
    return not problems


if __name__ == "__main__":
    parser = parser_of("periods", __doc__, ROWS)
    parser.add_argument("--host", nargs=PARSER, metavar="COMMAND", help="another client's host")
    run(experiment, parser)
