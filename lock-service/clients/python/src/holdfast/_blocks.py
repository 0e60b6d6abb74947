"""Matches the end of a `with` block to its beginning, on an object that many blocks share.

An `__exit__` ends the block that its caller began. The caller is the same call of a function (a
`with` statement), the same `ExitStack`, or the same wrapper object. Failing those, it is the
running call from which both ends were reached, as with two hooks around a request. If that leaves
several blocks, none of them is released until all of them have ended.

The thread alone says nothing: web frameworks begin and end one block on different threads of a
pool. So an instruction that has reached both ends is a dispatcher's, and links nothing.
"""

from dataclasses import dataclass
from types import FrameType
from typing import Generic, TypeVar

from ._frames import KNOWS_BYTECODE, Frame, stack_from
from ._threads import Process, log, running_task

T = TypeVar("T")


class Place:
    """From where `__enter__` or `__exit__` was called."""

    def __init__(self, frame: FrameType | None) -> None:
        self.calls = stack_from(frame)
        self.task = running_task()

    def beginnings_among(self, places: list["Place"]) -> list["Place"]:
        """The places at which the block that ends here may have begun."""
        if own := self._of_same_caller(places):
            return [own]
        if not KNOWS_BYTECODE:
            return places
        places = [it for it in places if not it.is_ended_by_its_caller()] or places
        running = {it.frame: it for it in self.calls}
        places = [it for it in places if it._is_enclosed(running)] or places
        return [it for it in places if self.task and it.task == self.task] or places

    def is_ended_by_its_caller(self) -> bool:
        return any(it.exit_stack is not None or it.is_entering() for it in self.calls[:1])

    def _of_same_caller(self, places: list["Place"]) -> "Place | None":
        """The latest of this frame or stack, or the only one of this wrapper.

        Among several of one wrapper, its callers decide in the same way.
        """
        for depth, end in enumerate(self.calls):
            places = [it for it in places if depth < len(it.calls)]
            places = [it for it in places if not it.calls[depth].has_site_of(end)]
            if own := [it for it in places if it.calls[depth].is_continued_by(end)]:
                return own[-1]
            if (wrapper := end.wrapper()) is None:
                break
            places = [it for it in places if it.calls[depth].is_left_to(wrapper)]
            if len(places) < 2:
                return places[0] if places else None
        return None

    def _is_enclosed(self, running: dict[FrameType, Frame]) -> bool:
        """Whether the innermost call that has run ever since has gone on to another instruction."""
        for then in self.calls:
            if now := running.get(then.frame):
                return not then.has_site_of(now)
        return False


@dataclass
class _Doubt:
    """So many of these blocks have ended."""

    places: set[Place]
    ends: int = 1


class Blocks(Generic[T]):
    """The open blocks and their leases. Safe for all threads."""

    def __init__(self) -> None:
        self._open: dict[Place, T] = {}
        self._doubts: list[_Doubt] = []

    def begin(self, place: Place, lease: T) -> None:
        with Process.guard:
            self._open[place] = lease

    def end(self, place: Place) -> tuple[list[T], list[T]]:
        """The leases to release, and the others that may be this block's."""
        with Process.guard:
            if not self._open:
                raise RuntimeError("the lock is not in a block")
            beginnings = place.beginnings_among(list(self._open))
            due = [self._open.pop(it) for it in self._certainly_ended(beginnings)]
            possible = [self._open[it] for it in beginnings if it in self._open]
        if possible:
            log.warning(
                "cannot tell which of %d blocks has ended, so their leases are kept until all have;"
                " use a `with` statement, an ExitStack, or `acquire` and `release`",
                len(possible),
            )
        return due, possible

    def _certainly_ended(self, beginnings: list[Place]) -> set[Place]:
        doubt = _Doubt(set(beginnings))
        for other in [it for it in self._doubts if not it.places.isdisjoint(beginnings)]:
            self._doubts.remove(other)
            doubt = _Doubt(doubt.places | other.places, doubt.ends + other.ends)
        if doubt.ends >= len(doubt.places):
            return doubt.places
        ended = set(beginnings) if len(beginnings) == 1 else set()
        if doubt.ends > len(ended):
            self._doubts.append(_Doubt(doubt.places - ended, doubt.ends - len(ended)))
        return ended
