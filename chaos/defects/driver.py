"""The driver of server.py (docs/driver-protocol.md). It knows nothing of the defects."""

import asyncio
import json
import random
import sys
import time
import uuid
from dataclasses import dataclass, field
from typing import Any

Message = dict[str, Any]
Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]

TRUSTED_SHARE_OF_TTL = 0.95
RETRY_SECONDS = 0.1
CONNECT_SECONDS = 1.0
BROKEN = (OSError, ValueError, asyncio.TimeoutError)


class Failure(Exception):
    def __init__(self, error: str, cause: object) -> None:
        super().__init__(cause)
        self.definite = error in ("unavailable", "unsupported")
        self.response = {"error": error, "definite": self.definite, "message": str(cause)}


async def exchange(connection: Connection, request: Message, timeout: float) -> Message:
    try:
        connection[1].write(json.dumps(request).encode() + b"\n")
        return dict(json.loads(await asyncio.wait_for(connection[0].readline(), timeout)))
    except BROKEN:
        connection[1].close()
        raise


@dataclass
class Client:
    """Uses its first endpoint until a call fails there."""

    endpoints: list[str]
    ttl: float
    timeout: float
    idle: list[Connection] = field(default_factory=list)
    closed: bool = False

    async def connect(self) -> Connection:
        host, port = self.endpoints[0].rsplit(":", 1)
        connection = await asyncio.open_connection(host, int(port))
        # The harness's proxy accepts connections even while the peer is down.
        await exchange(connection, {"op": "role"}, CONNECT_SECONDS)
        return connection

    def disconnect(self) -> None:
        while self.idle:
            self.idle.pop()[1].close()

    async def call(self, request: Message) -> Message:
        error = "unavailable"
        try:
            connection = self.idle.pop() if self.idle else await self.connect()
            error = "outcome-unknown"
            response = await exchange(connection, request, request.get("wait", 0) + self.timeout)
            self.idle.append(connection)
            if "error" not in response:
                return response
            failure = Failure(response["error"], "the peer does not reach the primary")
        except BROKEN as cause:
            failure = Failure(error, repr(cause))
        self.disconnect()
        self.endpoints.append(self.endpoints.pop(0))
        raise failure


@dataclass
class Lease:
    client: Client
    hold: Message
    start: float
    renewals: asyncio.Task[None] | None = None

    def remaining_millis(self) -> int:
        end = self.start + self.client.ttl * TRUSTED_SHARE_OF_TTL
        return max(0, int((end - time.monotonic()) * 1000))

    async def renew(self, key: int) -> None:
        """Goes on until the service refuses, even if the TTL has passed here."""
        while True:
            due = self.start + self.client.ttl / 3
            await asyncio.sleep(max(RETRY_SECONDS, due - time.monotonic()))
            if key not in leases or self.client.closed:
                return
            sent = time.monotonic()
            try:
                if await self.client.call({**self.hold, "op": "renew"}):
                    self.start = sent
                else:
                    return
            except Failure:
                continue


clients: dict[str, Client] = {}
leases: dict[int, Lease] = {}


async def acquire(client: Client, request: Message) -> Message:
    hold = {key: request.get(key) for key in ("lock", "owner", "mode", "permits", "limit")}
    hold.update(id=uuid.uuid4().hex, ttl=client.ttl)
    wait = request["waitMillis"] / 1000 if request["waitMillis"] >= 0 else 1e6
    sent = time.monotonic()
    grant = await client.call({**hold, "op": "acquire", "wait": wait})
    if not grant:
        return {"result": "busy"}
    token = hold["token"] = grant["token"]
    lease = leases[request["id"]] = Lease(client, hold, sent + grant["waited"])
    lease.renewals = asyncio.create_task(lease.renew(request["id"]))
    millis = lease.remaining_millis()
    return {"result": "granted", "token": token, "remainingMillis": millis, "renews": True}


async def handle(request: Message) -> Message:
    op = request["op"]
    if op == "hello":
        return {"name": "defects", "features": ["read", "shared", "semaphore"]}
    if op == "open":
        endpoints = random.sample(request["endpoints"], len(request["endpoints"]))
        ttl, timeout = request["ttlMillis"] / 1000, request["requestTimeoutMillis"] / 1000
        clients[request["client"]] = Client(endpoints, ttl, timeout)
        return {}
    if op == "remaining":
        lease = leases.get(request["lease"])
        return {"remainingMillis": lease.remaining_millis() if lease else 0}
    if op == "release":
        lease = leases.pop(request["lease"], None)
        if lease and await lease.client.call({**lease.hold, "op": "release"}):
            return {}
        raise Failure("lease-lost", "the hold has ended")
    if op not in ("acquire", "read", "close"):
        raise Failure("unsupported", op)
    client = clients.get(request["client"])
    if client is None:
        raise Failure("closed", request["client"])
    if op == "acquire":
        return await acquire(client, request)
    if op == "read":
        return await client.call({"op": "read", "lock": request["lock"]})
    clients.pop(request["client"]).closed = True
    client.disconnect()
    return {}


async def serve(request: Message) -> None:
    try:
        response = {"ok": True, **await handle(request)}
    except Failure as failure:
        response = {"ok": False, **failure.response}
    print(json.dumps({"id": request["id"], **response}), flush=True)


async def main() -> None:
    lines = asyncio.StreamReader()
    protocol = asyncio.StreamReaderProtocol(lines)
    await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)
    pending: set[asyncio.Task[None]] = set()
    while line := await lines.readline():
        task = asyncio.create_task(serve(json.loads(line)))
        pending.add(task)
        task.add_done_callback(pending.discard)


asyncio.run(main())
