"""A session: its life, its request ids, and what the service reports about it.

The session's life is counted from the sending of the last acknowledged keep-alive. The service
counts from a later moment, so the client knows of a loss first, even without a network.
"""

import math
import time
from collections import deque
from collections.abc import Callable
from functools import partial

from ._connection import Connection, Message
from ._connections import Need
from ._errors import LossReason, RefusedError
from ._holds import CLOCK_SECONDS_MAX, Grant, Holds, grants_in
from ._link import Call, Link, Moment, SessionEndedError
from ._scheduler import Task, first, sleep
from ._threads import Outcome, log

# Fractions of the TTL.
RENEW_AFTER = 1 / 3
AT_RISK_AFTER = 2 / 3
LOST_AFTER = 19 / 20
ANSWER_WITHIN = 1 / 6
RETRY_AFTER = 1 / 24

INDEXES_KEPT = 8
RESPONSES_REMEMBERED = 1024
"""The service forgets a response once the session has so many with higher request ids."""


class Session:
    """Owned by the client's loop. Other threads may call `remaining`."""

    def __init__(
        self,
        link: Link,
        opened: Message,
        connection: Connection,
        sent: Moment,
        on_lost: Callable[[], object] | None,
    ) -> None:
        self.link = link
        self.id: int = opened["session"]
        self.cluster: str = connection.welcome["cluster"]
        self.ttl: float = opened["ttlMillis"] / 1000
        self.ended: Outcome[None] = Outcome()
        self.at_risk = False
        self.holds = Holds(self)
        self.loss: LossReason = "expired"
        self._on_lost = on_lost
        self._indexes: deque[tuple[int, Moment]] = deque(maxlen=INDEXES_KEPT)
        self._over = False
        self._renewed = sent
        self._attached: Connection | None = None
        self.lost_omitted = 0
        self._last_number = 0
        self.period_withdrawals: set[Task[None]] = set()
        self._open_numbers: dict[int, None] = {}
        self._unanswered: dict[int, Outcome[None]] = {}
        """Each outcome is set when its request is inside the window, and so may be sent."""
        self._at_once: Outcome[None] = Outcome()
        self._at_once.set(None)
        self._lowest = 1
        self._unsent: dict[int, Outcome[None]] = {}
        """The turns that calls wait for, oldest first."""
        link.loop.spawn(self._keep_alive(connection))
        link.loop.spawn(self._watch_clock())

    def remaining(self) -> float:
        """Seconds for which the session certainly lives. Once 0, always 0."""
        left = self.ttl * LOST_AFTER - self._renewed.age()
        if left <= 0:
            self._over = True
        return 0.0 if self._over else left

    def is_alive(self) -> bool:
        if not self.remaining():
            self._warn()
            self.end("expired")
        return not self.ended.done

    def end(self, reason: LossReason) -> None:
        if self.ended.done:
            return
        self.loss = reason
        self._over = True
        self.ended.set(None)
        self.holds.end_all(reason)
        if reason != "closed":
            log.warning("session %d is lost: %s", self.id, reason)
            if self._on_lost:
                self._on_lost()

    def moments_before(self, index: int) -> list[Moment]:
        """Recent moments at which the leader had not yet applied this log index."""
        return [sent for applied, sent in self._indexes if applied < index]

    def _warn(self) -> None:
        if not self.at_risk:
            self.at_risk = True
            for hold in self.holds.leases.values():
                for callback in () if hold.ended.done else hold.at_risk_callbacks:
                    callback()

    async def _watch_clock(self) -> None:
        while self.is_alive():
            safe = self.ttl * AT_RISK_AFTER - self._renewed.age()
            if safe <= 0:
                self._warn()
            # A session at risk may recover: look often.
            pause = min(
                safe if safe > 0 else self.remaining(), self.ttl * ANSWER_WITHIN, CLOCK_SECONDS_MAX
            )
            await first(self.ended, until=time.monotonic() + pause)

    async def _keep_alive(self, opened_on: Connection) -> None:
        with self.link.connections.needed(self._renewal_deadline()) as need:
            self.enter(opened_on)
            due = self._renewed.monotonic + self.ttl * RENEW_AFTER  # The opening counts as one.
            await first(opened_on.closed, self.ended, until=due)
            await self._send_keep_alives(need)

    def _renewal_deadline(self) -> float:
        """When the next keep-alive should have been answered. It has the time of a try, at most."""
        interval = self.ttl * RENEW_AFTER
        return self._renewed.monotonic + interval + min(interval, self.link.settings.timeout / 3)

    async def _send_keep_alives(self, need: Need) -> None:
        while self.is_alive():
            try:
                connection = await self.link.connect(math.inf, self.ended)
            except RefusedError:
                continue
            if connection:
                self.enter(connection)
            if not connection or self.ended.done:
                return
            sent = Moment.now()
            answer = connection.send({"op": "keepAlive", "session": self.id}, urgent=True)
            self.link.loop.when(answer, partial(self._kept_alive, need, sent))
            await first(answer, self.ended, until=sent.monotonic + self.ttl * ANSWER_WITHIN)
            if not answer.done:
                continue
            reply = answer.value
            if reply and reply["ok"] and self._attached:
                due = sent.monotonic + self.ttl * RENEW_AFTER
            else:
                due = self._retry_time()
            await first(connection.closed, self.ended, until=due)

    def retry_seconds(self) -> float:
        return min(self.ttl * RETRY_AFTER, 1.0)

    def _retry_time(self) -> float:
        return time.monotonic() + self.retry_seconds()

    def _accepts(self, reply: Message) -> bool:
        if reply.get("error") == "session-expired":
            self.end("session-ended")
        return self.is_alive() and bool(reply["ok"])

    def _kept_alive(self, need: Need, sent: Moment, reply: Message | None) -> None:
        if reply is None or not self._accepts(reply):
            return
        self._renewed = max(self._renewed, sent)
        need.deadline = self._renewal_deadline()
        self.at_risk &= self._renewed.age() >= self.ttl * AT_RISK_AFTER
        if reply.get("index"):
            self._indexes.append((reply["index"], sent))
        for lost in reply.get("lost", ()):
            self._lost(lost)
        if reply.get("lostOmitted", 0) > self.lost_omitted:
            self.lost_omitted = reply["lostOmitted"]
            self.audit()

    def enter(self, connection: Connection) -> None:
        if connection.welcome["cluster"] != self.cluster:
            self.end("session-ended")  # There, this session's number may be a stranger's.
        elif self.is_alive() and connection is not self._attached:
            self._attach(connection)

    def audit(self) -> None:
        """Compares the holds with the service's, now or on the next connection."""
        if self._attached:
            self._attach(self._attached)

    def _attach(self, connection: Connection) -> None:
        """Directs events here, and makes up for those that went elsewhere."""
        believed = list(self.holds.leases)
        waiting = list(self.holds.pending.values())

        def compare(reply: Message | None) -> None:
            if not reply or not self._accepts(reply):
                if self._attached is connection:
                    self._attached = None
            elif "holds" in reply:
                self.holds.compare(believed, grants_in({"grants": reply["holds"]}))
            else:
                for pending in waiting:
                    pending.doubt()
                if self.lost_omitted:  # Otherwise keep-alives list every loss.
                    self.link.loop.spawn(self.holds.check_each(believed))

        self._attached = connection
        request = {"op": "attach", "session": self.id}
        self.link.loop.when(connection.send(request, urgent=True), compare)

    def event(self, connection: Connection, event: Message) -> None:
        if event.get("session") != self.id or connection.welcome["cluster"] != self.cluster:
            return
        kind = event["event"]
        if kind == "sessionEnded" or event.get("reason") == "session-ended":
            self.end("session-ended")
        elif kind == "revoked":
            self._lost(event)
        elif kind == "holdsReset":
            self._attach(connection)
        elif kind == "cycle":
            for waiting in self.holds.pending.values():
                if waiting.in_cycle and event["lock"] in waiting.locks:
                    waiting.in_cycle()
        elif kind in ("granted", "grantedAll", "waitEnded"):
            pending = self.holds.pending.get(event["requestId"])
            if pending is None:
                return  # Somebody else's request, or one whose withdrawal will find the grant.
            if event.get("reason") == "cancelled" and "skipped" not in event:
                pending.doubt()  # Its result may be a grant that the peer no longer stores.
            else:
                pending.outcome.set(event)

    def _lost(self, report: Message) -> None:
        expired = report.get("reason") == "holdExpired"
        self.holds.lose(
            Grant(report["lock"], report["token"]), "hold-expired" if expired else "revoked"
        )

    def open_number(self) -> int:
        """A new request id. The service keeps its answer until `close_number`."""
        self._last_number += 1
        self._open_numbers[self._last_number] = None
        is_inside = self._last_number < self._lowest + RESPONSES_REMEMBERED
        self._unanswered[self._last_number] = self._at_once if is_inside else Outcome()
        return self._last_number

    def answered(self, number: int) -> None:
        """Slides the window to the lowest request that is still unanswered."""
        self._unanswered.pop(number, None)
        while self._lowest <= self._last_number and self._lowest not in self._unanswered:
            if turn := self._unanswered.get(self._lowest + RESPONSES_REMEMBERED):
                turn.set(None)
            self._lowest += 1

    def close_number(self, number: int) -> None:
        self.answered(number)
        del self._open_numbers[number]

    def numbered_call(self, op: str, fields: Message) -> "_Numbered":
        """The call has its request id until the end of a `with` block."""
        return _Numbered(self, op, fields)

    def request(self, op: str, number: int, fields: Message) -> Message:
        lowest = next(iter(self._open_numbers))
        return {"op": op, "session": self.id, "requestId": number, "acknowledged": lowest, **fields}

    async def call(self, call: Call, deadline: float) -> tuple[Message, Connection]:
        turn = self._unanswered.get(call.number)
        if turn and (self._unsent or not turn.done):
            await self._await_turn(call.number, turn, deadline)
            if not turn.done and not self.ended.done:
                raise self.link.timed_out(False)
        reply, connection = await self.link.call(call, deadline, self)
        if reply.get("error") == "session-expired":
            self.end("session-ended")
            raise SessionEndedError
        return reply, connection

    async def _await_turn(self, number: int, turn: Outcome[None], deadline: float) -> None:
        """Also lets earlier calls go first that have their turn but have yet to resume."""
        self._unsent[number] = turn
        try:
            await first(turn, self.ended, until=deadline)
            while (oldest := next(iter(self._unsent), number)) < number:
                if not self._unsent[oldest].done:
                    break
                await sleep(0)
        finally:
            self._unsent.pop(number, None)

    async def pause(self) -> None:
        """Waits before clean-up that failed is tried again."""
        await first(self.ended, until=self._retry_time())


class _Numbered:
    def __init__(self, session: Session, op: str, fields: Message) -> None:
        self._session = session
        number = session.open_number()
        self._call = Call(partial(session.request, op, number, fields), number=number)

    def __enter__(self) -> Call:
        return self._call

    def __exit__(self, *_: object) -> None:
        self._session.close_number(self._call.number)
