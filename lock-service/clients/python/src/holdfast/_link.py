"""Carries requests to the cluster: sends them on the connection in use, and retries."""

import time
from collections.abc import Callable
from dataclasses import dataclass
from typing import NamedTuple, Protocol

from ._connection import Connection, Message
from ._connections import Connections, Settings
from ._errors import HoldfastError, OutcomeUnknownError, RefusedError, UnavailableError
from ._loop import Loop
from ._scheduler import backoff, first
from ._threads import Outcome

DOUBLINGS_MAX = 4
RETRY_SECONDS_FIRST = 0.02
RETRY_SECONDS_MAX = 0.32


class Moment(NamedTuple):
    """A reading of both clocks. The monotonic one stops while the machine is suspended."""

    monotonic: float
    wall: float

    @staticmethod
    def now() -> "Moment":
        return Moment(time.monotonic(), time.time())

    def age(self) -> float:
        """Seconds since this moment. The wall clock can only make them more."""
        return max(time.monotonic() - self.monotonic, time.time() - self.wall)


class Scope(Protocol):
    """The session that a call belongs to."""

    ended: Outcome[None]

    def enter(self, connection: Connection) -> None:
        """Called before each attempt. Ends the session if it cannot go on there."""


class SessionEndedError(Exception):
    """The session of a call has ended. Never reaches the application."""


@dataclass
class Call:
    """A request and what is known about its attempts."""

    build: Callable[[], Message]
    uncertain: bool = False
    """Whether an attempt may have taken effect without a final answer."""
    advisory: Message | None = None
    """Further fields, which an older peer would refuse."""
    number: int = 0
    """Its request id, if the service remembers the response."""
    on_reply: Callable[[int], None] | None = None


class Link:
    def __init__(
        self, loop: Loop, settings: Settings, on_event: Callable[[Connection, Message], None]
    ) -> None:
        self.loop = loop
        self.settings = settings
        self.never: Outcome[None] = Outcome()
        self.connections = Connections(loop, settings, on_event)

    async def call(
        self, call: Call, deadline: float, scope: Scope | None = None
    ) -> tuple[Message, Connection]:
        """Sends a request until it has an answer that a retry would not change.

        The answer may be a failure. Raises UnavailableError or OutcomeUnknownError at the deadline.
        """
        ended = scope.ended if scope else self.never
        timeouts = refusals = 0
        with self.connections.needed(deadline):
            while True:
                try:
                    connection = self.connections.used or await self.connect(deadline, ended)
                except RefusedError as refusal:
                    if call.uncertain:
                        raise OutcomeUnknownError(
                            f"an earlier attempt got no response ({refusal})"
                        ) from None
                    raise
                if scope and connection:
                    scope.enter(connection)
                if ended.done:
                    raise SessionEndedError
                if connection is None or (now := time.monotonic()) >= deadline:
                    raise self.timed_out(call.uncertain)
                timeout = self.settings.timeout / 4 * 2 ** min(timeouts, DOUBLINGS_MAX)
                overdue = now + timeout
                reply = await self._attempt(call, connection, ended, min(deadline, overdue))
                if reply is None:
                    timeouts += not connection.closed.done
                    continue
                if reply.get("error") == "unauthorized" and self.settings.credentials.has_files():
                    connection.close(
                        reply["message"]
                    )  # Only the refusal of the next `hello` counts.
                elif reply["ok"] or not reply.get("retry"):
                    return reply, connection
                refusals += 1
                # After a first unknown outcome, the peer keeps the retry until there is a leader.
                if refusals > 1 or reply.get("error") != "outcome-unknown":
                    pause = backoff(refusals, RETRY_SECONDS_FIRST, RETRY_SECONDS_MAX)
                    until = min(deadline, time.monotonic() + pause)
                    await first(ended, connection.closed, connection.leader_named, until=until)

    async def _attempt(
        self, call: Call, connection: Connection, ended: Outcome[None], until: float
    ) -> Message | None:
        request = call.build()
        was_uncertain, call.uncertain = call.uncertain, True
        if call.advisory:
            request = request | connection.known_of(call.advisory)
        answer = connection.send(request)
        try:
            await first(answer, ended, until=until)
        finally:
            answer.set(None)
        reply = answer.value
        if reply and call.on_reply:
            call.on_reply(call.number)
        if reply and (reply["ok"] or reply.get("definite")):
            call.uncertain = was_uncertain
        return reply

    def timed_out(self, uncertain: bool) -> HoldfastError:
        causes = self.connections.trouble()
        if uncertain:
            return OutcomeUnknownError(
                f"timed out waiting for a response; the request may take effect{causes}"
            )
        return UnavailableError("unavailable", f"no peer served the request in time{causes}")

    async def connect(self, deadline: float, ended: Outcome[None]) -> Connection | None:
        """The connection in use; None if the deadline or `ended` comes first.

        The caller is inside `connections.needed()`, for as long as it relies on the connection.
        """
        while self.connections.used is None:
            outcome = self.connections.outcome
            await first(outcome, ended, until=deadline)
            if not outcome.done:
                return None
            if refusal := outcome.value:
                raise RefusedError(refusal["error"], refusal["message"])
        return self.connections.used

    async def read(self, request: Message) -> Message:
        """Sends a request that changes nothing, so that every failure is definite."""
        deadline = time.monotonic() + self.settings.timeout
        try:
            reply, _ = await self.call(Call(lambda: request), deadline)
        except OutcomeUnknownError:
            raise self.timed_out(False) from None
        if not reply["ok"]:
            raise RefusedError(reply["error"], reply["message"])
        return reply


def failure(reply: Message, uncertain: bool) -> HoldfastError:
    """The exception for a failed answer. A refusal says nothing about earlier attempts."""
    if uncertain or not reply.get("definite"):
        return OutcomeUnknownError(f"the request may have taken effect ({reply['message']})")
    return RefusedError(reply["error"], reply["message"])
