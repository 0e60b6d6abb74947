"""The protocol of a host, which rig/host.py describes."""

import sys
from collections.abc import Callable, Mapping
from queue import SimpleQueue
from threading import Thread


def say(*words: object) -> None:
    sys.stdout.write(" ".join(map(str, words)) + "\n")
    sys.stdout.flush()


def serve(verbs: Mapping[str, Callable[..., object]], on_this_thread: str | None = None) -> None:
    """Signals reach only the main thread, so it can take the requests with a certain word."""
    own: SimpleQueue[list[str]] = SimpleQueue()

    def handle(verb: str, *words: str) -> None:
        try:
            verbs[verb](*words)
        except Exception as error:
            say("error", *words, repr(error))

    def read() -> None:
        # Not sys.stdin: Python aborts at its exit if another thread is reading from that.
        with open(0) as lines:
            for request in map(str.split, lines):
                if on_this_thread in request:
                    own.put(request)
                else:
                    Thread(target=handle, args=request, daemon=True).start()
        own.put([])

    say("ready")
    Thread(target=read, daemon=True).start()
    while request := own.get():
        handle(*request)
