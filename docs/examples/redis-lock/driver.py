"""A lock with fencing tokens on one Redis server, as a driver (docs/driver-protocol.md)."""

import json
import socket
import sys
import threading
import time
import uuid
from dataclasses import dataclass, field
from typing import Any

Message = dict[str, Any]

ACQUIRE = """if not redis.call('set', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then return 0 end
return redis.call('incr', KEYS[2])"""
RELEASE = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0"
POLL_SECONDS = 0.02
TRUSTED_SHARE_OF_TTL = 0.95  # The server's clock may run faster than ours.


class Failure(Exception):
    """A call failed. It is definite only if it had no effect and never will."""

    def __init__(self, error: str, cause: object, *, definite: bool) -> None:
        super().__init__(cause)
        self.response = {"ok": False, "error": error, "definite": definite, "message": str(cause)}


def exchange(connection: socket.socket, *words: object) -> bytes:
    """Sends a command whose response is one line. Closes the connection if that fails."""
    try:
        parts = [str(word).encode() for word in words]
        connection.sendall(
            b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(p), p) for p in parts)
        )
        with connection.makefile("rb") as responses:
            line = responses.readline()
        if not line.endswith(b"\r\n") or line.startswith(b"-"):
            raise OSError(line.decode().strip() or "the connection was closed")
        return line[1:-2]
    except OSError:
        connection.close()
        raise


@dataclass
class Client:
    endpoint: str
    ttl_millis: int
    timeout_seconds: float
    idle: list[socket.socket] = field(default_factory=list)

    def connect(self) -> socket.socket:
        host, port = self.endpoint.rsplit(":", 1)
        try:
            connection = socket.create_connection((host, int(port)), self.timeout_seconds)
            # The harness's proxy accepts connections even while Redis is down.
            exchange(connection, "PING")
        except OSError as cause:
            raise Failure("unavailable", cause, definite=True) from cause
        return connection

    def call(self, *words: object) -> int:
        try:
            connection = self.idle.pop()
        except IndexError:
            connection = self.connect()
        try:
            result = int(exchange(connection, *words))
        except OSError as cause:
            raise Failure("outcome-unknown", cause, definite=False) from cause
        self.idle.append(connection)
        return result


@dataclass
class Lease:
    client: Client
    lock: str
    secret: str
    valid_until: float

    def remaining_millis(self) -> int:
        return max(0, int((self.valid_until - time.monotonic()) * 1000))


clients: dict[str, Client] = {}
leases: dict[int, Lease] = {}
output = threading.Lock()


def acquire(request: Message) -> Message:
    client, lock, secret = clients[request["client"]], request["lock"], uuid.uuid4().hex
    deadline = time.monotonic() + request["waitMillis"] / 1000
    while True:
        # Redis starts the TTL later than this, however slow the response is.
        sent = time.monotonic()
        token = client.call(
            "EVAL", ACQUIRE, 2, "lock:" + lock, "token:" + lock, secret, client.ttl_millis
        )
        if token:
            lease = Lease(
                client, lock, secret, sent + client.ttl_millis / 1000 * TRUSTED_SHARE_OF_TTL
            )
            leases[request["id"]] = lease
            return {
                "result": "granted",
                "token": token,
                "remainingMillis": lease.remaining_millis(),
            }
        if request["waitMillis"] >= 0 and time.monotonic() >= deadline:
            return {"result": "busy"}
        time.sleep(POLL_SECONDS)


def handle(request: Message) -> Message:
    op = request["op"]
    if op == "hello":
        return {"name": "redis-lock", "features": []}
    if op == "open":
        timeout = request["requestTimeoutMillis"] / 1000
        clients[request["client"]] = Client(request["endpoints"][0], request["ttlMillis"], timeout)
        return {}
    if op == "acquire":
        return acquire(request)
    if op == "remaining":
        lease = leases.get(request["lease"])
        return {"remainingMillis": lease.remaining_millis() if lease else 0}
    if op == "release":
        lease = leases.pop(request["lease"], None)
        if lease and lease.client.call("EVAL", RELEASE, 1, "lock:" + lease.lock, lease.secret):
            return {}
        raise Failure("lease-lost", "the lock has expired", definite=False)
    if op == "close":
        for connection in clients.pop(request["client"]).idle:
            connection.close()
        return {}
    raise Failure("unsupported", op, definite=True)


def serve(request: Message) -> None:
    try:
        response = {"ok": True, **handle(request)}
    except Failure as failure:
        response = failure.response
    except KeyError as name:
        response = Failure("closed", f"there is no client {name}", definite=False).response
    with output:
        print(json.dumps({"id": request["id"], **response}), flush=True)


for line in sys.stdin:
    threading.Thread(target=serve, args=(json.loads(line),), daemon=True).start()
