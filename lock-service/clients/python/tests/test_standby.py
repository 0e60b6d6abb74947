"""Standing by and the confirmation of a start, against a scripted peer."""

import asyncio
import random
from concurrent.futures import Future
from datetime import timedelta
from typing import Any
from unittest import mock

from scripted_peer import TIMEOUT, eventually
from test_periods import GRANT, NOON, STANDBYS
from test_protocol import ScriptedTest

import holdfast
from holdfast import JobPeriod, Lease, PeriodLock, _periods, _standby

HOURLY = JobPeriod.cron("@hourly")


class StandbyTest(ScriptedTest):
    def setUp(self) -> None:
        super().setUp()
        self.runs: list[Lease] = []
        patch = mock.patch.object(_standby, "PAUSE_SECONDS_MAX", 0.001)
        patch.start()
        self.addCleanup(patch.stop)

    def job(self, wait: float | None = None, **options: Any) -> PeriodLock:
        return self.client.lock("a", wait=wait).once_per(HOURLY, **{"stand_by": True} | options)

    def stand_by(self, **options: Any) -> "Future[Any]":
        return self.threads.submit(self.job(**options).run, self.runs.append)

    def offer(self, acquire: dict[str, Any], token: int) -> dict[str, Any]:
        """Grants from the queue, and returns the confirmation."""
        self.peer.answer(acquire, result="queued")
        grant = GRANT | {"lock": "a", "token": token, "unconfirmed": True}
        self.peer.event("granted", requestId=acquire["requestId"], **grant)
        start = self.peer.expect("start")
        self.assertEqual((start["token"], self.runs), (token, []))
        return start

    def fail_with(self, fault: str, acquire: dict[str, Any], token: int) -> dict[str, Any]:
        """Returns the next acquire."""
        if fault == "lost wait":
            self.peer.refuse(acquire, "session-expired")
        else:
            self.peer.refuse(self.offer(acquire, token), fault, fault != "outcome-unknown")
        request = self.peer.expect()
        if fault in ("lost wait", "session-expired"):
            return request
        if request["op"] == "acquire":  # Without a waiter, it does not wait for the release.
            self.assertNotIn("waiter", request)
            self.accept("given-back")
            return request
        self.assertEqual(request["outcome"], "given-back")
        self.peer.answer(request)
        return self.peer.expect("acquire")

    def accept(self, outcome: str) -> None:
        release = self.peer.expect("release")
        self.peer.answer(release)
        self.assertEqual(release["outcome"], outcome)

    def test_generated_failures_end_in_one_run_of_the_same_period_and_one_warning(self) -> None:
        for seed, way in enumerate(STANDBYS * 3):
            faults = ["outcome-unknown", "session-expired", "not-holder", "lost wait"] * 2
            random.Random(seed).shuffle(faults)
            self.runs.clear()
            self.peer.seen.clear()
            with self.assertLogs("holdfast", "WARNING") as logs:
                running = self.threads.submit(way, self.job(), self.runs.append)
                acquire = self.peer.expect("acquire")
                for token, fault in enumerate(faults, 1):
                    acquire = self.fail_with(fault, acquire, token)
                self.peer.answer(self.offer(acquire, 99), result="started")
                self.accept("succeeded")
                self.assertTrue(running.result(TIMEOUT))
            self.assertEqual([it.token for it in self.runs], [99])
            self.assertEqual(len({it["at"] for it in self.seen("acquire")}), 1)
            self.assertEqual("".join(logs.output).count("standing by"), 1)

    def test_only_a_standby_with_time_left_outlasts_an_absent_service(self) -> None:
        self.peer.close()
        self.connect(timeout=0.02)
        with self.assertLogs("holdfast", "DEBUG") as logs:
            standby = self.stand_by()
            eventually(lambda: "".join(logs.output).count("standing by") > 3)
        for ending in self.stand_by(stand_by=False), self.stand_by(wait=0.1), self.stand_by(wait=0):
            self.assertIsInstance(ending.exception(TIMEOUT), holdfast.UnavailableError)
        self.client.close()
        self.assertIsInstance(standby.exception(TIMEOUT), holdfast.ClientClosedError)

    def test_what_no_retry_can_cure_fails_at_once(self) -> None:
        self.peer.token = "right"
        self.assertEqual(self.stand_by().exception(TIMEOUT).code, "unauthorized")
        self.client.set_token("right")
        for code in "forbidden", "invalid-request", "limit-exceeded":
            standby = self.stand_by()
            self.peer.refuse(self.peer.expect("acquire"), code)
            self.assertEqual(standby.exception(TIMEOUT).code, code)

    def test_the_options_are_sent_with_the_period(self) -> None:
        standby = self.stand_by(retry_delay=timedelta(minutes=1), late_after=2)
        names = "cron", "retryDelayMillis", "lateAfterMillis", "confirmsStart"
        sent = self.peer.expect("acquire")
        self.assertEqual([*map(sent.get, names)], ["@hourly", 60_000, 2000, True])
        self.peer.refuse(sent, "invalid-request")
        self.assertEqual(standby.exception(TIMEOUT).code, "invalid-request")

    def test_an_immediate_grant_is_confirmed(self) -> None:
        standby = self.stand_by(max_attempts=1)
        acquire = self.peer.expect("acquire")
        self.assertTrue(acquire["confirmsEveryStart"])
        self.peer.answer(acquire, result="granted", lock="a", token=1, unconfirmed=True, **GRANT)
        start = self.peer.expect("start")
        self.assertEqual(self.runs, [])
        self.peer.answer(start, result="started")
        self.accept("succeeded")
        self.assertTrue(standby.result(TIMEOUT))

    def test_a_start_beyond_the_grace_of_the_peers_firing_is_a_warning(self) -> None:
        for token, (seconds, grace, warnings) in enumerate(
            [(300, None, 0), (301, None, 2), (301, 400, 0), (-20, 10, 2)], 1
        ):
            period = JobPeriod.cron("* * * * *", at=NOON + timedelta(seconds=seconds))
            job = self.client.lock("a").once_per(period, late_after=grace)
            with mock.patch.object(_periods, "log") as log:
                running = self.threads.submit(job.run, id)
                self.peer.answer(self.offer(self.peer.expect("acquire"), token), result="started")
                self.accept("succeeded")
                self.assertTrue(running.result(TIMEOUT))
                running = self.threads.submit(job.run, id)
                done = GRANT | {"result": "skipped", "reason": "done"}
                self.peer.answer(self.peer.expect("acquire"), **done)
                self.assertFalse(running.result(TIMEOUT))
            self.assertEqual(log.warning.call_count, warnings)

    def test_closing_gives_back_a_grant_in_flight(self) -> None:
        self.peer.manual = {"closeSession"}
        trying = self.stand_by(wait=0, stand_by=False)
        acquire = self.peer.expect("acquire")
        closing = self.threads.submit(self.client.close)
        use_up = self.peer.expect("release")
        self.assertEqual([use_up["requestId"], use_up["acknowledged"]], [acquire["requestId"]] * 2)
        self.peer.refuse(use_up, "invalid-request")
        cancel = self.peer.expect("cancelWait")
        self.peer.answer(cancel, outcome="granted", grants=[{"lock": "a", "token": 1}], **GRANT)
        self.accept("given-back")
        self.peer.answer(self.peer.expect("closeSession"))
        closing.result(TIMEOUT)
        self.assertIsInstance(trying.exception(TIMEOUT), holdfast.ClientClosedError)

    def test_closing_withdraws_a_standby_across_a_failover(self) -> None:
        self.peer.manual = {"closeSession"}
        self.stand_by()
        self.peer.expect("acquire")
        closing = self.threads.submit(self.client.close)
        self.peer.refuse(self.peer.expect("release"), "outcome-unknown", False, retry=True)
        self.peer.expect("release")
        self.peer.disconnect()
        self.peer.refuse(self.peer.expect("release"), "invalid-request")
        self.peer.refuse(self.peer.expect("cancelWait"), "outcome-unknown", False, retry=True)
        self.peer.answer(self.peer.expect("cancelWait"), outcome="cancelled")
        self.peer.answer(self.peer.expect("closeSession"))
        closing.result(TIMEOUT)

    def test_closing_gives_back_a_lease_that_the_application_has_not_received(self) -> None:
        def grant_and_close() -> None:
            self.grant(1, **GRANT)
            self.lease("next", 2)  # The client has read the grant.
            closing = self.threads.submit(self.client.close)
            self.accept("given-back")
            closing.result(TIMEOUT)

        async def receive_late() -> None:
            asking = asyncio.create_task(self.job(stand_by=False).acquire_async())
            await asyncio.sleep(0)
            self.threads.submit(grant_and_close).result(TIMEOUT)  # This blocks the caller's loop.
            with self.assertRaises(holdfast.ClientClosedError):
                await asking

        asyncio.run(receive_late())

    def test_closing_with_a_grant_in_flight_ends_without_an_answer(self) -> None:
        self.connect(timeout=1.5)
        standby = self.stand_by()
        self.peer.expect("acquire")
        self.threads.submit(self.client.close).result(TIMEOUT)
        self.assertIsInstance(standby.exception(TIMEOUT), holdfast.ClientClosedError)
