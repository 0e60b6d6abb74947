"""What the applications share: a client at module level, and work that shows an overlap."""

import os
import time

import holdfast

NAME = os.environ["LOCK"]
client = holdfast.Client(os.environ["HOLDFAST_ENDPOINTS"], ttl=600, timeout=60)
lock = client.lock(NAME)

# A server that loads the application before it forks has a session and a lease of its own.
loaded = client.lock(NAME + "/loaded", shared=True).acquire()


@lock
def work():
    for _ in "begin", "end":
        with open("steps", "a") as steps:
            print(lock.current().token, file=steps)
        time.sleep(0.002)
