"""Looks through decorators, so that the function inside them is guarded wherever they run it.

A wrapper made with `functools.wraps` names the wrapped function in `__wrapped__`, and refers to it
from its closure. For each call, a copy of the wrapper refers to a stand-in instead. The copy shares
all other state with the original, which is not changed. A wrapper that would notice the difference,
because it assigns that variable or takes its `id`, is not copied.
"""

import enum
import inspect
import operator
from collections.abc import Callable, Iterator
from functools import lru_cache, partial
from itertools import pairwise
from types import CellType, CodeType, FunctionType, MethodType
from typing import Any

from ._frames import instructions

Function = Callable[..., Any]
Around = Callable[..., Any]
"""Is called with a function and its arguments, and calls it."""


class Kind(enum.Enum):
    PLAIN = enum.auto()
    COROUTINE = enum.auto()
    GENERATOR = enum.auto()
    ASYNC_GENERATOR = enum.auto()


class _StandIn:
    """Is called through `around`. Otherwise it is the function, also as a key or when pickled."""

    __slots__ = ("__weakref__", "_holdfast_parts")

    def __init__(self, function: Function, around: Around) -> None:
        object.__setattr__(self, "_holdfast_parts", (function, around))

    def __call__(self, /, *arguments: object, **options: object) -> Any:
        function, around = self._holdfast_parts
        return around(function, *arguments, **options)

    def __get__(self, instance: object, owner: object = None) -> Function:
        return self if instance is None else MethodType(self, instance)

    def __getattribute__(self, name: str) -> Any:
        if name in ("_holdfast_parts", "__call__", "__get__", "__reduce_ex__"):
            return object.__getattribute__(self, name)
        return getattr(self._holdfast_parts[0], name)

    def __setattr__(self, name: str, value: object) -> None:
        setattr(self._holdfast_parts[0], name, value)

    def __delattr__(self, name: str) -> None:
        delattr(self._holdfast_parts[0], name)

    def __eq__(self, other: object) -> bool:
        return bool(self._holdfast_parts[0] == other)

    def __hash__(self) -> int:
        return hash(self._holdfast_parts[0])

    def __repr__(self) -> str:
        return repr(self._holdfast_parts[0])

    def __reduce_ex__(self, protocol: object) -> tuple[Any, ...]:
        return operator.getitem, ((self._holdfast_parts[0],), 0)


def intercepted(function: Function, around: Around) -> Function | None:
    """A copy of a wrapper that calls the wrapped function through `around`; None for all else."""
    if unbound := _unbound(function):
        inner, bind = unbound
        copy = intercepted(inner, around)
        return None if copy is None else bind(copy)
    if not (cells := _cells_of_wrapped(function)):
        return None
    stand_in = _StandIn(function.__dict__["__wrapped__"], around)
    copied = [
        CellType(stand_in) if index in cells else cell
        for index, cell in enumerate(function.__closure__ or ())
    ]
    wrapper = FunctionType(
        function.__code__, function.__globals__, None, function.__defaults__, tuple(copied)
    )
    wrapper.__kwdefaults__ = function.__kwdefaults__
    for name in "__name__", "__qualname__":
        setattr(wrapper, name, getattr(function, name))
    wrapper.__dict__ = function.__dict__ | {"__wrapped__": stand_in}
    return wrapper


def layers(function: Function) -> Iterator[Function]:
    """The function, and those inside it as far as `intercepted` reaches."""
    while unbound := _unbound(function):
        function = unbound[0]
    yield function
    if _cells_of_wrapped(function):
        yield from layers(function.__dict__["__wrapped__"])


def hidden_wrapper(function: Function) -> Function | None:
    """A wrapper that may run its function without the stand-in, for instance through a helper."""
    for layer in layers(function):
        if not hasattr(layer, "__wrapped__"):
            break
        if not _cells_of_wrapped(layer):
            return layer
        wrapped = vars(layer)["__wrapped__"]
        for helper in closure(layer):
            is_helper = type(helper) is FunctionType and helper not in (layer, wrapped)
            if is_helper and any(it is wrapped for it in closure(helper)):
                return layer
    return None


def kind_of(function: Function) -> Kind:
    function = next(layers(function))
    for it in function, type(function).__call__:
        if inspect.iscoroutinefunction(it):
            return Kind.COROUTINE
        if inspect.isgeneratorfunction(it):
            return Kind.GENERATOR
        if inspect.isasyncgenfunction(it):
            return Kind.ASYNC_GENERATOR
    return Kind.PLAIN


def _unbound(function: Any) -> tuple[Function, Callable[[Function], Function]] | None:
    """For what merely passes a call on: its target, and how to make the same of another target."""
    kind = type(function)
    if kind is _StandIn:
        target, around = function._holdfast_parts
        return target, lambda it: _StandIn(it, around)
    if kind is MethodType:
        return function.__func__, lambda it: MethodType(it, function.__self__)
    if kind is partial:
        return function.func, lambda it: partial(it, *function.args, **function.keywords)
    if kind is staticmethod:
        return function.__func__, lambda it: it
    return None


def _cells_of_wrapped(function: Function) -> list[int]:
    wrapped = vars(function).get("__wrapped__") if type(function) is FunctionType else None
    if not callable(wrapped) or isinstance(wrapped, type):
        return []
    code = function.__code__
    indexes = [index for index, it in enumerate(closure(function)) if it is wrapped]
    return [] if any(_needs_original(code, code.co_freevars[it]) for it in indexes) else indexes


def closure(function: Any) -> Iterator[object]:
    for cell in function.__closure__ or ():
        try:
            content = cell.cell_contents
        except ValueError:  # The cell is empty.
            content = None
        yield content


@lru_cache(maxsize=1024)
def _needs_original(code: CodeType, variable: str) -> bool:
    steps = [(it.name, it.argument) for it in instructions(code) if it.name != "PUSH_NULL"]
    nested = (it for it in code.co_consts if isinstance(it, CodeType))
    return (
        ("STORE_DEREF", variable) in steps
        or ("DELETE_DEREF", variable) in steps
        or (("LOAD_GLOBAL", "id"), ("LOAD_DEREF", variable)) in pairwise(steps)
        or any(variable in it.co_freevars and _needs_original(it, variable) for it in nested)
    )
