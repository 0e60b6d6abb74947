"""Returned work that waits for the lock which is held for it stops prolonging that hold.

The work may ask before or after its function has returned it, so both sides register and then look
for the other.
"""

import asyncio
import os
import sys
import threading
from collections.abc import Iterator
from concurrent.futures import Future
from typing import NamedTuple
from weakref import WeakSet

from ._acquire import Terms
from ._cover import Part
from ._frames import executor_future
from ._loop import Loop
from ._threads import log, running_loop
from ._wrappers import closure


class _Request(NamedTuple):
    terms: Terms
    endpoints: list[str]
    workers: list[object]


_requests: dict[object, _Request] = {}

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_requests.clear)


def prolongs(work: object, part: Part) -> None:
    """The part lasts as long as the work."""
    part.lasts_for(WeakSet(_workers_of(work)))
    for request in list(_requests.values()):  # Before Python 3.12, dict.copy is not atomic.
        _make_way(request)


def requesting(key: object, terms: Terms, endpoints: list[str]) -> None:
    """The running thread or task is acquiring until `requested`. A try waits for nothing."""
    if terms.wait:
        request = _requests[key] = _Request(terms, endpoints, _running_workers())
        _make_way(request)


def requested(key: object) -> None:
    _requests.pop(key, None)


def is_caller(loop: Loop) -> bool:
    """Whether the running code is returned work for which the loop's client holds a lock."""
    return any(it.cover.lease._loop is loop for it in Part.of_workers(_running_workers()))


def _make_way(request: _Request) -> None:
    if not Part.is_any_returned():
        return
    parts = [
        part
        for part in Part.of_workers(request.workers)
        if part.cover.is_held_at(request.endpoints)
        and not set(part.cover.terms.locks).isdisjoint(request.terms.locks)
    ]
    if request.terms.is_excluded_by([cover.terms for cover in {it.cover for it in parts}]):
        for part in parts:
            log.warning(
                "%s is no longer held for the returned work, which has asked for it",
                part.cover.terms.names,
            )
            part.end(failed=part.cover.terms.has_period)  # It has not succeeded yet.


def _running_workers() -> list[object]:
    loop, greenlet = running_loop(), sys.modules.get("greenlet")
    workers = [
        threading.current_thread(),
        asyncio.current_task(loop) if loop else None,
        greenlet.getcurrent() if greenlet else None,
        executor_future(sys._getframe()),
    ]
    return [it for it in workers if it is not None]


def _workers_of(work: object) -> Iterator[object]:
    """The work, the tasks of `gather`, and the executor's future behind `run_in_executor`."""
    yield work
    if asyncio.isfuture(work):
        for child in getattr(work, "_children", ()):
            yield from _workers_of(child)
        for callback, _ in getattr(work, "_callbacks", None) or ():
            if getattr(callback, "__module__", None) == "asyncio.futures":
                yield from (it for it in closure(callback) if isinstance(it, Future))
