#!/usr/bin/env python3
"""The Python clients' load in 'holdfast compare'.

Usage: pairs.py holdfast|redis-memory|etcd threads|tasks HOST:PORT CALLERS WARM_UP SECONDS

The callers share one client, and each has a lock of its own. It prints pairs per second,
microseconds of CPU time per pair, and the versions of Python and a rival's library.
"""

import asyncio
import platform
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "src"))

system, style, endpoint = sys.argv[1:4]
callers, warm_up, seconds = map(int, sys.argv[4:])
host, port = endpoint.split(":")
versions = f"Python {platform.python_version()}"
if system == "etcd":
    import etcd3

    client = etcd3.client(host, int(port))
    versions += f", python3-etcd3 {etcd3.__version__}"
elif system == "redis-memory":
    import redis.asyncio

    client = (redis.asyncio if style == "tasks" else redis).Redis(host=host, port=int(port))
    versions += f", redis-py {redis.__version__}"
else:
    import holdfast

    client = holdfast.Client(endpoint)
options = {"timeout": 10} if system == "redis-memory" else {}  # Else its lock never expires.
pairs = [0] * callers
stopped = False


def in_thread(caller: int) -> None:
    while not stopped:
        with client.lock(f"pairs/python/{caller}", **options):
            pairs[caller] += 1


async def in_task(caller: int) -> None:
    while not stopped:
        async with client.lock(f"pairs/python/{caller}", **options):
            pairs[caller] += 1


async def in_tasks() -> None:
    await asyncio.gather(*map(in_task, range(callers)))


def sample_after(pause: int) -> tuple[int, float, float]:
    time.sleep(pause)
    return sum(pairs), time.monotonic(), time.process_time()


with ThreadPoolExecutor(callers) as pool:
    if style == "tasks":
        loops = [pool.submit(asyncio.run, in_tasks())]
    else:
        loops = [pool.submit(in_thread, caller) for caller in range(callers)]
    try:
        before, after = sample_after(warm_up), sample_after(seconds)
    finally:
        stopped = True
    for loop in loops:
        loop.result()
count, wall, cpu = (end - start for start, end in zip(before, after, strict=True))
print(count / wall, cpu * 1e6 / count, versions)
