"""The client meets each limit of a real peer, and its error names that limit.

The peer in HOLDFAST_ENDPOINTS must have the settings of limits.properties, and no other client.
"""

import asyncio
import itertools
import json
import os
import unittest
from collections.abc import Awaitable, Callable
from http.client import HTTPConnection

import holdfast

ADDRESS = os.environ["HOLDFAST_ENDPOINTS"]


class LimitsTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.client = self.connect()
        self.results: list[object] = []

    def connect(self, ttl: float = 60, timeout: float = 30) -> holdfast.Client:
        client = holdfast.Client(ADDRESS, ttl=ttl, timeout=timeout)
        self.addCleanup(client.close)
        return client

    def meets(self, limit: str, step: Callable[[str], object]) -> None:
        with self.assertRaisesRegex(holdfast.RefusedError, limit):
            for number in range(1000):
                self.results.append(step(str(number)))

    async def meets_together(self, limit: str, calls: list[Awaitable[object]]) -> None:
        tasks = [*map(asyncio.ensure_future, calls)]
        with self.assertRaisesRegex(holdfast.RefusedError, limit):
            await asyncio.wait_for(asyncio.gather(*tasks), 30)

    def post(self, path: str, **body: object) -> None:
        connection = HTTPConnection(ADDRESS)
        self.addCleanup(connection.close)
        connection.request("POST", path, json.dumps(body), {"content-type": "application/json"})

    def test_connections(self) -> None:
        self.meets("limit.connections", lambda it: self.connect(timeout=2).read(it))

    def test_requests_in_flight(self) -> None:
        self.results.append(lease := self.client.lock("busy").acquire())
        request = {"session": lease._session.id, "waitMillis": 30_000}
        reader = self.connect(timeout=2)

        def poll_and_read(owner: str) -> None:
            self.post("/v1/locks/busy/acquire", owner=owner, **request)
            reader.read("busy")

        self.meets("limit.requests-in-flight", poll_and_read)

    async def test_requests_beyond_those_of_a_connection_queue_in_the_client(self) -> None:
        reads = await asyncio.gather(*(self.client.read_async("free") for _ in range(100)))
        self.assertEqual({it.holders for it in reads}, {()})

    async def test_watches(self) -> None:
        async def observe(number: int) -> None:
            await asyncio.sleep(number / 2)  # The peer counts a watch once it has begun.
            async for _ in self.client.observe_async(str(number)):
                pass

        await self.meets_together("limit.watches-per-connection", [*map(observe, range(60))])

    def test_sessions(self) -> None:
        self.meets("sessions", lambda it: self.connect().lock(it).acquire())

    def test_locks(self) -> None:
        clients = itertools.cycle([self.client, self.connect()])
        self.meets("locks", lambda it: next(clients).lock(it).acquire())

    def test_locks_of_a_session(self) -> None:
        self.meets("holdsPerSession", lambda it: self.client.lock(it).acquire())

    async def test_waiters(self) -> None:
        lock = self.client.lock("busy")
        await self.meets_together("waiters for one lock", [lock.acquire_async() for _ in range(10)])

    def test_state(self) -> None:
        def fill(name: str) -> None:
            self.results.append(lease := self.client.lock(name).acquire())
            lease.publish("x" * 4096)

        self.meets("stateBytes", fill)

    def test_sizes_of_one_request(self) -> None:
        client = self.client
        self.meets("locksPerRequest", lambda _: client.locks(*map(str, range(65))).acquire())
        self.meets("ownerBytes", lambda it: client.lock(it, owner="x" * 257).acquire())
        self.meets("semaphoreLimit", lambda it: client.semaphore("s" + it, 1_000_001).acquire())
        self.meets("ttlMillis", lambda it: self.connect(ttl=0.5).lock(it).acquire())
        with client.lock("value") as lease:
            self.meets("valueBytes", lambda _: lease.publish("x" * 4097))
