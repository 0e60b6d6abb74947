"""What a peer owes on one connection. Only an answer that needed a quorum counts as service.

A peer that is cut off from the others still sends events, refusals and what it knows by itself.
"""

from typing import Any

LOCAL_OPS = frozenset({"hello", "cluster", "watch", "unwatch"})


class Dues:
    def __init__(self) -> None:
        self.usual_silence = 0.0
        """The longest of the recent waits for an answer, which follows the network and the load."""
        self._local: set[int] = set()
        self._in_flight = 0
        self._silent_since = 0.0
        self._unserved_since: float | None = None

    def asked(self, number: int, request: dict[str, Any], now: float) -> None:
        if not self._in_flight:
            self._silent_since = now
        self._in_flight += 1
        if request["op"] in LOCAL_OPS or request.get("stale"):
            self._local.add(number)
        elif self._unserved_since is None:
            self._unserved_since = now

    def heard(self, now: float) -> None:
        if self._in_flight:
            self.usual_silence = max(now - self._silent_since, self.usual_silence / 2)
        self._silent_since = now

    def answered(self, reply: dict[str, Any], now: float) -> bool:
        """Whether the answer is service. After any other, service that was owed stays owed."""
        self._in_flight -= 1
        if reply["id"] in self._local:
            self._local.remove(reply["id"])
            return False
        if not reply["ok"] and reply["error"] != "session-expired":
            return False
        self._unserved_since = now if self._in_flight > len(self._local) else None
        return True

    def is_owing(self) -> bool:
        return self._in_flight > 0 or self._unserved_since is not None

    def silent(self, now: float) -> float:
        """For how long the peer has sent nothing at all while it owed an answer."""
        return now - self._silent_since if self._in_flight else 0.0

    def waited(self, now: float) -> float:
        """For how long the peer has been silent, or has owed service without giving any."""
        unserved = 0.0 if self._unserved_since is None else now - self._unserved_since
        return max(self.silent(now), unserved)
