"""The row `http` of periods/table.py, which uses the HTTP API without a client."""

import os
import random
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime, timezone
from functools import partial
from typing import Any

from hosts.python.job import Died, job, serve_jobs
from rig.cluster import ask

ENDPOINTS = os.environ["HOLDFAST_ENDPOINTS"].split(",")


def post(path: str, *results: str, **fields: object) -> Any:
    response = ask(random.sample(ENDPOINTS, len(ENDPOINTS)), "POST", f"/v1/{path}", fields)
    if response.get("result") not in results:
        raise RuntimeError(f"{path}: {response}")
    return response


@contextmanager
def new_session(ttl_millis: int) -> Iterator[int]:
    opened = post("sessions", "sessionOpened", ttlMillis=ttl_millis, nonce=str(uuid.uuid4()))
    try:
        yield opened["session"]
    finally:
        ask(ENDPOINTS, "DELETE", f"/v1/sessions/{opened['session']}")


def release(session: int, grant: Any, **terms: object) -> None:
    path = f"locks/{grant['lock']}/release"
    post(path, "released", session=session, requestId=2, token=grant["token"], **terms)


def start(wait_millis: int, now: int, mode: str) -> str:
    with new_session(wait_millis) as session:
        answer = post(
            "locks/http/acquire",
            "granted",
            "skipped",
            session=session,
            requestId=1,
            waitMillis=wait_millis,
            confirmsEveryStart=True,
            at=datetime.fromtimestamp(now, timezone.utc).isoformat(),
            **({"cron": "0 * * * *"} if now % 2 else {"every": "1h"}),
        )
        if answer["result"] == "skipped":
            return str(answer["reason"])
        if answer.get("unconfirmed"):
            post("locks/http/start", "started", session=session, token=answer["token"])
        period = datetime.strptime(answer["period"], "%Y-%m-%dT%H:%M:%S%z")
        outcome = "succeeded"
        try:
            job(int(period.timestamp()), answer["attempt"], mode)
        except Died:
            outcome = "failed"
        release(session, answer, outcome=outcome)
        return outcome


def keep(wait_millis: int) -> bool:
    with new_session(wait_millis) as session:
        answer = post("locks/http-kept/acquire", "granted", "busy", session=session, requestId=1)
        if answer["result"] == "busy":
            return False
        release(session, answer, keepMillis=3_600_000)
        return True


def use_api(wait_millis: int) -> None:
    serve_jobs(partial(start, wait_millis), partial(keep, wait_millis))
