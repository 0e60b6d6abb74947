"""A lease that lasts until the last part of a call has ended, in whichever thread or task."""

import asyncio
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import ClassVar
from weakref import WeakSet

from ._acquire import Terms
from ._errors import LeaseLostError, deadlock
from ._holds import RunOutcome
from ._lease import EndOfBlock, Holding
from ._scopes import Scope, Site
from ._threads import Outcome, Process, log, running_loop, wait, wait_async


class Cover:
    """Counts the running parts of a call. The part that ends last releases the lease."""

    def __init__(self, lease: Holding, terms: Terms) -> None:
        self.lease = lease
        self.terms = terms
        self.lost = False
        self.function_failed: bool | None = None
        """None until the application's own function has begun."""
        self.is_deferred = False
        """Whether a wrapper has returned something that will run the function."""
        self.first = Part(self, lease._holds[0].scopes[0])
        self._parts = {self.first}
        self._last: Part | None = None
        """The part that releases the lease, once it has ended."""
        self._alone: Outcome[None] = Outcome()

    def part(self, site: Site = "here") -> "Part":
        """One that has yet to `join`. A closing client must see each part that counts."""
        return Part(self, self.lease._begin_scope(site))

    def join(self, part: "Part") -> bool:
        """False if the last part has ended."""
        with Process.guard:
            if self._last is None:
                self._parts.add(part)
                return True
        part.scope.end()
        return False

    def leave(self, part: "Part") -> bool:
        """Whether this was the last part. A repeated call has the same result."""
        with Process.guard:
            if self._parts == {part}:
                self._last = part
            self._parts.discard(part)
            left, alone = len(self._parts), self._alone
        if left == 1:
            alone.set(None)
        return self._last is part

    def others_ended(self) -> Outcome[None]:
        """For the first part: set when no other part is running."""
        with Process.guard:
            self._alone = Outcome()
            if len(self._parts) == 1:
                self._alone.set(None)
            return self._alone

    def is_held_at(self, endpoints: list[str]) -> bool:
        """Whether the lease is valid, and of a client that shares one of these endpoints."""
        own = self.lease._session.link.settings.endpoints
        return self.lease.is_valid() and not set(own).isdisjoint(endpoints)

    def wait_released(self) -> None:
        """So that the next acquire does not find the lock busy with this hold."""
        for hold in self.lease._holds:
            wait(hold.gone, timeout=hold.session.link.settings.timeout)

    async def wait_released_async(self) -> None:
        for hold in self.lease._holds:
            await wait_async(hold.gone, timeout=hold.session.link.settings.timeout)

    def parting(self, last_failed: bool) -> tuple[float, RunOutcome]:
        if self.function_failed is not None:
            return self.terms.keep.parting(self.function_failed or last_failed)
        if self.terms.needs_outcome and not (last_failed or self.is_deferred):
            log.warning(
                "%s is not kept or recorded as done: a wrapper has returned without running the"
                " function in this process; put the lock's decorator below it",
                self.terms.names,
            )
        return 0, "failed"


class Part:
    """A running function, or the work that it has returned. Only its first end counts."""

    _on_loops: ClassVar[dict["Part", asyncio.AbstractEventLoop]] = {}
    _returned: ClassVar[dict["Part", "WeakSet[object]"]] = {}

    def __init__(self, cover: Cover, scope: Scope) -> None:
        self.cover = cover
        self.scope = scope
        self.is_function = False
        """Whether it is the application's own function, as opposed to a wrapper."""
        self._has_failed: bool | None = None
        """None until it has ended."""

    def ends_on(self, loop: asyncio.AbstractEventLoop) -> None:
        self._on_loops[self] = loop

    def lasts_for(self, workers: "WeakSet[object]") -> None:
        self._returned[self] = workers

    @classmethod
    def is_any_returned(cls) -> bool:
        return bool(cls._returned)

    @classmethod
    def of_workers(cls, workers: list[object]) -> list["Part"]:
        parts = [(it, cls._returned.get(it, ())) for it in list(cls._returned)]
        return [part for part, own in parts if any(it in own for it in workers)]

    def end(self, failed: bool) -> None:
        """Does not wait for the release."""
        if self._is_last(failed):
            lease, parting = self.cover.lease, self.cover.parting(failed)
            with self._releasing(report=False), lease._finishing(*parting) as parting:
                lease._give_back(*parting)

    def end_and_wait(self, failed: bool, raised: bool) -> None:
        """Raises LeaseLostError for a lost lease, unless the part itself has `raised`."""
        if self._is_last(failed):
            with self._releasing(report=not raised):
                self.cover.lease._finish(*self.cover.parting(failed))
        elif self is self.cover.first and not raised:
            self.cover.lease._refuse_if_lost()

    async def end_and_wait_async(self, failed: bool, raised: bool) -> None:
        if self._is_last(failed):
            with self._releasing(report=not raised):
                await self.cover.lease._finish_async(*self.cover.parting(failed))
        elif self is self.cover.first and not raised:
            self.cover.lease._refuse_if_lost()

    def abandon(self) -> None:
        """Completes an end that an interrupt may have prevented or cut short. Does not wait."""
        if self._has_failed is None:
            self._has_failed = True
        if not sys.is_finalizing() and self._leave(self._has_failed):
            self.cover.lease._abandon(self.cover.parting(last_failed=True))

    def _is_last(self, failed: bool) -> bool:
        with Process.guard:
            if self._has_failed is not None:
                return False
            self._has_failed = failed
        return self._leave(failed)

    def _leave(self, failed: bool) -> bool:
        self._on_loops.pop(self, None)
        self._returned.pop(self, None)
        if self.is_function and failed:
            self.cover.function_failed = True
        if self.is_function:  # The client may be closed before a wrapper has ended too.
            lease = self.cover.lease
            lease._set_keep(self.cover.parting(failed or lease._is_stopped())[0])
        is_last = self.cover.leave(self)
        if not is_last:
            self.scope.end()
        return is_last

    @contextmanager
    def _releasing(self, report: bool) -> Iterator[None]:
        with EndOfBlock(failed=not report):
            try:
                yield
            except LeaseLostError:
                self.cover.lost = True
                raise

    @classmethod
    def refuse_to_block_loop(cls, terms: Terms) -> None:
        """A blocking acquire cannot wait for a future that only its own thread can complete."""
        if cls._on_loops and terms.wait and (loop := running_loop()):
            covers = {it.cover for it in list(cls._on_loops) if cls._on_loops.get(it) is loop}
            if terms.is_excluded_by([it.terms for it in covers if it.lease.is_valid()]):
                raise deadlock(
                    f"{terms.names} is held for a future of the event loop that this call would"
                    " block; decorate an `async def` function, or use `async with`",
                    terms.wait,
                )
