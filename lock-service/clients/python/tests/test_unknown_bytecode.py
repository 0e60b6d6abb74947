"""An interpreter whose bytecode the client does not know still locks and releases correctly."""

import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from test_idioms import Guard
from test_service import WithService

PROGRAM = """
import dis, types, unittest
known = dis.get_instructions
def renamed(code):
    for it in known(code):
        yield types.SimpleNamespace(offset=it.offset, opname=f"OP_{it.opcode}", argval=None)
def missing(code):
    raise NotImplementedError
dis.get_instructions = %s
import holdfast
assert not holdfast._frames.KNOWS_BYTECODE
unittest.main(None)
"""
TESTS = [
    "test_service.ServiceTest.test_threads_and_tasks_that_share_a_lock_exclude_each_other",
    "test_decorator.DecoratorTest",
    "test_decorator.WrapperTest.test_two_locks_both_outlast_a_wrapper_that_gives_up",
    "test_idioms.BlockTest.test_a_generator_releases_its_own_lease_on_any_thread",
    "test_idioms.BlockTest.test_stacks_and_statements_may_end_in_any_order",
    "test_idioms.BlockTest.test_an_end_that_could_be_of_either_block_releases_neither_early",
    "test_idioms.GroupTest",
    "test_unknown_bytecode.WrapperObjectTest",
]


class WrapperObjectTest(WithService):
    def test_its_end_does_not_release_the_block_around_it(self) -> None:
        readers = self.client.lock(self.name, shared=True)
        guard = Guard(readers)
        with ThreadPoolExecutor() as threads:
            threads.submit(guard.__enter__).result()
        with readers as lease:
            guard.__exit__(None, None, None)
            self.assertTrue(lease.is_valid())
        self.assertFalse(self.is_held())


class UnknownBytecodeTest(WithService):
    def test_blocks_and_decorated_calls_hold_and_release_their_own_leases(self) -> None:
        for reader in "renamed", "missing":
            command = [sys.executable, "-c", PROGRAM % reader, *TESTS]
            result = subprocess.run(
                command, cwd=Path(__file__).parent, capture_output=True, text=True, check=False
            )
            self.assertEqual(result.returncode, 0, result.stderr)
