"""The threads that a client wakes pass that on."""

import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from scripted_peer import TIMEOUT, eventually

from holdfast import _threads


class WakeupTest(unittest.TestCase):
    def test_a_thread_that_has_stopped_waiting_holds_up_no_other(self) -> None:
        outcome: _threads.Outcome[None] = _threads.Outcome()
        gone = _threads._SleepingThread()
        outcome.subscribe(gone.wake)
        gone.leave()

        def end_the_waits() -> None:
            _threads.become_client_thread()
            outcome.set(None)
            _threads.wake_callers()

        with (
            mock.patch.object(_threads, "WAIT_SLICE_SECONDS", 2 * TIMEOUT),
            ThreadPoolExecutor(9) as threads,
        ):
            waits = [threads.submit(_threads.wait, outcome) for _ in range(8)]
            eventually(lambda: len(outcome._listeners) == 9)
            threads.submit(end_the_waits).result(TIMEOUT)
            for waiting in waits:
                waiting.result(TIMEOUT)
