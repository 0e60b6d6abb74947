"""Periods as values: how a request names one, and what the service answers."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone, tzinfo
from typing import TYPE_CHECKING, Generic, Literal, TypeVar

from . import _arguments
from ._connection import Message
from ._threads import log

if TYPE_CHECKING:
    from ._lease import Lease

T = TypeVar("T")
TEXT_BYTES_MAX = 64
CRON_BYTES_MAX = 256
LATE_AFTER_MILLIS_DEFAULT = 300_000


class JobPeriod:
    """Names the period of a job. Make one with `cron`, `every` or `beginning_at`.

    The service has the calendar, so it is the acquire that refuses an unknown zone or length.
    """

    def __init__(self, fields: Message) -> None:
        self._fields = {name: value for name, value in fields.items() if value is not None}

    @classmethod
    def cron(
        cls, expression: str, zone: str | tzinfo | None = None, *, at: datetime | None = None
    ) -> "JobPeriod":
        """Periods that last from one firing of a crontab(5) expression to the next.

        Args:
            expression: such as "0 3 * * 1-5" or "@daily".
            zone: such as "Europe/Berlin". An expression that names hours or days requires it.
            at: when the job was started; by default, when each call begins.
        """
        return cls(
            {
                "cron": _arguments.text("expression", expression, CRON_BYTES_MAX),
                "zone": None if zone is None else _zone(zone),
                "at": None if at is None else _instant("at", at),
            }
        )

    @classmethod
    def every(
        cls,
        length: str | timedelta,
        zone: str | tzinfo | None = None,
        *,
        offset: str | timedelta | None = None,
        at: datetime | None = None,
    ) -> "JobPeriod":
        """Periods by the clock of a zone. A day is a date, and a week begins on Monday.

        Args:
            length: such as "1h", "1d", "1w" or "15m".
            zone: such as "Europe/Berlin". Periods of more than an hour require it.
            offset: when in the period the job is due: "3h" for 03:00.
            at: when the job was started; by default, when each call begins.
        """
        return cls(
            {
                "every": _length("length", length),
                "zone": None if zone is None else _zone(zone),
                "offset": None if offset is None else _length("offset", offset),
                "at": None if at is None else _instant("at", at),
            }
        )

    @classmethod
    def beginning_at(cls, period: datetime, *, next: datetime | None = None) -> "JobPeriod":
        """The period of your own scheduler. With `next`, the service knows when it is overdue."""
        following = None if next is None else _instant("next", next)
        return cls({"period": _instant("period", period), "next": following})

    def __repr__(self) -> str:
        return f"<JobPeriod {self._fields}>"

    def _of_call(self) -> Message:
        """Reads the clock, so once for each call: no wait or retry may change the period."""
        now = {} if "period" in self._fields else {"at": _instant("at", datetime.now(timezone.utc))}
        return now | self._fields


@dataclass(frozen=True)
class JobRun:
    """One attempt to run a job. Its times are by the leader's clock.

    `period` is None for a holder that named none, such as a run by hand. `token`, `client` and
    `owner` are empty without the permission to read the lock.
    """

    outcome: Literal["running", "succeeded", "failed", "given-back", "lost"]
    period: datetime | None
    zone: str
    attempt: int
    token: int
    client: str
    owner: str
    started_at: datetime | None
    ended_at: datetime | None

    def __str__(self) -> str:
        text = "a run without a period"
        if self.period:
            text = f"attempt {self.attempt} of period {self.period.isoformat()}"
        if who := self.client or self.owner:
            text += f" by {who}"
        text += f": {self.outcome}"
        if self.ended_at:
            return f"{text} at {self.ended_at.isoformat()}"
        return f"{text} since {self.started_at.isoformat()}" if self.started_at else text


@dataclass(frozen=True)
class PeriodResult(Generic[T]):
    """The answer to a request for a period, which a job cannot produce. True if it was granted.

    Attributes:
        status: "granted"; "running" if the lock stayed taken for the whole wait; "done" if the
            period has succeeded or used up its attempts; "superseded" if a later one was granted.
        period: when the period begins. None if the client ended a wait that had no answer.
        run: the run that is the reason for a skip, if the service named it.
        value: what the work returned.
    """

    lock: str
    status: Literal["granted", "running", "done", "superseded"]
    period: datetime | None
    run: JobRun | None = None
    value: T | None = None
    _lease: "Lease | None" = field(default=None, repr=False)

    @property
    def granted(self) -> bool:
        """Whether this caller got the period. After `run`, whether the work ran."""
        return self.status == "granted"

    @property
    def lease(self) -> "Lease":
        """The lease of a granted period. Raises RuntimeError after a skip."""
        if self._lease is None:
            raise RuntimeError(f"there is no lease: {self}")
        return self._lease

    def __bool__(self) -> bool:
        return self.granted

    def __str__(self) -> str:
        period = f"period {self.period.isoformat()}" if self.period else "the period"
        status = "running elsewhere" if self.status == "running" else self.status
        text = f"{period} of {self.lock!r} is {status}"
        if self._lease:
            return f"{text}, attempt {self._lease.attempt}"
        return f"{text} ({self.run})" if self.run else text


def skipped(lock: str, skip: Message) -> PeriodResult[T]:
    run = skip.get("run")
    period = instant_in(skip, "period")
    return PeriodResult(lock, skip["reason"], period, _run(run) if run else None)


def _run(run: Message) -> JobRun:
    return JobRun(
        outcome=run["outcome"],
        period=instant_in(run, "period"),
        zone=run.get("zone", ""),
        attempt=run.get("attempt", 0),
        token=run.get("token", 0),
        client=run.get("client", ""),
        owner=run.get("owner", ""),
        started_at=instant_in(run, "startedAt"),
        ended_at=instant_in(run, "endedAt"),
    )


def warn_of_mismatch(request: Message, period: datetime | None) -> None:
    """Logs a start that is further than the grace from the firing that the service has named."""
    start = instant_in(request, "at")
    grace = timedelta(milliseconds=request.get("lateAfterMillis", LATE_AFTER_MILLIS_DEFAULT))
    if "cron" in request and start and period and abs(start - period) > grace:
        log.warning(
            "%r was started at %s, which counts as the firing of %r at %s; the start is late, the"
            " scheduler has another schedule or zone, or the peers' time zone rules differ from"
            " this host's",
            request["lock"],
            start.isoformat(timespec="seconds"),
            request["cron"],
            period.isoformat(),
        )


def instant_in(message: Message, name: str) -> datetime | None:
    text = message.get(name)
    return datetime.fromisoformat(text.replace("Z", "+00:00")) if text else None


def _instant(name: str, value: object) -> str:
    if not isinstance(value, datetime):
        raise TypeError(f"{name} must be a datetime, not {type(value).__name__}")
    if value.utcoffset() is None:
        raise ValueError(f"{name} must have a time zone, so that all hosts agree; it is {value}")
    return value.astimezone(timezone.utc).isoformat(timespec="milliseconds")


def _length(name: str, value: object) -> str:
    if isinstance(value, timedelta):
        return f"{value // timedelta(milliseconds=1)}ms"
    if not isinstance(value, str):
        raise TypeError(f'{name} must be a timedelta or a str such as "1d", not {value!r}')
    return _arguments.text(name, value, TEXT_BYTES_MAX)


def _zone(value: object) -> str:
    """A fixed offset is refused: it is usually the host's current one, which changes in summer."""
    if isinstance(value, tzinfo):
        name = "UTC" if value is timezone.utc else getattr(value, "key", None)
        if name is None:
            raise ValueError(f'zone must have a name, such as "Europe/Berlin"; it is {value!r}')
        value = name
    return _arguments.text("zone", value, TEXT_BYTES_MAX)
