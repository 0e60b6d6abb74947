"""A former holder's write arrives between its successor's read and write. FastAPI's recipe."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from types import SimpleNamespace
from typing import Any

import psycopg

from rig.cluster import until
from rig.manual import UPDATES, recipe

BLOCKED = "select count(*) from pg_locks where not granted"


def add_one(account: int, token: int, after_read: Callable[[], None]) -> bool:
    """Runs the recipe, with a pause after its read. Returns whether it has committed."""

    @contextmanager
    def connection() -> Iterator[SimpleNamespace]:
        with psycopg.connect() as database:

            def execute(statement: str, values: list[int]) -> Any:
                rows = database.execute(statement, values)
                if statement.startswith("select"):
                    after_read()
                return rows

            yield SimpleNamespace(execute=execute)

    app = SimpleNamespace(post=lambda path: lambda route: route)
    scope: dict[str, Any] = {"app": app, "pool": SimpleNamespace(connection=connection)}
    exec(recipe("python.md", UPDATES, 1), scope)
    try:
        scope["add_one"](account, token)
    except RuntimeError:
        return False
    return True


def loses_nothing(sql: Callable[[str], Any]) -> bool:
    account = sql("insert into accounts default values returning id")
    with ThreadPoolExecutor(1) as thread:
        former = []

        def let_the_former_holder_write() -> None:
            former.append(thread.submit(add_one, account, 1, lambda: None))
            until("the late write", lambda: former[0].done() or sql(BLOCKED))

        commits = add_one(account, 2, let_the_former_holder_write) + former[0].result()
    balance = sql(f"select balance from accounts where id = {account}")
    kept: bool = balance == commits > 0
    print(f"A former holder writes late: {balance} of {commits}{'' if kept else ' FAILED'}")
    return kept
