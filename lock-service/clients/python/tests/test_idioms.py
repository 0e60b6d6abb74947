"""Blocks, groups, the leader loop and the exit of the process, against a real peer."""

import asyncio
import functools
import json
import queue
import subprocess
import sys
import textwrap
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, ExitStack, contextmanager
from urllib.parse import quote

from scripted_peer import eventually
from test_service import ENDPOINTS, TIMEOUT, WithService

import holdfast


def force_release(name, now=True):
    url = f"http://{ENDPOINTS.split(',')[0]}/v1/locks/{quote(name)}/force-release"
    body = json.dumps({"now": now}).encode()
    request = urllib.request.Request(url, body, {"content-type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
        assert json.load(response)["released"] == 1


class Guard:
    def __init__(self, lock):
        self.lock = lock

    def __enter__(self):
        return self.lock.__enter__()

    def __exit__(self, *details):
        return self.lock.__exit__(*details)


class Resource:
    def __init__(self, lock):
        self.lock = lock

    def open(self):
        return self.lock.__enter__()

    def close(self):
        self.lock.__exit__(None, None, None)

    def close_inside_a_block(self):
        with self.lock as lease:
            self.close()
            return lease.is_valid()


class BlockTest(WithService):
    def cross(self, manager):
        """Two blocks begin on two threads, and the first ends where the second began."""
        with ThreadPoolExecutor(1) as a, ThreadPoolExecutor(1) as b:
            first, second = manager(), manager()
            leases = [a.submit(first.__enter__).result(), b.submit(second.__enter__).result()]
            b.submit(first.__exit__, None, None, None).result()
            valid = [lease.is_valid() for lease in leases]
            a.submit(second.__exit__, None, None, None).result()
        self.assertEqual(self.client.read(self.name).holders, ())
        return valid

    def test_a_generator_releases_its_own_lease_on_any_thread(self):
        slots = self.client.semaphore(self.name, 2)

        @contextmanager
        def dependency():
            with slots as lease:
                yield lease

        self.assertEqual(self.cross(dependency), [False, True])

    def test_a_wrapper_releases_its_own_lease_on_any_thread(self):
        slots = self.client.semaphore(self.name, 2)
        self.assertEqual(self.cross(lambda: Guard(slots)), [False, True])

    def test_the_blocks_of_one_wrapper_are_told_apart_by_its_callers(self):
        guard = Guard(self.client.lock(self.name, shared=True))
        with ExitStack() as stack:
            stacked = stack.enter_context(guard)
            with guard as outer:
                with guard as inner:
                    stack.close()
                    valid = [it.is_valid() for it in (stacked, outer, inner)]
                    self.assertEqual(valid, [False, True, True])
                self.assertEqual([it.is_valid() for it in (outer, inner)], [True, False])
        self.assertEqual(self.cross(lambda: guard), [True, True])

    def test_an_object_closes_the_block_that_it_opened(self):
        readers = self.client.lock(self.name, shared=True)
        old, new = Resource(readers), Resource(readers)

        def rotate():
            lease = new.open()
            old.close()
            return lease

        self.assertEqual([it.is_valid() for it in (old.open(), rotate())], [False, True])
        new.close()
        self.assertEqual(self.client.read(self.name).holders, ())

    def test_plain_functions_release_no_block_while_another_is_open(self):
        readers = self.client.lock(self.name, shared=True)
        begin, end = lambda: readers.__enter__(), lambda: readers.__exit__(None, None, None)

        def rotate():
            lease = begin()
            end()
            return lease

        self.assertEqual([it.is_valid() for it in (begin(), rotate())], [True, True])
        end()
        self.assertEqual(self.client.read(self.name).holders, ())

    def test_a_method_does_not_end_a_with_statement_of_its_object(self):
        readers = self.client.lock(self.name, shared=True)
        Resource(readers).open()
        self.assertTrue(Resource(readers).close_inside_a_block())
        self.assertEqual(self.client.read(self.name).holders, ())

    def test_an_end_that_could_be_of_either_block_releases_neither_early(self):
        slots = self.client.semaphore(self.name, 2)
        self.assertEqual(self.cross(lambda: slots), [True, True])

    def test_stacks_and_statements_may_end_in_any_order(self):
        readers = self.client.lock(self.name, shared=True)
        with ExitStack() as stack:
            stacked = stack.enter_context(readers)
            with readers as outer:
                with readers as inner:
                    stack.close()
                    self.assertEqual([it.is_valid() for it in (stacked, inner)], [False, True])
                self.assertEqual([it.is_valid() for it in (outer, inner)], [True, False])

    def test_a_stack_that_was_handed_on_releases_no_other_block(self):
        readers = self.client.lock(self.name, shared=True)

        def begin():
            with ExitStack() as stack:
                return stack.enter_context(readers), stack.pop_all()

        (_, first), (lease, second) = begin(), begin()
        with readers as own:
            first.close()
            self.assertEqual([own.is_valid(), lease.is_valid()], [True, True])
            second.close()
            self.assertTrue(own.is_valid())
        self.assertEqual(self.client.read(self.name).holders, ())

    def test_a_stack_that_was_handed_on_ends_its_own_block_on_any_thread(self):
        slots = self.client.semaphore(self.name, 2)

        def begin():
            with ExitStack() as stack:
                return stack.enter_context(slots), stack.pop_all()

        with ThreadPoolExecutor(1) as thread:
            (theirs, handed_on), (own, stack) = thread.submit(begin).result(), begin()
        with stack:
            handed_on.close()
            self.assertEqual([theirs.is_valid(), own.is_valid()], [False, True])

    def test_hooks_keep_their_leases_until_all_their_blocks_have_ended(self):
        readers = self.client.lock(self.name, shared=True)
        before, after = lambda: readers.__enter__(), lambda: readers.__exit__(None, None, None)
        with ThreadPoolExecutor(1) as thread, self.assertLogs("holdfast"):
            leases = [thread.submit(before).result(), before()]
            after()
            self.assertEqual([it.is_valid() for it in leases], [True, True])
            thread.submit(after).result()
        self.assertEqual(self.client.read(self.name).holders, ())

    def test_a_function_ends_the_block_that_it_began_but_a_dispatcher_does_not(self):
        readers = self.client.lock(self.name, shared=True)
        with ThreadPoolExecutor(1) as thread:
            other = thread.submit(readers.__enter__).result()
            own = readers.__enter__()
            readers.__exit__(None, None, None)
            self.assertEqual([other.is_valid(), own.is_valid()], [True, False])
            calls = (readers.__enter__, ()), (readers.__exit__, (None, None, None))
            own, _ = [call(*arguments) for call, arguments in calls]
            self.assertEqual([other.is_valid(), own.is_valid()], [True, True])
            thread.submit(readers.__exit__, None, None, None).result()
        self.assertEqual(self.client.read(self.name).holders, ())

    def test_hooks_end_the_block_of_their_own_task(self):
        slots = self.client.semaphore(self.name, 2, wait=0)

        async def before():
            return await slots.__aenter__()

        async def after():
            await slots.__aexit__(None, None, None)

        async def request():
            lease = await before()
            await after()
            return lease.is_valid()

        async def run():
            slow = await before()
            valid = [await asyncio.create_task(request()) for _ in range(3)]
            valid.append(slow.is_valid())
            await after()
            return valid

        self.assertEqual(asyncio.run(run()), [False, False, False, True])

    def test_blocks_in_doubt_do_not_wait_for_other_blocks(self):
        readers = self.client.lock(self.name, shared=True)
        begin, end = lambda: readers.__enter__(), lambda: readers.__exit__(None, None, None)
        with readers as slow:
            leases = [begin(), begin(), slow]
            with self.assertLogs("holdfast"):
                end()
            end()
            self.assertEqual([it.is_valid() for it in leases], [False, False, True])

    def test_a_stack_may_end_in_another_task(self):
        readers = self.client.lock(self.name, shared=True)

        async def run():
            stack = AsyncExitStack()
            first = await asyncio.create_task(stack.enter_async_context(readers))
            async with readers as second:
                await stack.aclose()
                return first.is_valid(), second.is_valid()

        self.assertEqual(asyncio.run(run()), (False, True))


class GroupTest(WithService):
    def test_locks_are_granted_together_or_not_at_all(self):
        free = self.name + "/free"
        with ThreadPoolExecutor() as threads, self.client.lock(self.name) as blocker:
            with self.assertRaises(holdfast.AcquireTimeoutError):
                self.client.locks(free, self.name, wait=0.05).acquire()
            acquiring = threads.submit(self.client.locks(free, self.name, max_hold=600).acquire)
            self.await_waiting(1)
            self.assertEqual(self.client.read(free).holders, ())
            blocker.release()
            with acquiring.result(TIMEOUT) as both:
                self.assertEqual({it.lock: it.token for it in both}, {free: 1, self.name: 2})
        self.assertEqual([self.client.read(it).holders for it in (free, self.name)], [(), ()])

    def test_opposite_orders_do_not_deadlock(self):
        async def transfer(*names):
            async with self.client.locks(*names, wait=TIMEOUT) as both:
                return both[self.name].token

        async def run():
            names = [self.name, self.name + "/other"]
            return await asyncio.gather(*(transfer(*names[::step]) for step in [1, -1] * 10))

        self.assertEqual(sorted(asyncio.run(run())), list(range(1, 21)))

    def test_a_repeated_name_counts_once(self):
        with self.client.locks(self.name, self.name) as group:
            self.assertEqual([it.lock for it in group], [self.name])

    def test_bad_arguments_are_named(self):
        self.assertRaisesRegex(ValueError, "number of names", self.client.locks)
        self.assertRaisesRegex(TypeError, "not list", self.client.locks, ["a", "b"])
        self.assertRaisesRegex(ValueError, "max_hold", self.client.locks, "a", max_hold=0)


class LeaderLoopTest(WithService):
    def setUp(self):
        super().setUp()
        self.loop = self.client.leader_loop(self.name, "host-1")
        self.threads = ThreadPoolExecutor()
        self.addCleanup(self.threads.shutdown)
        self.addCleanup(self.loop.stop)
        self.steps = queue.Queue()

    def work(self, lease):
        self.steps.put(self.client.leader(self.name))
        lease.wait_ended()
        self.steps.put(self.client.leader(self.name))

    async def work_async(self, lease):
        try:
            self.steps.put(await self.client.leader_async(self.name))
            await asyncio.Event().wait()
        finally:
            self.steps.put(await self.client.leader_async(self.name))

    def assert_leads_twice_and_stops(self, running):
        self.assertEqual(self.steps.get(timeout=TIMEOUT), holdfast.Leader(1, "host-1"))
        force_release(self.name)
        self.assertIsNone(self.steps.get(timeout=TIMEOUT))
        self.assertEqual(self.steps.get(timeout=TIMEOUT), holdfast.Leader(2, "host-1"))
        self.loop.stop()
        running.result(TIMEOUT)
        self.assertEqual(self.steps.get_nowait().token, 2)  # held until the work has returned
        self.assertIsNone(self.client.leader(self.name))

    def test_a_thread_campaigns_again_after_a_loss_and_stops(self):
        self.assert_leads_twice_and_stops(self.threads.submit(self.loop.run, self.work))

    def test_a_task_campaigns_again_after_a_loss_and_stops(self):
        running = self.threads.submit(asyncio.run, self.loop.run_async(self.work_async))
        self.assert_leads_twice_and_stops(running)

    def test_a_revoked_holder_does_not_lead(self):
        with self.assertRaises(holdfast.LeaseLostError), self.client.lock(self.name):
            force_release(self.name, now=False)
            leader = self.client.leader(self.name)
        self.assertIsNone(leader)

    def test_a_candidate_that_stops_leaves_the_queue(self):
        with self.client.lock(self.name):
            running = self.threads.submit(self.loop.run, self.work)
            self.await_waiting(1)
            self.loop.stop()
            running.result(TIMEOUT)
            self.await_waiting(0)

    def test_closing_the_client_ends_the_loop(self):
        running = self.threads.submit(self.loop.run, self.work)
        self.steps.get(timeout=TIMEOUT)
        self.client.close()
        running.result(TIMEOUT)

    def test_work_that_returns_or_fails_resigns_and_ends_the_loop(self):
        self.loop.run(self.steps.put)
        self.assertRaises(ZeroDivisionError, self.loop.run, lambda lease: 1 / 0)
        self.assertEqual((self.steps.qsize(), self.client.leader(self.name)), (1, None))

    def test_work_that_fails_after_a_loss_is_elected_again(self):
        def write(lease):
            if lease.token == 1:
                force_release(self.name)  # The storage may notice before the client does.
                raise PermissionError("stale token")
            self.steps.put(lease.token)

        with self.assertLogs("holdfast") as logs:
            self.loop.run(write)
        self.assertEqual(self.steps.get_nowait(), 2)
        self.assertIn("stale token", logs.output[-1])

    def test_the_failure_of_a_returned_future_ends_the_loop(self):
        with self.assertRaises(ZeroDivisionError):
            self.loop.run(lambda lease: self.threads.submit(lambda: 1 / 0))

    def test_work_that_a_timeout_has_abandoned_is_told_to_stop_and_awaited(self):
        @functools.wraps(work := self.work)
        def impatient(lease):
            self.threads.submit(work, lease)
            self.steps.get(timeout=TIMEOUT)
            raise TimeoutError

        self.assertRaises(TimeoutError, self.loop.run, impatient)
        self.assertEqual(self.steps.get_nowait().token, 1)
        self.assertIsNone(self.client.leader(self.name))

    def test_a_coroutine_function_is_refused_by_the_blocking_loop(self):
        self.assertRaisesRegex(TypeError, "without the lock", self.loop.run, self.work_async)
        self.assertIsNone(self.client.leader(self.name))

    def test_a_refusal_that_will_not_pass_ends_the_loop(self):
        with self.client.semaphore(self.name, 2):
            self.assertRaisesRegex(holdfast.RefusedError, "kind-mismatch", self.loop.run, self.work)


class ExitTest(WithService):
    def run_script(self, source):
        prelude = "import atexit, sys, threading, holdfast\nname = sys.argv[2]\n"
        prelude += "client = holdfast.Client(sys.argv[1], ttl=600, timeout=60)\n"
        command = [sys.executable, "-c", prelude + textwrap.dedent(source), ENDPOINTS, self.name]
        result = subprocess.run(command, capture_output=True, text=True, timeout=2 * TIMEOUT)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        eventually(lambda: self.client.read(self.name) == holdfast.LockInfo((), 0, None))
        return result.stdout

    def test_open_blocks_and_waits_end_with_the_process(self):
        self.run_script("""
            def rows(lock):
                with lock:
                    yield
            open_block = rows(client.lock(name))
            next(open_block)
            threading.Thread(target=client.lock(name).acquire, daemon=True).start()
            while not client.read(name).waiting:
                pass
        """)

    def test_calls_in_a_late_destructor_fail_at_once(self):
        output = self.run_script("""
            import functools, os
            class Late:
                def __del__(self, write=os.write, failure=holdfast.HoldfastError):
                    for call in self.calls:
                        try:
                            call()
                        except failure:
                            write(1, b"failed ")
            lease, late = client.lock(name).acquire(), Late()
            publish = functools.partial(lease.publish, "v")
            read = functools.partial(client.read, name)
            late.calls = [publish, lease.release, read, lease.wait_ended, client.close]
        """)
        self.assertEqual(output, "failed " * 3)

    def test_an_exit_handler_still_has_its_lease(self):
        output = self.run_script("""
            atexit.register(lambda: print(lease.is_valid(), lease.release()))
            lease = client.lock(name).acquire()
        """)
        self.assertEqual(output, "True None\n")
