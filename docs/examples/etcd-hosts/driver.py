"""A lock with fencing tokens over etcd's JSON gateway, as a driver (docs/driver-kit.md)."""

import base64
import json
import math
import random
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from typing import Any

from holdfast_driver import Client, Hold, TryLock, Unavailable, Unlock, serve


def connect(client: Client) -> TryLock:
    endpoints = random.sample(client.endpoints, len(client.endpoints))

    def call(path: str, body: object, *, changes_lock: bool = False) -> dict[str, Any]:
        """Asks one member. After an error, the next call asks another."""
        endpoint = endpoints[0]
        try:
            with closing(HTTPConnection(endpoint, timeout=client.timeout_millis / 1000)) as to:
                to.request("POST", "/v3/" + path, json.dumps(body))
                result: dict[str, Any] = json.load(to.getresponse())
            if "header" not in result:
                raise OSError(result.get("message"))
        except (OSError, ValueError, HTTPException) as cause:
            endpoints[:] = sorted(endpoints, key=lambda other: other == endpoint)
            if changes_lock:
                raise
            raise Unavailable(cause) from cause
        return result

    def try_lock(name: str, hold: Hold) -> Unlock | None:
        key = base64.b64encode(name.encode()).decode()
        if call("kv/range", {"key": key}).get("kvs"):
            return None
        lease = call("lease/grant", {"TTL": math.ceil(client.ttl_millis / 1000)})["ID"]
        create = {
            "compare": [{"key": key, "target": "CREATE", "create_revision": 0}],
            "success": [{"request_put": {"key": key, "lease": lease}}],
        }
        result = call("kv/txn", create, changes_lock=True)
        if not result.get("succeeded"):
            return None
        hold.token = int(result["header"]["revision"])
        return lambda: call("lease/revoke", {"ID": lease}, changes_lock=True)

    return try_lock


serve("etcd-gateway", connect)
