"""Closing a client frees no lock under work that the client can see."""

import asyncio
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from typing import Any
from unittest.mock import patch

from scripted_peer import eventually
from test_periods import GRANT, PERIOD
from test_protocol import ScriptedTest
from test_service import ENDPOINTS, TIMEOUT, WithService

from holdfast import Client, ClientClosedError, Lease, LeaseLostError, OutcomeUnknownError
from holdfast._threads import wait
from holdfast._waiter import Claim

Work = Callable[[Any], object]


def in_block(client: Client, name: str, work: Work) -> None:
    with client.lock(name) as lease:
        work(lease)


def in_group(client: Client, name: str, work: Work) -> None:
    with client.locks(name, name + "/2") as group:
        work(group)


def in_lease(client: Client, name: str, work: Work) -> None:
    with client.lock(name).acquire() as lease:
        work(lease)


def in_async_block(client: Client, name: str, work: Work) -> None:
    async def run() -> None:
        async with client.lock(name) as lease:
            await asyncio.to_thread(work, lease)

    asyncio.run(run())


def decorated(client: Client, name: str, work: Work) -> None:
    lock = client.lock(name)
    lock(lambda: work(lock.current()))()


def in_returned_future(client: Client, name: str, work: Work) -> None:
    lock, returned = client.lock(name, release_on_return=False), threading.Event()
    with ThreadPoolExecutor() as pool:
        start = lock(lambda: pool.submit(lambda it: returned.wait() and work(it), lock.current()))
        future = start()
        returned.set()
        future.result()


def if_free(client: Client, name: str, work: Work) -> None:
    client.lock(name, keep_for=600).run_if_free(work)


def as_job(client: Client, name: str, work: Work) -> None:
    client.lock(name).once_per(PERIOD).run(work)


def as_leader(client: Client, name: str, work: Work) -> None:
    client.leader_loop(name, "host").run(work)


WAYS = [in_block, in_group, in_lease, in_async_block, decorated, in_returned_future, if_free]
WAYS += [as_job, as_leader]

DAEMON = """
import holdfast, sys, threading
client, started = holdfast.Client.from_environment(ttl=600, timeout=60), threading.Event()
def work():
    with client.lock(sys.argv[1]) as lease:
        started.set()
        lease.wait_ended()
        print("stopping", flush=True)
        sys.stdin.read()
threading.Thread(target=work, daemon=True).start()
started.wait()
"""


class ClosingTest(WithService):
    def setUp(self) -> None:
        super().setUp()
        self.threads = ThreadPoolExecutor()
        self.addCleanup(self.threads.shutdown)

    def start(self, way: Any, client: Client, name: str) -> tuple[Any, Callable[[], object]]:
        """The lease of running work, and a function that ends it and returns the call's error."""
        lease: Future[Any] = Future()
        may_end = threading.Event()
        self.addCleanup(may_end.set)
        call = self.threads.submit(
            way, client, name, lambda it: (lease.set_result(it), may_end.wait())
        )
        return lease.result(TIMEOUT), lambda: may_end.set() or call.exception(TIMEOUT)

    def test_a_lock_is_freed_when_its_work_has_ended(self) -> None:
        for way in WAYS:
            with self.subTest(way.__name__):
                client, name = self.connect(), f"{self.name}/{way.__name__}"
                bare = client.lock(self.name).acquire()
                lease, finish = self.start(way, client, name)
                waiting = self.threads.submit(client.lock(self.name).acquire)
                self.await_waiting(1)
                closing = self.threads.submit(client.close)
                self.assertTrue(lease.wait_ended(TIMEOUT))
                self.assertIsInstance(waiting.exception(TIMEOUT), ClientClosedError)
                self.assertRaises(ClientClosedError, client.read, name)
                eventually(lambda: not self.is_held())
                self.assertEqual((self.is_held(name), closing.done()), (True, False))
                self.assertRaises(LeaseLostError, bare.__enter__)
                self.assertIsInstance(finish(), type(None) if way is as_leader else LeaseLostError)
                closing.result(TIMEOUT)
                self.assertFalse(self.is_held(name))

    def test_slow_work_keeps_its_lock_beyond_the_close_and_the_ttl(self) -> None:
        client = Client(ENDPOINTS, ttl=3, timeout=4)
        self.addCleanup(client.close)
        _, finish = self.start(in_block, client, self.name)
        with self.assertLogs("holdfast") as logs:
            client.close()
        self.assertIn("work is still running", logs.output[-1])
        self.assertTrue(self.is_held())
        finish()
        eventually(lambda: not self.is_held() and client._current.loop.stopped.done)

    def test_a_close_does_not_wait_for_its_own_caller(self) -> None:
        for way in WAYS:
            with self.subTest(way.__name__), self.assertNoLogs("holdfast"):
                client, name = self.connect(), f"{self.name}/{way.__name__}"
                seen = []

                def work(
                    lease: Any, client: Client = client, name: str = name, seen: Any = seen
                ) -> None:
                    client.close()
                    seen += lease.is_valid(), self.is_held(name)

                with suppress(LeaseLostError):
                    way(client, name, work)
                self.assertEqual(seen, [False, True])

    def test_a_signal_handler_does_not_wait_for_the_work_that_it_has_interrupted(self) -> None:
        client = self.connect()
        self.addCleanup(signal.signal, signal.SIGTERM, signal.getsignal(signal.SIGTERM))
        signal.signal(signal.SIGTERM, lambda *_: client.close())
        with (
            self.assertNoLogs("holdfast"),
            self.assertRaises(LeaseLostError),
            client.lock(self.name),
        ):
            signal.raise_signal(signal.SIGTERM)
            self.assertTrue(self.is_held())

    def test_only_a_close_that_does_not_block_waits_for_another_task(self) -> None:
        async def run(client: Client) -> None:
            entered, may_end = asyncio.Event(), asyncio.Event()

            async def work() -> None:
                async with client.lock(self.name):
                    entered.set()
                    await may_end.wait()

            working = asyncio.create_task(work())
            await entered.wait()
            client.close()
            self.assertTrue(self.is_held())
            may_end.set()
            await client.close_async()
            self.assertFalse(self.is_held())
            await asyncio.gather(working, return_exceptions=True)

        with self.assertNoLogs("holdfast"):
            asyncio.run(run(self.connect()))

    def test_a_job_that_is_stopped_fails_unless_it_says_that_it_has_succeeded(self) -> None:
        for end, outcome in (id, "failed"), (Lease.succeed, "succeeded"):
            client, name = self.connect(), f"{self.name}/{outcome}"
            job = client.lock(name).once_per(PERIOD)
            call = self.threads.submit(job.run, lambda it, c=client, end=end: (c.close(), end(it)))
            self.assertIsInstance(
                call.exception(TIMEOUT), LeaseLostError if end is id else type(None)
            )
            record = self.client.lock(name).once_per(PERIOD, max_attempts=1).acquire()
            self.assertEqual(record.run.outcome, outcome)

    def test_returned_work_that_has_finished_before_the_close_has_succeeded(self) -> None:
        def in_thread(client: Client, job: Any) -> None:
            may_end, closed = threading.Event(), client._engine().loop.closing
            thread = threading.Thread(target=may_end.wait)
            thread.join = lambda: wait(closed)  # The client's watcher wakes up late.
            job.run(lambda _: thread.start() or thread)
            may_end.set()
            threading.Thread.join(thread)
            client.close()

        def in_future(client: Client, job: Any) -> None:
            future: Future[None] = Future()
            future.add_done_callback(lambda _: client.close())
            job.run(lambda _: [future])
            future.set_result(None)

        for way in in_thread, in_future:
            with self.subTest(way.__name__):
                client, name = self.connect(), f"{self.name}/{way.__name__}"
                way(client, client.lock(name).once_per(PERIOD))
                record = self.client.lock(name).once_per(PERIOD, max_attempts=1).acquire()
                self.assertEqual(record.run.outcome, "succeeded")

    def test_returned_work_that_is_stopped_keeps_no_lock(self) -> None:
        client, future = self.connect(), Future[None]()
        client.lock(self.name, keep_for=600, release_on_return=False)(lambda: [future])()
        closing = self.threads.submit(client.close)
        eventually(lambda: client._current.loop.closing.done)
        future.set_result(None)
        closing.result(TIMEOUT)
        self.assertFalse(self.is_held())

    def test_a_function_that_begins_as_its_wrapper_ends_does_not_run_without_the_lock(self) -> None:
        client = self.connect()
        cover = client.lock(self.name)._cover(Claim(None))
        begin_scope = cover.lease._begin_scope

        def late(site: Any) -> Any:
            cover.first.end(failed=True)
            client.close()
            return begin_scope(site)

        with patch.object(cover.lease, "_begin_scope", late):
            self.assertFalse(cover.join(cover.part()))

    def test_the_exit_waits_for_the_work_of_a_daemon_thread(self) -> None:
        pipes: Any = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
        with subprocess.Popen([sys.executable, "-c", DAEMON, self.name], text=True, **pipes) as it:
            self.assertEqual(it.stdout.readline(), "stopping\n")
            self.assertTrue(self.is_held())
            self.assertEqual((it.communicate(timeout=TIMEOUT), it.returncode), (("", ""), 0))
        self.assertFalse(self.is_held())


class ReleaseInFlightTest(ScriptedTest):
    @patch("holdfast._closing.ANSWER_SECONDS_MAX", TIMEOUT)
    def test_the_session_ends_after_the_answer(self) -> None:
        releasing = self.threads.submit(self.lease().release)
        release = self.peer.expect("release")
        self.client._current.close()
        self.peer.refuse(release, "unauthorized")  # The retry shows that closing has waited.
        self.expect_release(1)
        releasing.result(TIMEOUT)
        self.client.close()
        self.assertEqual(self.peer.seen[-1]["op"], "closeSession")

    def test_the_session_is_closed_if_no_answer_comes(self) -> None:
        releasing = self.threads.submit(self.lease().release)
        self.peer.expect("release")
        self.client.close()
        self.assertIsInstance(releasing.exception(TIMEOUT), OutcomeUnknownError)
        self.assertEqual(self.peer.seen[-1]["op"], "closeSession")


class RefusalTest(ScriptedTest):
    def test_a_closing_client_retries_requests_whose_credentials_are_refused(self) -> None:
        asking = self.threads.submit(self.client.lock("a").once_per(PERIOD).acquire)
        self.grant(1, **GRANT)
        succeeding = self.threads.submit(asking.result(TIMEOUT).lease.succeed)
        release = self.peer.expect("release")
        closing = self.threads.submit(self.client.close)
        eventually(lambda: self.client._current.loop.closing.done)
        for refusal in "unauthorized", "forbidden":
            self.peer.refuse(release, refusal)
            release = self.peer.expect("release")
        self.assertEqual((release["outcome"], self.seen("closeSession")), ("succeeded", []))
        self.peer.manual.add("closeSession")
        self.peer.answer(release)
        self.peer.refuse(self.peer.expect("closeSession"), "unauthorized")
        self.peer.answer(self.peer.expect("closeSession"))
        succeeding.result(TIMEOUT)
        closing.result(TIMEOUT)
