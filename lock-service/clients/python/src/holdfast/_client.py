"""The entry point."""

import math
import os
import ssl
import sys
import time
import warnings
from collections.abc import AsyncIterator, Callable, Coroutine, Iterable, Iterator
from typing import Any, TypeVar

from . import _arguments, _reads, _returned
from ._acquire import Terms
from ._connection import Message
from ._connections import Settings
from ._credentials import Credentials, Path, with_environment
from ._cycles import Detection, detection_of
from ._engine import Engine
from ._errors import ClientClosedError
from ._holds import Keep
from ._leader import LeaderLoop
from ._link import Link
from ._lock import Lock, LockGroup
from ._loop import Job
from ._names import Names
from ._reads import Leader, LockInfo, Observation
from ._threads import Callback, Process, closed, is_client_thread, refuse_eventlet

T = TypeVar("T")
TTL_SECONDS_MIN = 0.2
SECONDS_MAX = 24 * 60 * 60


class Client:
    """A client of one cluster. One for a process is enough: it is safe for all threads and tasks.

    It connects when it is first needed. In a forked child it opens a session of its own.
    It is closed at exit, and when nothing refers to it and it holds no lock.

    Args:
        endpoints: `host:port` of one or more peers, as a list or separated by commas.
        ttl: seconds for which the locks of a dead process stay taken.
        timeout: seconds for which a request is retried.
        owner: how operators see this client; by default the process id and the host.
        tls: True to trust the system's CAs, or a context with your CA and client certificate.
        tls_ca: a PEM file with the CAs to trust. It turns TLS on.
        tls_certificate, tls_key: PEM files with the client's certificate chain and its key.
        token: a bearer token.
        token_file: a file with the bearer token.
        on_session_lost: called when the session, and so every lease, is lost.
        detect_deadlocks: True, the default, raises DeadlockError when a wait in a cycle times out,
            or at once if none can. "at-once" always raises at once, and False never.
        release_on_return: the default for `lock` and the like.

    The files are read now, and again for each connection, so they may be renewed in place.
    """

    _current: Engine | None = None
    _closed = False

    def __init__(
        self,
        endpoints: str | Iterable[str],
        *,
        ttl: float = 10,
        timeout: float = 10,
        owner: str | None = None,
        tls: ssl.SSLContext | bool = False,
        tls_ca: Path | None = None,
        tls_certificate: Path | None = None,
        tls_key: Path | None = None,
        token: str | None = None,
        token_file: Path | None = None,
        on_session_lost: Callable[[], object] | None = None,
        detect_deadlocks: Detection | None = None,
        release_on_return: bool | None = None,
    ) -> None:
        self._release_on_return = _arguments.switch("release_on_return", release_on_return)
        if on_session_lost is not None:
            _arguments.callback("on_session_lost", on_session_lost)
        self._settings = Settings(
            endpoints=_arguments.endpoints(endpoints),
            ttl=_arguments.seconds("ttl", ttl, TTL_SECONDS_MIN, SECONDS_MAX),
            timeout=_arguments.seconds("timeout", timeout, 0.001, SECONDS_MAX),
            owner=_owner(owner),
            credentials=Credentials(token, token_file, tls, tls_ca, tls_certificate, tls_key),
            on_session_lost=None if on_session_lost is None else Callback(on_session_lost),
            detect_deadlocks=detection_of(detect_deadlocks),
        )

    @classmethod
    def from_environment(cls, **options: Any) -> "Client":
        """A client from the variables that the command line reads. `options` override them.

        They are `HOLDFAST_ENDPOINTS`, `HOLDFAST_BEARER_TOKEN_FILE` or `HOLDFAST_BEARER_TOKEN`,
        `HOLDFAST_TLS_CA`, `HOLDFAST_TLS_CERTIFICATE` and `HOLDFAST_TLS_KEY`.
        """
        return cls(**with_environment(options))

    def lock(
        self,
        name: str | Callable[..., str],
        *,
        wait: float | None = None,
        shared: bool = False,
        owner: str | None = None,
        max_hold: float | None = None,
        keep_for: float | None = None,
        keep_after_failure: bool = False,
        release_on_return: bool | None = None,
    ) -> Lock:
        """An exclusive lock, or one that `shared` holders have together.

        For a decorator, `name` may be a function, which gets the arguments of each call.

        An acquire waits for `wait` seconds, then raises AcquireTimeoutError: 0 tries once, None
        has no bound. `owner` is a label for people. After `max_hold` seconds the lease is lost and
        the lock is released, even if the work or the process hangs.

        After work that has succeeded, the lock stays taken for `keep_for` seconds, even if the
        process exits; with `keep_after_failure`, also after work that has raised. For a job
        that must run once per period, use `Lock.once_per` instead.

        If a decorated function returns a running future, task or thread, the lock is held until
        that has ended, unless `release_on_return` is True. Without a choice, the client warns once.
        """
        fields = {"mode": "shared" if shared else "exclusive"}
        keep = _keep(keep_for, keep_after_failure)
        terms = self._terms(fields, wait, owner, max_hold, keep, release_on_return)
        return Lock(self._engine, terms, Names([name]))

    def locks(
        self,
        *names: str | Callable[..., str | Iterable[str]],
        wait: float | None = None,
        owner: str | None = None,
        max_hold: float | None = None,
        keep_for: float | None = None,
        keep_after_failure: bool = False,
        release_on_return: bool | None = None,
    ) -> LockGroup:
        """Several exclusive locks, all or nothing. A repeated name counts once.

        While it waits it holds none of the locks, but later requests queue behind it. A function
        among `names` may return one name or several. Otherwise as `lock`.
        """
        keep = _keep(keep_for, keep_after_failure)
        terms = self._terms({}, wait, owner, max_hold, keep, release_on_return)
        return LockGroup(self._engine, terms, Names(names, is_group=True))

    def semaphore(
        self,
        name: str | Callable[..., str],
        limit: int,
        *,
        permits: int = 1,
        wait: float | None = None,
        owner: str | None = None,
        max_hold: float | None = None,
        keep_for: float | None = None,
        keep_after_failure: bool = False,
        release_on_return: bool | None = None,
    ) -> Lock:
        """`permits` of a semaphore's `limit`, which its first acquire sets. Otherwise as `lock`."""
        _arguments.count(
            "permits", permits, _arguments.count("limit", limit, _arguments.PERMITS_MAX)
        )
        fields = {"mode": "semaphore", "limit": limit, "permits": permits}
        keep = _keep(keep_for, keep_after_failure)
        terms = self._terms(fields, wait, owner, max_hold, keep, release_on_return)
        return Lock(self._engine, terms, Names([name]))

    def campaign(
        self,
        name: str,
        value: str,
        *,
        wait: float | None = None,
        max_hold: float | None = None,
        release_on_return: bool | None = None,
    ) -> Lock:
        """The leadership of an election: an exclusive lock whose holder publishes `value`."""
        _arguments.text("value", value, _arguments.VALUE_BYTES_MAX, 0)
        terms = self._terms({}, wait, None, max_hold, Keep(), release_on_return, value)
        return Lock(self._engine, terms, Names([_arguments.name(name)]))

    def leader_loop(
        self,
        name: str,
        value: str,
        *,
        raise_after_loss: bool | None = None,
        release_on_return: bool | None = None,
    ) -> LeaderLoop:
        """A loop that runs work whenever this client wins the election.

        With `raise_after_loss`, the loop ends with an exception that the work raises after a loss.
        Otherwise it logs that and campaigns again.
        """
        campaign = self.campaign(name, value, release_on_return=release_on_return)
        return LeaderLoop(campaign, bool(_arguments.switch("raise_after_loss", raise_after_loss)))

    def leader(self, name: str) -> Leader | None:
        """The leader of an election, by a linearizable read."""
        return self._reading(_reads.leader, name).run()

    async def leader_async(self, name: str) -> Leader | None:
        """As `leader`."""
        return await self._reading(_reads.leader, name).run_async()

    def observe(self, name: str, *, raise_refused: bool | None = None) -> Iterator[Leader | None]:
        """Yields the leader now and after each change. A slow consumer gets the latest state.

        Once it has yielded, it outlasts refused credentials if `raise_refused` is False. If it is
        True, it raises RefusedError when they have been refused for one `timeout`. By default it
        raises unless the client rereads credential files, since only the caller can renew a token.
        """
        observation = Observation(name, self.leader(name), raise_refused)
        yield observation.known
        while True:
            yield self._change(observation).run()

    async def observe_async(
        self, name: str, *, raise_refused: bool | None = None
    ) -> AsyncIterator[Leader | None]:
        """As `observe`."""
        observation = Observation(name, await self.leader_async(name), raise_refused)
        yield observation.known
        while True:
            yield await self._change(observation).run_async()

    def read(self, name: str) -> LockInfo:
        """The state of a lock, by a linearizable read."""
        return self._reading(_reads.read, name).run()

    async def read_async(self, name: str) -> LockInfo:
        """As `read`."""
        return await self._reading(_reads.read, name).run_async()

    def set_token(self, token: str | None) -> None:
        """Replaces the bearer token or its file. The client reconnects; leases and waits stay."""
        self._settings.credentials.set_token(token)
        if engine := self._current:
            engine.loop.post(engine.link.connections.token_changed)

    def close(self) -> None:
        """Ends all leases and pending calls, the session and the client's thread.

        A lock stays held until its block or function has ended; those of `acquire` are freed at
        once. It waits for at most one `timeout`, and not at all if that work cannot end before it
        returns. The client then finishes closing in the background.
        """
        if engine := self._shut_down(blocks=True):
            engine.join(time.monotonic())

    async def close_async(self) -> None:
        """As `close`."""
        if engine := self._shut_down(blocks=False):
            await engine.join_async()

    def _shut_down(self, blocks: bool) -> Engine | None:
        """Returns the engine whose end the caller may wait for."""
        if sys.is_finalizing():
            return None
        with Process.guard:
            self._closed = True
            engine = self._current
        if engine is None or engine.loop.pid != os.getpid():
            return None
        engine.close()
        if is_client_thread() or _returned.is_caller(engine.loop):
            return None
        return None if any(it.waits_for_caller(blocks) for it in engine.scopes()) else engine

    def __del__(self) -> None:
        engine = self._current
        if engine and engine.loop.is_usable() and not engine.loop.closing.done:
            engine.close()
            warnings.warn("a client was dropped without close()", ResourceWarning, stacklevel=1)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    async def __aenter__(self) -> "Client":
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close_async()

    def _engine(self) -> Engine:
        """Starts a new one at first, in a forked child, and after the thread has died."""
        if Process.exiting or sys.is_finalizing():
            raise closed("the interpreter is exiting")
        with Process.guard:
            if self._closed:
                raise ClientClosedError("the client is closed")
            if self._current is None or not self._current.loop.is_usable():
                refuse_eventlet()
                self._current = Engine(self._settings)
            return self._current

    def _terms(
        self,
        fields: Message,
        wait: float | None,
        owner: str | None,
        max_hold: float | None,
        keep: Keep,
        release_on_return: bool | None,
        value: str | None = None,
    ) -> Terms:
        if max_hold is not None:
            _arguments.seconds("max_hold", max_hold, 0.001, _arguments.HOLD_SECONDS_MAX)
        seconds = math.inf if wait is None else _arguments.seconds("wait", wait, 0)
        fields["owner"] = _owner(owner)
        stated = _arguments.switch("release_on_return", release_on_return)
        releases = self._release_on_return if stated is None else stated
        return Terms(fields, seconds, max_hold or math.inf, value, keep, None, releases)

    def _reading(self, read: Callable[[Link, str], Coroutine[Any, Any, T]], name: str) -> Job[T]:
        _arguments.name(name)
        engine = self._engine()
        return Job(engine.loop, lambda: read(engine.link, name))

    def _change(self, observation: Observation) -> Job[Leader | None]:
        return self._reading(lambda link, _: observation.next_leader(link), observation.name)


def _keep(seconds: float | None, after_failure: bool) -> Keep:
    return Keep(0 if seconds is None else _arguments.keep_for(seconds), after_failure)


def _owner(owner: str | None) -> str | None:
    return None if owner is None else _arguments.text("owner", owner, _arguments.OWNER_BYTES_MAX)
