"""Remembers why no peer serves, for the messages of errors."""

from collections.abc import Iterable

from ._connection import Connection, Message
from ._search_times import MILLI

OVERLOAD = 3_000 * MILLI
"""Longer than the pause between two attempts of a call."""
SILENCE = 250 * MILLI
"""After so long, the silence of a connection says more than its address's last error."""


class Troubles:
    def __init__(self) -> None:
        self._by_address: dict[str, str] = {}
        self._overload = ""
        """The last sign of overload. It outlasts service: keep-alives are served first."""
        self._overload_until = 0

    def note(self, address: str, why: str) -> None:
        self._by_address[address] = why

    def note_overload(self, address: str, sign: str, now: int) -> None:
        self._overload = f"the cluster is overloaded: {address}: {sign}"
        self._overload_until = now + OVERLOAD

    def answered(self, address: str, reply: Message, is_service: bool, now: int) -> None:
        """Notes an answer that says why a peer cannot serve, or that it can."""
        if is_service:
            self._by_address.clear()
        elif reply.get("error") == "overloaded":
            self.note_overload(address, str(reply.get("message")), now)
        elif reply.get("retry"):
            self.note(address, f"{reply['error']}: {reply.get('message')}")

    def in_brackets(self, connections: Iterable[Connection], now: int) -> str:
        """The errors in brackets, with a space before them; empty if there are none."""
        by_address = dict(self._by_address)
        for it in connections:
            since = it.state.silent_for(0) if it.welcome else it.state.dialed_at
            if now - since > (SILENCE if it.address in by_address else 0):
                by_address[it.address] = it.silence()
        errors = [self._overload] if now < self._overload_until else []
        errors += (f"{address}: {why}" for address, why in by_address.items())
        return f" ({'; '.join(errors)})" if errors else ""
