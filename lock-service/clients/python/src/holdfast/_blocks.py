"""Matches the end of a `with` block to its beginning, on an object that many blocks share.

An `__exit__` ends the block that its caller began. The caller is the same call of a function (a
`with` statement), the same `ExitStack`, or the same wrapper object. Failing those, it is the same
task. If that leaves several blocks, none of them is released until all of them have ended.

The thread says nothing: web frameworks begin and end one block on different threads of a pool.
"""

from dataclasses import dataclass
from types import FrameType
from typing import Generic, TypeVar

from ._frames import KNOWS_BYTECODE, has_returned, object_of
from ._threads import Process, log, running_task
from ._waiter import Claim

T = TypeVar("T")


def _beginnings(end: FrameType | None, blocks: list[Claim]) -> list[Claim]:
    """The blocks that this caller of `__exit__` may be ending."""
    if len(blocks) == 1:
        return blocks
    if own := _of_same_caller(end, blocks):
        return [own]
    if not KNOWS_BYTECODE:
        return blocks
    blocks = [it for it in blocks if not (it.calls and it.calls[0].ends_its_block())] or blocks
    task = running_task()
    return [it for it in blocks if task and it.task == task] or blocks


def _of_same_caller(end: FrameType | None, blocks: list[Claim], depth: int = 0) -> Claim | None:
    """The latest of this frame or stack, or the only one of this wrapper.

    Among several of one wrapper, its callers decide in the same way.
    """
    if end is None:
        return None
    calls = {it: it.calls[depth] for it in blocks if depth < len(it.calls)}
    if own := [block for block, call in calls.items() if call.is_continued_by(end)]:
        return own[-1]
    if (wrapper := object_of(end)) is None:
        return None
    blocks = [
        block
        for block, call in calls.items()
        if call.exit_stack is None
        and call.frame.f_code is not end.f_code  # That would be a dispatcher.
        and object_of(call.frame) is wrapper
        and has_returned(call.frame)  # A method that is running may end its block itself.
    ]
    if len(blocks) < 2:
        return blocks[0] if blocks else None
    return _of_same_caller(end.f_back, blocks, depth + 1)


@dataclass
class _Doubt:
    """So many of these blocks have ended."""

    blocks: set[Claim]
    ends: int = 1


class Blocks(Generic[T]):
    """The open blocks and their leases. Safe for all threads."""

    def __init__(self) -> None:
        self._open: dict[Claim, T] = {}
        self._doubts: list[_Doubt] = []

    def begin(self, block: Claim, lease: T) -> None:
        with Process.guard:
            self._open[block] = lease

    def abandon(self, block: Claim) -> None:
        """Its `__enter__` has failed, perhaps after `begin`."""
        with Process.guard:
            self._open.pop(block, None)
        block.abandon()

    def end(self, caller: FrameType | None, decided: list[dict[Claim, T]]) -> list[T]:
        """Puts the leases to release into `decided`. Returns others that may be this block's.

        After an interrupt, a second call with the same list completes the first.
        """
        with Process.guard:
            beginnings = []
            if not decided:
                if not self._open:
                    decided.append({})
                    raise RuntimeError("the lock is not in a block")
                beginnings = _beginnings(caller, list(self._open))
                ended, doubts = self._certainly_ended(beginnings)
                # One statement without a call, so that no signal handler runs in between.
                self._doubts, decided[:] = doubts, [{it: self._open[it] for it in ended}]
            for block in decided[0]:
                block.leave()
                self._open.pop(block, None)
            possible = [self._open[it] for it in beginnings if it in self._open]
        if possible:
            log.warning(
                "cannot tell which of %d blocks has ended, so their leases are kept until all have;"
                " use a `with` statement, an ExitStack, or `acquire` and `release`",
                len(possible),
            )
        return possible

    def _certainly_ended(self, beginnings: list[Claim]) -> tuple[set[Claim], list[_Doubt]]:
        """With the doubts that remain."""
        if len(beginnings) == 1 and not self._doubts:
            return set(beginnings), []
        doubt, doubts = _Doubt(set(beginnings)), []
        for other in self._doubts:
            if other.blocks.isdisjoint(beginnings):
                doubts.append(other)
            else:
                doubt = _Doubt(doubt.blocks | other.blocks, doubt.ends + other.ends)
        if doubt.ends >= len(doubt.blocks):
            return doubt.blocks, doubts
        ended = set(beginnings) if len(beginnings) == 1 else set()
        if doubt.ends > len(ended):
            doubts.append(_Doubt(doubt.blocks - ended, doubt.ends - len(ended)))
        return ended, doubts
