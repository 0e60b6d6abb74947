"""The modules of the package form layers. Imports for type checking count too."""

import ast
import graphlib
import unittest
from pathlib import Path

import holdfast

ALLOWED = {("_period_lock", "_lock")}
"""These public types name each other: `Lock.once_per` makes a `PeriodLock` of the `Lock`."""


def imported_by(source: str) -> set[str]:
    """The modules of the package that a source imports, at any depth of its code."""
    names: list[str] = []
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            names += [it.name for it in node.names]
        elif isinstance(node, ast.ImportFrom):
            origin = ["holdfast" if node.level else None, node.module]
            names += [".".join(filter(None, [*origin, it.name])) for it in node.names]
    return {name.split(".")[1] for name in names if name.startswith("holdfast.")}


class ImportsTest(unittest.TestCase):
    def test_every_form_of_import_is_seen(self) -> None:
        source = (
            "from . import _a\nfrom ._b import B\nimport holdfast._c, os.path\n"
            "if TYPE_CHECKING:\n    from holdfast._d import D"
        )
        self.assertEqual(imported_by(source), {"_a", "_b", "_c", "_d"})

    def test_the_modules_have_no_import_cycle(self) -> None:
        graph = {
            file.stem: imported_by(file.read_text(encoding="utf-8"))
            for file in Path(holdfast.__file__).parent.glob("*.py")
        }
        for importer, imported in ALLOWED:
            graph[importer].remove(imported)
        graphlib.TopologicalSorter(graph).prepare()  # Raises a CycleError that names the modules.
