"""Leads whenever it can."""

import asyncio
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager

from . import _arguments
from ._errors import ClientClosedError, HoldfastError, LeaseLostError, RefusedError
from ._lease import Lease
from ._lock import Lock, finished
from ._threads import Outcome, log, wait, wait_async

RETRY_SECONDS = 1.0
FINAL_REFUSALS = ("invalid-request", "forbidden", "kind-mismatch")


class LeaderLoop:
    """Campaigns, runs work while it leads, and campaigns again after a loss."""

    def __init__(self, campaign: Lock) -> None:
        self._campaign = campaign
        self._stop: Outcome[None] = Outcome()

    def run(self, work: Callable[[Lease], object]) -> None:
        """Calls `work` after each election. It must return when its lease ends.

        The loop ends after `stop`, when the client is closed, and when `work` raises an exception
        or returns while it still leads.
        """
        _arguments.callback("work", work)
        while self._goes_on():
            try:
                lease = self._campaign._granted(self._campaign._acquiring().run(self._stop))
            except HoldfastError as error:
                wait(self._stop, timeout=self._pause_after(error))
                continue
            with self._term(lease):
                with lease:
                    if lease.is_valid():
                        finished(work, work(lease))
                return

    async def run_async(self, work: Callable[[Lease], Awaitable[object]]) -> None:
        """As `run`, but `work` is cancelled when its lease ends. Cancel the call to stop."""
        _arguments.callback("work", work)
        while self._goes_on():
            try:
                holds = await self._campaign._acquiring().run_async(self._stop)
            except HoldfastError as error:
                await wait_async(self._stop, timeout=self._pause_after(error))
                continue
            lease = self._campaign._granted(holds)
            with self._term(lease):
                async with lease:
                    if lease.is_valid():
                        await _while_valid(lease, work(lease))
                return

    def stop(self) -> None:
        """Ends the loop and its lease; the lock is released when the work has returned.

        It does not wait. Any thread or signal handler may call it.
        """
        self._stop.set(None)

    def _goes_on(self) -> bool:
        try:
            return not self._stop.done() and bool(self._campaign._engine())
        except ClientClosedError:
            return False

    def _pause_after(self, error: HoldfastError) -> float:
        if isinstance(error, RefusedError) and error.code in FINAL_REFUSALS:
            raise error
        if not self._goes_on():
            return 0
        log.warning("a campaign failed and is repeated: %s", error)
        return RETRY_SECONDS

    @contextmanager
    def _term(self, lease: Lease) -> Iterator[None]:
        """Suppresses the errors that report the loss of the leadership."""
        try:
            with self._stop.subscribed(lease._resign):
                yield
        except LeaseLostError as error:
            if error.lock != lease.lock:
                raise
            if error.reason != "closed":
                log.warning("%s; campaigning again", error)
        except ClientClosedError:
            if lease._loop.is_usable():
                raise


async def _while_valid(lease: Lease, work: Awaitable[object]) -> None:
    working = asyncio.ensure_future(work)
    ended = asyncio.ensure_future(lease.wait_ended_async())
    try:
        await asyncio.wait([working, ended], return_when=asyncio.FIRST_COMPLETED)
    finally:
        ended.cancel()
        working.cancel()
        await asyncio.wait([working])  # Its clean-up runs before the release.
    if not working.cancelled():
        working.result()
