#!/usr/bin/env python3
"""The Python client behind the driver protocol (docs/driver-protocol.md)."""

import asyncio
import json
import os
import ssl
import sys
import threading
import time
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "src"))

import holdfast

Message = dict[str, Any]
FEATURES = ["shared", "semaphore", "election", "read", "events", "tls", "token"]
FEATURES += ["scoped", "observe", "setToken", "resources", "stream", "maxHold", "acquireAll"]
FEATURES += ["periods", "window", "overload", "block", "overtaking", "nonce", "hostName"]

clients: dict[str, holdfast.Client] = {}
leases: dict[int, holdfast.Lease | holdfast.LeaseGroup] = {}
calls: dict[int, asyncio.Task[Message]] = {}
scopes: dict[int, tuple[asyncio.Event, asyncio.Task[None]]] = {}
"""For each scoped lease, what ends its block, and the task that runs the block."""
output = threading.Lock()


def emit(**message: object) -> None:
    with output:
        print(json.dumps(message), flush=True)


def open_client(request: Message) -> holdfast.Client:
    return holdfast.Client(
        request["endpoints"],
        ttl=request["ttlMillis"] / 1000,
        timeout=request["requestTimeoutMillis"] / 1000,
        token=request.get("token"),
        tls="caFile" in request and ssl.create_default_context(cafile=request["caFile"]),
        on_session_lost=lambda: emit(event="sessionLost", client=request["client"]),
    )


def wait_of(request: Message) -> float | None:
    return None if request["waitMillis"] == -1 else float(request["waitMillis"] / 1000)


def lock_of(request: Message) -> holdfast.Lock:
    client, name = clients[request["client"]], request["lock"]
    if request["op"] == "campaign":
        return client.campaign(name, request["value"])
    terms: Message = {"wait": wait_of(request), "owner": request.get("owner")}
    if "holdMillis" in request:
        terms["max_hold"] = request["holdMillis"] / 1000
    if request["mode"] == "semaphore":
        permits = request.get("permits", 1)
        return client.semaphore(name, request["limit"], permits=permits, **terms)
    if request["mode"] not in ("exclusive", "shared"):
        raise holdfast.RefusedError("unsupported", f"mode {request['mode']}")
    return client.lock(name, shared=request["mode"] == "shared", **terms)


def remaining(lease: holdfast.Lease | holdfast.LeaseGroup | None) -> Message:
    return {"remainingMillis": int(lease.remaining() * 1000) if lease else 0}


async def start_block(number: int, lock: holdfast.Lock) -> holdfast.Lease:
    """The block ignores its lease, and ends normally when the harness releases it."""
    entered: asyncio.Future[holdfast.Lease] = asyncio.get_running_loop().create_future()
    finished = asyncio.Event()

    async def block() -> None:
        async with lock as lease:
            entered.set_result(lease)
            await finished.wait()

    task = asyncio.create_task(block())
    either: list[asyncio.Future[Any]] = [entered, task]
    try:
        await asyncio.wait(either, return_when=asyncio.FIRST_COMPLETED)
    except asyncio.CancelledError:
        task.cancel()
        raise
    if task.done():
        task.result()
    scopes[number] = finished, task
    return entered.result()


async def acquire_period(request: Message) -> Message:
    millis = request.get("atMillis")
    at = None if millis is None else datetime.fromtimestamp(millis / 1000, timezone.utc)
    period = holdfast.JobPeriod.every(request["every"], at=at)
    result = await lock_of(request).once_per(period, stand_by=True).acquire_async()
    if not result.granted:
        return {"result": result.status}
    lease = leases[request["id"]] = result.lease
    assert lease.period
    run = {"periodMillis": round(lease.period.timestamp() * 1000), "attempt": lease.attempt}
    return {"result": "granted", "token": lease.token, **run, **remaining(lease)}


async def release(number: int, outcome: str | None) -> None:
    if number not in leases:
        raise ValueError(f"there is no lease {number}")
    lease = leases.pop(number)
    if number in scopes:
        finished, task = scopes.pop(number)
        finished.set()
        await task
    elif outcome == "succeeded" and isinstance(lease, holdfast.Lease):
        await lease.succeed_async()
    elif outcome == "given-back" and isinstance(lease, holdfast.Lease):
        await lease.give_back_async()
    else:
        await lease.release_async()


def leader_of(leader: holdfast.Leader | None) -> Message:
    return {"token": leader.token, "value": leader.value} if leader else {"token": 0}


def resources() -> Message:
    # Frames show threads that `threading` did not start, too. This loop's pool never shrinks.
    pool = sum(thread.name.startswith("asyncio_") for thread in threading.enumerate())
    return {"threads": len(sys._current_frames()) - pool, "descriptors": len(os.listdir("/dev/fd"))}


async def perform(request: Message) -> Message:
    match request["op"]:
        case "hello":
            return {"name": "holdfast-python", "protocol": 3, "features": FEATURES}
        case "open":
            clients[request["client"]] = open_client(request)
        case "acquire" if "every" in request:
            return await acquire_period(request)
        case "acquire" if "locks" in request:
            locks = clients[request["client"]].locks(
                *request["locks"], wait=wait_of(request), owner=request.get("owner")
            )
            group = leases[request["id"]] = await locks.acquire_async()
            return {"result": "granted", "token": group[request["lock"]].token, **remaining(group)}
        case "acquire" | "campaign":
            number, lock = request["id"], lock_of(request)
            acquiring = start_block(number, lock) if request.get("scoped") else lock.acquire_async()
            lease = leases[number] = await acquiring
            return {"result": "granted", "token": lease.token, "renews": True, **remaining(lease)}
        case "cancel":
            if call := calls.get(request["call"]):
                call.cancel()
        case "remaining":
            if "blockMillis" in request:
                time.sleep(request["blockMillis"] / 1000)  # noqa: ASYNC251
            return remaining(leases.get(request["lease"]))
        case "release":
            await release(request["lease"], request.get("outcome"))
        case "leader":
            return leader_of(await clients[request["client"]].leader_async(request["lock"]))
        case "observe":
            async for leader in clients[request["client"]].observe_async(request["lock"]):
                emit(event="leader", call=request["id"], **leader_of(leader))
        case "setToken":
            clients[request["client"]].set_token(request["token"])
        case "resources":
            return {"counts": resources()}
        case "read":
            info = await clients[request["client"]].read_async(request["lock"])
            first = [{"token": it.token, "owner": it.owner} for it in info.holders[:1]]
            return {"waiting": info.waiting, **(first[0] if first else {"token": 0})}
        case "close":
            await clients[request["client"]].close_async()
        case op:
            raise holdfast.RefusedError("unsupported", f"op {op}")
    return {}


def failure(error: BaseException) -> Message:
    match error:
        case holdfast.RefusedError():
            code, definite = error.code, True
        case ValueError() | TypeError() | KeyError():
            code, definite = "invalid-request", True
        case holdfast.LeaseLostError():
            code, definite = "lease-lost", False
        case holdfast.ClientClosedError():
            code, definite = "closed", False
        case _:
            code, definite = "outcome-unknown", False
    return {"ok": False, "error": code, "definite": definite, "message": str(error)}


def start(request: Message) -> None:
    number = request["id"]

    def answer(call: asyncio.Task[Message]) -> None:
        del calls[number]
        if call.cancelled():
            emit(id=number, ok=True, result="cancelled")
        elif isinstance(error := call.exception(), holdfast.AcquireTimeoutError):
            emit(id=number, ok=True, result="busy")
        elif error:
            emit(id=number, **failure(error))
        else:
            emit(id=number, ok=True, **{k: v for k, v in call.result().items() if v is not None})
        if lease := leases.get(number):
            lease.on_at_risk(lambda: emit(event="atRisk", lease=number))
            lease.on_lost(lambda reason: emit(event="lost", lease=number, reason=reason))

    calls[number] = asyncio.create_task(perform(request))
    calls[number].add_done_callback(answer)


async def main() -> None:
    loop = asyncio.get_running_loop()

    def read_requests() -> None:
        for line in sys.stdin.buffer:
            loop.call_soon_threadsafe(start, json.loads(line))

    await asyncio.to_thread(read_requests)


if __name__ == "__main__":
    asyncio.run(main())
