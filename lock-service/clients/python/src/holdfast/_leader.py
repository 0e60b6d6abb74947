"""Leads whenever it can."""

import asyncio
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager

from . import _arguments
from ._cover import Cover
from ._errors import ClientClosedError, HoldfastError, LeaseLostError, RefusedError
from ._guard import Guard, NoSecondAcquire, Source, abandon
from ._lease import Lease
from ._lock import Lock
from ._results import refuse_unstarted
from ._threads import Outcome, log, wait, wait_async
from ._waiter import Claim

RETRY_SECONDS = 1.0
FINAL_REFUSALS = ("invalid-request", "forbidden", "kind-mismatch")


class LeaderLoop:
    """Campaigns, runs work while it leads, and campaigns again after a loss."""

    def __init__(self, campaign: Lock, raise_after_loss: bool = False) -> None:
        self._campaign = campaign
        self._raise_after_loss = raise_after_loss
        self._source = NoSecondAcquire(campaign._terms.names)
        self._stop: Outcome[None] = Outcome()

    def run(self, work: Callable[[Lease], object]) -> None:
        """Calls `work` after each election. It must return when its lease ends.

        The leadership lasts until the work's code has ended, as with the decorator of a `Lock`.
        The loop ends after `stop`, when the client is closed, and when `work` raises an exception
        or returns while it still leads. An exception after a loss is only logged, unless the loop
        has `raise_after_loss`.
        """
        _arguments.callback("work", work)
        guard = Guard(self, work, self._campaign._terms.release_on_return)
        while self._goes_on():
            claim, term = Claim(None), None
            try:
                try:
                    holds = self._campaign._acquiring(claim, makes_way=False).run(self._stop)
                    lease = self._campaign._granted(claim, holds)
                except HoldfastError as error:
                    wait(self._stop, timeout=self._pause_after(error))
                    continue
                with self._term(lease) as term:
                    term.run(guard, work)
                    return
            finally:
                abandon(claim, term.cover.first if term else None)

    async def run_async(self, work: Callable[[Lease], Awaitable[object]]) -> None:
        """As `run`, but `work` is cancelled when its lease ends. Cancel the call to stop."""
        _arguments.callback("work", work)
        guard = Guard(self, work, self._campaign._terms.release_on_return, awaits_result=True)
        while self._goes_on():
            claim, term = Claim(None), None
            try:
                try:
                    job = self._campaign._acquiring(claim, makes_way=False)
                    lease = self._campaign._granted(claim, await job.run_async(self._stop))
                except HoldfastError as error:
                    await wait_async(self._stop, timeout=self._pause_after(error))
                    continue
                with self._term(lease) as term:
                    await term.run_async(guard, work)
                    return
            finally:
                abandon(claim, term.cover.first if term else None)

    def stop(self) -> None:
        """Ends the loop and its lease; the lock is released when the work has returned.

        It does not wait. Any thread or signal handler may call it.
        """
        self._stop.set(None)

    def _goes_on(self) -> bool:
        try:
            return not self._stop.done and bool(self._campaign._engine())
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
    def _term(self, lease: Lease) -> Iterator["_Term"]:
        """Suppresses the errors of work that has lost the leadership."""
        term = _Term(lease, Cover(lease, self._campaign._terms), self._source)
        try:
            with self._stop.subscribed(lease._resign):
                yield term
        except Exception as error:
            if isinstance(error, LeaseLostError) and error.lock == lease.lock:
                if error.reason != "closed":
                    log.warning("%s; campaigning again", error)
            elif lease._loop.closing.done or not lease._loop.is_usable():
                if not isinstance(error, ClientClosedError):
                    raise
            elif term.cover.lost and not self._raise_after_loss:
                log.warning("the deposed leader of %r has failed", lease.lock, exc_info=True)
            else:
                raise


class _Term:
    """The work between one election and the release."""

    def __init__(self, lease: Lease, cover: Cover, source: Source) -> None:
        self._lease = lease
        self._source = source
        self.cover = cover

    def run(self, guard: Guard, work: Callable[[Lease], object]) -> None:
        lease, cover = self._lease, self.cover
        try:
            if lease.is_valid():
                result = guard.call(self._source, cover, work, lease)
                refuse_unstarted(work, result)
                wait(cover.others_ended())
                is_awaited = isinstance(result, Future) and not guard.release_on_return
                if is_awaited and not result.cancelled():
                    result.result()
        except BaseException:
            lease._resign()  # Tells the work that a wrapper has left running.
            try:
                wait(cover.others_ended())
            finally:
                cover.first.end_and_wait(failed=True, raised=True)
            raise
        cover.first.end_and_wait(failed=False, raised=False)

    async def run_async(self, guard: Guard, work: Callable[[Lease], Awaitable[object]]) -> None:
        lease, cover = self._lease, self.cover
        try:
            if lease.is_valid():
                await self._while_valid(guard.call(self._source, cover, work, lease))
                await wait_async(cover.others_ended())
        except BaseException:
            lease._resign()
            try:
                await _despite_cancellation(cover.others_ended())
            finally:
                await cover.first.end_and_wait_async(failed=True, raised=True)
            raise
        await cover.first.end_and_wait_async(failed=False, raised=False)

    async def _while_valid(self, work: Awaitable[object]) -> None:
        working = asyncio.ensure_future(work)
        finished: Outcome[None] = Outcome()
        working.add_done_callback(lambda _: finished.set(None))
        try:
            await wait_async(finished, *self._lease._ends())
        finally:
            working.cancel()
            await _despite_cancellation(finished)  # Its clean-up runs before the release.
        if working.cancelled():
            self._lease._resign()
        else:
            working.result()


async def _despite_cancellation(outcome: Outcome[None]) -> None:
    """Waits for the outcome, and only then raises a cancellation."""
    cancellation = None
    while not outcome.done:
        try:
            await wait_async(outcome)
        except asyncio.CancelledError as error:
            cancellation = error
    if cancellation:
        raise cancellation
