"""Matches the end of a `with` block to its beginning, on an object that many blocks share.

The thread or task says nothing: web frameworks begin and end one block on different threads of a
pool. The stack does. A `with` statement begins and ends in one frame, and a wrapper or `ExitStack`
is one object that is called from one frame.
"""

import inspect
from collections.abc import Iterable
from types import FrameType
from typing import Generic, TypeVar

from ._threads import Process, log

T = TypeVar("T")
_GENERATOR = inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR


class Place:
    """From where `__enter__` or `__exit__` was called."""

    def __init__(self, frame: FrameType | None) -> None:
        self.caller = frame
        self.wrapper: object = None
        if frame and any(word in frame.f_code.co_name for word in ("enter", "exit")):
            self.wrapper = frame.f_locals.get("self")
        self.positions: dict[FrameType, int] = {}
        while frame:
            self.positions[frame] = frame.f_lasti
            # A generator may be resumed from anywhere.
            frame = None if frame.f_code.co_flags & _GENERATOR else frame.f_back

    def latest_beginning(self, beginnings: Iterable["Place"]) -> "Place | None":
        """The innermost frame that has advanced since a beginning decides.

        A frame that makes both calls with one instruction is a thread pool or an event loop.
        """
        places = list(beginnings)[::-1]
        for frame, position in self.positions.items():
            near = [it for it in places if it.positions.get(frame, position) != position]
            if near:
                return self._certain_among(near)
        return None

    def _certain_among(self, latest_first: list["Place"]) -> "Place | None":
        """Only the blocks of one frame or one wrapper are known to end in reverse order."""
        for place in latest_first:
            if place.caller is self.caller:
                return place
        latest = latest_first[0]
        if latest.wrapper is not None:
            return latest if latest.wrapper is self.wrapper else None
        encloses = latest.caller in self.positions
        return latest if len(latest_first) == 1 and not encloses else None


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
            beginning = self._match(place)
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

    def _match(self, end: Place) -> Place | None:
        wrapped = [it for it in self._open if end.wrapper is not None and it.wrapper is end.wrapper]
        if len(wrapped) == 1:
            return wrapped[0]
        return end.latest_beginning(wrapped or self._open)
