"""Sends bursts of deposits through each update recipe of the manual, and reads the balance.

Each recipe has two instances on one PostgreSQL and three peer processes. With its lock, every
request must succeed and count, also through a killed leader. Without it, updates must get lost.

The argument of a host is the port of its web application. The PG* variables and JDBC_URL name the
database.
"""

import http.client
import threading
from argparse import Namespace
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from functools import partial
from typing import Any

import psycopg

from rig.cluster import WAIT_SECONDS, Cluster, Processes, free_ports, kill, until
from rig.host import JAVA, program
from rig.manual import DOCS, JAVA_SOURCES, UPDATES, require_copy
from rig.run import parser_of, run
from updates import late_write

# The language and the pool of each row. An instance gets three times as many requests at once.
ROWS = {
    "spring": ("java", 10),
    "java": ("java", 10),
    "django": ("python", 10),
    "fastapi": ("python", 40),  # The burst exceeds its 40 threads as well as its connections.
    "go": ("go", 10),
    "express": ("node", 10),
}

NO_ANSWER = 0

# The least number of requests before a fault, and after it.
REQUESTS = 300


def command_of(processes: Processes, name: str, language: str, port: int) -> list[str]:
    """Spring's recipe is the manual's example application."""
    if name != "spring":
        return [*program(processes, language), "updates", name, str(port)]
    jar = DOCS / "examples/protect-update/target/protect-update.jar"
    settings = [
        f"--server.port={port}",
        f"--spring.datasource.url={processes.environment['JDBC_URL']}",
        "--logging.threshold.console=off",
        f"--logging.file.name={processes.directory}/spring.log",
    ]
    return [*JAVA, "-Xmx256m", "-jar", str(jar), *settings]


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


def row(name: str, cluster: Cluster) -> bool:
    language, pool = ROWS[name]
    until("the cluster", cluster.is_ready)
    with ExitStack() as stack:
        callers = []
        for _ in range(2):
            (port,) = free_ports(1)
            command = command_of(cluster.processes, name, language, port)
            stack.callback(kill, cluster.processes.start(name, command))
            until(f"an instance of {name}", partial(post, port, "/"))
            callers += [port] * 3 * pool
        cells, passed = [], True
        for route, kills in ("unlocked", False), ("locked", False), ("locked", True):
            answers, balance = burst(callers, route, cluster.kill_leader if kills else lambda: None)
            acknowledged = answers.pop(200, 0)
            right = balance == acknowledged if route == "locked" else balance < acknowledged
            problem = "" if right and not answers else f" FAILED, other answers: {dict(answers)}"
            cells.append(f"{balance:,} of {acknowledged:,}{problem}")
            passed &= not problem
        print(f"| {name} | {len(callers)} | {' | '.join(cells)} |", flush=True)
        return passed


def experiment(cluster: Cluster, options: Namespace) -> bool:
    environment = cluster.processes.environment
    environment.pop("PGSYSCONFDIR", None)  # Go's driver panics at it.
    url = "jdbc:postgresql://{PGHOST}:{PGPORT}/{PGDATABASE}?user={PGUSER}&password={PGPASSWORD}"
    environment["JDBC_URL"] = url.format_map(environment)
    number = "bigint not null default 0"
    sql(f"create table accounts (id bigserial primary key, balance {number}, fence {number})")
    print("| Recipe | Requests at once | Without the lock | With it | With a killed leader |")
    passed = [row(name, cluster) for name in options.rows]
    passed.append(late_write.loses_nothing(sql))
    spring_log = options.directory / "spring.log"
    if "spring" in options.rows and "Protect an update" in spring_log.read_text():
        print("spring: FAILED, the starter warns of its own recipe")
        return False
    return all(passed)


if __name__ == "__main__":
    require_copy("client.md", UPDATES, f"{JAVA_SOURCES}/Updates.java")
    require_copy("go.md", UPDATES, "hosts/go/updates.go")
    require_copy("node.md", UPDATES, "../node/tools/hosts/updates.mts")
    run(experiment, parser_of("updates", __doc__, ROWS))
