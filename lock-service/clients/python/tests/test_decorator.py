"""The decorator, against a real peer. test_generated.py combines it with other wrappers."""

import asyncio
import functools
import gc
import inspect
import pickle
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import asynccontextmanager, contextmanager, nullcontext

from scripted_peer import eventually
from test_idioms import force_release
from test_service import TIMEOUT, WithService

import holdfast


def double(number):
    return 2 * number


class DecoratorTest(WithService):
    def test_each_call_of_a_plain_or_async_function_has_a_lease(self):
        lock = self.client.lock(self.name)

        @lock
        def plain(number):
            return number, lock.current().token, self.client.read(self.name).holders[0].token

        @lock
        async def asynchronous(number):
            await asyncio.sleep(0)
            return number, lock.current().token, lock.current().is_valid()

        self.assertEqual(plain(7), (7, 1, 1))
        self.assertEqual(asyncio.run(asynchronous(number=8)), (8, 2, True))
        self.assertEqual((plain.__name__, self.client.read(self.name).holders), ("plain", ()))
        self.assertRaisesRegex(RuntimeError, "outside", lock.current)

    def test_a_call_that_outlasts_its_maximum_hold_time_fails(self):
        lock = self.client.lock(self.name, max_hold=0.05)

        @lock
        def hang():
            self.client.lock(self.name, wait=TIMEOUT).acquire().release()

        self.assertRaisesRegex(holdfast.LeaseLostError, "maximum hold time", hang)

    def test_work_that_would_run_after_the_release_is_refused(self):
        lock = self.client.lock(self.name)
        self.assertRaisesRegex(TypeError, "generator", lock, lambda: (yield))
        self.assertRaisesRegex(TypeError, "without the lock", lock(lambda: asyncio.sleep(0)))

    def test_work_that_may_run_after_the_release_is_reported(self):
        lock = self.client.lock(self.name)
        with self.assertLogs("holdfast") as logs:
            lock(functools.lru_cache(double))
            lock(lambda: map(double, [1]))()
        self.assertRegex("".join(logs.output), "cannot see through.*runs without the lock")

    def test_a_thread_that_a_cancellation_abandons_is_reported(self):
        async def by_to_thread(work):
            await asyncio.to_thread(work)

        async def by_executor(work):
            await asyncio.get_running_loop().run_in_executor(None, work)

        async def by_timeout(work):
            await asyncio.wait_for(asyncio.get_running_loop().run_in_executor(None, work), 0.01)

        async def run(export):
            began, may_end = threading.Event(), threading.Event()
            guarded = self.client.lock(self.name)(export)
            exporting = asyncio.create_task(guarded(lambda: began.set() or may_end.wait(TIMEOUT)))
            if export is not by_timeout:
                await asyncio.to_thread(began.wait, TIMEOUT)
                exporting.cancel()
            await asyncio.gather(exporting, return_exceptions=True)
            may_end.set()

        for export in by_to_thread, by_executor, by_timeout:
            with self.subTest(export.__name__), self.assertLogs("holdfast") as logs:
                asyncio.run(run(export))
                self.assertIn("may go on without the lock", logs.output[0])


class WrapperTest(WithService):
    def test_a_wrapper_keeps_its_state_and_its_view_of_the_function(self):
        cache, misses = {}, 0

        def memoized(function):
            @functools.wraps(function)
            def wrapper(number, *, scale=1):
                nonlocal misses
                wrapper.calls += 1
                self.assertEqual(inspect.signature(function), inspect.signature(double))
                self.assertIs(pickle.loads(pickle.dumps(function)), double)
                if (function, number) not in cache:
                    misses += 1
                    cache[function, number] = function(number) * scale
                return cache[function, number]

            wrapper.calls = 0
            return wrapper

        inner = memoized(double)
        guarded = self.client.lock(self.name)(inner)
        self.assertEqual([guarded(4), guarded(4), inner(4)], [8, 8, 8])
        self.assertEqual((misses, inner.calls), (1, 3))

    def test_a_wrapper_that_needs_the_function_itself_gets_it_and_is_reported(self):
        def once(function):
            @functools.wraps(function)
            def wrapper(number):
                nonlocal function
                first, function = function, abs
                return first(number)

            return wrapper

        def by_identity(function):
            return functools.wraps(function)(lambda _: id(function))

        def through_helper(function):
            def helper(number):
                return function(number)

            return functools.wraps(function)(lambda number: function.__name__ and helper(number))

        for wrap, results in (
            (once, [2, 1]),
            (by_identity, [id(double)] * 2),
            (through_helper, [2, 2]),
        ):
            with self.assertLogs("holdfast") as logs:
                guarded = self.client.lock(self.name)(wrap(double))
            self.assertIn("cannot see through", logs.output[0])
            self.assertEqual([guarded(1), guarded(1)], results)

    def test_a_wrapper_that_takes_the_id_of_something_else_is_seen_through(self):
        def keyed(function):
            return functools.wraps(function)(lambda number: id(number) and function(number))

        with self.assertNoLogs("holdfast"):
            self.assertEqual(self.client.lock(self.name)(keyed(double))(1), 2)

    def test_a_wrapper_may_reuse_the_function_of_an_earlier_call(self):
        lock, saved = self.client.lock(self.name, wait=0), []

        def token():
            return lock.current().token

        @lock
        @functools.wraps(token)
        def compiled():
            saved.append(token)
            return saved[0]()

        self.assertEqual([compiled(), compiled()], [1, 2])

    def test_a_call_from_within_the_function_does_not_share_its_lease(self):
        lock = self.client.lock(self.name, shared=True)

        @lock
        @contextmanager
        def tree(depth):
            with tree(depth - 1) if depth else nullcontext([]) as below:
                yield [lock.current(), *below]

        with tree(1) as leases:
            self.assertEqual(len({it.token for it in leases if it.is_valid()}), 2)

    def test_a_coroutine_that_a_plain_wrapper_returns_runs_under_the_lock(self):
        lock = self.client.lock(self.name, wait=0)

        async def token():
            return lock.current().token

        @lock
        @functools.wraps(token)
        def transactional():
            async def commit():
                return await token(), lock.current().token

            return commit()

        async def on_loop():
            return await transactional()

        self.assertEqual([asyncio.run(it()) for it in (on_loop, transactional)], [(1, 1), (3, 3)])

    def test_two_locks_both_outlast_a_wrapper_that_gives_up(self):
        outer, inner = self.client.lock(self.name), self.client.lock(self.name + "/inner")
        began, may_end = threading.Event(), threading.Event()

        def work():
            began.set()
            may_end.wait(TIMEOUT)
            return outer.current().is_valid(), inner.current().is_valid()

        with ThreadPoolExecutor() as threads:

            @outer
            @inner
            @functools.wraps(work)
            def impatient():
                future = threads.submit(work)
                began.wait(TIMEOUT)
                return lambda: future.result(TIMEOUT)

            result = impatient()
            may_end.set()
            self.assertEqual(result(), (True, True))
        self.assertFalse(self.is_held())

    def test_a_context_manager_holds_the_lock_for_its_block_and_sees_its_outcome(self):
        lock = self.client.lock(self.name, wait=0, keep_for=600)

        @lock
        @contextmanager
        def ledger():
            yield lock.current()

        with self.assertNoLogs("holdfast"):
            with self.assertRaises(KeyError), ledger() as lease:
                self.assertTrue(lease.is_valid())
                raise KeyError
            self.assertFalse(self.is_held())
            with ledger():
                pass
        self.assertTrue(self.is_held())

    def test_tasks_of_one_loop_take_turns_in_a_context_manager(self):
        lock = self.client.lock(self.name)

        @lock
        @asynccontextmanager
        async def ledger():
            yield lock.current()

        async def use():
            async with ledger() as lease:
                await self.client.read_async(self.name)
                return lease.token, lease.is_valid()

        async def run():
            return sorted(await asyncio.gather(use(), use()))

        self.assertEqual(asyncio.run(run()), [(1, True), (2, True)])

    def test_a_function_that_its_wrapper_starts_late_runs_before_the_lock_is_kept(self):
        lock, queue = self.client.lock(self.name, wait=0, keep_for=600), []

        def token():
            return lock.current().token

        with self.assertLogs("holdfast"):
            lock(functools.wraps(token)(lambda: queue.append(token)))()
        self.assertEqual(queue[0](), 2)
        self.assertTrue(self.is_held())


class ReturnedWorkTest(WithService):
    def test_a_future_completes_after_the_release_and_is_kept_only_after_success(self):
        guarded = self.client.lock(self.name, wait=0, keep_for=600)(lambda it: it)
        for complete, is_kept in (
            (Future.cancel, False),
            (lambda it: it.set_exception(KeyError()), False),
            (lambda it: it.set_result(7), True),
        ):
            copy = guarded(future := Future())
            self.assertTrue(self.is_held())
            complete(future)
            self.assertEqual((copy.done(), self.is_held()), (True, is_kept))
        self.assertEqual(copy.result(), 7)

    def test_the_receiver_of_a_future_may_complete_it(self):
        future = Future()
        self.client.lock(self.name)(lambda: future)().set_result(7)
        self.assertEqual((future.result(0), self.is_held()), (7, False))

    def test_the_copy_of_a_future_is_the_same_key(self):
        future = Future()
        copy = self.client.lock(self.name)(lambda: future)()
        self.assertEqual(({future: 1}[copy], {copy: 2}[future]), (1, 2))
        self.assertTrue(copy.set_running_or_notify_cancel() and future.running())
        future.set_result(None)

    def test_a_daemon_thread_does_not_prolong_the_hold_and_is_reported(self):
        may_end = threading.Event()
        self.addCleanup(may_end.set)
        thread = threading.Thread(target=may_end.wait, daemon=True)
        thread.start()
        with self.assertLogs("holdfast"):
            self.client.lock(self.name)(lambda: thread)()
        self.assertFalse(self.is_held())

    def test_the_callers_own_thread_and_task_do_not_prolong_the_hold(self):
        lock = self.client.lock(self.name, wait=0)

        async def run():
            return [lock(it)() for it in [threading.current_thread, asyncio.current_task] * 2]

        asyncio.run(run())
        self.assertFalse(self.is_held())

    def test_a_lock_is_kept_if_the_client_is_closed_before_it_notices_the_end_of_a_thread(self):
        may_end, lease = threading.Event(), Future()
        thread = threading.Thread(target=may_end.wait, args=[TIMEOUT])
        thread.start()
        with self.connect() as client:
            lock = client.lock(self.name, keep_for=600)
            thread.join = lambda: lease.result(TIMEOUT).wait_ended()  # The client notices late.
            lease.set_result(lock(lambda: [lock.current(), thread])()[0])
            may_end.set()
            threading.Thread.join(thread)
        self.assertTrue(self.is_held())

    def test_a_running_future_cannot_be_cancelled_and_reports_a_lost_lease(self):
        future = Future()
        future.set_running_or_notify_cancel()
        copy = self.client.lock(self.name)(lambda: future)()
        self.assertEqual((copy.cancel(), copy.running(), self.is_held()), (False, True, True))
        force_release(self.name)
        future.set_result(7)
        self.assertIsInstance(copy.exception(TIMEOUT), holdfast.LeaseLostError)

    def test_the_lock_outlasts_every_future_and_thread_of_a_collection(self):
        future, may_end = Future(), threading.Event()
        thread = threading.Thread(target=may_end.wait, args=[TIMEOUT])
        thread.start()
        self.client.lock(self.name)(lambda: [future, thread])()
        future.set_result(None)
        self.assertTrue(self.is_held())
        may_end.set()
        eventually(lambda: not self.is_held())

    def test_a_future_that_nobody_can_complete_releases_the_lock(self):
        self.client.lock(self.name)(Future)()
        gc.collect()
        eventually(lambda: not self.is_held())

    def test_a_call_that_would_block_the_loop_of_an_earlier_calls_task_is_refused(self):
        @self.client.lock(self.name)
        def start():
            return asyncio.create_task(asyncio.sleep(0))

        async def run():
            task = start()
            self.assertRaisesRegex(holdfast.DeadlockError, "async def", start)
            await task
            await start()

        asyncio.run(run())


class NameTest(WithService):
    def test_a_function_names_the_lock_of_each_call(self):
        lock = self.client.lock(lambda order, **_: f"{self.name}/{order}", wait=0)

        @lock
        def ship(order, then=None):
            return [lock.current().lock, *(ship(then) if then else [])]

        @lock
        async def bill(order):
            return lock.current().lock

        self.assertEqual(ship(1, then=2), [f"{self.name}/1", f"{self.name}/2"])
        self.assertRaises(holdfast.AcquireTimeoutError, ship, 1, then=1)
        self.assertEqual(asyncio.run(bill(order=3)), f"{self.name}/3")

    def test_a_function_may_name_several_locks_of_a_group(self):
        locks = self.client.locks(self.name, lambda *accounts: (self.name + it for it in accounts))
        transfer = locks(lambda source, target: [it.lock for it in locks.current()])
        self.assertEqual(transfer("a", "a"), [self.name, self.name + "a"])

    def test_a_string_with_a_parameter_in_braces_is_refused(self):
        for field in "{order}", "{order.id}", "{order[0]}", "{order!s}", "{order:05}":
            lock = self.client.lock("orders/" + field)
            job = lock.once_per(holdfast.JobPeriod.every("1h"))
            for decorator in lock, job, self.client.locks("a", field):
                with self.assertRaisesRegex(ValueError, "pass a function instead: lambda order: f"):
                    decorator(lambda order: None)

    def test_other_braces_are_part_of_the_name(self):
        for field in "{orders}", "{order-service}", "{order", "{}":
            lock = self.client.lock(self.name + field)
            self.assertEqual(
                lock(lambda order, lock=lock: lock.current().lock)(1), self.name + field
            )

    def test_a_name_that_cannot_be_computed_is_refused(self):
        lock = self.client.lock(lambda order: order)
        self.assertRaisesRegex(TypeError, "only be a decorator", lock.acquire)
        self.assertRaisesRegex(TypeError, "name must be a str, not int", lock(double), 1)
