"""Names the waiter of a block, so that the service can report a deadlock of nested blocks.

A name promises that none of its holds is released while one of its requests waits. So a block takes
an earlier name only if every hold of that name belongs to a block that encloses it, in the same
thread, task or greenlet. Any other block takes a new name: a deadlock may then go unreported, but
no program that can proceed gets an error.

Nor is a cycle a deadlock if a bounded wait will end it, which the service does not consider. So a
nested block with a bounded wait names its waiter only in a try, and then waits without it.
"""

import itertools
import math
from contextvars import ContextVar
from dataclasses import replace

from ._acquire import Terms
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
        """The ends of its holds; None until the outcome of the request is known."""
        self._waiter: str | None = None
        self._terms: Terms | None = None
        self._around: list[Terms] = []
        if not self._enders:
            return
        claims = tuple(it for it in _latest.get() if not it._is_gone())
        present = {id(it.frame) for it in calls} | set(map(id, self._enders)) if claims else set()
        if not all(it._encloses(self, present) for it in claims):
            claims = ()
        self._waiter = claims[0]._waiter if claims else str(next(_numbers))
        self._around = [it._terms for it in claims if it._terms]
        _latest.set((*claims, self))

    def naming(self, terms: Terms) -> Terms:
        """The terms of its request. One that waits for itself is refused before it is queued."""
        self._terms = terms
        if not self._waiter:
            return terms
        may_give_up = bool(self._around) and 0 < terms.wait < math.inf
        waits_unnamed = may_give_up and not terms.is_excluded_by(self._around)
        return replace(terms, waiter=self._waiter, waits_unnamed=waits_unnamed)

    def leave(self) -> None:
        """The block has ended, though its holds may last."""
        self._enders = []

    def _encloses(self, inner: "Claim", present: set[int]) -> bool:
        return self._task == inner._task and not present.isdisjoint(map(id, self._enders))

    def _is_gone(self) -> bool:
        return self.holds is not None and all(gone.done() for gone in self.holds)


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
