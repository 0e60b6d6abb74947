"""Before Python 3.12, the collector can run inside `dict.copy`, and let other threads run.

If one of them removes an entry then, an iteration over the copy raises RuntimeError.
"""

import gc
import sys
import unittest
from functools import partial
from types import SimpleNamespace
from unittest import mock

from holdfast import _cover, _returned, _threads
from holdfast._acquire import Terms

TERMS = Terms({"lock": "a"}, wait=1, max_hold=1)


class SharedTablesTest(unittest.TestCase):
    def survives_removals(self, table, value, walk):
        removed = []

        def remove(*_):
            if table:
                removed.append(table.popitem())

        self.addCleanup(table.clear)
        self.addCleanup(gc.set_threshold, *gc.get_threshold())
        for allocations in range(1, 40):
            gc.set_threshold(0)
            table.clear()
            table.update({partial(int): value for _ in range(20)})
            _recycled = [{} for _ in range(200)]  # A recycled dict starts no collection.
            gc.collect(0)
            _padding = [{} for _ in range(10)]
            gc.callbacks.append(remove)
            gc.set_threshold(allocations)
            try:
                walk()
            finally:
                gc.callbacks.remove(remove)
            del _recycled, _padding
        self.assertTrue(removed or sys.version_info >= (3, 12))

    def test_requests_end_while_work_is_returned(self):
        kept = []
        part = SimpleNamespace(lasts_for=lambda _: kept.extend([{} for _ in range(5)] + [_]))
        request = _returned._Request(TERMS, [], [])
        with mock.patch.object(_returned, "_requests", {}) as table:
            self.survives_removals(table, request, lambda: _returned.prolongs(self, part))

    def test_work_ends_while_a_request_begins(self):
        with mock.patch.object(_cover.Part, "_returned", {}) as table:
            self.survives_removals(table, (), lambda: _cover.Part.of_workers([self]))

    def test_listeners_leave_while_an_outcome_is_set(self):
        outcome = _threads.Outcome()
        self.survives_removals(outcome._listeners, True, lambda: outcome.set(None))
