"""A KeyboardInterrupt at each point of a call where CPython runs signal handlers."""

import asyncio
import contextvars
import functools
import itertools
import logging
import os
import sys
import time
import warnings
from collections.abc import Callable
from contextlib import suppress
from types import FrameType

from test_service import TIMEOUT, WithService

import holdfast

PACKAGE = os.path.dirname(holdfast.__file__)
ASYNCIO = os.path.dirname(asyncio.__file__)


class Interrupter:
    """Raises at one start of a function, or return from a built-in one, below the client."""

    def __init__(self, number: int) -> None:
        self._left = number
        self.place: str | None = None

    def __call__(self, frame: FrameType, event: str, function: object) -> None:
        if getattr(function, "__name__", None) == "__enter__":
            return  # A built-in lock that `with` has taken is the interpreter's to release.
        if event in ("call", "c_return") and self._is_covered(frame, event):
            self._left -= 1
            if not self._left:
                self.place = f"{event} in {frame.f_code.co_name}:{frame.f_lineno}"
                raise KeyboardInterrupt

    def _is_covered(self, frame: FrameType, event: str) -> bool:
        """Not the start of the application's own call, no destructor, and nothing in asyncio.

        An interrupt within asyncio can lose a task's wake-up, whatever code called it.
        """
        if os.path.dirname(frame.f_code.co_filename) == ASYNCIO:
            return False
        if event == "call" and sys.version_info < (3, 11) and frame.f_lasti >= 0:
            return False  # Unlike a signal, this would skip the handlers of the resumed frame.
        caller: FrameType | None = frame.f_back if event == "call" else frame
        files = []
        while caller:
            if "__del__" in (caller.f_code.co_name, frame.f_code.co_name):
                return False
            files.append(os.path.dirname(caller.f_code.co_filename))
            caller = caller.f_back
        return PACKAGE in files


class InterruptTest(WithService):
    def setUp(self) -> None:
        super().setUp()
        logging.disable(logging.CRITICAL)
        self.addCleanup(logging.disable, logging.NOTSET)
        # The interpreter only prints an interrupt that comes while it discards a generator.
        self.addCleanup(setattr, sys, "unraisablehook", sys.unraisablehook)
        sys.unraisablehook = lambda _: None

    def leaves_nothing_held(self, use: Callable[[str], object]) -> None:
        use(self.name)
        places = {}
        for number in itertools.count(1):
            name, interrupter = f"{self.name}/{number}", Interrupter(number)
            with suppress(KeyboardInterrupt), warnings.catch_warnings():
                warnings.simplefilter("ignore")  # of coroutines and leases that never began
                contextvars.Context().run(self.interrupted, interrupter, use, name)
            if not interrupter.place:
                break
            places[name] = interrupter.place
        self.assertGreater(len(places), 20)
        deadline = time.monotonic() + TIMEOUT / 3
        while places and time.monotonic() < deadline:
            places = {name: place for name, place in places.items() if self.is_held(name)}
        self.assertEqual([*places.values()], [])

    def interrupted(self, by: Interrupter, use: Callable[[str], object], name: str) -> None:
        sys.setprofile(by)
        try:
            use(name)
        finally:
            sys.setprofile(None)

    def test_a_block(self) -> None:
        def use(name: str) -> None:
            with self.client.lock(name):
                pass

        self.leaves_nothing_held(use)

    def test_a_block_of_a_lease_and_of_a_group(self) -> None:
        def use(name: str) -> None:
            lease = self.client.locks(f"{name}/other", name).acquire()
            with lease:
                pass

        self.leaves_nothing_held(use)

    def test_a_decorated_function_with_a_wrapper(self) -> None:
        def use(name: str) -> None:
            def work() -> None:
                pass

            self.client.lock(name)(functools.wraps(work)(lambda: work()))()

        self.leaves_nothing_held(use)

    def test_a_job(self) -> None:
        hourly = holdfast.JobPeriod.every("1h")
        self.leaves_nothing_held(lambda name: self.client.lock(name).once_per(hourly).run(id))

    def test_a_leader(self) -> None:
        self.leaves_nothing_held(lambda name: self.client.leader_loop(name, "me").run(id))

    def test_an_asynchronous_block(self) -> None:
        async def block(name: str) -> None:
            async with self.client.lock(name):
                pass

        self.leaves_nothing_held(lambda name: asyncio.run(block(name)))

    def test_a_decorated_coroutine(self) -> None:
        async def work() -> None:
            pass

        self.leaves_nothing_held(lambda name: asyncio.run(self.client.lock(name)(work)()))
