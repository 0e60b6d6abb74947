"""Runs the update recipes of the Python page in their web servers, for updates/table.py."""

import os
import sys
from contextlib import nullcontext
from types import SimpleNamespace

import holdfast

from rig.manual import UPDATES, recipe


def views(number: int, **names: object) -> dict[str, object]:
    """The view of a Python recipe by its route: with a real client, and with one without locks."""
    no_locks = SimpleNamespace(lock=lambda name, wait: nullcontext(SimpleNamespace(token=0)))
    found = {}
    for route, client in ("locked", holdfast.Client.from_environment()), ("unlocked", no_locks):
        scope = names | {"client": client, "__name__": route}
        exec(recipe("python.md", UPDATES, number).replace("/deposits", f"/{route}"), scope)
        found[route] = scope["deposit"]
    return found


def main(row: str, port: str) -> None:
    server = {
        "django": ["gunicorn", "--threads=40", "--no-control-socket", f"--bind=127.0.0.1:{port}"],
        "fastapi": ["uvicorn", "--no-access-log", f"--port={port}"],
    }[row]
    os.execv(sys.executable, [sys.executable, "-m", *server, f"hosts.python.{row}_app:app"])
