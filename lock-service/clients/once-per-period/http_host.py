"""A host that uses the HTTP API. experiment.py describes its protocol."""

import os
import random
import sys
import uuid
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime, timezone
from typing import Any

from cluster import ask
from hosts import Died, job, serve

ENDPOINTS = os.environ["HOLDFAST_ENDPOINTS"].split(",")
WAIT_MILLIS = int(sys.argv[1]) * 1000


def post(path: str, *results: str, **fields: object) -> Any:
    response = ask(random.sample(ENDPOINTS, len(ENDPOINTS)), "POST", f"/v1/{path}", fields)
    if response.get("result") not in results:
        raise RuntimeError(f"{path}: {response}")
    return response


@contextmanager
def new_session() -> Iterator[int]:
    opened = post("sessions", "sessionOpened", ttlMillis=WAIT_MILLIS, nonce=str(uuid.uuid4()))
    try:
        yield opened["session"]
    finally:
        ask(ENDPOINTS, "DELETE", f"/v1/sessions/{opened['session']}")


def release(session: int, grant: Any, **terms: object) -> None:
    path = f"locks/{grant['lock']}/release"
    post(path, "released", session=session, requestId=2, token=grant["token"], **terms)


def start(now: int, mode: str) -> str:
    with new_session() as session:
        answer = post(
            "locks/http/acquire",
            "granted",
            "skipped",
            session=session,
            requestId=1,
            waitMillis=WAIT_MILLIS,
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


def keep() -> bool:
    with new_session() as session:
        answer = post("locks/http-kept/acquire", "granted", "busy", session=session, requestId=1)
        if answer["result"] == "busy":
            return False
        release(session, answer, keepMillis=3_600_000)
        return True


if __name__ == "__main__":
    serve(start, keep)
