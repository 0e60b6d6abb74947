"""A lock with fencing tokens over Consul's HTTP API, as a driver (docs/driver-protocol.md).

Each acquire has a session of its own, so a request that arrives late cannot change a later hold.
"""

import http.client
import json
import math
import random
import sys
import threading
import time
from contextlib import closing, suppress
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Any
from urllib.parse import quote

Message = dict[str, Any]

LEAST_TTL_SECONDS = 10  # Consul rejects a shorter one.
TRUSTED_SHARE_OF_TTL = 0.95  # The server's clock may run faster than ours.
RENEWALS_PER_TTL = 4
POLL_SECONDS = 0.25


class Failure(Exception):
    """A call failed. It is definite only if it had no effect and never will."""

    def __init__(self, error: str, cause: object, *, definite: bool) -> None:
        super().__init__(cause)
        self.response = {"ok": False, "error": error, "definite": definite, "message": str(cause)}


@dataclass
class Client:
    endpoints: list[str]
    ttl_seconds: int
    timeout_seconds: float
    closed: threading.Event = field(default_factory=threading.Event)

    def call(self, method: str, path: str, body: object = None) -> Message:
        """Returns the first object of the response, or {} for 404. An error changes the server."""
        endpoint, changes_lock = self.endpoints[0], path == "txn"
        try:
            with closing(http.client.HTTPConnection(endpoint, timeout=self.timeout_seconds)) as to:
                to.request(method, "/v1/" + path, None if body is None else json.dumps(body))
                response = to.getresponse()
                text = response.read().decode()
            if response.status == HTTPStatus.NOT_FOUND:
                return {}
            # A transaction that was rolled back has the status 409, and lists its errors.
            if response.status not in (HTTPStatus.OK, HTTPStatus.CONFLICT):
                raise OSError(text)
            result = json.loads(text)
        except (OSError, ValueError, http.client.HTTPException) as cause:
            self.endpoints = sorted(self.endpoints, key=lambda other: other == endpoint)
            error = "outcome-unknown" if changes_lock else "unavailable"
            raise Failure(error, cause, definite=not changes_lock) from cause
        first = result[0] if isinstance(result, list) else result
        return first if isinstance(first, dict) else {}


class Session:
    """Renews itself until it is ended, or its client is closed."""

    def __init__(self, client: Client, key: str) -> None:
        self.client, self.key = client, key
        self.ended = threading.Event()
        self.valid_until = self.end_of_ttl()
        # By default, a failed health check of the server's node would end the session early.
        terms = {"TTL": f"{client.ttl_seconds}s", "Checks": [], "NodeChecks": []}
        self.id = client.call("PUT", "session/create", terms)["ID"]
        threading.Thread(target=self.renew, daemon=True).start()

    def end_of_ttl(self) -> float:
        """For a request that is sent now. Consul starts the TTL later, however slow it is."""
        return time.monotonic() + self.client.ttl_seconds * TRUSTED_SHARE_OF_TTL

    def renew(self) -> None:
        pause = self.client.ttl_seconds / RENEWALS_PER_TTL
        while not self.ended.wait(pause) and not self.client.closed.is_set():
            with suppress(Failure):
                valid_until = self.end_of_ttl()
                if not self.client.call("PUT", "session/renew/" + self.id):
                    return
                self.valid_until = valid_until
        with suppress(Failure):  # Then the session expires.
            self.client.call("PUT", "session/destroy/" + self.id)

    def change(self, verb: str) -> Message:
        """A transaction, unlike a plain write, returns the index at which it changed the key."""
        operation = {"KV": {"Verb": verb, "Key": self.key, "Session": self.id}}
        return self.client.call("PUT", "txn", [operation])

    def remaining_millis(self) -> int:
        return max(0, int((self.valid_until - time.monotonic()) * 1000))


clients: dict[str, Client] = {}
leases: dict[int, Session] = {}
output = threading.Lock()


def acquire(request: Message) -> Message:
    client, key = clients[request["client"]], request["lock"]
    deadline = time.monotonic() + request["waitMillis"] / 1000
    session, errors = None, None
    try:
        while not client.closed.is_set():
            held = client.call("GET", f"kv/{quote(key)}?consistent").get("Session")
            if not held:
                session = session or Session(client, key)
                result = session.change("lock")
                errors = result["Errors"]
                if not errors:
                    leases[request["id"]] = session
                    return {
                        "result": "granted",
                        "token": result["Results"][0]["KV"]["ModifyIndex"],
                        "remainingMillis": session.remaining_millis(),
                    }
            if request["waitMillis"] == 0 and not held:
                # Consul also refuses a free lock, for 15 s after its holder's session has ended.
                raise Failure("unavailable", errors, definite=True)
            if request["waitMillis"] >= 0 and time.monotonic() >= deadline:
                return {"result": "busy"}
            time.sleep(POLL_SECONDS)
        raise Failure("closed", "the client was closed", definite=False)
    finally:
        if session and request["id"] not in leases:
            session.ended.set()


def release(session: Session) -> Message:
    try:
        if errors := session.change("unlock")["Errors"]:
            raise Failure("lease-lost", errors, definite=False)
    finally:
        session.ended.set()
    return {}


def handle(request: Message) -> Message:
    op = request["op"]
    if op == "hello":
        return {"name": "consul-http", "features": []}
    if op == "open":
        endpoints = random.sample(request["endpoints"], len(request["endpoints"]))
        ttl = max(LEAST_TTL_SECONDS, math.ceil(request["ttlMillis"] / 1000))
        clients[request["client"]] = Client(endpoints, ttl, request["requestTimeoutMillis"] / 1000)
        return {}
    if op == "acquire":
        return acquire(request)
    if op == "remaining":
        session = leases.get(request["lease"])
        return {"remainingMillis": session.remaining_millis() if session else 0}
    if op == "release":
        return release(leases.pop(request["lease"]))
    if op == "close":
        clients.pop(request["client"]).closed.set()
        return {}
    raise Failure("unsupported", op, definite=True)


def serve(request: Message) -> None:
    try:
        response = {"ok": True, **handle(request)}
    except Failure as failure:
        response = failure.response
    except KeyError as name:
        response = Failure("closed", f"there is no {name}", definite=False).response
    with output:
        print(json.dumps({"id": request["id"], **response}), flush=True)


for line in sys.stdin:
    threading.Thread(target=serve, args=(json.loads(line),), daemon=True).start()
