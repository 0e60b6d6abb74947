"""A small lock service with defects that can be switched on, to test the chaos harness.

Peer 1 is the primary. It fsyncs every change before it responds, and times leases by the monotonic
clock. After a restart each hold gets its whole TTL again, so renewals need no write. The other
peers forward requests and keep a copy, which only defects use. Requests and responses are JSON
objects, one per line.
"""

import argparse
import asyncio
import json
import math
import os
import signal
import time
from collections import defaultdict
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Message = dict[str, Any]

# Each comment says what the server does with that defect.
DEFECTS = [
    "none",
    "forgets-holds",  # restarts without its holds
    "forgets-tokens",  # restarts without the tokens of free locks
    "forgets-idle-tokens",  # drops the token of a lock that was free for 15 s
    "late-fsync",  # acknowledges at once, and fsyncs once a second
    "ignores-write-errors",  # acknowledges writes that failed
    "expires-early",  # ends a lease at 80% of its TTL
    "ignores-renewals",  # acknowledges a renewal without extending the lease
    "frees-on-disconnect",  # ends a lease when its connection closes
    "never-expires",  # does not restart the timers of leases after a restart
    "wall-clock-expiry",  # times leases by the wall clock
    "wall-clock-tokens",  # uses the wall clock as the token
    "split-brain",  # grants on both sides of a partition
    "check-then-set",  # grants 1 ms after it found the lock free
    "former-holder-releases",  # does not check who releases
    "revives-on-renewal",  # renews a lease that has expired
    "revives-on-restart",  # does not log that a lease has expired
    "stale-reads",  # serves reads from a follower's copy
    "reader-releases-all",  # ends all shared holds when one is released
    "counts-holders",  # counts a semaphore's holders instead of their permits
    "newest-waiter-first",  # serves the last waiter first
]
SWEEP_SECONDS = 0.05
COPY_SECONDS = 0.25
PEER_TIMEOUT_SECONDS = 1.0
LINE_BYTES_MAX = 1 << 26

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--host", default="127.0.0.1")
parser.add_argument("--port", type=int, required=True)
parser.add_argument("--data", type=Path, required=True)
parser.add_argument("--peer", type=int, default=1)
parser.add_argument("--primary", default="127.0.0.1", help="the host of peer 1")
parser.add_argument("--defect", choices=DEFECTS, default="none")
options = parser.parse_args()


def has(defect: str) -> bool:
    assert defect in DEFECTS
    return bool(options.defect == defect)


def now() -> float:
    return time.time() if has("wall-clock-expiry") else time.monotonic()


def encode(message: Message) -> bytes:
    return json.dumps(message).encode() + b"\n"


@dataclass
class Lock:
    """A hold is the request that acquired it, with its `token` and its `end`."""

    token: int = 0
    holds: dict[str, Message] = field(default_factory=dict)
    queue: list[tuple[Message, asyncio.Event]] = field(default_factory=list)
    changed: float = 0.0

    def admits(self, request: Message) -> bool:
        holds = self.holds.values()
        if request["mode"] == "semaphore":
            taken = len(holds) if has("counts-holders") else sum(it["permits"] for it in holds)
            return bool(taken + request["permits"] <= request["limit"])
        return all(it["mode"] == request["mode"] == "shared" for it in holds)

    def add(self, hold: Message) -> None:
        self.holds[hold["id"]] = hold
        hold["end"] = now() + hold["ttl"] * (0.8 if has("expires-early") else 1)


class Table:
    """The locks, and a log in which the last record of each lock has its whole state."""

    def __init__(self, directory: Path) -> None:
        self.locks: dict[str, Lock] = defaultdict(Lock)
        self.held: set[str] = set()
        self.synced = time.monotonic()
        path, fresh = directory / "log", directory / "log.new"
        for line in path.read_bytes().splitlines() if path.exists() else []:
            try:
                self.load(json.loads(line))
            except ValueError:
                break  # A torn write, which was never acknowledged.
        for lock in self.locks.values():
            if has("forgets-holds"):
                lock.holds.clear()
            if has("forgets-tokens") and not lock.holds:
                lock.token = 0
            if has("never-expires"):
                for hold in lock.holds.values():
                    hold["end"] = math.inf
        # What was just read may be only in the page cache.
        self.log = fresh.open("wb")
        self.write([self.record(name) for name in self.locks])
        os.fsync(self.log.fileno())
        fresh.replace(path)
        os.fsync(os.open(directory, os.O_RDONLY))

    def record(self, name: str) -> Message:
        lock = self.locks[name]
        return {"lock": name, "token": lock.token, "holds": list(lock.holds.values())}

    def load(self, record: Message) -> None:
        lock = self.locks[record["lock"]]
        lock.token, lock.holds, lock.changed = record["token"], {}, time.monotonic()
        for hold in record["holds"]:
            lock.add(hold)
            self.held.add(record["lock"])

    def write(self, records: list[Message]) -> None:
        try:
            self.log.write(b"".join(map(encode, records)))
            self.log.flush()
            if not has("late-fsync") or time.monotonic() > self.synced + 1:
                os.fsync(self.log.fileno())
                self.synced = time.monotonic()
        except OSError as cause:
            if not has("ignores-write-errors"):
                print("cannot write the log:", cause, flush=True)
                os._exit(1)

    def save(self, name: str) -> None:
        self.locks[name].changed = time.monotonic()
        self.held.add(name)
        self.write([self.record(name)])

    def grant(self, name: str, request: Message) -> None:
        lock = self.locks[name]
        if has("forgets-idle-tokens") and not lock.holds and time.monotonic() > lock.changed + 15:
            lock.token = 0
        lock.token = time.time_ns() // 1000 if has("wall-clock-tokens") else lock.token + 1
        request.update(token=lock.token, granted=time.monotonic())
        lock.add(request)
        self.save(name)

    def settle(self, name: str) -> Lock:
        """Ends expired holds, durably before anybody learns of it, and serves the queue."""
        lock = self.locks[name]
        live = {key: hold for key, hold in lock.holds.items() if hold["end"] > now()}
        if len(live) < len(lock.holds):
            lock.holds = live
            if not has("revives-on-restart"):
                self.save(name)
        turn = -1 if has("newest-waiter-first") else 0
        while lock.queue and lock.admits(lock.queue[turn][0]):
            request, granted = lock.queue.pop(turn)
            self.grant(name, request)
            granted.set()
        if not lock.holds:
            self.held.discard(name)
        return lock

    async def acquire(self, name: str, request: Message) -> Message:
        lock = self.settle(name)
        if not lock.queue and lock.admits(request):
            if has("check-then-set"):
                await asyncio.sleep(0.001)
            self.grant(name, request)
            return {"token": request["token"], "waited": 0}
        arrived, granted = time.monotonic(), asyncio.Event()
        lock.queue.append((request, granted))
        try:
            await asyncio.wait_for(granted.wait(), request["wait"])
        except asyncio.TimeoutError:
            if not granted.is_set():
                lock.queue.remove((request, granted))
                return {}
        return {"token": request["token"], "waited": request["granted"] - arrived}

    def renew(self, name: str, request: Message) -> Message:
        lock = self.settle(name)
        if request["id"] not in lock.holds:
            if not has("revives-on-renewal") or request["mode"] != "exclusive":
                return {}
            lock.holds = {request["id"]: request}
            lock.add(request)
            self.save(name)
        elif not has("ignores-renewals"):
            lock.add(lock.holds[request["id"]])
        return {"done": True}

    def release(self, name: str, request: Message) -> Message:
        lock = self.settle(name)
        if has("former-holder-releases") and request["mode"] == "exclusive":
            lock.holds.clear()
        elif not lock.holds.pop(request["id"], None):
            return {}
        elif has("reader-releases-all") and request["mode"] == "shared":
            lock.holds.clear()
        self.save(name)
        self.settle(name)
        return {"done": True}

    def read(self, name: str) -> Message:
        lock = self.locks[name]
        first = next(iter(lock.holds.values()), {"token": 0, "owner": ""})
        return {"token": first["token"], "owner": first["owner"], "waiting": len(lock.queue)}

    async def apply(self, request: Message) -> Message:
        op, name = request["op"], request.get("lock", "")
        if op == "changes":
            names = [name for name, it in self.locks.items() if it.changed >= request["since"]]
            return {"records": [self.record(name) for name in names], "until": time.monotonic()}
        if op == "acquire":
            return await self.acquire(name, request)
        if op == "read":
            self.settle(name)
            return self.read(name)
        return self.renew(name, request) if op == "renew" else self.release(name, request)


class Upstream:
    """A connection to the primary, opened on demand."""

    def __init__(self) -> None:
        self.streams: tuple[asyncio.StreamReader, asyncio.StreamWriter] | None = None
        self.timed_out = False

    async def call(self, request: Message) -> Message:
        error, self.timed_out = "unavailable", False
        try:
            if self.streams is None:
                self.streams = await asyncio.wait_for(
                    asyncio.open_connection(options.primary, options.port, limit=LINE_BYTES_MAX),
                    PEER_TIMEOUT_SECONDS,
                )
            reader, writer = self.streams
            error = "outcome-unknown"
            writer.write(encode(request))
            timeout = request.get("wait", 0) + PEER_TIMEOUT_SECONDS
            return dict(json.loads(await asyncio.wait_for(reader.readline(), timeout)))
        except (OSError, ValueError, asyncio.TimeoutError) as cause:
            self.timed_out = isinstance(cause, asyncio.TimeoutError)
            self.close()
            return {"error": error}

    def close(self) -> None:
        if self.streams:
            self.streams[1].close()
        self.streams = None


class Peer:
    def __init__(self) -> None:
        self.table = Table(options.data)
        self.leads: bool = options.peer == 1

    async def respond(self, request: Message, primary: Upstream) -> Message:
        if request["op"] == "role":
            return {"role": "primary" if options.peer == 1 else "follower"}
        if self.leads:
            return await self.table.apply(request)
        if has("stale-reads") and request["op"] == "read":
            return self.table.read(request["lock"])
        return await primary.call(request)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        primary, acquired = Upstream(), []
        try:
            while line := await reader.readline():
                request = json.loads(line)
                writer.write(encode(await self.respond(request, primary)))
                if has("frees-on-disconnect") and self.leads and request["op"] == "acquire":
                    acquired.append(request)
        except (OSError, ValueError):
            pass  # The client is gone, or speaks another protocol.
        for request in acquired:
            self.table.release(request["lock"], request)
        primary.close()
        writer.close()

    async def sweep(self) -> None:
        while True:
            await asyncio.sleep(SWEEP_SECONDS)
            for name in list(self.table.held) if self.leads else []:
                self.table.settle(name)

    async def follow(self) -> None:
        primary, since = Upstream(), 0.0
        while options.peer != 1:
            changes = await primary.call({"op": "changes", "since": since})
            self.leads = has("split-brain") and primary.timed_out
            since = changes.get("until", 0.0)
            if records := changes.get("records"):
                for record in records:
                    self.table.load(record)
                self.table.write(records)
            await asyncio.sleep(COPY_SECONDS)

    async def run(self) -> None:
        async with await asyncio.start_server(self.serve, options.host, options.port):
            print("ready, with the defect", options.defect, flush=True)
            await asyncio.gather(self.sweep(), self.follow())


signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
asyncio.run(Peer().run())
