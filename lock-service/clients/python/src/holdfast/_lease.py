"""What the application holds and waits for."""

import asyncio
import concurrent.futures
import math
import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial

from . import _arguments
from ._connection import Message
from ._engine import Engine
from ._errors import ClientClosedError, LeaseLostError, LossReason, OutcomeUnknownError
from ._holds import Hold
from ._loop import Job, first, log, notify


class Lease:
    """One hold of a lock. Safe for all threads. In a forked child it is lost."""

    def __init__(self, engine: Engine, hold: Hold) -> None:
        self._engine = engine
        self._hold = hold
        self._ended: dict[asyncio.AbstractEventLoop, asyncio.Future[LossReason | None]] = {}

    def __repr__(self) -> str:
        return f"<Lease of {self.lock!r}, token {self.token}, {self.remaining():.3f} s remaining>"

    @property
    def lock(self) -> str:
        """The name of the lock."""
        return self._hold.grant.lock

    @property
    def token(self) -> int:
        """The fencing token: larger than that of every earlier grant of the lock."""
        return self._hold.grant.token

    def is_valid(self) -> bool:
        """Whether the lock is certainly held now, by the clock. Once false, always false."""
        return self.remaining() > 0

    def remaining(self) -> float:
        """Seconds for which the lease is certain without a further keep-alive; 0 after its end."""
        if self._is_inherited() or self._hold.released or self._hold.ended.done():
            return 0.0
        return self._hold.session.remaining()

    def on_at_risk(self, callback: Callable[[], object]) -> None:
        """Calls back, on a new thread, whenever two thirds of the TTL pass without a renewal."""
        _arguments.callback("callback", callback)
        if self.is_valid():
            with suppress(ClientClosedError):
                self._engine.loop.post(partial(self._hold.on_at_risk, callback))

    def on_lost(self, callback: Callable[[LossReason], object]) -> None:
        """Calls back once, on a new thread, when the lease is lost; at once if it already is."""
        _arguments.callback("callback", callback)

        def ended(reason: "concurrent.futures.Future[LossReason | None]") -> None:
            if reason.result():
                notify(callback, reason.result())

        if self._is_inherited():
            notify(callback, "forked")
        else:
            self._hold.ended.add_done_callback(ended)

    def wait_ended(self, timeout: float | None = None) -> bool:
        """Waits until the lease is lost or released. False if it is still valid at the timeout."""
        if not self._is_inherited():
            with suppress(concurrent.futures.TimeoutError):
                self._hold.ended.result(timeout)
        return not self.is_valid()

    async def wait_ended_async(self, timeout: float | None = None) -> bool:
        """As `wait_ended`."""
        if not self._is_inherited():
            loop = asyncio.get_running_loop()
            if loop not in self._ended:  # A wrapper stays in memory until the lease ends: reuse it.
                self._ended[loop] = asyncio.wrap_future(self._hold.ended)
            until = math.inf if timeout is None else time.monotonic() + timeout
            await first(self._ended[loop], until=until)
        return not self.is_valid()

    def publish(self, value: str) -> None:
        """Sets the value that readers of an exclusive lock see, until the hold ends."""
        self._publishing(value).run()

    async def publish_async(self, value: str) -> None:
        """As `publish`."""
        await self._publishing(value).run_async()

    def release(self) -> None:
        """Gives the lock back and waits for the confirmation. A second call does nothing.

        Raises LeaseLostError if the lease was lost before, and OutcomeUnknownError if there is no
        confirmation in time; the client then keeps trying.
        """
        with self._releasing() as job:
            job.run()

    async def release_async(self) -> None:
        """As `release`. A cancellation does not stop the release."""
        with self._releasing() as job:
            await job.run_async()

    def _is_inherited(self) -> bool:
        return os.getpid() != self._engine.pid

    def _refuse_if_inherited(self) -> None:
        if self._is_inherited():
            raise LeaseLostError(self.lock, "forked")

    def _publishing(self, value: str) -> Job[None]:
        _arguments.text("value", value, _arguments.VALUE_BYTES_MAX, 0)
        self._refuse_if_inherited()
        return Job(self._engine.loop, partial(self._hold.session.holds.publish, self._hold, value))

    @contextmanager
    def _releasing(self) -> Iterator[Job[None]]:
        self._refuse_if_inherited()
        hold = self._hold
        repeated, hold.released = hold.released, True
        try:
            yield Job(self._engine.loop, partial(hold.session.holds.release, hold), lasting=True)
        except ClientClosedError:
            if reason := hold.ended.result():
                raise LeaseLostError(self.lock, reason) from None
            if not repeated:
                raise OutcomeUnknownError("the client was closed during the release") from None


class Lock:
    """How to acquire a lock: with `with`, `async with` or `acquire`. Not reentrant.

    Threads and tasks may share one; each acquire competes for itself. The end of a block releases
    the lease, and raises LeaseLostError if it was lost and the block itself raised nothing.
    """

    def __init__(
        self, engine: Callable[[], Engine], terms: Message, wait: float, value: str | None
    ) -> None:
        self._engine = engine
        self._terms = terms
        self._wait = wait
        self._value = value
        self._entered: dict[Lease, object] = {}

    def acquire(self) -> Lease:
        """Waits for a lease that the caller must release. An interrupt withdraws the wait."""
        engine = self._engine()
        return Lease(engine, self._acquiring(engine).run())

    async def acquire_async(self) -> Lease:
        """As `acquire`. A cancellation withdraws the wait."""
        engine = self._engine()
        return Lease(engine, await self._acquiring(engine).run_async())

    def __enter__(self) -> Lease:
        return self._enter(self.acquire())

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        with _end_of_block(failed=kind is not None):
            self._exit().release()

    async def __aenter__(self) -> Lease:
        return self._enter(await self.acquire_async())

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        with _end_of_block(failed=kind is not None):
            await self._exit().release_async()

    def _acquiring(self, engine: Engine) -> Job[Hold]:
        work = partial(engine.acquire, self._terms, self._wait, self._value)
        return Job(engine.loop, work, undo=lambda hold: hold.session.holds.give_back(hold.grant))

    def _enter(self, lease: Lease) -> Lease:
        self._entered[lease] = _caller()
        return lease

    def _exit(self) -> Lease:
        """The caller's latest lease. Frameworks may leave a block in another thread or task."""
        entered, caller = self._entered.copy(), _caller()
        own = [lease for lease in entered if entered[lease] == caller]
        if not own and len(entered) != 1:
            raise RuntimeError(
                "cannot tell which lease to release: a block that ends in another thread or task"
                " than it began in needs a Lock object of its own"
            )
        lease = (own or list(entered))[-1]
        del self._entered[lease]
        return lease


def _caller() -> object:
    try:
        return asyncio.current_task() or threading.get_ident()
    except RuntimeError:
        return threading.get_ident()


@contextmanager
def _end_of_block(failed: bool) -> Iterator[None]:
    try:
        yield
    except OutcomeUnknownError as error:
        log.warning("a release is not confirmed: %s", error)  # The work itself was protected.
    except LeaseLostError as error:
        if not failed:
            raise
        log.warning("%s", error)
