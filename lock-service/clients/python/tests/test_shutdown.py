"""Only finished work is a success, and a program that is stopping starts none."""

import asyncio
import functools
import itertools
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any

from test_periods import PERIOD, WAYS
from test_service import TIMEOUT, WithService

from holdfast import Lease, PeriodLock


def leaves(*_: object) -> None:
    sys.exit(0)


def resets_itself(number: int, frame: object) -> None:
    signal.signal(number, signal.SIG_IGN)
    leaves()


def deletes_its_arguments(number: int, frame: object) -> None:
    del number, frame
    raise SystemExit


class Application:
    def __call__(self, *_: object) -> None:
        for _ in range(2):
            sys.exit()


def raises(*_: object) -> None:
    raise InterruptedError


HANDLERS = [leaves, resets_itself, deletes_its_arguments, functools.partial(leaves, "why"), raises]
HANDLERS += [Application(), Application().__call__, signal.default_int_handler]


def signalled(_: Lease) -> None:
    try:
        signal.raise_signal(signal.SIGTERM)
    except (KeyboardInterrupt, InterruptedError):
        sys.exit(0)


STANDBY = """
import datetime, holdfast, signal, sys, threading
from concurrent.futures import ThreadPoolExecutor
signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
noon = holdfast.JobPeriod.beginning_at(datetime.datetime.fromisoformat("2024-03-30T12:00+00:00"))
job = holdfast.Client.from_environment().lock(sys.argv[1]).once_per(noon, stand_by=True)
blocked = threading.Lock()
blocked.acquire()
def run():
    with blocked:
        job.run(lambda _: print("ran"))
def main():
    {start}
    blocked.release()
    sys.stdin.read()
sys.exit(main())
"""


class ShutdownTest(WithService):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(signal.signal, signal.SIGTERM, signal.getsignal(signal.SIGTERM))
        self.numbers = itertools.count()

    def outcome(self, way: Callable[[PeriodLock, Any], object], work: Any) -> str:
        job = self.client.lock(f"{self.name}/{next(self.numbers)}").once_per(PERIOD, max_attempts=1)
        with suppress(SystemExit):
            way(job, work)
        return job.acquire().run.outcome

    def async_outcome(self, work: Any) -> str:
        return self.outcome(lambda job, it: asyncio.run(job.run_async(it)), work)

    def test_an_exit_that_a_signal_caused_is_a_failure(self) -> None:
        for way, handler in itertools.product(WAYS, HANDLERS):
            signal.signal(signal.SIGTERM, handler)
            self.assertEqual(self.outcome(way, signalled), "failed", (way, handler))

    def test_work_may_end_by_calling_the_handler_itself(self) -> None:
        signal.signal(signal.SIGTERM, leaves)
        for way in WAYS:
            self.assertEqual(self.outcome(way, lambda _: leaves(15, None)), "succeeded")

    def test_work_that_finishes_despite_a_signal_succeeds(self) -> None:
        signal.signal(signal.SIGTERM, lambda *_: None)
        self.assertEqual(self.outcome(PeriodLock.run, signalled), "succeeded")

    def test_keep_for_takes_every_exit_with_0_for_a_success(self) -> None:
        signal.signal(signal.SIGTERM, leaves)
        lock = self.client.lock(self.name, keep_for=600)
        self.assertRaises(SystemExit, lock.run_if_free, signalled)
        self.assertFalse(lock.run_if_free(self.fail))

    def test_the_handler_of_an_event_loop_is_told_from_its_tasks(self) -> None:
        async def stopped(_: Lease) -> None:
            asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, sys.exit, 0)
            signal.raise_signal(signal.SIGTERM)
            await asyncio.Event().wait()

        async def finished(_: Lease) -> None:
            await asyncio.to_thread(int)
            sys.exit(0)

        def in_own_loop(job: PeriodLock, work: Any) -> None:
            job.run(lambda lease: asyncio.run(work(lease)))

        for work, outcome in (stopped, "failed"), (finished, "succeeded"):
            self.assertEqual(self.outcome(in_own_loop, work), outcome)
            self.assertEqual(self.async_outcome(work), outcome)

    def test_a_block_in_a_closed_generator_is_a_failure(self) -> None:
        def steps(job: PeriodLock) -> Iterator[None]:
            with job.acquire().lease:
                yield

        self.assertEqual(self.outcome(lambda job, _: next(steps(job)), None), "failed")

    def test_only_work_that_releases_its_own_lease_gets_a_warning(self) -> None:
        for way in WAYS:
            with self.assertLogs("holdfast", "WARNING") as logs:
                self.outcome(way, Lease.succeed)
                self.assertEqual(self.outcome(way, Lease.release), "failed")
            self.assertEqual(["its own lease" in it for it in logs.output], [True])

    def standby(self, start: str) -> "subprocess.Popen[str]":
        command = [sys.executable, "-c", STANDBY.format(start=start), self.name]
        pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        process = subprocess.Popen(command, text=True, **pipes)
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        self.await_waiting(1)
        return process

    def test_a_standby_in_any_thread_withdraws_when_the_program_is_stopped(self) -> None:
        starts = ["job.run(print)", "threading.Thread(target=run).start()"]
        with self.client.lock(self.name):
            for start in *starts, "ThreadPoolExecutor().submit(run)":
                process = self.standby(start)
                process.terminate()
                self.assertEqual(process.wait(TIMEOUT), 0)
                self.assertEqual(self.client.read(self.name).waiting, 0)

    def test_a_standby_outlasts_a_main_thread_that_returns(self) -> None:
        report = "lambda: (threading.main_thread().join(), print(flush=True))"
        with self.client.lock(self.name):
            process = self.standby(f"for it in run, {report}: threading.Thread(target=it).start()")
            process.stdin.close()
            process.stdout.readline()
        self.assertEqual(process.stdout.read(), "ran\n")
