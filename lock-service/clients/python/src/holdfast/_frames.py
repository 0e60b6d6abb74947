"""All that the client reads from the interpreter's stack and bytecode.

It is closed to further cases: see decision 39 in docs/internals/decisions.md.
"""

import asyncio
import dis
import inspect
import signal
import sys
from contextlib import AsyncExitStack, ExitStack, suppress
from functools import lru_cache
from itertools import pairwise
from types import CodeType, FrameType
from typing import Any, NamedTuple

_ENTER_CONTEXT = ExitStack.enter_context.__code__
_ENTER_ASYNC_CONTEXT = AsyncExitStack.enter_async_context.__code__
_ENTER = ("__enter__", "__aenter__")
_GENERATOR = inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR

# The instructions with which a `with` statement begins, and those that then call and await.
_WITH = {"SETUP_WITH", "BEFORE_WITH", "BEFORE_ASYNC_WITH", "LOAD_SPECIAL"}
_STILL_ENTERING = {"SWAP", "CALL", "GET_AWAITABLE", "PUSH_NULL", "SEND", "YIELD_FROM"}
_STILL_ENTERING |= {"LOAD_CONST", "LOAD_COMMON_CONSTANT"}
_PREFIXES = {"EXTENDED_ARG", "PRECALL"}


class Call:
    """A call that begins or ends a block."""

    def __init__(self, frame: FrameType) -> None:
        code = frame.f_code
        self.frame = frame
        self.is_entering = frame.f_lasti in _entering_offsets(code)
        """Whether a `with` statement is calling `__enter__` or `__aenter__`."""
        self.exit_stack: object = None
        """What identifies the ExitStack, if this call adds a block to one."""
        if code is _ENTER_CONTEXT or code is _ENTER_ASYNC_CONTEXT:
            self.exit_stack = _identity_of_stack(frame.f_locals["self"])
        self._site = None if self.is_entering else _site_of(frame)

    def is_continued_by(self, end: FrameType) -> bool:
        """A place in the code that reaches both ends is a dispatcher's, and links nothing."""
        if self.exit_stack is not None:
            return self.exit_stack is _identity_of_stack(object_of(end))
        return self.frame is end and (self.is_entering or self._site != _site_of(end))

    def ends_its_block(self) -> bool:
        return self.is_entering or self.exit_stack is not None


def _site_of(frame: FrameType) -> int | None:
    """Both ends of a `with` statement are on one line, so one that is not recognized needs more."""
    return frame.f_lineno if KNOWS_BYTECODE else frame.f_lasti


def calls_entering(frame: FrameType | None) -> list[Call]:
    """The caller of `__enter__`, and those of the context managers through which it was reached."""
    calls = []
    while frame:
        calls.append(Call(frame))
        code, frame = frame.f_code, frame.f_back
        is_driven = code.co_flags & _GENERATOR and frame and frame.f_code.co_name in _ENTER
        if not (is_driven or code.co_name in _ENTER):
            break
    return calls


def stack_from(frame: FrameType | None) -> list[FrameType]:
    """The innermost call comes first."""
    frames = []
    while frame:
        frames.append(frame)
        frame = frame.f_back
    return frames


def object_of(frame: FrameType) -> object:
    return frame.f_locals.get("self")


def has_returned(frame: FrameType) -> bool:
    """Whether the call has ended, and without an exception."""
    names = [it.name for it in instructions(frame.f_code) if it.offset <= frame.f_lasti]
    return bool(names) and names[-1].startswith("RETURN")


def executor_future(frame: FrameType | None) -> object:
    """The future of the `ThreadPoolExecutor` call that this frame belongs to, or None."""
    item = getattr(sys.modules.get("concurrent.futures.thread"), "_WorkItem", None)
    if item is None:
        return None
    run = item.run.__code__
    while frame and frame.f_code is not run:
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


@lru_cache(maxsize=1024)
def instructions(code: CodeType) -> list[Instruction]:
    """The instructions without their prefixes; none if the bytecode is unknown."""
    return _decode(code) if KNOWS_BYTECODE else []


def _decode(code: CodeType) -> list[Instruction]:
    found, offsets = [], []
    for it in dis.get_instructions(code):
        offsets.append(it.offset)
        if it.opname not in _PREFIXES:
            found.append(Instruction(offsets[0], it.opname, it.argval))
            offsets = []
    return found


@lru_cache(maxsize=1024)
def _entering_offsets(code: CodeType) -> set[int]:
    """A running call's offset may be that of a prefix, or of an inline cache."""
    offsets: set[int] = set()
    entering = False
    for it, following in pairwise(instructions(code)):
        entering = it.name in _WITH or (entering and it.name in _STILL_ENTERING)
        if entering:
            offsets.update(range(it.offset, following.offset))
    return offsets


def _knows_bytecode() -> bool:
    """Whether this function's own code has the instructions that the client expects of it."""
    with suppress(Exception):
        names = {it.name for it in _decode(_knows_bytecode.__code__)}
        return all(names & it for it in (_WITH, {"STORE_DEREF"}, {"RETURN_VALUE"}))
    return False


KNOWS_BYTECODE = _knows_bytecode()
