"""The API against a real peer, whose address is in HOLDFAST_ENDPOINTS."""

import asyncio
import os
import signal
import threading
import time
import unittest
import uuid
import warnings
from concurrent.futures import ThreadPoolExecutor

from isolated import IsolatedTest

import holdfast

ENDPOINTS = os.environ.get("HOLDFAST_ENDPOINTS")
TIMEOUT = 30


@unittest.skipUnless(ENDPOINTS, "HOLDFAST_ENDPOINTS (start a cluster with ./holdfast dev)")
class WithService(IsolatedTest):
    def setUp(self):
        super().setUp()
        self.name = f"test/{uuid.uuid4()}/é"
        self.client = self.connect()

    def connect(self, **options):
        client = holdfast.Client(ENDPOINTS, ttl=TIMEOUT, timeout=TIMEOUT, **options)
        self.addCleanup(client.close)
        return client

    def is_held(self, name=None):
        return bool(self.client.read(name or self.name).holders)

    def await_waiting(self, count):
        deadline = time.monotonic() + TIMEOUT
        while self.client.read(self.name).waiting != count:
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.01)


class ServiceTest(WithService):
    def test_threads_and_tasks_that_share_a_lock_exclude_each_other(self):
        lock, steps = self.client.lock(self.name), []

        def in_thread():
            with lock as lease:
                steps.append(lease.token)
                time.sleep(0.001)
                steps.append(lease.token)

        async def in_task():
            async with lock as lease:
                steps.append(lease.token)
                await asyncio.sleep(0.001)
                steps.append(lease.token)

        async def all_at_once():
            threads = [asyncio.to_thread(in_thread) for _ in range(20)]
            await asyncio.gather(*threads, *(in_task() for _ in range(20)))

        asyncio.run(all_at_once())
        self.assertEqual(steps, sorted(steps))
        self.assertEqual(len(set(steps)), 40)

    def test_more_calls_than_a_peer_allows_in_flight(self):
        async def pair(number):
            async with self.client.lock(f"{self.name}/{number}") as lease:
                return lease.is_valid()

        async def all_at_once():
            return await asyncio.gather(*map(pair, range(1200)))

        self.assertEqual(asyncio.run(all_at_once()), [True] * 1200)

    def test_shared_holders_exclude_only_a_writer(self):
        reading = self.client.lock(self.name, shared=True, wait=0, owner="reader")
        with reading, reading:
            owners = [holder.owner for holder in self.client.read(self.name).holders]
            self.assertEqual(owners, ["reader", "reader"])
            with self.assertRaises(holdfast.AcquireTimeoutError):
                self.client.lock(self.name, wait=0.05).acquire()
        self.assertEqual(self.client.read(self.name).holders, ())

    def test_a_semaphore_keeps_its_limit(self):
        with self.client.semaphore(self.name, 3, permits=2), self.client.semaphore(self.name, 3):
            with self.assertRaises(holdfast.AcquireTimeoutError):
                self.client.semaphore(self.name, 3, wait=0).acquire()
            with self.assertRaisesRegex(holdfast.RefusedError, "limit-mismatch"):
                self.client.semaphore(self.name, 4).acquire()

    def test_an_observer_sees_each_leader(self):
        leaders = self.client.observe(self.name)
        self.assertIsNone(next(leaders))
        with ThreadPoolExecutor() as threads:
            change = threads.submit(next, (it for it in leaders if it and it.value))
            with self.client.campaign(self.name, "host-1") as lease:
                self.assertEqual(change.result(TIMEOUT), holdfast.Leader(lease.token, "host-1"))
                lease.publish("host-2")
                self.assertEqual(next(leaders).value, "host-2")
        self.assertIsNone(next(leaders))

    def test_more_names_are_observed_in_turn_than_a_connection_may_watch(self):
        for number in range(100):
            leaders = self.client.observe(f"{self.name}/{number}")
            self.assertIsNone(next(leaders))
            with self.client.lock(f"{self.name}/{number}") as lease:
                self.assertEqual(next(leaders).token, lease.token)

    def test_a_keyboard_interrupt_withdraws_the_wait(self):
        def interrupt():
            self.await_waiting(1)
            signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)

        previous = signal.signal(signal.SIGINT, signal.default_int_handler)
        self.addCleanup(signal.signal, signal.SIGINT, previous)
        with self.client.lock(self.name):
            threading.Thread(target=interrupt).start()
            with self.assertRaises(KeyboardInterrupt):
                self.client.lock(self.name).acquire()
            self.await_waiting(0)

    def test_a_forked_child_has_none_of_its_parents_leases(self):
        lease = self.client.lock(self.name).acquire()
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # of fork beside threads
            child = os.fork()
        if child == 0:
            status = 1
            try:
                self.assertFalse(lease.is_valid())
                with self.assertRaisesRegex(holdfast.LeaseLostError, "parent"):
                    lease.release()
                with self.assertRaises(holdfast.AcquireTimeoutError):
                    self.client.lock(self.name, wait=0).acquire()
                self.client.close()
                status = 0
            finally:
                os._exit(status)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        self.assertTrue(lease.is_valid())
        lease.release()
