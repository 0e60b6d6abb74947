"""The other client, which competes with a row."""

import time
from typing import Any

from cancellations.row import Row

# How soon after a round everything must be free.
RIVAL_SECONDS = 10


class Rival:
    """Holds the lock `z` of a row, over HTTP."""

    def __init__(self, row: Row) -> None:
        self._row = row
        self._session = self._post("sessions", ttlMillis=3_600_000)["session"]
        self.acquire("z")

    def waiting(self, lock: str = "z") -> int:
        return len(self._row.cluster.ask("GET", f"/v1/locks/{self._row.name}/{lock}")["waiters"])

    def take_all(self) -> None:
        end = time.monotonic() + RIVAL_SECONDS
        while count := self.waiting():
            if time.monotonic() > end:
                raise AssertionError(f"{count} requests still wait for the rival's lock")
            time.sleep(0.05)
        for lock in "a", "b", "c", *(f"own-{it}" for it in range(self._row.callers)):
            self.acquire(lock)
        self._row.cluster.ask("DELETE", f"/v1/sessions/{self._session}")

    def acquire(self, lock: str, seconds: int = RIVAL_SECONDS) -> None:
        path = f"locks/{self._row.name}/{lock}"
        terms = {"session": self._session, "requestId": lock, "waitMillis": seconds * 1000}
        if "token" not in (answer := self._post(f"{path}/acquire", **terms)):
            state = self._row.cluster.ask("GET", f"/v1/{path}")
            raise AssertionError(f"the rival does not get '{lock}': {answer}; it is {state}")

    def _post(self, path: str, **body: object) -> Any:
        return self._row.cluster.ask("POST", f"/v1/{path}", body)
