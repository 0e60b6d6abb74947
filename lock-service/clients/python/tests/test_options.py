"""Programs with each choice of detect_deadlocks, release_on_return and raise_after_loss."""

import asyncio
import threading
import urllib.parse
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

from scripted_peer import eventually
from test_service import ENDPOINTS, TIMEOUT, WithService

import holdfast

Transfer = Callable[[holdfast.Client, str, str, Callable[[], object]], object]


def backing_off(wait: float | None, handles: Callable[[Any], bool]) -> Transfer:
    def transfer(client: holdfast.Client, a: str, b: str, pause: Callable[[], object]) -> None:
        try:
            with client.lock(a):
                pause()
                with client.lock(b, wait=wait):
                    pass
        except holdfast.HoldfastError as error:
            if not handles(error):
                raise

    return transfer


def on(kind: type[Exception], wait: float | None) -> Transfer:
    return backing_off(wait, lambda error: isinstance(error, kind))


def without_handler(wait: float | None) -> Transfer:
    return backing_off(wait, lambda _: False)


def under_wait_for(client: holdfast.Client, a: str, b: str, pause: Callable[[], object]) -> None:
    async def nested() -> None:
        async with client.lock(a):
            await asyncio.to_thread(pause)
            async with client.lock(b):
                pass

    with suppress(asyncio.TimeoutError):
        asyncio.run(asyncio.wait_for(nested(), 5))


class Restart(Exception):
    pass


class OptionsTest(WithService):
    def cross(self, first: Transfer, closing: Transfer, **options: Any) -> None:
        """Neither of two transfers in opposite orders may raise."""
        a, b = self.name, self.name + "/b"
        both_hold = threading.Barrier(2, timeout=TIMEOUT)
        threads = ThreadPoolExecutor()
        self.addCleanup(threads.shutdown, wait=False)

        def after_the_first() -> None:
            both_hold.wait()
            eventually(lambda: self.client.read(b).waiting)

        runs = [
            threads.submit(first, self.connect(**options), a, b, both_hold.wait),
            threads.submit(closing, self.connect(**options), b, a, after_the_first),
        ]
        for run in runs:
            run.result(TIMEOUT)

    def test_the_shorter_wait_backs_off(self) -> None:
        self.cross(on(holdfast.AcquireTimeoutError, 4), without_handler(7))

    def test_both_back_off_after_wait_for(self) -> None:
        self.cross(under_wait_for, under_wait_for)

    def test_one_backs_off_after_wait_for(self) -> None:
        self.cross(under_wait_for, without_handler(None), detect_deadlocks=False)

    def test_both_test_the_code(self) -> None:
        self.cross(
            *[backing_off(2, lambda error: error.code == "busy")] * 2, detect_deadlocks=False
        )

    def test_both_catch_only_the_deadlock(self) -> None:
        for wait in None, 3:
            self.cross(*[on(holdfast.DeadlockError, wait)] * 2)

    def test_only_the_closing_block_has_a_handler(self) -> None:
        self.cross(
            without_handler(600), on(holdfast.DeadlockError, 600), detect_deadlocks="at-once"
        )

    def test_the_lock_guards_only_the_start_of_a_worker(self) -> None:
        may_end = threading.Event()
        self.addCleanup(may_end.set)

        @self.connect(release_on_return=True).lock(self.name, wait=0)
        def start() -> threading.Thread:
            worker = threading.Thread(target=may_end.wait)
            worker.start()
            return worker

        self.assertTrue(start().is_alive() and start().is_alive())

    def lead_twice(self, in_asyncio: bool, **options: Any) -> None:
        """The work of the first term raises after a loss."""
        loop, terms = self.client.leader_loop(self.name, "host-1", **options), []

        def work(lease: holdfast.Lease) -> None:
            terms.append(lease.token)
            if len(terms) > 1:
                return
            self.force_release()
            lease.wait_ended(TIMEOUT)
            raise Restart

        async def async_work(lease: holdfast.Lease) -> None:
            work(lease)

        asyncio.run(loop.run_async(async_work)) if in_asyncio else loop.run(work)
        self.assertEqual(len(terms), 2)

    def force_release(self) -> None:
        name = urllib.parse.quote(self.name)
        request = urllib.request.Request(
            f"http://{ENDPOINTS.split(',')[0]}/v1/locks/{name}/force-release",
            b'{"now":true}',
            {"content-type": "application/json"},
        )
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).close()

    def test_a_deposed_leader_raises_to_be_restarted(self) -> None:
        for in_asyncio in False, True:
            self.assertRaises(Restart, self.lead_twice, in_asyncio, raise_after_loss=True)

    def test_a_deposed_leader_leads_again(self) -> None:
        for in_asyncio in False, True:
            with self.assertLogs("holdfast"):
                self.lead_twice(in_asyncio)
