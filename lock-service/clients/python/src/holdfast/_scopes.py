"""Where the work under a lease runs, so that a closing client does not wait for it in vain."""

import sys
import threading
from collections.abc import Callable
from contextvars import ContextVar
from typing import Literal

from ._threads import Outcome, all_done, native_ident, running_task, waits_by_yielding

Site = Literal["here", "this-loop", "elsewhere"]
"""The running code, a future of the running event loop, or any other future or thread."""

_inherited: ContextVar[tuple["Scope", ...]] = ContextVar("holdfast-scopes", default=())


class Scope:
    """A block, a function or returned work that runs under holds. Any thread may use it."""

    def __init__(self, given_up: list[Outcome[None]], site: Site) -> None:
        self._given_up = given_up
        self._thread = None if site == "elsewhere" else native_ident()
        self._worker = None if site == "elsewhere" else threading.get_ident()
        """The thread, or under gevent the greenlet."""
        self._is_synchronous = site == "here" and running_task() is None
        self.end_if_finished: Callable[[], object] = lambda: None
        """For returned work, whose end the client notices later than its caller may."""
        if site == "here":
            _inherited.set((*filter(Scope.is_open, _inherited.get()), self))

    def end(self) -> None:
        """For work that ends while other work still needs the holds."""
        self._given_up = []

    def is_open(self) -> bool:
        return not all_done(self._given_up)

    def waits_for_caller(self, blocks: bool) -> bool:
        """Whether the work cannot end while the running code blocks, or else awaits."""
        if self in _inherited.get():
            return True
        if blocks and not waits_by_yielding():
            return self._thread == native_ident()
        return self._worker == threading.get_ident() and (blocks or self._is_synchronous)

    def end_if_stranded(self) -> None:
        """At exit, a block that the exiting thread or an ended one has left open never resumes."""
        has_ended = self._thread is not None and self._thread not in sys._current_frames()
        if has_ended or self._worker == threading.get_ident():
            self.end()
