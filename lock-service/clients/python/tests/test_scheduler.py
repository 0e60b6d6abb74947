"""The scheduler of the core, without a driver."""

import time
import unittest

from holdfast._scheduler import ACTIONS_PER_TURN_MAX, Cancelled, Scheduler, first
from holdfast._threads import Outcome


class SchedulerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.scheduler = Scheduler()
        self.addCleanup(self.scheduler.cancel_tasks)

    def test_waits_that_have_ended_use_no_memory_behind_an_earlier_timer(self) -> None:
        never: Outcome[None] = Outcome()
        self.scheduler.call_at(time.monotonic() + 3600, self.fail)

        async def ask() -> None:
            while True:
                answer: Outcome[None] = Outcome()
                self.scheduler.ready.append(lambda it=answer: it.set(None))
                await first(answer, never, until=time.monotonic() + 7200)

        self.scheduler.spawn(ask())
        for _ in range(40):
            self.scheduler.run_due()
            self.scheduler.next_due()
        self.assertLess(len(self.scheduler._moments), ACTIONS_PER_TURN_MAX)
        self.assertLessEqual(len(never._listeners), 1)

    def test_a_cancellation_wins_over_an_outcome_that_the_task_has_not_seen(self) -> None:
        answer: Outcome[None] = Outcome()

        async def ask() -> None:
            await first(answer)

        task = self.scheduler.spawn(ask())
        self.scheduler.run_due()
        answer.set(None)
        task.cancel()
        self.scheduler.run_due()
        self.assertRaises(Cancelled, task.result)

    def test_a_task_that_its_own_step_has_cancelled_does_not_go_on_waiting(self) -> None:
        async def work() -> None:
            task.cancel()
            await first()

        task = self.scheduler.spawn(work())
        self.scheduler.run_due()
        self.assertRaises(Cancelled, task.result)

    def test_a_timer_that_is_due_can_still_be_cancelled(self) -> None:
        fired = []
        late = self.scheduler.call_at(2, lambda: fired.append("late"))
        self.scheduler.call_at(
            1, lambda: (fired.append("early"), self.scheduler.cancel_timer(late))
        )
        self.scheduler.run_due()
        self.assertEqual(fired, ["early"])
