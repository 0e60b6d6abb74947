"""A wait or hold that is still being given up causes no deadlock under its waiter's name."""

import time
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any
from unittest import mock

from scripted_peer import TIMEOUT, eventually
from test_periods import GRANT
from test_protocol import TTL, ScriptedTest

import holdfast
from holdfast import JobPeriod, _standby

Request = dict[str, Any]


class LeftoverTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.peer.level = 10
        self.job = self.client.lock("a").once_per(JobPeriod.cron("@hourly"), stand_by=True)

    def block(self, name: str = "a", **options: Any) -> None:
        with self.client.lock(name, **options):
            pass

    def inside_a_block(self, work: Callable[[], object]) -> "Future[object]":
        running = self.threads.submit(self.client.lock("outer")(work))
        self.grant(100)
        return running

    def expect_both(self, cleanup: str) -> tuple[Request, Request]:
        """The next acquire, and the clean-up that it may overtake."""
        requests = {it["op"]: it for it in (self.peer.expect(), self.peer.expect())}
        return requests["acquire"], requests[cleanup]

    def grant_beside(
        self, leftover: Request, acquire: Request, cleanup: Request, running: "Future[Any]"
    ) -> None:
        """Answers as a service that applies `acquire` before the `cleanup` of `leftover`."""
        self.peer.answer(cleanup, outcome="cancelled")
        if acquire.get("waiter") == leftover["waiter"]:
            self.peer.refuse(acquire, "deadlock")
            self.peer.refuse(self.peer.expect("release"), "session-expired")
            self.fail(f"a false deadlock: {running.exception(TIMEOUT)!r}")
        self.peer.answer(acquire, result="granted", token=2, **GRANT)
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

    def test_a_standby_does_not_wait_for_its_own_wait(self) -> None:
        def accept_the_token(*_: float) -> float:
            self.peer.token = None
            return 0

        with mock.patch.object(_standby, "backoff", accept_the_token):
            running = self.inside_a_block(lambda: self.job.run(id))
            queued = self.queue_and_refuse_the_token()
            acquire, cleanup = self.expect_both("cancelWait")
        self.grant_beside(queued, acquire, cleanup, running)
        self.finish(running)

    def test_a_block_does_not_wait_for_the_wait_of_a_refused_standby(self) -> None:
        def work() -> None:
            with self.assertRaisesRegex(holdfast.RefusedError, "unauthorized"):
                self.job.run(id)
            self.peer.token = None
            self.block()

        running = self.inside_a_block(work)
        queued = self.queue_and_refuse_the_token()
        acquire, cleanup = self.expect_both("cancelWait")
        self.grant_beside(queued, acquire, cleanup, running)
        self.finish(running)

    def grant_too_late(self) -> tuple[Request, Request, Request]:
        """The acquire, its repeat, and the release of its grant."""
        late = self.peer.expect("acquire")
        with mock.patch("time.time", return_value=time.time() + TTL * 0.6):
            self.peer.answer(late, result="granted", token=1)
            return late, *self.expect_both("release")

    def test_a_block_does_not_wait_for_its_own_late_grant(self) -> None:
        running = self.inside_a_block(lambda: self.block(max_hold=10))
        late, acquire, cleanup = self.grant_too_late()
        self.grant_beside(late, acquire, cleanup, running)
        self.finish(running)

    def test_a_standby_does_not_wait_for_a_grant_whose_start_has_failed(self) -> None:
        running = self.inside_a_block(lambda: self.job.run(id))
        granted = self.grant(1, unconfirmed=True, **GRANT)
        self.peer.refuse(self.peer.expect("start"), "outcome-unknown", definite=False)
        acquire, cleanup = self.expect_both("release")
        self.grant_beside(granted, acquire, cleanup, running)
        self.finish(running)

    def test_a_block_does_not_wait_for_the_expired_hold_of_an_enclosing_one(self) -> None:
        def work() -> None:
            with self.assertRaises(holdfast.LeaseLostError), self.client.lock("a", max_hold=0.05):
                eventually(lambda: self.seen("release"))
                self.block()

        running = self.inside_a_block(work)
        expired = self.grant(1)
        acquire, cleanup = self.expect_both("release")
        self.grant_beside(expired, acquire, cleanup, running)
        self.finish(running)

    def test_the_waiter_is_named_again_after_the_release(self) -> None:
        running = self.inside_a_block(lambda: (self.block(max_hold=10), self.block("b")))
        late, acquire, cleanup = self.grant_too_late()
        self.grant_beside(late, acquire, cleanup, running)
        self.assertEqual(self.grant(3)["waiter"], late["waiter"])
        self.expect_release(3)
        self.finish(running)

    def test_the_waiter_is_named_in_a_new_session(self) -> None:
        running = self.threads.submit(self.block, max_hold=10)
        late, acquire, _ = self.grant_too_late()
        self.peer.refuse(acquire, "session-expired")
        self.assertEqual(self.grant(2)["waiter"], late["waiter"])
        self.expect_release(2)
        running.result(TIMEOUT)
