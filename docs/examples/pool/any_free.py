"""Takes any free member of a pool, such as one of several GPUs or test environments."""

import contextlib
import time
from collections.abc import Iterator, Sequence

import holdfast


@contextlib.contextmanager
def any_free(
    client: holdfast.Client, pool: str, members: Sequence[str], wait: float | None = None
) -> Iterator[tuple[str, holdfast.Lease]]:
    """The semaphore is the queue. Its holder finds one member free, and locks it."""
    with client.semaphore(pool, len(members), wait=wait):
        while True:
            for member in members:
                with contextlib.ExitStack() as held:
                    try:
                        lease = held.enter_context(client.lock(f"{pool}/{member}", wait=0))
                    except holdfast.AcquireTimeoutError:
                        continue
                    yield member, lease
                    return
            time.sleep(0.1)  # The previous job is still releasing its member.
