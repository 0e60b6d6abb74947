"""The processes of an experiment, and three peers that can be paused and killed."""

import http.client
import json
import os
import signal
import socket
import subprocess
import threading
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import Any, TypeVar

EXPERIMENTS = Path(__file__).resolve().parents[1]
ROOT = EXPERIMENTS.parents[2]
HOLDFAST = str(ROOT / "holdfast")

# No verdict depends on a shorter time than this.
WAIT_SECONDS = 180

T = TypeVar("T")
Process = subprocess.Popen[str]


def until(what: str, probe: Callable[[], T | None]) -> T:
    deadline = time.monotonic() + WAIT_SECONDS
    while not (found := probe()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"timed out waiting for {what}")
        time.sleep(0.03)
    return found


def call(address: str, method: str, path: str, body: object = None) -> Any:
    """The peer's response, also to a refused request; None if a retry may get a better one."""
    request = urllib.request.Request(
        f"http://{address}{path}",
        data=None if body is None else json.dumps(body).encode(),
        headers={"Content-Type": "application/json"},
        method=method,
    )
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with suppress(OSError, http.client.HTTPException):
        try:
            with direct.open(request, timeout=WAIT_SECONDS) as response:
                return None if response.status == 202 else json.load(response)
        except urllib.error.HTTPError as refusal:
            return json.load(refusal) if refusal.code < 500 and refusal.code != 429 else None
    return None


def ask(addresses: list[str], method: str, path: str, body: object = None) -> Any:
    """Repeats a request, through one peer after the other, until it has a final response."""
    return until(
        f"{method} {path}",
        lambda: next(filter(None, (call(it, method, path, body) for it in addresses)), None),
    )


def free_ports(count: int) -> list[int]:
    with ExitStack() as stack:
        servers = [stack.enter_context(listen()) for _ in range(count)]
        return [server.getsockname()[1] for server in servers]


def listen() -> socket.socket:
    return socket.create_server(("127.0.0.1", 0))


def kill(process: Process) -> None:
    """Kills a process of Processes.start, with its children."""
    if process.returncode is None:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


class Processes:
    """Starts processes with their standard error in one directory, and ends them all."""

    def __init__(self, directory: Path, stack: ExitStack) -> None:
        self.directory = directory
        self.stack = stack
        # The peers run too briefly for C2 to pay.
        self.environment = os.environ | {"HOLDFAST_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}

    def start(self, log: str | None, command: list[str]) -> Process:
        """Without a log, standard error is a pipe."""
        with open(self.directory / f"{log}.log" if log else os.devnull, "a") as errors:
            process = subprocess.Popen(
                command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors if log else subprocess.PIPE,
                text=True,
                env=self.environment,
                start_new_session=True,
            )
        self.stack.callback(kill, process)
        return process


class Cluster:
    def __init__(self, processes: Processes) -> None:
        self.processes = processes
        ports = free_ports(6)
        self.addresses = {str(n): f"127.0.0.1:{ports[n + 2]}" for n in (1, 2, 3)}
        self.members = ",".join(f"{n}=127.0.0.1:{ports[n - 1]}:{ports[n + 2]}" for n in (1, 2, 3))
        self.start_all()
        processes.environment["HOLDFAST_ENDPOINTS"] = ",".join(self.addresses.values())
        self.killing = threading.Lock()

    def start_all(self) -> None:
        self.peers = {peer: self.start(peer) for peer in self.addresses}

    def kill_all(self) -> None:
        for process in self.peers.values():
            kill(process)

    def start(self, peer: str) -> Process:
        settings = [
            "cluster.id=experiment",
            "cluster.auto-init=true",
            f"cluster.peers={self.members}",
            f"peer.id={peer}",
            f"data.dir={self.processes.directory / peer}",
        ]
        command = [HOLDFAST, "server", "--stop-with-parent", *(f"--set={it}" for it in settings)]
        return self.processes.start(f"peer-{peer}", command)

    def ask(self, method: str, path: str, body: object = None) -> Any:
        return ask(list(self.addresses.values()), method, path, body)

    def is_ready(self) -> bool:
        return all(call(it, "GET", "/health/ready") for it in self.addresses.values())

    def leader(self) -> str | None:
        for peer, address in self.addresses.items():
            state = call(address, "GET", "/v1/cluster") or {}
            if (state.get("leader") or {}).get("clientAddress") == address:
                return peer
        return None

    def kill_leader(self) -> None:
        """Restarts it when the others have elected a new one."""
        with self.killing:
            peer = until("a leader", self.leader)
            kill(self.peers[peer])
            until("a new leader", self.leader)
            self.peers[peer] = self.start(peer)

    @contextmanager
    def paused(self, *peers: str) -> Iterator[None]:
        for peer in peers:
            self.peers[peer].send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            for peer in peers:
                self.peers[peer].send_signal(signal.SIGCONT)
