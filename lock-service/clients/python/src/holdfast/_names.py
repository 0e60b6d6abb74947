"""The names of a lock or a group: fixed, or functions of a decorated call's arguments."""

import inspect
import re
from collections.abc import Callable, Iterable
from contextlib import suppress

from . import _arguments
from ._connection import Message
from ._threads import log


class Names:
    def __init__(self, names: Iterable[object], is_group: bool = False) -> None:
        self._names = list(names)
        self._is_group = is_group
        self._fixed = [_arguments.name(it) for it in self._names if not _is_function(it)]
        self.fields: Message | None = None
        """Those of the request; None if they depend on a call."""
        if len(self._fixed) == len(self._names):
            fixed = _arguments.names(self._fixed)
            self.fields = {"locks": fixed} if is_group else {"lock": fixed[0]}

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

    def warn_of_templates(self, function: Callable[..., object]) -> None:
        """A string is never formatted, though it may look as if it were."""
        for name in self._fixed:
            if fields := re.findall(r"\{(\w+)", name):
                with suppress(TypeError, ValueError):  # It has no signature.
                    if inspect.signature(function).parameters.keys() & fields:
                        log.warning(
                            "%r is one lock for all calls of %r; for a name from the arguments,"
                            " pass a function",
                            name,
                            function,
                        )


def _is_function(name: object) -> bool:
    return callable(name) and not isinstance(name, str)
