"""Like test_limits.py, for a peer with the settings of limits-per-client.properties."""

import asyncio
import os
import time
import unittest

import holdfast

SIX_BYTES_IN_JSON = "\x01"


class PerClientTest(unittest.IsolatedAsyncioTestCase):
    def connect(self, timeout: float = 30) -> holdfast.Client:
        client = holdfast.Client(os.environ["HOLDFAST_ENDPOINTS"], ttl=60, timeout=timeout)
        self.addCleanup(client.close)
        return client

    def test_share(self) -> None:
        with self.assertRaisesRegex(holdfast.RefusedError, "limit.share-percent of locks"):
            self.connect().locks(*"abcde").acquire()

    def test_client_bytes(self) -> None:
        with (
            self.connect(timeout=5).lock("a").acquire() as lease,
            self.assertRaisesRegex(holdfast.OutcomeUnknownError, "limit.client-bytes"),
        ):
            lease.publish(SIX_BYTES_IN_JSON * 65_536)

    async def test_reads_outlast_a_disconnection_for_unread_bytes(self) -> None:
        asyncio.get_running_loop().set_debug(False)  # It would spread the reads out.
        deadline = time.monotonic() + 60
        async with self.connect().lock("a") as lease:
            await lease.publish_async(SIX_BYTES_IN_JSON * 2000)
            with self.assertLogs("holdfast", "DEBUG") as log:
                while "limit.unread-bytes" not in str(log.output):
                    self.assertLess(time.monotonic(), deadline)
                    reader = self.connect()  # A new socket has small buffers.
                    await asyncio.gather(*(reader.read_async("a") for _ in range(3000)))
