"""Names the waiter of a block, so that the service can report a deadlock of nested blocks.

A name promises that none of its holds is released while one of its requests waits. So a block takes
an earlier name only if every hold of that name belongs to a block that encloses it, in the same
thread, task or greenlet. Any other block takes a new name: a deadlock may then go unreported, but
no program that can proceed gets an error. A request or hold that is given up no longer counts here,
because the next request waits for it as a leftover.
"""

import itertools
from collections.abc import Callable
from contextvars import ContextVar
from types import FrameType

from ._frames import Call, calls_entering, stack_from
from ._threads import Outcome, all_done, running_task

_numbers = itertools.count(1)
_latest: ContextVar[tuple["Claim", ...]] = ContextVar("holdfast-claims", default=())
"""The claims under the name that was used last."""


class Claim:
    """A block's request, and then its holds, under a name."""

    def __init__(self, frame: FrameType | None) -> None:
        """`frame` is the caller of `__enter__`; None for a request without a block."""
        self.calls = calls_entering(frame)
        self.task = running_task()
        self._enders = _enders(self.calls)
        self.holds: list[Outcome[None]] | None = None
        """Set as its holds are given up; None until the outcome of the request is known."""
        self.waiter: str | None = None
        self.undo: Callable[[], None] | None = None
        """Withdraws the request, or gives back its grant."""
        if not self._enders:
            return
        claims = [it for it in _latest.get() if not it._is_gone()]
        if claims:
            present = {*map(id, stack_from(frame)), *map(id, self._enders)}
            if not all(it._encloses(self, present) for it in claims):
                claims = []
        self.waiter = claims[0].waiter if claims else str(next(_numbers))
        _latest.set((*claims, self))

    def leave(self) -> None:
        """The block has ended, though its holds may last."""
        self.calls, self._enders, self.undo = [], [], None

    def abandon(self) -> None:
        """The block does not begin. Whatever it waits for or holds is a leftover of the session."""
        if self.undo:
            self.undo()
        self.holds = self.holds or []
        for given_up in self.holds:
            given_up.set(None)
        self.leave()

    def _encloses(self, inner: "Claim", present: set[int]) -> bool:
        return self.task == inner.task and not present.isdisjoint(map(id, self._enders))

    def _is_gone(self) -> bool:
        return self.holds is not None and all_done(self.holds)


def _enders(calls: list[Call]) -> list[object]:
    """The `with` statements and the ExitStack that must proceed for the block to end.

    A statement may enter the lock through wrappers and `contextmanager` generators. Nothing is
    known about the end of a block that other code enters.
    """
    enders: list[object] = []
    for call in calls:
        if call.exit_stack is not None:
            return [*enders, call.exit_stack]
        if call.is_entering:
            enders.append(call.frame)
    return enders
