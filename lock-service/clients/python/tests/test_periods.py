"""Periods and `run_if_free`, against a real peer and against a scripted one."""

import asyncio
import functools
import itertools
import random
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from datetime import datetime, timedelta, timezone
from typing import Any

from test_protocol import ScriptedTest
from test_service import TIMEOUT, WithService

import holdfast
from holdfast import JobPeriod, Lease, PeriodLock, PeriodResult

Work = Callable[[Lease], object]
NOON = datetime(2024, 3, 30, 12, tzinfo=timezone.utc)
PERIOD = JobPeriod.beginning_at(NOON)
GRANT = {"period": "2024-03-30T12:00:00Z", "attempt": 1}


def awaited(work: Work) -> Any:
    async def run(lease: Lease) -> object:
        return work(lease)

    return run


def decorated(job: PeriodLock, work: Work) -> PeriodResult[object]:
    return job(lambda: work(job.current()))()


def decorated_async(job: PeriodLock, work: Work) -> PeriodResult[object]:
    @job
    async def run() -> object:
        return work(job.current())

    return asyncio.run(run())


def in_block(job: PeriodLock, work: Work) -> PeriodResult[None]:
    if result := job.acquire():
        with result.lease as lease:
            work(lease)
    return result


def in_async_block(job: PeriodLock, work: Work) -> PeriodResult[None]:
    async def run() -> PeriodResult[None]:
        if result := await job.acquire_async():
            async with result.lease as lease:
                work(lease)
        return result

    return asyncio.run(run())


STANDBYS = [PeriodLock.run, decorated, decorated_async, in_block, in_async_block]
STANDBYS += [lambda job, work: asyncio.run(job.run_async(awaited(work)))]
WAYS = [*STANDBYS, PeriodLock.run_if_free]
WAYS += [lambda job, work: asyncio.run(job.run_if_free_async(awaited(work)))]


def cancelled(_: Lease) -> None:
    raise asyncio.CancelledError


ENDS: list[tuple[Work, str]] = [
    (lambda _: None, "succeeded"),
    (lambda _: sys.exit(0), "succeeded"),
    (Lease.succeed, "succeeded"),
    (lambda _: 1 / 0, "failed"),
    (lambda _: sys.exit(1), "failed"),
    (cancelled, "failed"),
    (Lease.release, "failed"),
    (Lease.give_back, "given-back"),
]


class PeriodTest(WithService):
    def setUp(self) -> None:
        self.threads = ThreadPoolExecutor()
        self.addCleanup(self.threads.shutdown)
        super().setUp()
        self.job = self.client.lock(self.name).once_per(PERIOD)

    def check_history(self, seed: int) -> set[str]:
        """Draws runs of one job, and compares each answer with a model of its record."""
        draw, seen = random.Random(seed), set()
        lock, limit = self.client.lock(f"{self.name}/{seed}"), draw.choice([None, 1, 2])
        latest, attempts, last = -1, 0, ""
        for _ in range(20):
            hour = max(0, latest + draw.choice([-1, 0, 0, 0, 1]))
            period, (end, outcome), leases = NOON + timedelta(hours=hour), draw.choice(ENDS), []
            job = lock.once_per(JobPeriod.beginning_at(period), max_attempts=limit)
            result = None
            with suppress(SystemExit, ZeroDivisionError, asyncio.CancelledError):
                result = draw.choice(WAYS)(job, functools.partial(noting, leases, end))
            if hour > latest or (hour == latest and last != "succeeded" and attempts != limit):
                number = attempts + 1 if hour == latest else 1
                self.assertEqual([(it.period, it.attempt) for it in leases], [(period, number)])
                self.assertTrue(result is None or result.status == "granted")
                latest, attempts, last = hour, number - (outcome == "given-back"), outcome
                seen.add(outcome)
            else:
                self.assertEqual((leases, result.period, bool(result)), ([], period, False))
                self.assertIn(result.status, ["done"] if hour == latest else ["done", "superseded"])
                self.assertTrue(hour < latest or result.run.outcome == last)
                seen.add(result.status)
        return seen

    def test_generated_histories(self) -> None:
        with self.assertLogs("holdfast") as logs:
            seen = set().union(*map(self.check_history, range(12)))
        self.assertEqual(seen, {"succeeded", "failed", "given-back", "done", "superseded"})
        self.assertRegex("".join(logs.output), "WARNING[^;]*is superseded")

    def test_a_standby_takes_over_after_a_failure_and_is_told_done_after_a_success(self) -> None:
        ends = {Lease.succeed: "done", Lease.release: "granted", None: "granted"}
        prefix = self.name
        for number, (way, end) in enumerate(itertools.product(STANDBYS, ends)):
            self.name, other = f"{prefix}/{number}", self.connect()
            first = other.lock(self.name).once_per(PERIOD).acquire().lease
            job = self.client.lock(self.name).once_per(PERIOD)
            standby = self.threads.submit(way, job, lambda _: None)
            self.await_waiting(1)
            end(first) if end else other.close()
            result = standby.result(TIMEOUT)
            self.assertEqual(result.status, ends[end])
            self.assertEqual(result.lease.attempt if result else result.run.attempt + 1, 2)

    def test_a_retry_delay_keeps_a_failed_period_from_every_host(self) -> None:
        job = self.client.lock(self.name).once_per(PERIOD, retry_delay=600, late_after=60)
        job.acquire().lease.release()
        self.assertEqual(self.job.run_if_free(self.fail).status, "running")

    def test_a_skip_names_the_run_that_is_its_reason(self) -> None:
        with self.connect(owner="host-1").lock(self.name).once_per(PERIOD).acquire().lease as lease:
            for wait in 0, 0.05:
                result = self.client.lock(self.name, wait=wait).once_per(PERIOD).run(self.fail)
                self.assertEqual((result.status, result.run.token), ("running", lease.token))
                self.assertRegex(str(result), "running elsewhere .*by host-1: running since")
        result = self.job.run(self.fail)
        self.assertLessEqual(result.run.started_at, result.run.ended_at)
        self.assertRegex(str(result), "is done .attempt 1 .*by host-1: succeeded at")
        self.assertRaisesRegex(RuntimeError, "no lease", lambda: result.lease)

    def test_a_run_by_hand_excludes_the_job_and_leaves_its_period(self) -> None:
        with self.client.lock(self.name) as lease:
            self.assertEqual((lease.period, lease.attempt), (None, 0))
            self.assertRaisesRegex(RuntimeError, "no period", lease.succeed)
            result = self.job.run_if_free(self.fail)
            self.assertEqual((result.status, result.run.period), ("running", None))
        self.assertEqual(self.job.run(lambda lease: lease.attempt).value, 1)

    def test_the_service_finds_the_period_of_a_start(self) -> None:
        def period_of(period: JobPeriod) -> datetime:
            return self.client.lock(self.name).once_per(period).run(lambda _: None).period

        for late, hour in (timedelta(0), -10), (timedelta(hours=13), 13):  # A day of 23 hours.
            nightly = JobPeriod.every("1d", "Europe/Berlin", offset="3h", at=NOON + late)
            self.assertEqual(period_of(nightly), NOON + timedelta(hours=hour))
        weekdays = JobPeriod.cron("0 3 * * mon-fri", "Europe/Berlin", at=NOON + timedelta(days=7))
        self.assertEqual(period_of(weekdays), NOON + timedelta(days=6, hours=-11))
        hourly = JobPeriod.every(timedelta(hours=1), timezone.utc, offset=timedelta(minutes=7))
        period = period_of(hourly)
        self.assertEqual(period.minute, 7)
        self.assertLess(abs(datetime.now(timezone.utc) - period), timedelta(minutes=61))

    def test_a_decorator_takes_the_name_and_the_period_from_the_arguments(self) -> None:
        lock = self.client.lock(lambda tenant, _: f"{self.name}/{tenant}")
        job = lock.once_per(lambda _, day: JobPeriod.beginning_at(day))
        bill = job(lambda tenant, _: tenant)
        results = [bill(tenant, NOON) for tenant in "aba"]
        self.assertEqual([it.value for it in results], ["a", "b", None])
        self.assertRaisesRegex(TypeError, "decorator", job.acquire)

    def test_returned_work_decides_the_outcome(self) -> None:
        for complete, status in (Future.cancel, "granted"), (lambda it: it.set_result(1), "done"):
            pending: Future[int] = Future()
            job = self.client.lock(self.name, release_on_return=True).once_per(PERIOD)
            job.run(lambda _, pending=pending: pending)
            self.assertEqual(job.run_if_free(self.fail).status, "running")
            complete(pending)
            self.assertEqual(job.run_if_free(Lease.give_back).status, status)

    def test_work_that_has_not_run_to_its_end_records_no_success(self) -> None:
        def work(_: Lease) -> None:
            self.fail()

        with self.assertLogs("holdfast"):
            self.job.run(functools.wraps(work)(lambda _: work and None))
        for unfit in awaited(work), lambda _: (yield), contextmanager(lambda _: (yield)):
            self.assertRaises(TypeError, self.job.run, unfit)
        self.assertRaises(TypeError, self.job.run, lambda _: asyncio.sleep(0))
        with self.connect() as closing:
            pending: Future[None] = Future()
            result = closing.lock(self.name).once_per(PERIOD).run(lambda _: pending)
            result.lease.on_lost(lambda _: pending.set_result(None))
        self.assertIsInstance(result.value.exception(TIMEOUT), holdfast.LeaseLostError)
        self.assertEqual(self.job.run(lambda lease: lease.attempt).value, 4)

    def test_an_adapter_that_runs_a_coroutine_belongs_above_the_job(self) -> None:
        def synchronous(function: Any) -> Any:
            return functools.wraps(function)(lambda: asyncio.run(function()))

        async def nightly() -> int:
            return 7

        self.assertRaisesRegex(TypeError, "directly above", self.job, synchronous(nightly))
        self.assertEqual(synchronous(self.job(nightly))().value, 7)
        self.assertEqual(synchronous(self.job(nightly))().status, "done")

    def test_a_lost_lease_is_reported_and_records_no_success(self) -> None:
        hung = self.client.lock(self.name, max_hold=0.05).once_per(PERIOD)
        self.assertRaises(holdfast.LeaseLostError, hung.run, lambda it: it.wait_ended(TIMEOUT))
        lease = self.job.acquire().lease
        lease.release()
        self.assertRaisesRegex(RuntimeError, "released as failed", lease.succeed)

    def test_bad_input_is_refused_by_name(self) -> None:
        lock, naive = self.client.lock(self.name), datetime(2024, 1, 1)
        kept, shared = self.client.lock("a", keep_for=1), self.client.lock("a", shared=True)
        for message, call in {
            "time zone": lambda: JobPeriod.beginning_at(naive),
            "timedelta": lambda: JobPeriod.every(3600),
            "must have a name": lambda: JobPeriod.every("1d", timezone(timedelta(hours=1))),
            "JobPeriod": lambda: lock.once_per("1d"),
            "max_attempts": lambda: lock.once_per(PERIOD, max_attempts=0),
            "stand_by": lambda: lock.once_per(PERIOD, stand_by=60),
            "retry_delay": lambda: lock.once_per(PERIOD, retry_delay=-1),
            "late_after": lambda: lock.once_per(PERIOD, late_after=0),
            "keep_for": lambda: kept.once_per(PERIOD),
            "exclusive": lambda: shared.once_per(PERIOD),
        }.items():
            self.assertRaisesRegex((TypeError, ValueError), message, call)
        for message, period in {
            "zone": JobPeriod.every("1d"),
            "Mars": JobPeriod.every("1d", "Mars/Olympus"),
            "every": JobPeriod.every("often"),
            "cron": JobPeriod.cron("0 0 30 2 *", "UTC"),
            "2999": JobPeriod.beginning_at(NOON.replace(year=2999)),
        }.items():
            run = lock.once_per(period).run
            self.assertRaisesRegex(holdfast.RefusedError, message, run, self.fail)


def noting(leases: list[Lease], end: Work, lease: Lease) -> None:
    leases.append(lease)
    end(lease)


class RunIfFreeTest(WithService):
    def test_only_a_busy_lock_is_a_skip(self) -> None:
        account = self.client.lock(self.name + "/account", wait=0)
        ways = [
            lambda lock, work: lock.run_if_free(work),
            lambda lock, work: asyncio.run(lock.run_if_free_async(awaited(work))),
        ]
        locks = [self.client.lock(self.name), self.client.locks(self.name, self.name + "/b")]
        for way, lock in itertools.product(ways, locks):
            with self.connect().lock(self.name):
                self.assertIs(way(lock, self.fail), False)
            with account, self.assertRaisesRegex(holdfast.AcquireTimeoutError, "account"):
                way(lock, lambda _: account.acquire())
            self.assertIs(way(lock, lambda lease: self.assertTrue(lease.is_valid())), True)
            self.assertFalse(self.is_held())

    def test_a_period_does_not_take_the_timeout_of_its_work_for_a_skip(self) -> None:
        job = self.client.lock(self.name).once_per(PERIOD)
        busy = self.client.lock(self.name, wait=0)
        for way in WAYS:
            self.assertRaises(holdfast.AcquireTimeoutError, way, job, lambda _: busy.acquire())

    def test_work_that_nests_its_own_lock_is_a_deadlock(self) -> None:
        lock = self.client.lock(self.name)
        nested = lock(lambda _: None)
        self.assertRaises(holdfast.DeadlockError, lock.run_if_free, nested)
        self.assertRaises(holdfast.DeadlockError, lock.once_per(PERIOD).run, nested)


class ReleaseTest(ScriptedTest):
    def run_job(self) -> "Future[PeriodResult[None]]":
        job = self.client.lock("a").once_per(PERIOD)
        running = self.threads.submit(job.run, lambda _: None)
        self.grant(1, **GRANT)
        return running

    def expect_outcome(self, outcome: str) -> dict[str, Any]:
        request = self.peer.expect("release")
        self.assertEqual(request["outcome"], outcome)
        return request

    def test_a_success_is_retried_beyond_the_timeout_until_it_is_recorded(self) -> None:
        self.connect(timeout=1.5)
        running = self.run_job()
        for _ in range(3):  # Each refusal is followed by a pause of 1 s.
            self.peer.refuse(self.expect_outcome("succeeded"), "limit-exceeded")
        request = self.expect_outcome("succeeded")
        self.assertFalse(running.done())
        self.peer.answer(request)
        self.assertTrue(running.result(TIMEOUT))

    def test_the_caller_learns_whether_a_success_is_or_may_be_unrecorded(self) -> None:
        running = self.run_job()
        self.peer.refuse(self.expect_outcome("succeeded"), "not-holder")
        self.assertIsInstance(running.exception(TIMEOUT), holdfast.LeaseLostError)
        running = self.run_job()
        self.expect_outcome("succeeded")
        self.peer.event("sessionEnded", reason="expired")
        with self.assertRaisesRegex(holdfast.OutcomeUnknownError, "may be unrecorded"):
            running.result(TIMEOUT)

    def test_closing_does_not_overtake_the_release_at_the_maximum_hold_time(self) -> None:
        self.connect(timeout=TIMEOUT)
        job = self.client.lock("a", max_hold=1).once_per(PERIOD)
        running = self.threads.submit(job.run, lambda lease: lease.wait_ended(TIMEOUT))
        self.grant(1, **GRANT)
        self.peer.manual.add("closeSession")
        self.assertNotIn("outcome", self.peer.expect("release"))
        self.assertIsInstance(running.exception(TIMEOUT), holdfast.LeaseLostError)
        closing = self.threads.submit(self.client.close)
        self.peer.disconnect()
        self.peer.answer(self.peer.expect("release"))
        self.peer.answer(self.peer.expect("closeSession"))
        closing.result(TIMEOUT)

    def test_a_grant_that_the_caller_never_saw_is_given_back(self) -> None:
        asked = threading.Event()

        async def cancel() -> None:
            job = self.client.lock("a").once_per(PERIOD)
            standby = asyncio.create_task(job.acquire_async())
            await asyncio.to_thread(asked.wait, TIMEOUT)
            standby.cancel()

        cancelling = self.threads.submit(asyncio.run, cancel())
        self.peer.answer(self.peer.expect("acquire"), result="queued")
        asked.set()
        while (request := self.peer.expect())["op"] != "cancelWait":
            self.peer.answer(request, result="queued")
        self.peer.answer(request, outcome="granted", grants=[{"lock": "a", "token": 1}], **GRANT)
        self.peer.answer(self.expect_outcome("given-back"))
        cancelling.result(TIMEOUT)
        self.lease("next")
