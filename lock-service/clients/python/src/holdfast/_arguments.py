"""Checks of arguments, made in the caller's thread before anything is sent."""

import math
from collections.abc import Iterable
from urllib.parse import urlsplit

NAME_BYTES_MAX = 512
OWNER_BYTES_MAX = 1024
TOKEN_BYTES_MAX = 8 << 10
VALUE_BYTES_MAX = 64 << 10
PERMITS_MAX = 2**31 - 1
LOCKS_MAX = 256
HOLD_SECONDS_MAX = 365 * 24 * 60 * 60
KEEP_SECONDS_MAX = 24 * 60 * 60
PORT_DEFAULT = 7070


def text(field: str, value: object, bytes_max: int, bytes_min: int = 1) -> str:
    if not isinstance(value, str):
        raise TypeError(f"{field} must be a str, not {type(value).__name__}")
    try:
        size = len(value.encode())
    except UnicodeEncodeError:
        raise ValueError(f"{field} is not valid Unicode: it has a surrogate") from None
    if not bytes_min <= size <= bytes_max:
        raise ValueError(f"{field} must have {bytes_min} to {bytes_max} bytes; it has {size}")
    return value


def callback(field: str, value: object) -> None:
    if not callable(value):
        raise TypeError(f"{field} must be callable, not {type(value).__name__}")


def switch(field: str, value: object) -> bool | None:
    if value is None or isinstance(value, bool):
        return value
    raise ValueError(f"{field} must be True or False; it is {value!r}")


def token(value: object) -> str | None:
    """Without the line ending and the byte order mark that a token file may have."""
    if value is None:
        return None
    stripped = value.removeprefix("\ufeff").strip() if isinstance(value, str) else value
    return text("token", stripped, TOKEN_BYTES_MAX)


def name(value: object) -> str:
    return text("name", value, NAME_BYTES_MAX)


def distinct(names: list[str]) -> list[str]:
    checked = list(dict.fromkeys(names))
    count("the number of names", len(checked), LOCKS_MAX)
    return checked


def seconds(field: str, value: object, least: float, most: float = math.inf) -> float:
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise TypeError(f"{field} must be a number of seconds, not {type(value).__name__}")
    if not least <= value <= most:
        raise ValueError(f"{field} must be from {least} to {most} seconds; it is {value}")
    return value


def keep_for(value: object) -> float:
    return seconds("keep_for", value, 0, KEEP_SECONDS_MAX)


def count(field: str, value: object, most: int) -> int:
    if isinstance(value, bool) or not isinstance(value, int):
        raise TypeError(f"{field} must be an int, not {type(value).__name__}")
    if not 1 <= value <= most:
        raise ValueError(f"{field} must be from 1 to {most}; it is {value}")
    return value


def endpoints(value: str | Iterable[str]) -> list[str]:
    if not isinstance(value, Iterable):
        raise TypeError(f"endpoints must be a str or a list of them, not {type(value).__name__}")
    parts = value.split(",") if isinstance(value, str) else value
    addresses = [text("an endpoint", part, NAME_BYTES_MAX).strip() for part in parts]
    if not addresses:
        raise ValueError("endpoints must name at least one host:port")
    for address in addresses:
        host_and_port(address)
    return addresses


def host_and_port(address: str) -> tuple[str, int]:
    try:
        parts = urlsplit("//" + address)
        if parts.hostname and parts.netloc == address and not {"@", " "} & set(address):
            return parts.hostname, PORT_DEFAULT if parts.port is None else parts.port
    except ValueError:
        pass
    raise ValueError(f"an endpoint must be host:port or [IPv6]:port; it is {address!r}")
