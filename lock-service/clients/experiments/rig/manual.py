"""The recipes of the manual. Python's host runs them from the page, and the others have a copy."""

import re
import sys

from rig.cluster import EXPERIMENTS, ROOT

DOCS = ROOT / "docs"
JAVA_SOURCES = "hosts/jvm/src/main/java/io/holdfast/experiments"
ELECTIONS, UPDATES = "Elections", "Protecting an update"


def recipe(page: str, heading: str, number: int = 0, lock: str = "scheduler") -> str:
    """A snippet of a section. An election may get a lock of its own."""
    section = (DOCS / page).read_text().split(f"\n## {heading}\n")[1]
    snippet: str = re.findall(r"(?s)```\w+\n(.*?)```", section)[number]
    return snippet.replace('"scheduler"', f'"{lock}"')


def require_copy(
    page: str, heading: str, source: str, number: int = 0, lock: str = "scheduler"
) -> None:
    compiled = (EXPERIMENTS / source).read_text()
    if "".join(recipe(page, heading, number, lock).split()) not in "".join(compiled.split()):
        sys.exit(f"copy the recipe of '{heading}' in docs/{page} into {source}")
