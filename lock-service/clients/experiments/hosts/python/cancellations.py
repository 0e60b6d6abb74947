"""The rows `python-threads` and `python-asyncio` of cancellations/row.py."""

import asyncio
import signal
import time
from collections.abc import Callable, Coroutine, Iterator
from contextlib import suppress
from pathlib import Path
from types import FrameType
from typing import Any

import holdfast

from cancellations.row import WORK_SECONDS, Call
from hosts.python.protocol import say, serve


class Interrupt(BaseException):
    """As KeyboardInterrupt."""


def call_of(caller: str, outer: str, way: str, microseconds: str, *chains: str) -> Call:
    return Call(caller, outer, way, int(microseconds), *chains)


def options_of(call: Call) -> dict[str, Any]:
    seconds = max(call.microseconds / 1e6, 0.001)
    return {"limit": {"wait": seconds}, "expire": {"max_hold": seconds}}.get(call.way, {})


def outcome_of(error: BaseException, way: str | None = None) -> str:
    expected = {
        "cancel": (Interrupt, asyncio.CancelledError),
        "limit": (
            holdfast.AcquireTimeoutError,
            holdfast.OutcomeUnknownError,
            holdfast.UnavailableError,
        ),
        "expire": (holdfast.LeaseLostError,),
    }
    if isinstance(error, holdfast.DeadlockError):
        return "deadlock"
    return "gave-up" if way and isinstance(error, expected[way]) else repr(error)


def writes(file: str) -> Iterator[None]:
    while not Path(f"{file}.end").exists():
        with open(file, "a") as lines:
            lines.write("old\n")
        yield


class Host:
    client: holdfast.Client | None = None

    def connect(self, caller: str) -> None:
        if self.client:
            self.client.close()
        self.client = holdfast.Client.from_environment(ttl=3600, timeout=60)
        say("answer", caller)

    def lock(self, step: str, **options: Any) -> Any:
        assert self.client
        names = step.split("+")
        return (self.client.locks if len(names) > 1 else self.client.lock)(*names, **options)


class Threads(Host):
    """Only the main thread can be interrupted, so it runs all calls of the way `cancel`."""

    is_armed = False

    def run(self) -> None:
        signal.signal(signal.SIGALRM, self.interrupt)
        serve({"connect": self.connect, "call": self.call, "write": self.write}, "cancel")

    def interrupt(self, _: int, frame: FrameType | None) -> None:
        """Only where the thread blocks: no `with` statement survives an exception at any point."""
        if frame and frame.f_code.co_name in ("sleep", "work") and self.is_armed:
            self.is_armed = False
            raise Interrupt
        if self.is_armed:
            signal.setitimer(signal.ITIMER_REAL, 0.0005)

    def write(self, caller: str, lock: str, file: str) -> None:
        with suppress(holdfast.HoldfastError), self.lock(lock):
            for _ in writes(file):
                self.work()
        say("answer", caller)

    def call(self, *words: str) -> None:
        call = call_of(*words)
        with self.lock(call.outer):
            if call.way == "cancel":
                self.is_armed = True
                signal.setitimer(signal.ITIMER_REAL, call.microseconds / 1e6)
            first = self.outcome(call.first, call.way, options_of(call))
            if call.way == "cancel":
                self.is_armed = False
            second = self.outcome(call.second, None, {})
        say("answer", call.caller, first, second)

    def outcome(self, chain: str, way: str | None, options: dict[str, Any]) -> str:
        try:
            self.nest(chain.split(","), options)
        except (Exception, Interrupt) as error:
            return outcome_of(error, way)
        return "done"

    def nest(self, steps: list[str], options: dict[str, Any]) -> None:
        with self.lock(steps[0], **options):
            if steps[1:]:
                self.nest(steps[1:], options)
            else:
                self.work()

    def work(self) -> None:
        time.sleep(WORK_SECONDS)


class Tasks(Host):
    async def run(self) -> None:
        loop = asyncio.get_running_loop()

        def as_task(verb: Callable[..., Coroutine[None, None, None]]) -> Callable[..., None]:
            return lambda *words: asyncio.run_coroutine_threadsafe(verb(*words), loop).result()

        verbs = {"connect": self.connect, "call": as_task(self.call), "write": as_task(self.write)}
        await asyncio.to_thread(serve, verbs)

    async def write(self, caller: str, lock: str, file: str) -> None:
        with suppress(holdfast.HoldfastError):
            async with self.lock(lock):
                for _ in writes(file):
                    with suppress(asyncio.CancelledError):
                        await asyncio.sleep(WORK_SECONDS)
        say("answer", caller)

    async def call(self, *words: str) -> None:
        call = call_of(*words)
        task = asyncio.current_task()
        assert task
        async with self.lock(call.outer):
            # As asyncio.timeout, which Python 3.10 lacks.
            timer = task.get_loop().call_later(call.microseconds / 1e6, task.cancel)
            if call.way != "cancel":
                timer.cancel()
            first = await self.outcome(call.first, call.way, options_of(call))
            timer.cancel()
            second = await self.outcome(call.second, None, {})
        say("answer", call.caller, first, second)

    async def outcome(self, chain: str, way: str | None, options: dict[str, Any]) -> str:
        try:
            await self.nest(chain.split(","), options)
        except (Exception, asyncio.CancelledError) as error:
            return outcome_of(error, way)
        return "done"

    async def nest(self, steps: list[str], options: dict[str, Any]) -> None:
        async with self.lock(steps[0], **options):
            await (self.nest(steps[1:], options) if steps[1:] else asyncio.sleep(WORK_SECONDS))


def main(row: str) -> None:
    if row == "python-threads":
        Threads().run()
    else:
        asyncio.run(Tasks().run())
