"""The recipes for an update, as the manual prints them."""

import re
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace

import holdfast

DOCS = Path(__file__).resolve().parents[3] / "docs"


def recipe(page: str, number: int = 0) -> str:
    section = (DOCS / page).read_text().split("\n## Protecting an update\n")[1]
    snippet: str = re.findall(r"(?s)```\w+\n(.*?)```", section)[number]
    return snippet


def views(number: int, **names: object) -> dict[str, object]:
    """The view of a Python recipe by its route: with a real client, and with one without locks."""
    no_locks = SimpleNamespace(lock=lambda name, wait: nullcontext(SimpleNamespace(token=0)))
    found = {}
    for route, client in ("locked", holdfast.Client.from_environment()), ("unlocked", no_locks):
        scope = names | {"client": client, "__name__": route}
        exec(recipe("python.md", number).replace("/deposits", f"/{route}"), scope)
        found[route] = scope["deposit"]
    return found
