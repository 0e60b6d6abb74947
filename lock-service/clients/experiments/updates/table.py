"""Sends bursts of deposits through each update recipe of the manual, and reads the balance.

Each recipe has two instances on one PostgreSQL and three peer processes. With its lock, every
request must succeed and count, also through a killed leader. Without it, updates must get lost.
"""

import http.client
import os
import socket
import sys
import threading
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

import psycopg
from cluster import WAIT_SECONDS, Cluster, Processes, kill, until
from recipes import DOCS, recipe

HERE = Path(__file__).resolve().parent
NO_ANSWER = 0

# The least number of requests before a fault, and after it.
REQUESTS = 300


class Host(NamedTuple):
    name: str
    pool: int
    """Each instance gets three times as many requests at once."""
    command: list[str]


def hosts(directory: Path) -> list[Host]:
    node = "node/tools/hosts/updates.mts"
    sources = {"client.md": "src/**/JavaHost.java", "go.md": "go/main.go", "node.md": f"../{node}"}
    for page, source in sources.items():
        compiled = next(HERE.glob(source)).read_text()
        if "".join(recipe(page).split()) not in "".join(compiled.split()):
            sys.exit(f"updates: copy the recipe of docs/{page} into {source}")
    url = "jdbc:postgresql://{PGHOST}:{PGPORT}/{PGDATABASE}?user={PGUSER}&password={PGPASSWORD}"
    url = url.format_map(os.environ)
    java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx256m"]
    spring = [*java, "-jar", str(DOCS / "examples/protect-update/target/protect-update.jar")]
    spring += ["--logging.threshold.console=off", f"--logging.file.name={directory}/Spring.log"]
    plain = [*java, "-cp", f"{HERE}/target/classes:{(HERE / 'target/classpath').read_text()}"]
    gunicorn = [sys.executable, "-m", "gunicorn", "--threads=40", "--no-control-socket"]
    uvicorn = [sys.executable, "-m", "uvicorn", "--no-access-log"]
    return [
        Host("Spring", 10, [*spring, f"--spring.datasource.url={url}", "--server.port={port}"]),
        Host("Java", 10, [*plain, "io.holdfast.updates.JavaHost", url, "{port}"]),
        Host("Django", 10, [*gunicorn, "--bind=127.0.0.1:{port}", "django_host:app"]),
        # The burst exceeds its 40 threads as well as its connections.
        Host("FastAPI", 40, [*uvicorn, "--port={port}", "fastapi_host:app"]),
        Host("Go", 10, [str(directory / "go-host"), "{port}"]),
        Host("Express", 10, ["node", str(directory / node), "{port}"]),
    ]


def sql(statement: str) -> Any:
    with psycopg.connect() as database:
        rows = database.execute(statement)
        return rows.fetchall()[0][0] if rows.description else None


def post(port: int, path: str) -> int:
    try:
        with closing(http.client.HTTPConnection("127.0.0.1", port, WAIT_SECONDS)) as connection:
            connection.request("POST", path)
            return connection.getresponse().status
    except (OSError, http.client.HTTPException):
        return NO_ANSWER


def burst(callers: list[int], route: str, fault: Callable[[], None]) -> tuple[Counter[int], int]:
    """Each caller posts to its port in a loop. Returns the status codes and the balance."""
    account = sql("insert into accounts default values returning id")
    answers: list[int] = []
    over = threading.Event()

    def deposit(port: int) -> None:
        while not over.is_set():
            answers.append(post(port, f"/accounts/{account}/{route}"))

    def await_answers(count: int) -> None:
        until(f"{count} answers", lambda: len(answers) >= count)

    with ThreadPoolExecutor(len(callers)) as threads:
        running = threads.map(deposit, callers)
        try:
            await_answers(REQUESTS)
            fault()
            await_answers(len(answers) + REQUESTS)
        finally:
            over.set()
        list(running)
    return Counter(answers), sql(f"select balance from accounts where id = {account}")


def row(host: Host, cluster: Cluster) -> bool:
    with ExitStack() as stack:
        callers = []
        for _ in range(2):
            with socket.create_server(("127.0.0.1", 0)) as free:
                port = free.getsockname()[1]
            command = [it.replace("{port}", str(port)) for it in host.command]
            stack.callback(kill, cluster.processes.start(host.name, command))
            until(f"an instance of {host.name}", partial(post, port, "/"))
            callers += [port] * 3 * host.pool
        cells, passed = [], True
        for route, kills in ("unlocked", False), ("locked", False), ("locked", True):
            answers, balance = burst(callers, route, cluster.kill_leader if kills else lambda: None)
            acknowledged = answers.pop(200, 0)
            right = balance == acknowledged if route == "locked" else balance < acknowledged
            problem = "" if right and not answers else f" FAILED, other answers: {dict(answers)}"
            cells.append(f"{balance:,} of {acknowledged:,}{problem}")
            passed &= not problem
        print(f"| {host.name} | {len(callers)} | {' | '.join(cells)} |", flush=True)
        return passed


def main(directory: Path) -> None:
    os.environ.pop("PGSYSCONFDIR", None)  # Go's driver panics at it.
    number = "bigint not null default 0"
    sql(f"create table accounts (id bigserial primary key, balance {number}, fence {number})")
    with ExitStack() as stack:
        processes = Processes(directory, stack)
        cluster = Cluster(processes)
        processes.environment["HOLDFAST_ENDPOINTS"] = ",".join(cluster.addresses.values())
        print("| Recipe | Requests at once | Without the lock | With it | With a killed leader |")
        passed = True
        for host in hosts(directory):
            until("the cluster", cluster.is_ready)
            passed &= row(host, cluster)
    if "Protect an update" in (directory / "Spring.log").read_text():
        sys.exit(f"updates: the starter warns of its own recipe; the logs are in {directory}")
    if not passed:
        sys.exit(f"updates: a recipe has failed; the logs are in {directory}")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
