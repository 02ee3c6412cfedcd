"""A folder stays small enough to read as a list: a larger one gets subfolders by subject."""

import collections
import posixpath

import changes
from checks.exceptions import Exceptions
from checks.tree import Finding, Tree, is_test

FILES_MAX = 40


def check_files(tree: Tree, exempt: set[str]) -> list[Finding]:
    """Counts the sources and headers below src/, without tests and without those in `exempt`."""
    folders = collections.defaultdict(list)
    for path in tree.cxx_paths("src"):
        if not is_test(path) and path not in exempt:
            folders[posixpath.dirname(path)].append(path)
    return [Finding(paths[0], 1, "folders",
                    f"{folder} has {len(paths)} files that are newer than release 0.1, {FILES_MAX} at most: "
                    "group them in subfolders")
            for folder, paths in folders.items() if len(paths) > FILES_MAX]


def check(tree: Tree, exceptions: Exceptions) -> list[Finding]:
    repository = changes.Repository(tree.root)
    # The files of release 0.1 stay where they are. A tree without its history cannot tell them.
    if not repository.has(changes.RELEASE_0_1):
        return []
    return check_files(tree, set(repository.git("ls-tree", "-r", "--name-only", changes.RELEASE_0_1)))
