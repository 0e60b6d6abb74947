"""Prints the public API of the package holdfast, one fact a line. An addition only adds lines."""

import inspect
import re
import typing
from collections.abc import Callable, Iterator
from inspect import Parameter

import holdfast

PROTOCOLS = {"__enter__", "__exit__", "__aenter__", "__aexit__", "__call__"}
MADE_BY_THE_CLIENT = {"Lease", "Lock"}


def of_function(name: str, function: Callable[..., object]) -> Iterator[str]:
    is_async = inspect.iscoroutinefunction(function) or inspect.isasyncgenfunction(function)
    named = [
        it
        for it in inspect.signature(function).parameters.values()
        if it.name != "self" and it.kind not in (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)
    ]
    yield f"{name} is {'async' if is_async else 'sync'}"
    if name.rpartition(".")[2] in PROTOCOLS:
        return
    yield f"{name} requires ({', '.join(it.name for it in named if it.default is Parameter.empty)})"
    for position, parameter in enumerate(named):
        if parameter.kind is not Parameter.KEYWORD_ONLY:
            yield f"{name} takes {parameter.name} at position {position}"
        if parameter.kind is not Parameter.POSITIONAL_ONLY:
            yield f"{name} takes {parameter.name}="
        if isinstance(parameter.default, (int, float, str)):
            yield f"{name} defaults to {parameter.name}={parameter.default!r}"


def of_class(name: str, kind: type) -> Iterator[str]:
    for base in kind.__mro__[:-1]:
        if base.__module__ == "builtins" or base.__name__ in holdfast.__all__:
            yield f"{name} is a {base.__name__}"
        if base.__module__.startswith("holdfast"):
            assigned = re.findall(r"self\.([a-z]\w*)(?::[^=\n]+)? = ", inspect.getsource(base))
            fields = [*assigned, *inspect.get_annotations(base)]
            yield from (f"{name}.{it} is readable" for it in fields if not it.startswith("_"))
    for member, value in inspect.getmembers(kind):
        is_constructor = member == "__init__" and name not in MADE_BY_THE_CLIENT
        if is_constructor or member in PROTOCOLS or not member.startswith("_"):
            if inspect.isfunction(value):
                yield from of_function(f"{name}.{member}", value)
            elif isinstance(value, property):
                yield f"{name}.{member} is readable"


def of_package() -> Iterator[str]:
    for name in holdfast.__all__:
        value = getattr(holdfast, name)
        yield f"{name} is exported"
        if typing.get_origin(value) is typing.Literal:
            yield from (f"{name} may be {it!r}" for it in typing.get_args(value))
        elif inspect.isclass(value):
            yield from of_class(name, value)
        elif inspect.isfunction(value):
            yield from of_function(name, value)


print("\n".join(of_package()))
