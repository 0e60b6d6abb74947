"""All that the client reads from the interpreter's stack and bytecode.

It is closed to further cases: see docs/decisions.
"""

import asyncio
import dis
import inspect
import signal
import sys
from bisect import bisect_right
from contextlib import AsyncExitStack, ExitStack, suppress
from functools import lru_cache
from types import CodeType, FrameType
from typing import Any, NamedTuple

_ENTER_CONTEXT = ExitStack.enter_context.__code__
_ENTER_ASYNC_CONTEXT = AsyncExitStack.enter_async_context.__code__

# The instructions with which a `with` statement begins, and those that then call and await.
_WITH = {"SETUP_WITH", "BEFORE_WITH", "BEFORE_ASYNC_WITH", "LOAD_SPECIAL"}
_STILL_ENTERING = {"SWAP", "CALL", "GET_AWAITABLE", "PUSH_NULL", "SEND", "YIELD_FROM"}
_STILL_ENTERING |= {"LOAD_CONST", "LOAD_COMMON_CONSTANT"}
_PREFIXES = {"EXTENDED_ARG", "PRECALL"}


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
        return self.has_returned() and self.exit_stack is None and self.wrapper() is wrapper

    def has_returned(self) -> bool:
        return _instruction_at(self.frame.f_code, self.frame.f_lasti).name.startswith("RETURN")

    def has_site_of(self, other: "Frame") -> bool:
        code = self.frame.f_code
        if code is not other.frame.f_code:
            return False
        return self._instruction().offset == other._instruction().offset

    def is_entering(self) -> bool:
        """Whether a `with` statement is calling `__enter__` or `__aenter__`."""
        return self._instruction().is_entering

    def _instruction(self) -> "Instruction":
        return _instruction_at(self.frame.f_code, self.offset)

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


def executor_future(frame: FrameType | None) -> object:
    """The future of the `ThreadPoolExecutor` call that this frame belongs to, or None."""
    item = getattr(sys.modules.get("concurrent.futures.thread"), "_WorkItem", None)
    if item is None:
        return None
    while frame and frame.f_code is not item.run.__code__:
        frame = frame.f_back
    return getattr(frame.f_locals.get("self"), "future", None) if frame else None


def is_loop_callback(frame: FrameType) -> bool:
    """Whether an event loop made this call outside of any task."""
    callback = getattr(_handle_of(frame), "_callback", None)
    return callback is not None and not asyncio.isfuture(getattr(callback, "__self__", None))


def _handle_of(frame: FrameType) -> Any:
    return frame.f_locals.get("self") if frame.f_code is asyncio.Handle._run.__code__ else None


def is_signal_handler(frame: FrameType) -> bool:
    """Whether a signal made this call. The application may also call its handler, or replace it.

    The interpreter passes a handler the frame that it has interrupted.
    """
    if handle := _handle_of(frame):
        return handle in getattr(handle._loop, "_signal_handlers", {}).values()
    code, (names, rest, _, values) = frame.f_code, inspect.getargvalues(frame)
    if (frame.f_globals.get("__name__"), code.co_name) == ("gevent.hub", "handle"):
        return True  # that of gevent.signal_handler
    further = values.get(rest or "")
    arguments = [*map(values.get, names), *(further if isinstance(further, tuple) else ())]
    if frame.f_back and any(it is frame.f_back for it in arguments):
        return True
    return _assigns(code, {*names, rest}) and code in map(_code_of_handler, signal.valid_signals())


def _assigns(code: CodeType, variables: set[str | None]) -> bool:
    kinds = ("STORE_FAST", "DELETE_FAST")
    targets = [it.argument for it in instructions(code) if it.name.startswith(kinds)]
    return any(variables.intersection(it if isinstance(it, tuple) else [it]) for it in targets)


def _code_of_handler(number: int) -> object:
    handler = signal.getsignal(number)
    function = getattr(handler, "func", handler)  # of a partial
    return getattr(function, "__code__", None) or getattr(type(function).__call__, "__code__", None)


def _identity_of_stack(stack: object) -> object:
    """Its list of callbacks, which `pop_all` moves to the new stack."""
    is_stack = isinstance(stack, ExitStack | AsyncExitStack)
    return getattr(stack, "_exit_callbacks", None) if is_stack else None


class Instruction(NamedTuple):
    offset: int
    """That of its first prefix."""
    name: str
    argument: object
    is_entering: bool


@lru_cache(maxsize=1024)
def instructions(code: CodeType) -> list[Instruction]:
    """The instructions without their prefixes; none if the bytecode is unknown."""
    return _decode(code) if KNOWS_BYTECODE else []


def _decode(code: CodeType) -> list[Instruction]:
    found: list[Instruction] = []
    entering, offsets = False, []
    for it in dis.get_instructions(code):
        offsets.append(it.offset)
        if it.opname not in _PREFIXES:
            entering = it.opname in _WITH or (entering and it.opname in _STILL_ENTERING)
            found.append(Instruction(offsets[0], it.opname, it.argval, entering))
            offsets = []
    return found


def _instruction_at(code: CodeType, offset: int) -> Instruction:
    """A running call's offset may be that of a prefix, or of an inline cache."""
    found = instructions(code) or [Instruction(offset, "", None, False)]
    return found[bisect_right(found, offset, key=lambda it: it.offset) - 1]


def _knows_bytecode() -> bool:
    """Whether this function's own code has the instructions that the client expects of it."""
    with suppress(Exception):
        names = {it.name for it in _decode(_knows_bytecode.__code__)}
        return all(names & it for it in (_WITH, {"STORE_DEREF"}, {"RETURN_VALUE"}))
    return False


KNOWS_BYTECODE = _knows_bytecode()
