"""Options that fall back on an environment variable, so that a program needs no change."""

import os
from typing import Any

from ._cycles import Detection

_BOOLEANS = {"true": True, "1": True, "false": False, "0": False}


def switch(option: str, value: object) -> bool | None:
    """None if neither the argument nor its variable is set."""
    chosen: bool | None = _chosen(option, value, [])
    return chosen


def detection(value: object) -> Detection:
    chosen: Detection | None = _chosen("detect_deadlocks", value, ["at-once"])
    return True if chosen is None else chosen


def _chosen(option: str, value: object, words: list[str]) -> Any:
    if value is None:
        option = "HOLDFAST_" + option.upper()
        text = os.environ.get(option, "").strip().lower()
        value = _BOOLEANS.get(text, text or None)
    if value is None or isinstance(value, bool) or value in words:
        return value
    raise ValueError(f"{option} must be {' or '.join(['true', 'false', *words])}; it is {value!r}")
