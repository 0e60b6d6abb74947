"""A wait or hold that is still being given up holds back its waiter's next request."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from functools import partial
from typing import Any
from unittest import mock

from scripted_peer import TIMEOUT, eventually
from test_periods import GRANT
from test_protocol import DELAY, TTL, ScriptedTest

import holdfast
from holdfast import JobPeriod, _standby

Request = dict[str, Any]


class LeftoverTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.job = self.client.lock("a").once_per(JobPeriod.cron("@hourly"), stand_by=True)

    def block(self, name: str = "a", **options: Any) -> None:
        with self.client.lock(name, **options):
            pass

    def inside_a_block(self, work: Callable[[], object]) -> "Future[object]":
        running = self.threads.submit(self.client.lock("outer")(work))
        self.grant(100)
        return running

    def grant_after(self, leftover: Request, cleanup: Request) -> None:
        """The next acquire must wait for the `cleanup` of `leftover`, and name the same waiter."""
        time.sleep(DELAY)
        asked = [it["requestId"] for it in self.peer.seen if it["op"].startswith("acquire")]
        self.assertEqual(asked[-1], leftover["requestId"])
        self.peer.answer(cleanup, outcome="cancelled")
        self.assertEqual(self.grant(2, **GRANT)["waiter"], leftover["waiter"])
        self.expect_release(2)

    def finish(self, running: "Future[object]") -> None:
        self.expect_release(100)
        running.result(TIMEOUT)

    def queue_and_refuse_the_token(self) -> Request:
        acquire = self.peer.expect("acquire")
        self.peer.answer(acquire, result="queued")
        self.peer.token = "another"
        self.peer.disconnect()
        return acquire

    def test_a_standby_waits_for_the_end_of_its_own_wait(self) -> None:
        def accept_the_token(*_: float) -> float:
            self.peer.token = None
            return 0

        with mock.patch.object(_standby, "backoff", accept_the_token):
            running = self.inside_a_block(lambda: self.job.run(id))
            queued = self.queue_and_refuse_the_token()
            cleanup = self.peer.expect("cancelWait")
        self.grant_after(queued, cleanup)
        self.finish(running)

    def test_a_block_waits_for_the_withdrawal_of_a_refused_standby(self) -> None:
        # The standby's own retry meets the refusal only after a tenth of this wait.
        job = self.client.lock("a", wait=20).once_per(JobPeriod.cron("@hourly"), stand_by=True)

        def work() -> None:
            with self.assertRaisesRegex(holdfast.RefusedError, "unauthorized"):
                job.run(id)
            self.peer.token = None
            self.block()

        running = self.inside_a_block(work)
        queued = self.queue_and_refuse_the_token()
        cleanup = self.peer.expect("cancelWait")
        self.grant_after(queued, cleanup)
        self.finish(running)

    def grant_too_late(self) -> tuple[Request, Request]:
        """The acquire, and the release of its grant."""
        late = self.peer.expect("acquire")
        with mock.patch("time.time", return_value=time.time() + TTL * 0.6):
            self.peer.answer(late, result="granted", token=1)
            return late, self.peer.expect("release")

    def test_a_block_waits_for_the_end_of_its_own_late_grant(self) -> None:
        running = self.inside_a_block(lambda: self.block(max_hold=10))
        late, cleanup = self.grant_too_late()
        self.grant_after(late, cleanup)
        self.finish(running)

    def test_a_standby_waits_for_the_end_of_a_grant_whose_start_has_failed(self) -> None:
        running = self.inside_a_block(lambda: self.job.run(id))
        granted = self.grant(1, unconfirmed=True, **GRANT)
        self.peer.refuse(self.peer.expect("start"), "outcome-unknown", definite=False)
        cleanup = self.peer.expect("release")
        self.grant_after(granted, cleanup)
        self.finish(running)

    def test_a_block_waits_for_the_end_of_the_expired_hold_of_an_enclosing_one(self) -> None:
        def work() -> None:
            with self.assertRaises(holdfast.LeaseLostError), self.client.lock("a", max_hold=0.05):
                eventually(lambda: self.seen("release"))
                self.block()

        running = self.inside_a_block(work)
        expired = self.grant(1)
        cleanup = self.peer.expect("release")
        self.grant_after(expired, cleanup)
        self.finish(running)

    def test_the_waiter_is_named_again_after_the_release(self) -> None:
        running = self.inside_a_block(lambda: (self.block(max_hold=10), self.block("b")))
        late, cleanup = self.grant_too_late()
        self.grant_after(late, cleanup)
        self.assertEqual(self.grant(3)["waiter"], late["waiter"])
        self.expect_release(3)
        self.finish(running)

    def test_the_waiter_is_named_in_a_new_session(self) -> None:
        running = self.threads.submit(self.block, max_hold=10)
        late, cleanup = self.grant_too_late()
        self.peer.refuse(cleanup, "session-expired")
        self.assertEqual(self.grant(2)["waiter"], late["waiter"])
        self.expect_release(2)
        running.result(TIMEOUT)

    def inside_an_async_block(self, first: Callable[[], Awaitable[object]]) -> "Future[object]":
        """Runs `first` as far as `self.cancel`, and then another block."""

        async def work() -> None:
            task, loop = asyncio.current_task(), asyncio.get_running_loop()
            self.cancel = lambda: loop.call_soon_threadsafe(task.cancel)
            async with self.client.lock("outer"):
                with self.assertRaises(asyncio.CancelledError):
                    await first()
                async with self.client.lock("next"):
                    pass

        running = self.threads.submit(asyncio.run, work())
        self.grant(100)
        return running

    async def async_block(self, *names: str) -> None:
        async with self.client.locks(*names) if names else self.client.lock("a"):
            pass

    def test_a_block_keeps_its_waiter_after_a_cancelled_wait(self) -> None:
        for op, names in (("acquire", ()), ("acquireAll", ("a", "b"))):
            with self.subTest(op):
                running = self.inside_an_async_block(partial(self.async_block, *names))
                queued = self.peer.expect(op)
                self.peer.answer(queued, result="queued")
                time.sleep(DELAY)
                self.cancel()
                cleanup = self.peer.expect("cancelWait")
                self.grant_after(queued, cleanup)
                self.finish(running)

    def test_a_block_keeps_its_waiter_after_a_cancelled_release(self) -> None:
        running = self.inside_an_async_block(self.async_block)
        held, cleanup = self.grant(1), self.peer.expect("release")
        self.cancel()
        self.grant_after(held, cleanup)
        self.finish(running)

    def after_an_expired_block(self, **options: Any) -> tuple["Future[object]", Request, Request]:
        """The running work, the acquire of its expired block, and the release of that."""

        def work() -> None:
            with self.assertRaises(holdfast.LeaseLostError), self.client.lock("a", max_hold=0.05):
                eventually(lambda: self.seen("release"))
            self.block("next", **options)

        return self.inside_a_block(work), self.grant(1), self.peer.expect("release")

    def test_a_block_keeps_its_waiter_after_an_expired_one(self) -> None:
        running, expired, cleanup = self.after_an_expired_block()
        self.grant_after(expired, cleanup)
        self.finish(running)

    def goes_without_a_waiter(self, wait: float) -> Request:
        running, _, _ = self.after_an_expired_block(wait=wait)
        acquire = self.grant(2)
        self.assertNotIn("waiter", acquire)
        self.expect_release(2)
        self.finish(running)
        return acquire

    def test_after_a_tenth_of_its_wait_a_request_goes_without_its_waiter(self) -> None:
        self.assertLessEqual(self.goes_without_a_waiter(wait=5)["waitMillis"], 4_510)

    def test_a_try_does_not_wait_for_leftovers(self) -> None:
        self.goes_without_a_waiter(wait=0)
