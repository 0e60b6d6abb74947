"""How long a lock lasts when its function returns running work of any kind."""

import asyncio
import itertools
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from scripted_peer import eventually
from test_service import TIMEOUT, WithService

import holdfast

Work = Callable[[], object]
AsyncWork = Callable[[], Awaitable[object]]


def thread(work: Work, _: AsyncWork) -> object:
    started = threading.Thread(target=work)
    started.start()
    return started


def future(work: Work, _: AsyncWork) -> object:
    executor = ThreadPoolExecutor(1)
    submitted = executor.submit(work)
    executor.shutdown(wait=False)
    return submitted


def in_executor(work: Work, _: AsyncWork) -> object:
    return asyncio.get_running_loop().run_in_executor(None, work)


def task(_: Work, work: AsyncWork) -> object:
    return asyncio.ensure_future(work())


def gathered(_: Work, work: AsyncWork) -> object:
    return asyncio.gather(work())


KINDS = [thread, future, in_executor, task, gathered]


class LifetimeTest(WithService):
    async def is_held_after_return(self, lock: holdfast.Lock, kind: Any) -> bool:
        may_end = threading.Event()

        @lock
        async def start() -> object:
            return kind(may_end.wait, lambda: asyncio.to_thread(may_end.wait))

        try:
            work = await start()
            return self.is_held()
        finally:
            may_end.set()
            await asyncio.to_thread(eventually, lambda: work and not self.is_held())

    def test_the_nearest_choice_wins_and_only_a_guess_is_logged(self) -> None:
        kinds = itertools.cycle(KINDS)
        for choices in itertools.product([None, False, True], repeat=2):
            of_lock, of_client = choices
            client = self.connect(release_on_return=of_client)
            lock = client.lock(self.name, release_on_return=of_lock)
            chosen = next((it for it in choices if it is not None), None)
            logs = self.assertLogs if chosen is None else self.assertNoLogs
            with self.subTest(choices), logs("holdfast"):
                is_held = asyncio.run(self.is_held_after_return(lock, next(kinds)))
                self.assertEqual(is_held, not chosen)

    def test_the_guess_is_logged_once_and_not_for_work_that_has_ended(self) -> None:
        guarded, done = self.client.lock(self.name)(lambda it: it), Future()
        done.set_result(None)
        with self.assertNoLogs("holdfast"):
            guarded(done)
        with self.assertLogs("holdfast") as logs:
            for _ in range(2):
                guarded(pending := Future())
                pending.set_result(None)
        self.assertEqual(["release_on_return" in it for it in logs.output], [True])

    async def asks_again(self, kind: Any, asks_early: bool, client: holdfast.Client) -> int:
        """The token that the returned work gets."""
        lock, has_returned, tokens = client.lock(self.name), threading.Event(), []

        def work() -> None:
            if not asks_early:
                has_returned.wait(TIMEOUT)
            with lock as lease:
                tokens.append(lease.token)

        async def async_work() -> None:
            async with lock as lease:
                tokens.append(lease.token)

        outer = self.client.lock(self.name)

        @outer
        async def start() -> object:
            started = kind(work, async_work)
            if asks_early:
                await asyncio.to_thread(self.await_waiting, 1)
            return [outer.current().token, started]

        first, *_ = await start()
        has_returned.set()
        await asyncio.to_thread(eventually, lambda: tokens and not self.is_held())
        return tokens[0] - first

    def test_returned_work_does_not_wait_for_itself(self) -> None:
        for case in itertools.product(KINDS, [True, False], [self.client, self.connect()]):
            with self.subTest(case), self.assertLogs("holdfast"):
                self.assertEqual(asyncio.run(self.asks_again(*case)), 1)

    def test_other_requests_do_not_end_the_hold(self) -> None:
        shared = self.client.lock(self.name, shared=True, release_on_return=False)
        has_returned = threading.Event()

        def work() -> int:
            has_returned.wait(TIMEOUT)
            with shared, self.client.lock(self.name + "/other"):
                pass
            self.assertRaises(
                holdfast.AcquireTimeoutError, self.client.lock(self.name, wait=0).acquire
            )
            with ThreadPoolExecutor() as strangers:
                waiting = strangers.submit(self.client.lock(self.name, wait=0.1).acquire)
                self.assertIsInstance(waiting.exception(), holdfast.AcquireTimeoutError)
            return len(self.client.read(self.name).holders)

        with ThreadPoolExecutor() as threads:
            holders = shared(lambda: threads.submit(work))()
            has_returned.set()
            self.assertEqual(holders.result(TIMEOUT), 1)

    def test_a_leader_may_resign_when_its_work_returns(self) -> None:
        pending: Future[None] = Future()
        self.client.leader_loop(self.name, "", release_on_return=True).run(lambda _: pending)
        self.assertFalse(self.is_held())
