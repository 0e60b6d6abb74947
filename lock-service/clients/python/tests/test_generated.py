"""Seeded stacks of wrappers around guarded work, called through two clients at once.

HOLDFAST_SEEDS=first:end chooses other seeds. Timing varies a case, but no check depends on it.
"""

import asyncio
import concurrent.futures
import contextlib
import functools
import logging
import os
import random
import time
from concurrent.futures import ThreadPoolExecutor

from scripted_peer import eventually
from test_service import TIMEOUT, WithService

import holdfast

SEEDS = range(*map(int, os.environ.get("HOLDFAST_SEEDS", "0:240").split(":")))
SOON = 0.01
"""After so many seconds a wrapper gives up. The work lasts longer."""
WORK_SECONDS = 0.06


class WorkError(Exception):
    pass


VISIBLE = (
    WorkError,
    asyncio.CancelledError,
    asyncio.TimeoutError,
    concurrent.futures.CancelledError,
    concurrent.futures.TimeoutError,
    holdfast.AcquireTimeoutError,
)


def is_expected(error):
    return isinstance(error, VISIBLE) or "is not run" in str(error)


# The wrappers abandon failing futures, which asyncio logs when they are collected.
logging.getLogger("asyncio").addFilter(lambda it: not (it.exc_info and is_expected(it.exc_info[1])))

# The shape of a function says how its caller gets the result: "plain" returns it, "async" and
# "awaitable" (a plain function that needs a running loop) are awaited, and so on.
WRAPPERS = []
ADAPTERS = {}
"""For each shape, a wrapper that waits for its result."""


def wrapper(takes, gives, adapts=False):
    """Registers `action(case, function, argument)` as a decorator in the usual style."""

    def register(action):
        def decorate(case, function):
            def plain(argument):
                return action(case, function, argument)

            async def asynchronous(argument):
                return await action(case, function, argument)

            return functools.wraps(function)(asynchronous if gives == "async" else plain)

        for shape in takes.split():
            WRAPPERS.append((action.__name__, shape, gives, decorate))
            if adapts:
                ADAPTERS[shape] = WRAPPERS[-1]

    return register


@wrapper("plain", "plain")
def retry(case, function, argument):
    with contextlib.suppress(WorkError, concurrent.futures.TimeoutError):
        return function(argument)
    return function(argument)


@wrapper("plain", "plain")
def thread_timeout(case, function, argument):
    return case.submit(function, argument).result(SOON)


@wrapper("plain", "plain")
def background(case, function, argument):
    case.submit(case.record, function, argument)


@wrapper("plain", "future")
def pooled(case, function, argument):
    return case.submit(function, argument)


@wrapper("plain", "future")
def queued(case, function, argument):
    return case.submit(lambda: time.sleep(2 * SOON) or function(argument))


@wrapper("future", "plain", adapts=True)
def result(case, function, argument):
    return function(argument).result(TIMEOUT)


@wrapper("future", "plain")
def future_timeout(case, function, argument):
    future = function(argument)
    try:
        return future.result(SOON)
    finally:
        future.cancel()


@wrapper("future", "awaitable")
def wrap_future(case, function, argument):
    return asyncio.wrap_future(function(argument))


@wrapper("plain", "awaitable")
def in_executor(case, function, argument):
    return asyncio.get_running_loop().run_in_executor(None, function, argument)


@wrapper("plain", "async")
async def to_thread(case, function, argument):
    return await asyncio.to_thread(function, argument)


@wrapper("async", "awaitable")
def as_task(case, function, argument):
    return asyncio.ensure_future(function(argument))


@wrapper("async", "awaitable")
def passing_on(case, function, argument):
    return function(argument)


@wrapper("awaitable", "async", adapts=True)
async def awaiting(case, function, argument):
    return await function(argument)


@wrapper("async awaitable", "async")
async def wait_for(case, function, argument):
    return await asyncio.wait_for(function(argument), SOON)


@wrapper("async awaitable", "async")
async def shielded_timeout(case, function, argument):
    return await asyncio.wait_for(asyncio.shield(function(argument)), SOON)


@wrapper("async awaitable", "async")
async def cancelled_twice(case, function, argument):
    task = asyncio.ensure_future(function(argument))
    for _ in range(2):
        await asyncio.sleep(SOON)
        task.cancel()
    return await task


@wrapper("async", "plain", adapts=True)
def run_loop(case, function, argument):
    return run_to_the_end(function(argument))


@wrapper("generator", "plain", adapts=True)
def listing(case, function, argument):
    return list(function(argument))


@wrapper("manager", "plain", adapts=True)
def entering(case, function, argument):
    with function(argument):
        pass


@wrapper("async-manager", "async", adapts=True)
async def entering_async(case, function, argument):
    async with function(argument):
        pass


def run_to_the_end(*calls):
    async def run():
        try:
            return await asyncio.gather(*calls)
        finally:
            while others := asyncio.all_tasks() - {asyncio.current_task()}:
                await asyncio.gather(*others, return_exceptions=True)

    return asyncio.run(run())


def bodies(case, is_guarded):
    """The application's own functions, by name, with their shapes."""

    def plain(call):
        with case.running(call, is_guarded(call)):
            time.sleep(WORK_SECONDS)

    async def asynchronous(call):
        with case.running(call, is_guarded(call)):
            try:
                await asyncio.sleep(WORK_SECONDS)
            finally:
                await asyncio.sleep(WORK_SECONDS / 2)  # It cleans up after a cancellation.

    def generator(call):
        with case.running(call, is_guarded(call)):
            yield
            time.sleep(WORK_SECONDS)

    async def async_generator(call):
        with case.running(call, is_guarded(call)):
            yield
            await asyncio.sleep(WORK_SECONDS)

    def later(call):
        with case.running(call, True):
            time.sleep(WORK_SECONDS)

    async def later_async(call):
        await asyncio.to_thread(lambda: None)
        with case.running(call, True):
            await asyncio.sleep(WORK_SECONDS)

    def returns_executor_future(call):
        return asyncio.get_running_loop().run_in_executor(None, later, call)

    return {
        "plain": ("plain", plain),
        "async": ("async", asynchronous),
        "generator": ("generator", generator),
        "contextmanager": ("manager", contextlib.contextmanager(generator)),
        "asynccontextmanager": ("async-manager", contextlib.asynccontextmanager(async_generator)),
        "returns a future": ("future", lambda call: case.submit(later, call)),
        "returns a task": ("awaitable", lambda call: asyncio.create_task(later_async(call))),
        "returns an executor's future": ("awaitable", returns_executor_future),
    }


class Case:
    def __init__(self, seed, name):
        self.name = f"{name}/{seed}"
        self._random = draw = random.Random(seed)
        self._pool = ThreadPoolExecutor(64)
        self._futures = []
        self._running = []
        self.ran, self.errors, self.faults = set(), {}, []
        self.is_leader = draw.random() < 0.2
        self.fails = draw.random() < 0.3
        self.wait = draw.choice([0, TIMEOUT])
        shapes = {name: shape for name, (shape, _) in bodies(self, None).items()}
        self.body = draw.choice([*shapes, "plain", "plain", "async", "async"])
        self._shape = shapes[self.body]
        self.below = self._draw(draw.randint(0, 3))
        # A bare generator is refused, and so is a result that a leader loop cannot wait for.
        allowed = ("plain", "future", "async", "awaitable") if self.is_leader else ()
        while self._shape == "generator" or (allowed and self._shape not in allowed):
            self.below.append(self._apply(ADAPTERS[self._shape]))
        self.guarded_shape = self._shape
        self.above = [] if self.is_leader else self._draw(draw.randint(0, 2))
        while self._shape not in ("plain", "async"):
            self.above.append(self._apply(ADAPTERS[self._shape]))

    def __str__(self):
        guard = "LEADER LOOP" if self.is_leader else f"LOCK(wait={self.wait})"
        above, below = ([it[0] for it in reversed(stack)] for stack in (self.above, self.below))
        return " > ".join([*above, guard, *below, self.body]) + " that fails" * self.fails

    def _draw(self, count):
        return [
            self._apply(self._random.choice([it for it in WRAPPERS if it[1] == self._shape]))
            for _ in range(count)
        ]

    def _apply(self, entry):
        self._shape = entry[2]
        return entry

    def _wrap(self, function, stack):
        return functools.reduce(lambda inner, entry: entry[3](self, inner), stack, function)

    def submit(self, *call):
        self._futures.append(future := self._pool.submit(*call))
        return future

    @contextlib.contextmanager
    def running(self, call, is_guarded):
        """A wrapper's retry may run beside its first attempt: both belong to one call."""
        self._running.append(call)
        self.ran.add(call)
        if set(self._running) - {call}:
            self.faults.append("two bodies overlap")
        if not is_guarded:
            self.faults.append("a body has no valid lease")
        try:
            yield
        finally:
            self._running.remove(call)
        if self.fails:
            raise WorkError

    def record(self, function, call):
        try:
            function(call)
        except BaseException as error:
            self.errors[call] = error

    async def record_async(self, function, call):
        try:
            await function(call)
        except BaseException as error:
            self.errors[call] = error

    def call_decorated(self, client, calls):
        lock = client.lock(self.name, wait=self.wait)

        def has_lease(call):
            with contextlib.suppress(RuntimeError):
                return lock.current().is_valid()

        body = bodies(self, has_lease)[self.body][1]
        function = self._wrap(lock(self._wrap(body, self.below)), self.above)
        if self._shape == "async":
            run_to_the_end(*(self.record_async(function, call) for call in calls))
        else:
            for call in calls:
                self.record(function, call)

    def lead(self, client, calls):
        work = self._wrap(bodies(self, lambda lease: True)[self.body][1], self.below)
        loop = client.leader_loop(self.name, "")

        async def stopped_and_cancelled():
            leading = asyncio.create_task(loop.run_async(work))
            for step in loop.stop, leading.cancel, leading.cancel:
                await asyncio.sleep(2 * SOON)
                step()
            await leading

        if self.guarded_shape in ("async", "awaitable"):
            self.record(lambda _: run_to_the_end(stopped_and_cancelled()), calls[0])
        else:
            self.record(lambda _: loop.run(work), calls[0])

    def run(self, clients):
        calls = ["a1", "a2"], ["b1"]
        caller = self.lead if self.is_leader else self.call_decorated
        callers = [self.submit(caller, *it) for it in zip(clients, calls, strict=True)]
        try:
            eventually(lambda: all(it.done() for it in self._futures[:]) and not self._running)
            eventually(lambda: not clients[0].read(self.name).holders)
        except AssertionError:
            calls_ended = [it.done() for it in self._futures]
            return [f"a call hangs, or a hold remains: {calls_ended=}, {self.errors=}"]
        self.faults += [repr(it.exception()) for it in callers if it.done() and it.exception()]
        self.faults += [repr(it) for it in self.errors.values() if not is_expected(it)]
        if not self.is_leader and {*calls[0], *calls[1]} - self.ran - self.errors.keys():
            self.faults.append("a call reports success, but has not run")
        self._pool.shutdown()
        return sorted(set(self.faults))


class GeneratedTest(WithService):
    def test_bodies_never_overlap_no_skip_is_silent_and_no_hold_remains(self):
        clients = self.client, self.connect()
        cases = {seed: Case(seed, self.name) for seed in SEEDS}
        with ThreadPoolExecutor(8) as threads:
            faults = list(threads.map(lambda case: case.run(clients), cases.values()))
        failures = [
            f"seed {seed}: {case}: {'; '.join(found)}"
            for (seed, case), found in zip(cases.items(), faults, strict=True)
            if found
        ]
        self.assertEqual(len(failures), 0, "\n" + "\n".join(failures))
        self.assertGreater(sum(bool(it.ran) for it in cases.values()), len(cases) / 2)
