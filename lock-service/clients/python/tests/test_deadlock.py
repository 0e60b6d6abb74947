"""Nested blocks that wait for each other get an error, and no other block does."""

import asyncio
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager, contextmanager

from scripted_peer import eventually
from test_idioms import Guard
from test_service import TIMEOUT, WithService

import holdfast


@contextmanager
def through_generator(lock):
    with lock:
        yield


@asynccontextmanager
async def through_async_generator(lock):
    async with lock:
        yield


def statements(outer, between, inner, through=lambda it: it):
    with through(outer):
        between()
        with through(inner):
            pass


def generators(outer, between, inner):
    statements(outer, between, inner, through_generator)


def wrappers(outer, between, inner):
    statements(outer, between, inner, Guard)


def exit_stack(outer, between, inner):
    with ExitStack() as stack:
        stack.enter_context(outer)
        between()
        stack.enter_context(inner)


def decorators(outer, between, inner):
    outer(lambda: (between(), inner(lambda: None)()))()


def async_statements(outer, between, inner, through=lambda it: it):
    async def run():
        async with through(outer):
            between()
            async with through(inner):
                pass

    asyncio.run(run())


def async_generators(outer, between, inner):
    async_statements(outer, between, inner, through_async_generator)


def async_exit_stack(outer, between, inner):
    async def run():
        async with AsyncExitStack() as stack:
            await stack.enter_async_context(outer)
            between()
            await stack.enter_async_context(inner)

    asyncio.run(run())


NESTINGS = [statements, generators, wrappers, exit_stack, decorators]
NESTINGS += [async_statements, async_generators, async_exit_stack]


class DeadlockTest(WithService):
    def setUp(self):
        self.threads = ThreadPoolExecutor()
        self.addCleanup(self.threads.shutdown)
        super().setUp()
        self.lock = self.client.lock(self.name, wait=TIMEOUT)

    def test_one_of_two_opposite_orders_fails_and_the_other_proceeds(self):
        other, names = self.connect(), (self.name, self.name + "/b")
        for nesting in NESTINGS:
            both_hold = threading.Barrier(2, timeout=TIMEOUT)
            runs = [
                self.threads.submit(nesting, client.lock(a), both_hold.wait, client.locks(b))
                for client, (a, b) in ((self.client, names), (other, names[::-1]))
            ]
            [error] = [error for it in runs if (error := it.exception(TIMEOUT))]
            self.assertIsInstance(error, holdfast.DeadlockError, nesting)
            self.assertNotIsInstance(error, holdfast.AcquireTimeoutError, nesting)

    def test_a_bounded_wait_for_oneself_is_both_a_deadlock_and_a_timeout(self):
        def finish_another_block():
            with self.client.lock(self.name + "/b"):
                pass

        with self.assertRaises(holdfast.DeadlockError) as raised:
            statements(self.lock, finish_another_block, self.client.lock(self.name, wait=0.2))
        self.assertIsInstance(raised.exception, holdfast.AcquireTimeoutError)
        self.assertEqual(raised.exception.code, "deadlock")

    def test_nesting_is_seen_however_many_constants_a_function_has(self):
        for count in 0, 254, 255, 256, 70_000:
            scope = {}
            constants = "".join(f"    text = 'constant {it}'\n" for it in range(count))
            nesting = "    async with lock:\n        async with lock:\n            pass\n"
            exec(f"async def work(lock):\n    'A docstring.'\n{constants}{nesting}", scope)
            with self.subTest(count), self.assertRaises(holdfast.DeadlockError):
                asyncio.run(asyncio.wait_for(scope["work"](self.client.lock(self.name)), TIMEOUT))

    def test_a_nested_reader_outlasts_a_writer_that_gives_up(self):
        reading = self.client.lock(self.name, shared=True)
        with reading:
            writer = self.threads.submit(self.connect().lock(self.name, wait=0.5).acquire)
            eventually(lambda: writer.done() or self.client.read(self.name).waiting)
            with reading:
                self.assertIsInstance(writer.exception(TIMEOUT), holdfast.AcquireTimeoutError)

    def test_locks_of_bounded_waits_are_part_of_a_cycle_of_unbounded_ones(self):
        both_hold = threading.Barrier(2, timeout=TIMEOUT)

        def cross(a, b):
            with self.client.lock(self.name + a + "/around", wait=TIMEOUT):
                outer = self.client.lock(self.name + a, wait=TIMEOUT)
                statements(outer, both_hold.wait, self.client.lock(self.name + b))

        runs = [self.threads.submit(cross, *order) for order in ("ab", "ba")]
        errors = [type(error) for it in runs if (error := it.exception(TIMEOUT))]
        self.assertEqual(errors, [holdfast.DeadlockError])

    def assert_waits_for(self, end):
        """A block of this thread is granted after another thread has called `end`."""
        ending = self.threads.submit(lambda: (self.await_waiting(1), end()))
        with self.lock:
            ending.result(TIMEOUT)

    def test_a_block_waits_for_one_that_its_thread_has_handed_on(self):
        def by_generator():
            manager = through_generator(self.lock)
            manager.__enter__()
            return lambda: manager.__exit__(None, None, None)

        def by_stack():
            with ExitStack() as stack:
                stack.enter_context(self.lock)
                return stack.pop_all().close

        def by_hand():
            self.lock.__enter__()
            return lambda: self.lock.__exit__(None, None, None)

        def by_future():
            self.lock(lambda: future)()
            return lambda: future.set_result(None)

        def by_lease():
            return self.lock.acquire().release

        for hand_on in by_generator, by_stack, by_hand, by_future, by_lease:
            for around in ExitStack(), self.client.lock(self.name + "/around"):
                future = Future()
                with around:
                    self.assert_waits_for(hand_on())

    def test_a_block_waits_for_a_lock_that_its_thread_has_kept(self):
        with self.lock:
            for token in 1, 2:
                with self.client.lock(self.name + "/kept", keep_for=0.2) as lease:
                    self.assertEqual(lease.token, token)

    def test_a_stack_waits_for_the_block_that_it_has_handed_on(self):
        with ExitStack() as stack:
            stack.enter_context(self.lock)
            handed_on = stack.pop_all()
            self.threads.submit(lambda: (self.await_waiting(1), handed_on.close()))
            self.assertEqual(stack.enter_context(self.lock).token, 2)

    def test_tasks_and_threads_that_begin_in_a_block_wait_for_each_other(self):
        def in_thread():
            with self.lock as lease:
                return lease.token

        async def in_task():
            async with self.lock as lease:
                await self.client.read_async(self.name)
                return lease.token

        async def run():
            async with self.client.lock(self.name + "/inner"):
                calls = [it() for it in [in_task, lambda: asyncio.to_thread(in_thread)] * 5]
                return await asyncio.gather(*calls)

        with self.client.lock(self.name + "/outer"):
            self.assertEqual(sorted(asyncio.run(run())), list(range(1, 11)))

    def test_locks_that_are_taken_in_one_order_never_fail(self):
        def work(nesting):
            for _ in range(10):
                nesting(self.lock, lambda: None, self.client.lock(self.name + "/b"))

        with ThreadPoolExecutor(len(NESTINGS)) as threads:
            list(threads.map(work, NESTINGS))
        with self.lock as lease:
            self.assertEqual(lease.token, 10 * len(NESTINGS) + 1)
