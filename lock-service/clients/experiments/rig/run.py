"""The options that all experiments have, and the cluster on which each runs."""

import logging
import signal
import sys
from argparse import SUPPRESS, ArgumentParser, Namespace, RawDescriptionHelpFormatter
from collections.abc import Callable, Collection
from contextlib import ExitStack
from pathlib import Path

from rig.cluster import Cluster, Processes, until


def parser_of(name: str, description: str, rows: Collection[str]) -> ArgumentParser:
    parser = ArgumentParser(
        f"check {name}", description=description, formatter_class=RawDescriptionHelpFormatter
    )
    parser.add_argument("directory", type=Path, help=SUPPRESS)
    parser.add_argument(
        "--rows", nargs="+", choices=rows, default=list(rows), metavar="ROW", help="of %(choices)s"
    )
    return parser


def run(experiment: Callable[[Cluster, Namespace], bool], parser: ArgumentParser) -> None:
    """The experiment prints its results, and returns whether it has passed."""
    options = parser.parse_args()
    trace = options.directory / "trace.log"
    logging.basicConfig(filename=trace, level="INFO", format="%(asctime)s %(name)s %(message)s")
    # A shell makes its background jobs ignore SIGINT. With a handler here, children do not.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    with ExitStack() as stack:
        cluster = Cluster(Processes(options.directory, stack))
        until("the cluster", cluster.is_ready)
        if not experiment(cluster, options):
            sys.exit(f"{parser.prog}: a row has failed; the logs are in {options.directory}")
