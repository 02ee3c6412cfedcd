"""Which lines of which C++ files a change touches, according to git."""

import collections
import dataclasses
import os
import pathlib
import re
import subprocess

_SOURCES = ("*.cc", "*.h")
_HUNK = re.compile(r"@@ -\S+ \+(\d+)(?:,\d+)? @@")
_WITHOUT_CODE = re.compile(r"#include |\s*//")
_FOLDERS = re.compile(r"(?:\w+/)+(?=\w+\.(?:cc|h)\b)")
# On the main branch nothing records where the last push began, so the commit times decide.
RECENT_HOURS = 12
RELEASE_0_1 = "ad390ed"


class Repository:
    def __init__(self, root: pathlib.Path):
        self.root = root

    def _run(self, *arguments: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(["git", "-c", "safe.directory=*", "-c", "core.quotePath=false", *arguments],
                              cwd=self.root, capture_output=True, text=True, errors="replace")

    def git(self, *arguments: str) -> list[str]:
        """Returns the lines that git prints. Exits if git fails."""
        result = self._run(*arguments)
        if result.returncode != 0:
            raise SystemExit(f"git {' '.join(arguments)}: {result.stderr.strip()}")
        return result.stdout.split("\n")[:-1]

    def has(self, revision: str) -> bool:
        return self._run("cat-file", "-e", f"{revision}^{{commit}}").returncode == 0

    def precedes(self, ancestor: str, revision: str) -> bool:
        """Also true if both are the same commit."""
        return self._run("merge-base", "--is-ancestor", ancestor, revision).returncode == 0

    def untracked(self) -> list[str]:
        return self.git("ls-files", "--others", "--exclude-standard", "--", *_SOURCES)

    def files_of(self, revision: str) -> set[str]:
        """The paths of the files of `revision`, and the paths that they were moved to since."""
        paths = set(self.git("ls-tree", "-r", "--name-only", revision))
        # Commit by commit, because a file that has grown since does not resemble its first version.
        moves = ("--name-status", "--find-renames", "-l0", "--diff-filter=R")
        for line in [*self.git("log", "--reverse", "--format=", *moves, f"{revision}..HEAD", "--", *_SOURCES),
                     *self.git("diff", *moves, "HEAD", "--", *_SOURCES)]:
            _, old, new = line.split("\t")
            if old in paths:
                paths.add(new)
        return paths

    def changed_lines(self, base: str) -> dict[str, set[int]]:
        """The work tree's added or edited lines by file, with the most recently changed file first.

        A file is left out if only the folders in its includes and comments have changed. Moving a header
        edits such lines in most files, and none of their code.
        """
        added: dict[str, dict[int, str]] = collections.defaultdict(dict)
        removed: dict[str, set[str]] = collections.defaultdict(set)
        path, number = "", 0
        for line in self.git("diff", "--unified=0", "--find-renames", "-l0", "--no-color", "--no-ext-diff",
                             "--dst-prefix=b/", "--output-indicator-new=>", "--output-indicator-old=<", base,
                             "--", *_SOURCES):
            if line.startswith("+++ "):
                path = line.removeprefix("+++ b/").rstrip("\t")
            elif hunk := _HUNK.match(line):
                number = int(hunk[1])
            elif line.startswith(">"):
                added[path][number] = _FOLDERS.sub("", line[1:])
                number += 1
            elif line.startswith("<") and _WITHOUT_CODE.match(line, 1):
                removed[path].add(_FOLDERS.sub("", line[1:]))
        lines = {path: set(texts) for path, texts in added.items() if not removed[path] >= {*texts.values()}}
        untracked = self.untracked()
        lines.update({path: all_lines(self.root / path) for path in untracked})
        order = [*untracked, *self.git("diff", "--name-only", "HEAD"),
                 *self.git("log", "--format=", "--name-only", f"{base}..HEAD"), *lines]
        return {path: lines[path] for path in order if path in lines}


def all_lines(file: pathlib.Path) -> set[int]:
    return set(range(1, file.read_bytes().count(b"\n") + 2))


def relative(path: str | pathlib.Path, root: pathlib.Path) -> str:
    return os.path.relpath(os.path.realpath(path), root.resolve())


@dataclasses.dataclass(frozen=True)
class Base:
    """The commit that a change starts from, and why it is that one."""
    revision: str
    reason: str


def find_base(repository: Repository, oldest: str) -> Base:
    """The merge base on a branch, or on main the start of the recent commits, but not before `oldest`."""
    (head,) = repository.git("rev-parse", "HEAD")
    for branch in filter(repository.has, ("origin/main", "main")):
        (base,) = repository.git("merge-base", "HEAD", branch)
        if base != head:
            if repository.precedes(base, oldest) and repository.precedes(oldest, head):
                return Base(oldest, "the last commit that was checked")
            return Base(base, f"what {branch} does not have")
    (head_time,) = repository.git("log", "-1", "--format=%ct")
    base = head
    for line in repository.git("log", "--first-parent", "--format=%ct %P", f"{oldest}..HEAD"):
        time, *parents = line.split()
        if not parents or int(time) < int(head_time) - RECENT_HOURS * 3600:
            break
        base = parents[0]
    return Base(base, f"the commits of the {RECENT_HOURS} hours up to HEAD")
