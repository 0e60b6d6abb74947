"""A leader, its standby, and the record of their work.

For each task, a host connects to its TASK_PORT and sends its token. The task runs until the answer
comes: 'c' to continue, 't' to throw or 'r' to return. So the record has one order and needs no
clock. A host also reads 'resign' or 'close' from its standard input.
"""

import socket
import threading
import time
from contextlib import suppress

from cluster import Cluster, kill, until

TASK_SECONDS = 0.2


class Host:
    def __init__(self, contest: "Contest", case: str) -> None:
        self.contest = contest
        self.answer = b"c"
        self.token = 0
        self.blocked = False
        self.may_finish = threading.Event()
        self.may_finish.set()
        processes = contest.cluster.processes
        self.server = processes.stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        variables = [f"CASE={case}", f"TASK_PORT={self.server.getsockname()[1]}"]
        command = ["env", *variables, *contest.command]
        self.process = processes.start(f"{contest.name}-{case}", command)
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self) -> None:
        while self.server.fileno() >= 0:
            # A host may be killed at any point of a task.
            with suppress(OSError, ValueError), self.server.accept()[0] as task:
                token = int(task.recv(64))
                self.contest.record.append(token)
                self.token = token
                time.sleep(TASK_SECONDS)
                self.blocked = not self.may_finish.is_set()
                self.may_finish.wait()
                if self.process.poll() is None:
                    self.contest.record.append(token)
                task.sendall(self.answer)

    def block(self) -> None:
        """Returns during a task that lasts until may_finish is set."""
        self.may_finish.clear()
        until("a task to block", lambda: self.blocked)

    def send(self, command: str) -> None:
        print(command, file=self.process.stdin, flush=True)


class Contest:
    def __init__(self, cluster: Cluster, name: str, lock: str, command: list[str]) -> None:
        self.cluster = cluster
        self.name = name
        self.path = f"/v1/locks/{lock}"
        self.command = command
        self.record: list[int] = []  # The token at the beginning and at the end of each task.

    def start(self, case: str) -> None:
        self.leader = Host(self, case)
        until("the first task", lambda: self.leader.token)

    def add_standby(self, next_case: str) -> None:
        self.standby = Host(self, next_case)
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

    def promote_standby(self) -> None:
        kill(self.leader.process)
        until("the former leader to leave the queue", lambda: not self.waiting())
        self.leader = self.standby
