"""A session never has more requests unanswered than the service remembers."""

import asyncio
import time
from concurrent.futures import Future

from scripted_peer import TIMEOUT
from test_protocol import ScriptedTest

REMEMBERED = 1024


class WindowTest(ScriptedTest):
    def ask(self, name: str) -> "Future[object]":
        """Acquires are numbered in the order of these calls."""
        lock = self.client.lock(name)
        engine = lock._engine()

        async def acquire() -> object:
            return await engine.loop.spawn(engine.acquire(lock._terms))

        return asyncio.run_coroutine_threadsafe(acquire(), engine.loop)

    def test_an_unanswered_release_holds_the_window_but_a_wait_does_not(self) -> None:
        lease, waits = self.lease(), []
        for number in range(REMEMBERED):
            waits.append(self.ask("busy"))
            self.peer.answer(self.peer.expect("acquire"), result="queued")
            if number == 0:
                releasing = self.threads.submit(lease.release)
                release = self.peer.expect("release")
        unsent, held = self.ask("unsent"), self.ask("b")
        waits[0].cancel()
        self.peer.expect("cancelWait")
        unsent.cancel()
        waits[1].cancel()
        self.peer.expect("cancelWait")
        self.peer.answer(release)
        releasing.result(TIMEOUT)
        self.assertEqual(self.grant(2)["lock"], "b")
        held.result(TIMEOUT)

    def test_a_new_request_does_not_pass_one_that_has_just_got_its_turn(self) -> None:
        session = self.lease()._holds[0].session

        async def ask(name: str) -> None:
            with session.numbered_call("acquire", lock=name) as call:
                await session.call(call, time.monotonic() + TIMEOUT)

        async def race() -> None:
            window = [session.open_number() for _ in range(REMEMBERED)]
            earlier = asyncio.create_task(ask("earlier"))
            await asyncio.sleep(0)
            for number in window:
                session.close_number(number)
            await ask("later")
            await earlier

        racing = asyncio.run_coroutine_threadsafe(race(), session.link.loop)
        requests = [self.peer.expect("acquire") for _ in range(2)]
        for request in requests:
            self.peer.answer(request)
        racing.result(TIMEOUT)
        self.assertEqual([it["lock"] for it in requests], ["earlier", "later"])
