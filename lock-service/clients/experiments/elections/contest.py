"""A leader, its standby, and the record of their work.

The argument of a host is its case; rig/host.py has the protocol. For each task, it prints
`task TOKEN`. The task runs until the request `finish continue`, `finish throw` or `finish return`.
So the record has one order and needs no clock. The other requests are `resign` and `close`.
"""

import threading
import time
from contextlib import suppress

from rig.cluster import Cluster, kill, until
from rig.host import Host, program

TASK_SECONDS = 0.2


class Candidate:
    def __init__(self, contest: "Contest", case: str) -> None:
        self.contest = contest
        self.answer = "continue"
        self.token = 0
        self.blocked = False
        self.may_finish = threading.Event()
        self.may_finish.set()
        command = [*contest.command, case]
        self.host = Host(contest.cluster.processes, f"{contest.name}-{case}", command, self.note)

    def note(self, event: list[str]) -> None:
        if event[0] == "task":
            self.run_task(int(event[1]))
        elif event[0] == "error":
            self.contest.errors.append(" ".join(event))

    def run_task(self, token: int) -> None:
        self.contest.record.append(token)
        self.token = token
        time.sleep(TASK_SECONDS)
        self.blocked = not self.may_finish.is_set()
        self.may_finish.wait()
        if not self.host.has_exited():
            self.contest.record.append(token)
        with suppress(OSError):  # A host may be killed at any point of a task.
            self.host.tell("finish", self.answer)

    def block(self) -> None:
        """Returns during a task that lasts until may_finish is set."""
        self.may_finish.clear()
        until("a task to block", lambda: self.blocked)


class Contest:
    def __init__(self, cluster: Cluster, name: str, lock: str, language: str) -> None:
        self.cluster = cluster
        self.name = name
        self.path = f"/v1/locks/{lock}"
        self.command = [*program(cluster.processes, language), "elections", name]
        self.errors: list[str] = []
        self.record: list[int] = []  # The token at the beginning and at the end of each task.

    def start(self, case: str) -> None:
        self.leader = Candidate(self, case)
        until("the first task", lambda: self.leader.token)

    def add_standby(self, next_case: str) -> None:
        self.standby = Candidate(self, next_case)
        until("the standby's campaign", self.waiting)

    def waiting(self) -> bool:
        return bool(self.cluster.ask("GET", self.path)["waiting"])

    def await_takeover(self) -> None:
        until("the standby's work", lambda: self.standby.token)

    def judge(self) -> None:
        """Lets several more tasks run, so that a former leader's would be among them."""
        length = len(self.record)
        until("further tasks", lambda: len(self.record) >= length + 8)
        tokens = self.record.copy()
        if tokens != sorted(tokens):
            raise AssertionError(f"the work of two terms overlapped: {tokens[-40:]}")
        if self.errors:
            raise AssertionError(self.errors[0])

    def promote_standby(self) -> None:
        kill(self.leader.host.process)
        until("the former leader to leave the queue", lambda: not self.waiting())
        self.leader = self.standby
