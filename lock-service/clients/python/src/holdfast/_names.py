"""The names of a lock or a group: fixed, or functions of a decorated call's arguments."""

import inspect
import re
from collections.abc import Callable, Iterable

from . import _arguments
from ._connection import Message


class Names:
    def __init__(self, names: Iterable[object], is_group: bool = False) -> None:
        self._names = list(names)
        self._is_group = is_group
        self._fixed = [_arguments.name(it) for it in self._names if not _is_function(it)]
        self.fields: Message | None = None
        """Those of the request; None if they depend on a call."""
        if len(self._fixed) == len(self._names):
            fixed = self._fixed
            self.fields = {"locks": _arguments.distinct(fixed)} if is_group else {"lock": fixed[0]}

    def of_call(self, arguments: tuple[object, ...], options: dict[str, object]) -> "Names":
        if self.fields:
            return self
        names: list[object] = []
        for given in self._names:
            name = (
                given(*arguments, **options) if callable(given) and _is_function(given) else given
            )
            if self._is_group and isinstance(name, Iterable) and not isinstance(name, str | bytes):
                names += name
            else:
                names.append(name)
        return Names(map(_arguments.name, names), self._is_group)

    def refuse_templates(self, function: Callable[..., object]) -> None:
        """A string is never formatted, so all calls would share one lock."""
        for name in self._fixed:
            fields = re.findall(r"\{(\w+)(?:[.\[!:][^{}]*)?\}", name)
            if fields and (used := [it for it in _parameters(function) if it in fields]):
                raise ValueError(
                    f"the name {name!r} has the parameter {used[0]!r} of {function!r} in braces,"
                    " but a string is never formatted; pass a function instead:"
                    f" lambda {', '.join(_parameters(function))}: f{name!r}"
                )


def _parameters(function: Callable[..., object]) -> list[str]:
    try:
        return list(inspect.signature(function).parameters)
    except (TypeError, ValueError):  # It has no signature.
        return []


def _is_function(name: object) -> bool:
    return callable(name) and not isinstance(name, str)
