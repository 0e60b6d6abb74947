"""Requests that the window has delayed are sent in their order."""

import time

from scripted_peer import TIMEOUT
from test_protocol import ScriptedTest

from holdfast._loop import Job
from holdfast._scheduler import first, sleep

REMEMBERED = 1024


class WindowTest(ScriptedTest):
    def test_a_new_request_does_not_pass_one_that_has_just_got_its_turn(self) -> None:
        session = self.lease()._holds[0].session

        async def ask(name: str) -> None:
            with session.numbered_call("acquire", {"lock": name}) as call:
                await session.call(call, time.monotonic() + TIMEOUT)

        async def race() -> None:
            window = [session.open_number() for _ in range(REMEMBERED)]
            earlier = session.link.loop.spawn(ask("earlier"))
            await sleep(0)
            for number in window:
                session.close_number(number)
            await ask("later")
            await first(earlier)
            earlier.result()

        racing = self.threads.submit(Job(session.link.loop, race).run)
        requests = [self.peer.expect("acquire") for _ in range(2)]
        for request in requests:
            self.peer.answer(request)
        racing.result(TIMEOUT)
        self.assertEqual([it["lock"] for it in requests], ["earlier", "later"])
