"""Outages of the whole cluster, and deployments that stop hosts. Each takes one period of all ways.

These hosts have a timeout and a TTL that an outage exceeds, so only standing by saves the run. The
exception is the HTTP host, which retries by itself and sends no keep-alives.
"""

import signal
import time
from collections.abc import Callable
from datetime import datetime

from periods.way import HOSTS, HOUR, OUTCOMES, Way
from rig.cluster import Cluster, until

OUTAGE_SECONDS = 30
SHORT_TIMEOUT_SECONDS = 14


def outage_when_due(cluster: Cluster, ways: list[Way], period: int) -> None:
    """The hosts start during the outage, too."""
    cluster.kill_all()
    for way in ways:
        for host in range(HOSTS):
            way.stop(host, signal.SIGKILL)
        way.timeout = SHORT_TIMEOUT_SECONDS
    start_all(ways, period, "work")
    time.sleep(OUTAGE_SECONDS)
    cluster.start_all()


def outage_during_run(cluster: Cluster, ways: list[Way], period: int) -> None:
    """The standbys lose their sessions, and the first attempt never finishes."""
    holders = start_long_runs(ways, period)
    for way in ways:
        way.abandon(holders[way])  # It will lose its lease.
    cluster.kill_all()
    time.sleep(OUTAGE_SECONDS)
    for way in ways:
        way.stop(holders[way])
    cluster.start_all()


def rolling_deployment(cluster: Cluster, ways: list[Way], period: int) -> None:
    """A standby must withdraw and exit while the job still runs. Then the holder is stopped."""
    holders = start_long_runs(ways, period)
    for way in ways:
        way.stop((holders[way] + 1) % HOSTS)
    for way in ways:
        way.await_stopped()
        way.await_standbys(HOSTS - 2)
        way.stop(holders[way])


def full_deployment(cluster: Cluster, ways: list[Way], period: int) -> None:
    """All hosts are stopped at once, and their successors ask again."""
    start_long_runs(ways, period)
    for way in ways:
        for host in range(HOSTS):
            way.stop(host)
    start_all(ways, period, "work")


DISRUPTIONS: list[Callable[[Cluster, list[Way], int], None]]
DISRUPTIONS = [outage_when_due, outage_during_run, rolling_deployment, full_deployment]


def start_all(ways: list[Way], period: int, mode: str) -> None:
    for way in ways:
        way.replace_stopped()
    for way in ways:
        way.await_hosts()
    for way in ways:
        for host in range(HOSTS):
            way.start(host, period, host / HOUR, mode)


def start_long_runs(ways: list[Way], period: int) -> dict[Way, int]:
    start_all(ways, period, "hang")
    return {way: way.await_holder(period) for way in ways}


def problem(way: Way, period: int) -> str | None:
    """The service's record is the judge, because a host that was stopped reports nothing."""
    way.await_stopped()
    way.await_outcomes(period)
    jobs = way.cluster.ask("GET", f"/v1/jobs?prefix={way.name}")["jobs"]
    success = next(it for it in jobs if it["lock"] == way.name)["lastSuccess"]
    begin = datetime.strptime(success["period"], "%Y-%m-%dT%H:%M:%S%z").timestamp()
    attempts, finished = way.attempts(period), way.attempts(period, "end")
    outcomes = [it.words[0] for it in way.seen(*OUTCOMES, period=period)]
    is_recorded = begin == way.first + period * HOUR
    is_whole = success["attempt"] in finished
    is_only = attempts[-1:] == [success["attempt"]] and outcomes.count("succeeded") <= 1
    if is_recorded and is_whole and is_only and set(outcomes) <= {"succeeded", "done"}:
        return None
    return f"attempts {attempts}, finished {finished}, outcomes {outcomes}, last success {success}"


def disrupt(cluster: Cluster, ways: list[Way], first_period: int) -> list[str]:
    """Returns the problems."""
    found = []
    for period, disruption in enumerate(DISRUPTIONS, first_period):
        disruption(cluster, ways, period)
        until("the cluster", cluster.is_ready)
        for way in ways:
            if text := problem(way, period):
                found.append(f"{way.name}: {disruption.__name__}: {text}")
    return found
