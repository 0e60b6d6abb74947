"""A lock that stays taken after its work, against a real peer."""

import asyncio
import sys
from contextlib import suppress

from scripted_peer import eventually
from test_service import WithService


def in_block(lock, work):
    with lock:
        work()


def in_lease(lock, work):
    with lock.acquire():
        work()


def in_async_block(lock, work):
    async def run():
        async with lock:
            work()

    asyncio.run(run())


def decorated(lock, work):
    lock(work)()


def decorated_async(lock, work):
    @lock
    async def run():
        work()

    asyncio.run(run())


def cancelled():
    raise asyncio.CancelledError


class KeepTest(WithService):
    def test_a_lock_is_kept_only_after_success_unless_asked_otherwise(self):
        outcomes = [
            ("returns", lambda: None, True),
            ("exits with 0", lambda: sys.exit(0), True),
            ("exits with 1", lambda: sys.exit(1), False),
            ("raises", lambda: 1 / 0, False),
            ("is cancelled", cancelled, False),
        ]
        for way in in_block, in_lease, in_async_block, decorated, decorated_async:
            for outcome, work, succeeds in outcomes:
                for always in False, True:
                    name = f"{self.name}/{way.__name__}/{outcome}/{always}"
                    with suppress(SystemExit, ZeroDivisionError, asyncio.CancelledError):
                        way(self.client.lock(name, keep_for=600, keep_after_failure=always), work)
                    self.assertEqual(self.is_held(name), succeeds or always, name)

    def test_a_generator_that_is_left_early_has_not_failed(self):
        def rows():
            with self.client.lock(self.name, keep_for=600):
                yield from range(3)

        next(rows())
        self.assertTrue(self.is_held(self.name))

    def test_every_lock_of_a_group_is_kept_beyond_its_session(self):
        names = self.name, self.name + "/other"
        with self.connect() as client, client.locks(*names, keep_for=600):
            pass
        self.assertEqual([self.is_held(it) for it in names], [True, True])

    def test_a_kept_lock_becomes_free(self):
        in_block(self.client.semaphore(self.name, 1, keep_for=0.05), lambda: None)
        eventually(lambda: not self.is_held(self.name))

    def test_a_release_may_choose_the_time(self):
        lock = self.client.lock(self.name, keep_for=600)
        lock.acquire().release(keep_for=0)
        self.assertFalse(self.is_held(self.name))
        lock.acquire().release()
        self.assertTrue(self.is_held(self.name))

    def test_a_time_out_of_range_is_refused_and_releases_nothing(self):
        self.assertRaisesRegex(ValueError, "keep_for", self.client.lock, "a", keep_for=86_401)
        with self.client.lock(self.name) as lease:
            self.assertRaisesRegex(ValueError, "keep_for", lease.release, keep_for=-1)
            self.assertTrue(lease.is_valid())
