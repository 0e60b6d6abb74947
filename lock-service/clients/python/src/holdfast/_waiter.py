"""Names the waiter of a block, so that the service can report a deadlock of nested blocks.

A name promises that none of its holds is released while one of its requests waits. So a block takes
an earlier name only if every hold of that name belongs to a block that encloses it, in the same
thread, task or greenlet. Any other block takes a new name: a deadlock may then go unreported, but
no program that can proceed gets an error. A request or hold that is given up no longer counts here,
because the next request waits for it as a leftover.
"""

import itertools
from contextvars import ContextVar

from ._frames import Frame
from ._threads import Outcome, running_task

_numbers = itertools.count(1)
_latest: ContextVar[tuple["Claim", ...]] = ContextVar("holdfast-claims", default=())
"""The claims under the name that was used last."""


class Claim:
    """A block's request, and then its holds, under a name."""

    def __init__(self, calls: list[Frame]) -> None:
        """`calls` is the stack from which the block is entered."""
        self._enders = _enders(calls)
        self._task = running_task()
        self.holds: list[Outcome[None]] | None = None
        """Set as its holds are given up; None until the outcome of the request is known."""
        self.waiter: str | None = None
        if not self._enders:
            return
        claims = tuple(it for it in _latest.get() if not it._is_gone())
        present = {id(it.frame) for it in calls} | set(map(id, self._enders)) if claims else set()
        if not all(it._encloses(self, present) for it in claims):
            claims = ()
        self.waiter = claims[0].waiter if claims else str(next(_numbers))
        _latest.set((*claims, self))

    def leave(self) -> None:
        """The block has ended, though its holds may last."""
        self._enders = []

    def _encloses(self, inner: "Claim", present: set[int]) -> bool:
        return self._task == inner._task and not present.isdisjoint(map(id, self._enders))

    def _is_gone(self) -> bool:
        return self.holds is not None and all(it.done() for it in self.holds)


def _enders(calls: list[Frame]) -> list[object]:
    """The `with` statements and the ExitStack that must proceed for the block to end.

    A statement may enter the lock through wrappers and `contextmanager` generators. Nothing is
    known about the end of a block that other code enters.
    """
    enders: list[object] = []
    for call, caller in itertools.zip_longest(calls, calls[1:]):
        if call.exit_stack is not None:
            return [*enders, call.exit_stack]
        if call.is_entering():
            enders.append(call.frame)
        is_driven = call.is_generator() and caller and caller.is_enter_method()
        if not (is_driven or call.is_enter_method()):
            break
    return enders
