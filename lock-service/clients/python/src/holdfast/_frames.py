"""All that the client reads from the interpreter's stack."""

import dis
import inspect
from bisect import bisect_right
from contextlib import AsyncExitStack, ExitStack
from functools import lru_cache
from types import CodeType, FrameType
from typing import NamedTuple

_ENTER_CONTEXT = ExitStack.enter_context.__code__
_ENTER_ASYNC_CONTEXT = AsyncExitStack.enter_async_context.__code__

# The instructions with which a `with` statement begins, and those that then call and await.
_WITH = {"SETUP_WITH", "BEFORE_WITH", "BEFORE_ASYNC_WITH", "LOAD_SPECIAL"}
_STILL_ENTERING = {"SWAP", "CALL", "GET_AWAITABLE", "PUSH_NULL", "SEND", "YIELD_FROM"}
_STILL_ENTERING |= {"LOAD_CONST", "LOAD_COMMON_CONSTANT"}


class Frame(NamedTuple):
    """A call as it was at one moment."""

    frame: FrameType
    offset: int
    exit_stack: object
    """What identifies the ExitStack, if this call adds a block to one."""

    def wrapper(self) -> object:
        return self.frame.f_locals.get("self")

    def is_continued_by(self, end: "Frame") -> bool:
        if self.exit_stack is not None:
            return self.exit_stack is _identity_of_stack(end.wrapper())
        return self.frame is end.frame

    def is_left_to(self, wrapper: object) -> bool:
        """A method that is still running may be inside a `with`, which it ends itself."""
        instruction = dis.opname[self.frame.f_code.co_code[self.frame.f_lasti]]
        is_over = instruction.startswith("RETURN")
        return is_over and self.exit_stack is None and self.wrapper() is wrapper

    def has_site_of(self, other: "Frame") -> bool:
        code = self.frame.f_code
        if code is not other.frame.f_code:
            return False
        return self._instruction().offset == other._instruction().offset

    def is_entering(self) -> bool:
        """Whether a `with` statement is calling `__enter__` or `__aenter__`."""
        return self._instruction().is_entering

    def _instruction(self) -> "_Instruction":
        instructions = _instructions(self.frame.f_code)
        return instructions[bisect_right(instructions, (self.offset, True)) - 1]

    def is_enter_method(self) -> bool:
        return self.frame.f_code.co_name in ("__enter__", "__aenter__")

    def is_generator(self) -> bool:
        flags = inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR
        return bool(self.frame.f_code.co_flags & flags)


def stack_from(frame: FrameType | None) -> list[Frame]:
    """The innermost call comes first."""
    calls = []
    while frame:
        adds = frame.f_code is _ENTER_CONTEXT or frame.f_code is _ENTER_ASYNC_CONTEXT
        exit_stack = _identity_of_stack(frame.f_locals["self"]) if adds else None
        calls.append(Frame(frame, frame.f_lasti, exit_stack))
        frame = frame.f_back
    return calls


def _identity_of_stack(stack: object) -> object:
    """Its list of callbacks, which `pop_all` moves to the new stack."""
    is_stack = isinstance(stack, ExitStack | AsyncExitStack)
    return getattr(stack, "_exit_callbacks", None) if is_stack else None


class _Instruction(NamedTuple):
    offset: int
    is_entering: bool


@lru_cache(maxsize=1024)
def _instructions(code: CodeType) -> list[_Instruction]:
    """A running call's offset may be that of its inline cache, and in 3.11 of either half."""
    instructions = []
    entering, previous = False, ""
    for it in dis.get_instructions(code):
        entering = it.opname in _WITH or (entering and it.opname in _STILL_ENTERING)
        if previous != "PRECALL":
            instructions.append(_Instruction(it.offset, entering))
        previous = it.opname
    return instructions
