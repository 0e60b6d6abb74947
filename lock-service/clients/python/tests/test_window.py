"""Requests that the window has delayed are sent in their order."""

import asyncio
import time

from scripted_peer import TIMEOUT
from test_protocol import ScriptedTest

REMEMBERED = 1024


class WindowTest(ScriptedTest):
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
