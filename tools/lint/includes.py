"""Which file of a tree includes which."""

import collections
import posixpath
from collections.abc import Container, Iterable

from checks import cxx
from checks.tree import Tree

# The build's include directories.
ROOTS = ("src", "tools", "bench")


def candidates(includer: str, included: str) -> list[str]:
    """The paths that `#include "included"` can refer to."""
    return [posixpath.normpath(posixpath.join(directory, included))
            for directory in (posixpath.dirname(includer), *ROOTS)]


class IncludeGraph:
    def __init__(self, tree: Tree):
        paths = set(tree.paths)
        self._includers: dict[str, list[str]] = collections.defaultdict(list)
        # Quoted includes of files outside the tree: libraries, generated code, and mistakes.
        self.unresolved: list[tuple[str, cxx.Include]] = []
        for path in tree.cxx_paths():
            for include in cxx.includes(tree.text(path)):
                if include.angled:
                    continue
                header = next((c for c in candidates(path, include.path) if c in paths), None)
                if header is None:
                    self.unresolved.append((path, include))
                else:
                    self._includers[header].append(path)

    def _files_containing(self, path: str) -> list[str]:
        """The file and everything that includes it, nearest first."""
        found = [path]
        seen = {path}
        for file in found:
            own_source = file.removesuffix(".h") + ".cc"
            new = [p for p in sorted(self._includers[file], key=lambda p: p != own_source) if p not in seen]
            found += new
            seen.update(new)
        return found

    def sources_for(self, paths: Iterable[str], compiled: Container[str]) -> dict[str, str | None]:
        """Maps each file to a compiled source that contains it, or to None. Reuses sources if it can."""
        paths = list(paths)
        used = {path for path in paths if path in compiled}
        chosen: dict[str, str | None] = {}
        for path in paths:
            sources = [file for file in self._files_containing(path) if file in compiled]
            chosen[path] = next((s for s in sources if s in used), sources[0] if sources else None)
            used.add(chosen[path] or "")
        return chosen
