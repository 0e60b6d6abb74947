from gevent import monkey

monkey.patch_all()

import os  # noqa: E402
import signal  # noqa: E402
import sys  # noqa: E402
from contextlib import suppress  # noqa: E402
from datetime import datetime, timezone  # noqa: E402

import gevent  # noqa: E402
from gevent.event import AsyncResult  # noqa: E402
from guarded import NAME, client, work  # noqa: E402

import holdfast  # noqa: E402

ENDPOINTS = os.environ["HOLDFAST_ENDPOINTS"].replace("127.0.0.1", "localhost")

gevent.joinall([gevent.spawn(work) for _ in range(50)], raise_error=True)

with client.lock(NAME + "/busy"):
    waiting = gevent.spawn(client.lock(NAME + "/busy").acquire)
    while not client.read(NAME + "/busy").waiting:
        pass
    waiting.kill()
    while client.read(NAME + "/busy").waiting:
        pass


def nested(first, second):
    with client.lock(NAME + first):
        while not client.read(NAME + second).holders:
            pass
        try:
            with client.lock(NAME + second):
                return "granted"
        except holdfast.DeadlockError:
            return "deadlock"


crossing = [gevent.spawn(nested, "/a", "/b"), gevent.spawn(nested, "/b", "/a")]
assert sorted(it.get(timeout=60) for it in crossing) == ["deadlock", "granted"]

with client.lock(NAME + "/around"):
    gevent.joinall(
        [gevent.spawn(client.lock(NAME + "/a")(gevent.sleep)) for _ in range(9)], 60, True
    )

may_end = AsyncResult()
client.lock(NAME + "/spawned")(lambda: gevent.spawn(may_end.get))()
assert client.read(NAME + "/spawned").holders
may_end.set()
client.lock(NAME + "/spawned", wait=60).acquire().release()

period = holdfast.JobPeriod.beginning_at(datetime(2024, 1, 1, tzinfo=timezone.utc))
job = client.lock(NAME + "/job").once_per(period)
job.run(lambda _: gevent.spawn(AsyncResult().get)).value.kill()
gevent.signal_handler(signal.SIGUSR1, sys.exit, 0)
with suppress(SystemExit):
    job.run(lambda _: (signal.raise_signal(signal.SIGUSR1), gevent.sleep(60)))
assert job.run(lambda lease: lease.attempt).value == 3

with holdfast.Client(ENDPOINTS, ttl=6, timeout=60) as second:
    lease = second.lock(NAME + "/computing").acquire()
    for _ in range(2):  # Without a yield to gevent, until the lease has been renewed twice.
        least = lease.remaining()
        while 0 < (left := lease.remaining()) <= least:
            least = left
    assert lease.is_valid()
    lost = AsyncResult()
    lease.on_lost(lambda reason: lost.set(gevent.get_hub()))
assert lost.get(timeout=60) is gevent.get_hub()

descriptors = len(os.listdir("/dev/fd"))
for _ in range(10):
    with holdfast.Client(ENDPOINTS, timeout=60) as another:
        another.read(NAME)
assert len(os.listdir("/dev/fd")) == descriptors
