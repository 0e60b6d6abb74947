"""A lock with fencing tokens over Consul's HTTP API, as a driver (docs/driver-kit.md).

Each try has a session of its own, so a request that arrives late cannot change a later hold.
"""

import json
import math
import random
import time
from contextlib import closing, suppress
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException
from typing import Any
from urllib.parse import quote

from holdfast_driver import Client, Hold, TryLock, Unavailable, Unlock, serve

LEAST_TTL_SECONDS = 10  # Consul rejects a shorter one.
BACKOFF_SECONDS = 0.25  # A refused try costs Consul three writes.


def connect(client: Client) -> TryLock:
    endpoints = random.sample(client.endpoints, len(client.endpoints))
    ttl_seconds = max(LEAST_TTL_SECONDS, math.ceil(client.ttl_millis / 1000))

    def call(method: str, path: str, body: object = None) -> dict[str, Any]:
        """Returns the first object of the response, or {} for 404. An error changes the server."""
        endpoint = endpoints[0]
        try:
            with closing(HTTPConnection(endpoint, timeout=client.timeout_millis / 1000)) as to:
                to.request(method, "/v1/" + path, None if body is None else json.dumps(body))
                response = to.getresponse()
                text = response.read().decode()
            if response.status == HTTPStatus.NOT_FOUND:
                return {}
            # A transaction that was rolled back has the status 409, and lists its errors.
            if response.status not in (HTTPStatus.OK, HTTPStatus.CONFLICT):
                raise OSError(text)
            result = json.loads(text)
        except (OSError, ValueError, HTTPException) as cause:
            endpoints[:] = sorted(endpoints, key=lambda other: other == endpoint)
            if path == "txn":
                raise
            raise Unavailable(cause) from cause
        first = result[0] if isinstance(result, list) else result
        return first if isinstance(first, dict) else {}

    def change(verb: str, key: str, session: str) -> dict[str, Any]:
        """A transaction, unlike a plain write, returns the index at which it changed the key."""
        holds_lock = False
        try:
            result = call("PUT", "txn", [{"KV": {"Verb": verb, "Key": key, "Session": session}}])
            holds_lock = verb == "lock" and not result["Errors"]
            return result
        finally:
            if not holds_lock:
                with suppress(Unavailable):  # Then the session expires.
                    call("PUT", "session/destroy/" + session)

    def try_lock(name: str, hold: Hold) -> Unlock | None:
        if call("GET", f"kv/{quote(name)}?consistent").get("Session"):
            return None
        # By default, a failed health check of the server's node would end the session early.
        terms = {"TTL": f"{ttl_seconds}s", "Checks": [], "NodeChecks": []}
        session = call("PUT", "session/create", terms)["ID"]
        result = change("lock", name, session)
        if result["Errors"]:
            # Consul also refuses a free lock, for 15 s after its holder's session has ended.
            time.sleep(BACKOFF_SECONDS)
            raise Unavailable(result["Errors"])
        hold.token = result["Results"][0]["KV"]["ModifyIndex"]
        hold.ttl_millis = ttl_seconds * 1000
        hold.renew = lambda: bool(call("PUT", "session/renew/" + session))
        return lambda: not change("unlock", name, session)["Errors"]

    return try_lock


serve("consul-http", connect)
