"""The package's modules do not import each other in a circle."""

import ast
from collections.abc import Iterator
from graphlib import TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path

import causeway_sync

ROOT = Path(causeway_sync.__file__).parent
MODULES = {
    ".".join(path.relative_to(ROOT.parent).with_suffix("").parts).removesuffix(".__init__"): path
    for path in ROOT.rglob("*.py")
}


def imports_of(path: Path) -> Iterator[str]:
    """Yields every module that a file imports, also inside a function or only for the type checker."""
    package = ".".join(path.parent.relative_to(ROOT.parent).parts)
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            source = resolve_name("." * node.level + (node.module or ""), package)
            for alias in node.names:
                submodule = f"{source}.{alias.name}"
                yield submodule if submodule in MODULES else source


def test_no_import_circle() -> None:
    graph = {name: set(imports_of(path)) for name, path in MODULES.items()}
    assert "causeway_sync._core" in graph["causeway_sync._client"]
    TopologicalSorter(graph).prepare()  # raises CycleError, which names the modules of the circle
