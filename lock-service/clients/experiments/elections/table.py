"""Takes each election recipe of the manual through each case, on three peer processes.

In every case a healthy candidate must take over, and work may overlap only after a forced release.
The standby of one case is the leader of the next.
"""

import http.client
import re
import time
from argparse import Namespace
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from functools import partial
from itertools import pairwise

from elections.contest import Contest
from rig.cluster import Cluster, kill, until
from rig.manual import ELECTIONS, JAVA_SOURCES, require_copy
from rig.run import parser_of, run

# The lock and the language of each row.
ROWS = {
    "python": ("python", "python"),
    "java-loop": ("poller", "java"),
    "java-start-stop": ("scheduler", "java"),
    "spring": ("consumer", "java"),
    "go": ("go", "go"),
}

# How long a release or a campaign that must not happen is given to show.
WATCH_SECONDS = 3

# Longer than the default TTL and request timeout together.
SLOW_SECONDS = 25


def ends_by_itself(answer: str, contest: Contest) -> None:
    contest.leader.answer = answer


def ends_during_a_task(how: str, seconds: int, contest: Contest) -> None:
    contest.leader.block()
    if how == "sigterm":
        contest.leader.host.stop()
    else:
        contest.leader.host.tell(how)
    time.sleep(seconds)
    if contest.leader.host.has_exited():
        raise AssertionError("the leader has exited during its task")
    contest.leader.may_finish.set()


def is_deposed(hangs: bool, contest: Contest) -> None:
    if hangs:
        contest.leader.block()
    contest.cluster.ask("POST", contest.path + "/force-release", {"now": True})
    contest.await_takeover()
    if hangs:
        time.sleep(WATCH_SECONDS)
        if contest.waiting():
            raise AssertionError("an instance campaigns while its work hangs")
        contest.leader.may_finish.set()
    until("the deposed leader's campaign", contest.waiting)
    contest.record.clear()  # Its work may overlap until now, but no longer.


CASES: dict[str, Callable[[Contest], None]] = {
    "throws": partial(ends_by_itself, "throw"),
    "returns": partial(ends_by_itself, "return"),
    "hangs": partial(is_deposed, True),
    "stops-slowly": partial(ends_during_a_task, "close", SLOW_SECONDS),
    "resigns": partial(ends_during_a_task, "resign", WATCH_SECONDS),
    "closes": partial(ends_during_a_task, "close", WATCH_SECONDS),
    "sigterm": partial(ends_during_a_task, "sigterm", WATCH_SECONDS),
    "sigkill": lambda contest: kill(contest.leader.host.process),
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


def experiment(cluster: Cluster, options: Namespace) -> bool:
    contests = [Contest(cluster, name, *ROWS[name]) for name in options.rows]
    with ThreadPoolExecutor(len(contests)) as threads:
        if not all(threads.map(run_cases, contests)):
            return False
    check_alert(cluster)
    outage(cluster, contests)
    return True


if __name__ == "__main__":
    require_copy("client.md", ELECTIONS, f"{JAVA_SOURCES}/JavaElections.java")
    require_copy("client.md", ELECTIONS, f"{JAVA_SOURCES}/JavaElections.java", number=1)
    require_copy("integrations/spring.md", ELECTIONS, f"{JAVA_SOURCES}/ConsumerElection.java")
    require_copy("go.md", ELECTIONS, "hosts/go/elections.go", lock="go")
    run(experiment, parser_of("elections", __doc__, ROWS))
