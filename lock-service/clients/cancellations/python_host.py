"""The Python hosts, whose protocol row.py describes. The argument is the name of the row."""

import asyncio
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from queue import SimpleQueue
from types import FrameType
from typing import Any

from hosts import say
from row import WORK_SECONDS, Call

import holdfast


class Interrupt(BaseException):
    """As KeyboardInterrupt."""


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

    def serve(self, start: Callable[[Call], object]) -> None:
        for line in sys.stdin:
            key, *words = line.split()
            if words:
                start(Call(key, words[0], words[1], int(words[2]), words[3], words[4]))
                continue
            if self.client:
                self.client.close()
            self.client = holdfast.Client.from_environment(ttl=3600, timeout=60)
            say(key)

    def lock(self, step: str, **options: Any) -> Any:
        assert self.client
        names = step.split("+")
        return (self.client.locks if len(names) > 1 else self.client.lock)(*names, **options)


class Threads(Host):
    """Only the main thread can be interrupted, so it runs all calls of the way `cancel`."""

    is_armed = False

    def run(self) -> None:
        for_main: SimpleQueue[Call] = SimpleQueue()

        def start(call: Call) -> None:
            if call.way == "cancel":
                for_main.put(call)
            else:
                threading.Thread(target=self.answer, args=[call], daemon=True).start()

        signal.signal(signal.SIGALRM, self.interrupt)
        threading.Thread(target=self.serve, args=[start], daemon=True).start()
        while True:
            self.answer(for_main.get())

    def interrupt(self, _: int, frame: FrameType | None) -> None:
        """Only where the thread blocks: no `with` statement survives an exception at any point."""
        if frame and frame.f_code.co_name in ("wait", "work") and self.is_armed:
            self.is_armed = False
            raise Interrupt
        if self.is_armed:
            signal.setitimer(signal.ITIMER_REAL, 0.0005)

    def answer(self, call: Call) -> None:
        if call.way == "work":
            with suppress(holdfast.HoldfastError), self.lock(call.outer):
                for _ in writes(call.first):
                    self.work()
            say(call.caller)
            return
        with self.lock(call.outer):
            if call.way == "cancel":
                self.is_armed = True
                signal.setitimer(signal.ITIMER_REAL, call.microseconds / 1e6)
            first = self.outcome(call.first, call.way, options_of(call))
            if call.way == "cancel":
                self.is_armed = False
            second = self.outcome(call.second, None, {})
        say(f"{call.caller} {first} {second}")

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
        await asyncio.to_thread(
            self.serve, lambda call: asyncio.run_coroutine_threadsafe(self.answer(call), loop)
        )

    async def answer(self, call: Call) -> None:
        if call.way == "work":
            with suppress(holdfast.HoldfastError):
                async with self.lock(call.outer):
                    for _ in writes(call.first):
                        with suppress(asyncio.CancelledError):
                            await asyncio.sleep(WORK_SECONDS)
            say(call.caller)
            return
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
        say(f"{call.caller} {first} {second}")

    async def outcome(self, chain: str, way: str | None, options: dict[str, Any]) -> str:
        try:
            await self.nest(chain.split(","), options)
        except (Exception, asyncio.CancelledError) as error:
            return outcome_of(error, way)
        return "done"

    async def nest(self, steps: list[str], options: dict[str, Any]) -> None:
        async with self.lock(steps[0], **options):
            await (self.nest(steps[1:], options) if steps[1:] else asyncio.sleep(WORK_SECONDS))


if __name__ == "__main__":
    if sys.argv[1] == "python-threads":
        Threads().run()
    else:
        asyncio.run(Tasks().run())
