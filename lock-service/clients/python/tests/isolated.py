"""Keeps one test from logging during another, since all clients share the logger."""

import gc
import threading
import unittest

from scripted_peer import TIMEOUT


class IsolatedTest(unittest.TestCase):
    """The base of tests that assert on logs.

    Returned work can outlive its client, and reports the lost lease when it ends: a future when
    the garbage collector finds it, and a thread from the thread that joins it.
    """

    def setUp(self) -> None:
        gc.collect()
        for thread in threading.enumerate():
            if thread.name == "holdfast-join":
                thread.join(TIMEOUT)
                self.assertFalse(thread.is_alive(), "an earlier test has left its work running")
