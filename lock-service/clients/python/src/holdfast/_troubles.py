"""Remembers why no peer serves, for the messages of errors and the retries of an acquire."""

from collections.abc import Iterable

from ._connection import Connection, Message
from ._search_times import MILLI

SILENCE = 250 * MILLI
"""After so long, the silence of a connection says more than its address's last error."""


class Troubles:
    def __init__(self, timeout_nanos: int) -> None:
        self._timeout_nanos = timeout_nanos
        self._by_address: dict[str, str] = {}
        self._overload = ""
        """The last refusal for overload. It outlasts service: keep-alives are served first."""
        self._overload_until = 0

    def note(self, address: str, why: str) -> None:
        self._by_address[address] = why

    def is_overloaded(self, now: int) -> bool:
        """Whether a peer has said so within the last timeout."""
        return now < self._overload_until

    def answered(self, address: str, reply: Message, is_service: bool, now: int) -> None:
        """Notes an answer that says why a peer cannot serve, or that it can."""
        if is_service:
            self._by_address.clear()
        elif reply.get("error") == "overloaded":
            self._by_address.pop(address, None)
            self._overload = f"{address}: overloaded: {reply.get('message')}"
            self._overload_until = now + self._timeout_nanos
        elif reply.get("retry"):
            self.note(address, f"{reply['error']}: {reply.get('message')}")

    def in_brackets(self, connections: Iterable[Connection], now: int) -> str:
        """The errors in brackets, with a space before them; empty if there are none."""
        by_address = dict(self._by_address)
        for it in connections:
            if it.welcome:
                is_news = now > it.state.silent_for(SILENCE if it.address in by_address else 0)
            else:  # An unfinished handshake says less than the end of the last one.
                is_news = it.address not in by_address
            if is_news:
                by_address[it.address] = it.silence()
        errors = [self._overload] if self.is_overloaded(now) else []
        errors += (f"{address}: {why}" for address, why in by_address.items())
        return f" ({'; '.join(errors)})" if errors else ""
