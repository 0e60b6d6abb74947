"""The threads that a client wakes pass that on."""

import threading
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

    def test_a_caller_that_comes_late_does_not_run_the_listeners_of_the_core(self) -> None:
        outcome: _threads.Outcome[None] = _threads.Outcome()
        ran_in = []
        with ThreadPoolExecutor(1) as caller:
            outcome.subscribe(lambda: caller.submit(_threads.wait, outcome).result(TIMEOUT))
            outcome.subscribe(lambda: ran_in.append(threading.current_thread()))
            outcome.set(None)
        self.assertEqual(ran_in, [threading.current_thread()])
