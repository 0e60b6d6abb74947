"""Takes each election recipe of the manual through each case, on three peer processes.

In every case a healthy candidate must take over, and work may overlap only after a forced release.
The standby of one case is the leader of the next.
"""

import http.client
import re
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial
from itertools import pairwise
from pathlib import Path

from cluster import Cluster, Processes, ask, kill, until
from contest import Contest

HERE = Path(__file__).resolve().parent

# How long a release or a campaign that must not happen is given to show.
WATCH_SECONDS = 3

# Longer than the default TTL and request timeout together.
SLOW_SECONDS = 25


def ends_by_itself(answer: bytes, contest: Contest) -> None:
    contest.leader.answer = answer


def ends_during_a_task(how: str, seconds: int, contest: Contest) -> None:
    contest.leader.block()
    if how == "sigterm":
        contest.leader.process.terminate()
    else:
        contest.leader.send(how)
    time.sleep(seconds)
    if contest.leader.process.poll() is not None:
        raise AssertionError("the leader has exited during its task")
    contest.leader.may_finish.set()


def is_deposed(hangs: bool, contest: Contest) -> None:
    if hangs:
        contest.leader.block()
    addresses = list(contest.cluster.addresses.values())
    ask(addresses, "POST", contest.path + "/force-release", {"now": True})
    contest.await_takeover()
    if hangs:
        time.sleep(WATCH_SECONDS)
        if contest.waiting():
            raise AssertionError("an instance campaigns while its work hangs")
        contest.leader.may_finish.set()
    until("the deposed leader's campaign", contest.waiting)
    contest.record.clear()  # Its work may overlap until now, but no longer.


CASES: dict[str, Callable[[Contest], None]] = {
    "throws": partial(ends_by_itself, b"t"),
    "returns": partial(ends_by_itself, b"r"),
    "hangs": partial(is_deposed, True),
    "stops-slowly": partial(ends_during_a_task, "close", SLOW_SECONDS),
    "resigns": partial(ends_during_a_task, "resign", WATCH_SECONDS),
    "closes": partial(ends_during_a_task, "close", WATCH_SECONDS),
    "sigterm": partial(ends_during_a_task, "sigterm", WATCH_SECONDS),
    "sigkill": lambda contest: kill(contest.leader.process),
    "forced-release": partial(is_deposed, False),
}


def run_cases(contest: Contest) -> bool:
    case = next(iter(CASES))
    try:
        contest.start(case)
        for case, following in pairwise([*CASES, "outage"]):
            contest.add_standby(following)
            if contest.standby.token:
                raise AssertionError("the standby has worked before the case began")
            CASES[case](contest)
            contest.await_takeover()
            contest.judge()
            contest.promote_standby()
            report(contest.name, case, "ok")
        contest.add_standby("outage")
    except (AssertionError, TimeoutError) as failure:
        report(contest.name, case, f"FAILED: {failure}")
        return False
    return True


def check_alert(cluster: Cluster) -> None:
    """Each recipe has a healthy leader and a standby now."""
    time.sleep(WATCH_SECONDS)
    for address in cluster.addresses.values():
        with closing(http.client.HTTPConnection(address)) as peer:
            peer.request("GET", "/metrics")
            metrics = peer.getresponse().read().decode()
        (seconds,) = re.findall(r"(?m)^holdfast_peer_contended_hold_seconds\S* (\S+)", metrics)
        if float(seconds):
            raise AssertionError(f"a healthy leader has counted as stuck for {seconds} s")
    report("all", "no-alert", "ok")


def outage(cluster: Cluster, contests: list[Contest]) -> None:
    cluster.kill_all()
    time.sleep(SLOW_SECONDS)
    before = [it.record.copy() for it in contests]
    cluster.start_all()
    for contest, record in zip(contests, before, strict=True):
        contest.judge()
        if contest.record[len(record)] <= record[-1]:
            raise AssertionError(f"{contest.name}: the work has outlasted its lease")
        until("both instances to be in the election", contest.waiting)
        report(contest.name, "outage", "ok")


def report(recipe_name: str, case: str, result: str) -> None:
    print(f"{recipe_name:16} {case:15} {result}\n", end="", flush=True)


def recipe(page: str, number: int, lock: str) -> str:
    """A snippet of the page, with a lock of its own."""
    section = (HERE.parents[2] / "docs" / page).read_text().split("\n## Elections\n")[1]
    snippet: str = re.findall(r"(?s)```\w+\n(.*?)```", section)[number]
    return snippet.replace('"scheduler"', f'"{lock}"')


def contests_of(cluster: Cluster) -> list[Contest]:
    sources = [*HERE.glob("src/**/*.java"), HERE / "go/main.go"]
    compiled = "".join(word for it in sources for word in it.read_text().split())
    class_path = f"{HERE}/target/classes:{(HERE / 'target/classpath').read_text()}"

    def java(main_class: str, *arguments: str) -> list[str]:
        options = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-cp", class_path]
        return ["java", *options, f"io.holdfast.elections.{main_class}", *arguments]

    python = [sys.executable, str(HERE / "python_host.py"), recipe("python.md", 0, "python")]
    contests = [Contest(cluster, "python", "python", python)]
    for name, page, number, lock, command in [
        ("java-loop", "client.md", 0, "poller", java("JavaHost", "loop")),
        ("java-start-stop", "client.md", 1, "scheduler", java("JavaHost", "start-stop")),
        ("spring", "integrations/spring.md", 0, "consumer", java("SpringHost")),
        ("go", "go.md", 0, "go", [str(cluster.processes.directory / "go-host")]),
    ]:
        if "".join(recipe(page, number, lock).split()) not in compiled:
            sys.exit(f"elections: copy the recipe of docs/{page} into the host of {name}")
        contests.append(Contest(cluster, name, lock, command))
    return contests


def main(directory: Path) -> None:
    with ExitStack() as stack:
        processes = Processes(directory, stack)
        cluster = Cluster(processes)
        processes.environment["HOLDFAST_ENDPOINTS"] = ",".join(cluster.addresses.values())
        contests = contests_of(cluster)
        until("the cluster", cluster.is_ready)
        with ThreadPoolExecutor(len(contests)) as threads:
            if not all(threads.map(run_cases, contests)):
                sys.exit(f"elections: a case has failed; the logs are in {directory}")
        check_alert(cluster)
        outage(cluster, contests)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
