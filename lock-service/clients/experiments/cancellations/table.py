"""Callers of every client give up at random moments, while three peers are paused and killed.

In a round, the callers of each row compete for three locks, and for a fourth that a rival holds
throughout. Afterwards nobody may wait for that one, and the rival must get all others. The clients
still run then, and every TTL is an hour, so only their own withdrawals can have freed the locks.

Then each client is closed under its work, and `lock` and `once` are cut off and suspended; see
overlaps.py.

A seed repeats the calls and the faults. Its moments scale with the speed of the machine.
"""

import random
import threading
import time
from argparse import Namespace
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial
from itertools import cycle, islice
from subprocess import TimeoutExpired
from typing import TypeVar

from cancellations.commands import Command
from cancellations.overlaps import close_client, lose_wrapper
from cancellations.rival import Rival
from cancellations.row import Call, Library, OrderedLibrary, Row
from rig.cluster import WAIT_SECONDS, Cluster, Process, until
from rig.run import parser_of, run

R = TypeVar("R", bound=Row)

# For how long the callers run before a fault at most, and after it.
CALM_SECONDS = 1

# A caller goes on after a round while its row lacks an outcome, up to so many calls.
CALLS_MAX = 50

ROWS: dict[str, Callable[[str, Cluster], Row]] = {
    "java-blocking": partial(Library, language="java"),
    "java-future": partial(Library, language="java"),
    "java-as-lock": partial(Library, language="java"),
    "spring": partial(Library, language="java"),
    "python-threads": partial(Library, language="python"),
    "python-asyncio": partial(Library, language="python"),
    "go": partial(Library, language="go"),
    "node": partial(OrderedLibrary, language="node"),
    "lock": Command,
    "once": Command,
    "acquire": Command,
}


def draw_call(draw: random.Random, row: Row, caller: int, ordered: bool) -> Call:
    """Stays within the manual's promise: an endless wait is named, and so are the holds around it.

    The outer lock keeps the waiter's name alive. If contested, a cycle can span the first chain.
    """

    def chain(names: list[str], length: int, separator: str = ",") -> str:
        chosen = draw.sample(names, length)
        return separator.join(f"{row.name}/{it}" for it in (sorted(chosen) if ordered else chosen))

    own = f"own-{caller}"
    outer = draw.choice([own, own, "a"] if ordered else [own, "a", "b", "c"])
    inner = [it for it in "abc" if it != outer]
    way = draw.choice(["cancel", "cancel", "limit", "expire"])
    if way == "expire":  # A maximum hold time does not end a wait.
        first = chain(inner, draw.choice([1, 2]))
    else:
        first = chain([*inner, "z"], *draw.choice([(1, ","), (2, ","), (2, "+")]))
    moment = round(row.moment(draw.random()) * 1e6) + 1
    second = chain(inner, draw.choice([1, 2]) if outer == own else 1)
    return Call(str(caller), f"{row.name}/{outer}", way, moment, first, second)


def pause_leader(cluster: Cluster, draw: random.Random) -> None:
    """Twice: too briefly for an election, and then for long enough."""
    for seconds in draw.uniform(0.1, 0.5), draw.uniform(2, 4):
        with cluster.paused(until("a leader", cluster.leader)):
            time.sleep(seconds)
        time.sleep(draw.uniform(0, 1))


FAULTS: dict[str, Callable[[Cluster, random.Random], None]] = {
    "pause": pause_leader,
    "kill": lambda cluster, _: cluster.kill_leader(),
    "none": lambda *_: None,
}


def each(rows: Sequence[R], stage: str, step: Callable[[R], object]) -> None:
    """Takes the rows that have not failed through a step, side by side."""

    def attempt(row: R) -> None:
        try:
            if not row.failure:
                step(row)
        except (AssertionError, OSError, TimeoutExpired) as failure:
            row.failure = f"{stage}: {failure}"

    with ThreadPoolExecutor(len(rows) or 1) as threads:
        list(threads.map(attempt, rows))


def compete(seed: str, ordered: bool, over: threading.Event, row: Row) -> None:
    ordered |= isinstance(row, OrderedLibrary)

    def calls(caller: int) -> None:
        draw, made = random.Random(f"{seed} {row.name} {caller}"), 0
        while not over.is_set() or made < (CALLS_MAX if row.lacks(ordered) else row.calls_min):
            made += 1
            call = draw_call(draw, row, caller, ordered)
            began = time.monotonic()
            outcomes = row.run(call)
            row.log(
                f"{seed} {' '.join([*call.words(), *outcomes])} {time.monotonic() - began:.3f} s"
            )
            allowed = {"done"} if ordered else {"done", "deadlock"}
            if outcomes[0] not in allowed | {"gave-up"} or not allowed.issuperset(outcomes[1:]):
                raise AssertionError(f"{call} has ended with: {' '.join(outcomes)}")
            row.count("calls", *outcomes)

    with ThreadPoolExecutor(row.callers) as threads:
        list(threads.map(calls, range(row.callers)))


@contextmanager
def against_rivals(cluster: Cluster, rows: Sequence[Row], stage: str) -> Iterator[dict[Row, Rival]]:
    rivals: dict[Row, Rival] = {}
    until("the cluster", cluster.is_ready)
    each(rows, stage, lambda row: rivals.update({row: Rival(row)}))
    each(rows, stage, lambda row: row.begin_round())
    yield rivals
    until("a leader", cluster.leader)
    each(rows, stage, lambda row: rivals[row].take_all())


def play_round(cluster: Cluster, rows: Sequence[Row], seed: str, ordered: bool, fault: str) -> None:
    stage = f"round {seed} ({'ordered' if ordered else 'unordered'}, fault {fault})"
    draw, over = random.Random(seed), threading.Event()
    with against_rivals(cluster, rows, stage), ThreadPoolExecutor(1) as background:
        competing = background.submit(each, rows, stage, partial(compete, seed, ordered, over))
        try:
            time.sleep(draw.choice([0, 1, 1]) * draw.uniform(0, CALM_SECONDS))
            FAULTS[fault](cluster, draw)
            time.sleep(CALM_SECONDS)
        finally:
            over.set()
        competing.result()


def stop_waiting(cluster: Cluster, rows: list[Command], outage: bool) -> None:
    """Stops queued commands. Each must say how to clean up if, and only if, no peer answers.

    The rounds accept that advice at any time, so they would pass a command that never withdraws.
    """
    stage = f"the stop {'during' if outage else 'without'} an outage"
    waits: dict[Row, list[Process]] = {}

    def queue(row: Command) -> None:
        callers = "01" if row.name == "acquire" else "1"  # Also in a session that it was given.
        waits[row] = [row.start(it, f"{row.name}/z", "--wait=1h") for it in callers]
        until("the waits", lambda: rivals[row].waiting() == len(callers))

    def stop(row: Command) -> None:
        for process in waits[row]:
            process.terminate()
        for process in waits[row]:
            process.wait(WAIT_SECONDS)

    def clean_up(row: Command) -> None:
        before = row.counts["cleaned-up"]
        outcomes = [row.finish(it, f"{row.name}/z") for it in waits[row]]
        advised = row.counts["cleaned-up"] - before
        if set(outcomes) != {"gave-up"} or advised != (len(outcomes) if outage else 0):
            raise AssertionError(f"{advised} commands have said how to clean up, of {outcomes}")

    with against_rivals(cluster, rows, stage) as rivals:
        each(rows, stage, queue)
        with cluster.paused(*(cluster.peers if outage else ())):
            each(rows, stage, stop)
        each(rows, stage, clean_up)


def report(rows: list[Row]) -> bool:
    print("| Row | Calls | Gave up | Deadlocks reported | Cleaned up by hand | Result |")
    for row in rows:
        if missing := row.lacks(ordered=False):
            row.failure = row.failure or f"all rounds: no call has ended as {missing}"
        counts = (f"{row.counts[it]:,}" for it in ("calls", "gave-up", "deadlock", "cleaned-up"))
        result = f"FAILED in {row.failure}" if row.failure else "ok"
        print(f"| {row.name} | {' | '.join(counts)} | {result} |")
    return not any(row.failure for row in rows)


def experiment(cluster: Cluster, options: Namespace) -> bool:
    print(f"cancellations: --seed {options.seed}", flush=True)
    rows = [ROWS[name](name, cluster) for name in options.rows]
    commands = [it for it in rows if isinstance(it, Command)]
    # In turn, because starting JVMs would leave the hosts little time on a small machine.
    groups: list[Sequence[Row]] = [[it for it in rows if it not in commands], commands]
    for group in filter(None, groups):
        for number, fault in enumerate(islice(cycle(FAULTS), options.rounds)):
            play_round(cluster, group, f"{options.seed}.{number}", number % 2 == 0, fault)
    for outage in (False, True) if commands else ():
        stop_waiting(cluster, commands, outage)
    hosts = [it for it in rows if isinstance(it, Library)]
    with against_rivals(cluster, hosts, "the close") as rivals:
        each(hosts, "the close", lambda row: close_client(row, rivals[row]))
    wrappers = [it for it in commands if it.name != "acquire"]
    for way in "cut off", "suspended":
        each(wrappers, f"a wrapper that is {way}", partial(lose_wrapper, way))
    return report(rows)


if __name__ == "__main__":
    parser = parser_of("cancellations", __doc__, ROWS)
    parser.add_argument(
        "--rounds", type=int, default=2, help="at least 2; 6 try each fault with and without order"
    )
    parser.add_argument("--seed", type=int, default=random.randrange(10**6))
    run(experiment, parser)
