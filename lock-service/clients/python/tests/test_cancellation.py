"""Only a cancellation from outside its work fails a job that returns."""

import asyncio
import itertools
import signal
import sys
import uuid
from collections.abc import Awaitable, Callable
from contextlib import suppress
from contextvars import ContextVar
from typing import Any

from test_periods import PERIOD
from test_service import WithService

from holdfast import DeadlockError, PeriodLock

Work = Callable[[], Awaitable[object]]
COUNTS_CANCELLATIONS = sys.version_info >= (3, 11)
INTERRUPTED = "failed" if COUNTS_CANCELLATIONS else "succeeded"
FORMS = [lambda job, work: job(work)(), lambda job, work: job.run_async(lambda _: work())]


async def until_cancelled() -> None:
    with suppress(asyncio.CancelledError):
        await asyncio.Event().wait()


async def timer() -> None:
    """Like anyio 3.6 and async-timeout 4.0.2, it does not withdraw its cancellation."""
    asyncio.get_running_loop().call_later(0, asyncio.current_task().cancel)
    await until_cancelled()


async def cancels_itself() -> None:
    asyncio.current_task().cancel()
    await until_cancelled()


async def times_out() -> None:
    with suppress(asyncio.TimeoutError):
        await asyncio.wait_for(asyncio.Event().wait(), 0.001)


async def failing_group() -> None:
    with suppress(ExceptionGroup):  # noqa: F821
        async with asyncio.TaskGroup() as group:
            group.create_task(asyncio.to_thread(int, "no number"))
            group.create_task(asyncio.Event().wait())
    with suppress(asyncio.CancelledError):  # From Python 3.13, it repeats an earlier cancellation.
        await asyncio.sleep(0)


OWN = [timer, cancels_itself, times_out, *([failing_group] if COUNTS_CANCELLATIONS else [])]


class CancellationTest(WithService):
    def job(self) -> PeriodLock:
        return self.client.lock(f"{self.name}/{uuid.uuid4()}").once_per(PERIOD, max_attempts=1)

    def outcome(self, form: Any, work: Work) -> str:
        """`self.stop.set_result` has the job's task cancelled from outside."""

        async def main() -> None:
            task, self.stop = asyncio.current_task(), asyncio.Future()
            self.stop.add_done_callback(lambda _: task.cancel())
            await form(self.running, work)
            self.assertIs(task.cancel.__self__, task)

        self.running = self.job()
        asyncio.run(main())
        return self.running.acquire().run.outcome

    async def stopped(self) -> None:
        self.stop.set_result(None)
        await until_cancelled()

    def test_in_any_order_only_the_cancellation_from_outside_counts(self) -> None:
        async def work() -> None:
            for step in steps:
                await step()

        for form, *steps in itertools.product(FORMS, [*OWN, self.stopped], OWN):
            for _ in range(2):
                expected = INTERRUPTED if self.stopped in steps else "succeeded"
                self.assertEqual(self.outcome(form, work), expected, steps)
                steps.reverse()

    def test_work_that_finishes_regardless_may_say_so(self) -> None:
        async def work() -> None:
            await self.stopped()
            await self.running.current().succeed_async()

        self.assertEqual(self.outcome(FORMS[0], work), "succeeded")

    def test_a_withdrawn_cancellation_is_not_set_off_against_a_later_one(self) -> None:
        async def work() -> None:
            await self.stopped()
            if COUNTS_CANCELLATIONS:
                asyncio.current_task().uncancel()
            await timer()

        self.assertEqual(self.outcome(FORMS[0], work), "succeeded")

    def test_the_work_begins_before_it_returns_its_awaitable(self) -> None:
        def work() -> Awaitable[None]:
            asyncio.get_running_loop().call_later(0, asyncio.current_task().cancel)
            return until_cancelled()

        self.assertEqual(self.outcome(FORMS[1], work), "succeeded")

    def test_a_signal_comes_from_outside_whoever_has_installed_its_handler(self) -> None:
        async def plain() -> None:
            signal.signal(signal.SIGTERM, lambda *_: asyncio.current_task().cancel())
            signal.raise_signal(signal.SIGTERM)
            await until_cancelled()

        async def of_loop() -> None:
            cancel = asyncio.current_task().cancel
            asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, cancel)
            signal.raise_signal(signal.SIGTERM)
            await until_cancelled()

        self.addCleanup(signal.signal, signal.SIGTERM, signal.getsignal(signal.SIGTERM))
        for form, work in itertools.product(FORMS, [plain, of_loop]):
            self.assertEqual(self.outcome(form, work), INTERRUPTED, work)

    def test_a_signal_that_a_task_of_the_work_passes_on_is_only_a_warning(self) -> None:
        async def work() -> None:
            task, signalled = asyncio.current_task(), asyncio.Future()
            signalled.add_done_callback(lambda _: task.cancel())
            asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, signalled.set_result, 1)
            signal.raise_signal(signal.SIGTERM)
            await until_cancelled()

        with (self.assertLogs if COUNTS_CANCELLATIONS else self.assertNoLogs)("holdfast"):
            self.assertEqual(self.outcome(FORMS[0], work), "succeeded")
        with self.assertNoLogs("holdfast"):
            self.outcome(FORMS[0], timer)

    def test_a_handler_that_interrupts_the_work_and_cancels_later_is_only_a_warning(self) -> None:
        def handler(*_: object) -> None:
            asyncio.get_running_loop().call_soon_threadsafe(asyncio.current_task().cancel)

        async def work() -> None:
            signal.raise_signal(signal.SIGTERM)
            await until_cancelled()

        self.addCleanup(signal.signal, signal.SIGTERM, signal.signal(signal.SIGTERM, handler))
        with (self.assertLogs if COUNTS_CANCELLATIONS else self.assertNoLogs)("holdfast"):
            self.assertEqual(self.outcome(FORMS[0], work), "succeeded")

    def test_a_job_is_outside_of_a_job_that_it_runs(self) -> None:
        async def work() -> None:
            task, began = asyncio.current_task(), asyncio.Future()
            began.add_done_callback(lambda _: task.cancel())
            await inner.run_async(lambda _: began.set_result(None) or until_cancelled())
            await timer()

        inner = self.job()
        self.assertEqual(self.outcome(FORMS[0], work), "succeeded")
        self.assertEqual(inner.acquire().run.outcome, INTERRUPTED)

    def test_the_work_shares_the_task_the_context_and_the_blocks_of_its_caller(self) -> None:
        variable: ContextVar[object] = ContextVar("variable")

        async def work() -> None:
            self.assertIs(variable.get(), asyncio.current_task())
            variable.set("from the work")
            with self.assertRaises(DeadlockError):
                async with self.client.lock(self.name):
                    self.fail("the caller holds the lock")

        async def main() -> None:
            for form in FORMS:
                variable.set(asyncio.current_task())
                async with self.client.lock(self.name):
                    await form(self.job(), work)
                self.assertEqual(variable.get(), "from the work")

        asyncio.run(main())
