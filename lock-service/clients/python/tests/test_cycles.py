"""Generated cycles: the wait whose limit ends first fails then, and no other."""

import asyncio
import math
import random
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, NamedTuple

from scripted_peer import eventually
from test_deadlock import NESTINGS, statements
from test_service import TIMEOUT, WithService

import holdfast

SHORT = 5
LONGER = [9, 60, math.inf]


class End(NamedTuple):
    error: BaseException | None
    waited: float


class CycleTest(WithService):
    def run_cycle(self, seed: int, waits: list[float], **options: Any) -> list[End]:
        """Block n holds lock n and waits for the next. They begin to wait in this order."""
        draw, size = random.Random(seed), len(waits)
        names = [f"{self.name}/{seed}/{it}" for it in range(size)]
        clients = [self.connect(**options) for _ in range(2)]
        all_hold = threading.Barrier(size, timeout=TIMEOUT)
        ways = [(draw.choice(NESTINGS), draw.choice(clients)) for _ in waits]

        def block(at: int) -> End:
            (nesting, client), began = ways[at], []

            def in_turn() -> None:
                all_hold.wait()
                eventually(lambda: not at or client.read(names[at]).waiting)
                began.append(time.monotonic())

            inner = client.lock(names[(at + 1) % size], wait=waits[at])
            try:
                nesting(client.lock(names[at]), in_turn, inner)
            except holdfast.HoldfastError as error:
                return End(error, time.monotonic() - began[0])
            return End(None, 0)

        threads = ThreadPoolExecutor(size)
        self.addCleanup(threads.shutdown, wait=False)
        return list(threads.map(block, range(size), timeout=TIMEOUT))

    def check(self, seed: int) -> None:
        draw = random.Random(seed)
        detection = [True, False, "at-once"][seed % 3]
        waits = [draw.choice(LONGER) for _ in range(draw.randint(1, 4))]
        if detection is False or draw.random() < 0.8:
            waits[draw.randrange(len(waits))] = SHORT
        else:
            waits = [math.inf] * len(waits)
        ends = self.run_cycle(seed, waits, detect_deadlocks=detection)

        at_once = detection == "at-once" or SHORT not in waits
        loser = len(waits) - 1 if at_once else waits.index(SHORT)
        case = f"seed {seed}, {detection}, {waits}: {ends}"
        self.assertEqual([at for at, it in enumerate(ends) if it.error], [loser], case)
        error, waited = ends[loser]
        self.assertEqual(waited >= SHORT * 0.99, not at_once, case)
        self.assertEqual(isinstance(error, holdfast.DeadlockError), bool(detection), case)
        is_timeout = isinstance(error, holdfast.AcquireTimeoutError)
        self.assertEqual(is_timeout, waits[loser] < math.inf, case)
        self.assertEqual(error.code, "deadlock" if detection else "busy", case)

    def test_generated_cycles(self) -> None:
        # With more at once, their polling delays each request by seconds on a busy machine.
        with self.assertLogs("holdfast"), ThreadPoolExecutor(9) as threads:
            list(threads.map(self.check, range(36)))

    def test_a_cycle_that_becomes_endless_is_reported(self) -> None:
        other, a, b = self.connect(), self.name, self.name + "/b"
        threads = ThreadPoolExecutor()
        self.addCleanup(threads.shutdown, wait=False)
        closing: list[Future[None]] = []

        def insist() -> None:
            with other.lock(b):
                with self.assertRaises(holdfast.DeadlockError), other.lock(a, wait=2):
                    pass
                with other.lock(a):
                    pass

        def begin() -> None:
            closing.append(threads.submit(insist))
            self.await_waiting(1)

        first = threads.submit(statements, self.client.lock(a), begin, self.client.lock(b))
        self.assertIsInstance(first.exception(TIMEOUT), holdfast.DeadlockError)
        closing[0].result(TIMEOUT)

    def test_a_nested_timeout_without_a_cycle_is_no_deadlock(self) -> None:
        busy = self.client.lock(self.name, wait=0.1)
        with self.connect().lock(self.name), self.assertRaises(holdfast.RefusedError) as raised:
            statements(self.client.lock(self.name + "/outer"), lambda: None, busy)
        self.assertIs(type(raised.exception), holdfast.AcquireTimeoutError)

    def test_the_handler_of_wait_for_catches_a_deadlock(self) -> None:
        async def nested() -> None:
            async with self.client.lock(self.name), self.client.lock(self.name):
                pass

        with self.assertRaises(asyncio.TimeoutError) as raised:
            asyncio.run(asyncio.wait_for(nested(), TIMEOUT))
        self.assertRegex(str(raised.exception), "^deadlock: ")

    def test_no_other_deadlock_reaches_a_handler_of_timeouts(self) -> None:
        async def nested(client: holdfast.Client, wait: float | None) -> None:
            async with client.lock(self.name), client.lock(self.name, wait=wait):
                pass

        at_once, lock = self.connect(detect_deadlocks="at-once"), self.client.lock(self.name)
        for program in (
            lambda: statements(lock, lambda: None, lock),
            lambda: asyncio.run(nested(self.client, 0.2)),
            lambda: asyncio.run(nested(at_once, None)),
        ):
            with self.assertRaises(holdfast.DeadlockError) as raised:
                program()
            self.assertNotIsInstance(raised.exception, asyncio.TimeoutError)

    def test_at_once_leaves_the_other_wait_a_plain_timeout(self) -> None:
        client, a, b = self.connect(detect_deadlocks="at-once"), self.name, self.name + "/b"
        with ThreadPoolExecutor() as threads, client.lock(a):
            first = threads.submit(
                statements, client.lock(b), lambda: None, client.lock(a, wait=SHORT)
            )
            self.await_waiting(1)
            with self.assertRaises(holdfast.DeadlockError), client.lock(b):
                pass
            self.assertIs(type(first.exception(TIMEOUT)), holdfast.AcquireTimeoutError)

    def test_without_detection_a_cycle_is_a_plain_timeout(self) -> None:
        clients = {"busy": self.connect(detect_deadlocks=False), "deadlock": self.connect()}
        for code, client in clients.items():
            with self.assertRaises(holdfast.AcquireTimeoutError) as raised:
                statements(client.lock(self.name), lambda: None, client.lock(self.name, wait=0.2))
            self.assertEqual(raised.exception.code, code)

    def test_an_unknown_value_is_refused(self) -> None:
        self.assertRaisesRegex(ValueError, "at-once", self.connect, detect_deadlocks="off")
