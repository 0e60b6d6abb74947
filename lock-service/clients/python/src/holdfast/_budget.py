"""The limit on the dials and on the probes of a search."""


class Budget:
    """A token bucket that gains one token per interval. Times are those of the search."""

    def __init__(self, interval_nanos: int) -> None:
        self._interval_nanos = interval_nanos
        self._full_at = 0

    def allows_at(self, burst: int) -> int:
        """When a bucket of this size has a token."""
        return self._full_at - (burst - 1) * self._interval_nanos

    def spend(self, now: int) -> None:
        self._full_at = max(self._full_at, now) + self._interval_nanos
