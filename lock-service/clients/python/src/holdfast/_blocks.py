"""Matches the end of a `with` block to its beginning, on an object that many blocks share.

The thread or task says nothing: web frameworks begin and end one block on different threads of a
pool. The stack does. A `with` statement begins and ends in one frame, and a wrapper or `ExitStack`
is one object whose methods make both calls. Anything else is in doubt, and matches nothing.
"""

import dis
from types import CodeType, FrameType
from typing import Generic, NamedTuple, TypeVar

from ._threads import Process, log

T = TypeVar("T")


class _Call(NamedTuple):
    frame: FrameType
    site: tuple[CodeType, int]

    def wrapper(self) -> object:
        return self.frame.f_locals.get("self")

    def is_left_to(self, wrapper: object) -> bool:
        """A method that is still running may be inside a `with`, which it ends itself."""
        instruction = dis.opname[self.frame.f_code.co_code[self.frame.f_lasti]]
        return instruction.startswith("RETURN") and self.wrapper() is wrapper


class Place:
    """From where `__enter__` or `__exit__` was called."""

    def __init__(self, frame: FrameType | None) -> None:
        self.calls: list[_Call] = []
        while frame:
            self.calls.append(_Call(frame, (frame.f_code, frame.f_lasti)))
            frame = frame.f_back

    def beginning_among(self, places: list["Place"]) -> "Place | None":
        """The latest of this frame, or the only one of this wrapper.

        Among several of one wrapper, its callers decide in the same way.
        """
        for depth, end in enumerate(self.calls):
            places = [it for it in places if depth < len(it.calls)]
            # One instruction that makes both calls belongs to a thread pool or an event loop.
            places = [it for it in places if it.calls[depth].site != end.site]
            if own := [it for it in places if it.calls[depth].frame is end.frame]:
                return own[-1]
            if (wrapper := end.wrapper()) is None:
                break
            places = [it for it in places if it.calls[depth].is_left_to(wrapper)]
            if len(places) < 2:
                return places[0] if places else None
        return None


class Blocks(Generic[T]):
    """The open blocks and their leases. Safe for all threads."""

    def __init__(self) -> None:
        self._open: dict[Place, T] = {}
        self._unmatched_ends = 0

    def begin(self, place: Place, lease: T) -> None:
        with Process.guard:
            self._open[place] = lease

    def end(self, place: Place) -> tuple[list[T], list[T]]:
        """The leases to release, and the others that may be this block's.

        An end that matches no beginning releases nothing until all open blocks have ended.
        """
        with Process.guard:
            if not self._open:
                raise RuntimeError("the lock is not in a block")
            beginning = place.beginning_among(list(self._open))
            due = [self._open.pop(beginning)] if beginning else []
            self._unmatched_ends += not beginning
            if self._unmatched_ends >= len(self._open):
                due += self._open.values()
                self._open.clear()
                self._unmatched_ends = 0
            possible = [] if beginning else list(self._open.values())
        if possible:
            log.warning(
                "cannot tell which block has ended, so its lease is kept until the others end;"
                " use a `with` statement, or `acquire` and `release`"
            )
        return due, possible
