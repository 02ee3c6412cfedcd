"""Keeps clang-tidy's output by the content of its inputs, outside the checkout."""

import contextlib
import hashlib
import json
import os
import pathlib
import tempfile
import time

UNUSED_DAYS_MAX = 30


def default_directory() -> pathlib.Path:
    caches = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    return pathlib.Path(os.environ.get("STENO_TIDY_CACHE") or caches / "steno-tidy")


class TidyCache:
    """Keys and entries do not contain the path of the checkout, so all checkouts share them."""

    def __init__(self, directory: pathlib.Path, root: pathlib.Path):
        self._directory = directory
        self._root = str(root)
        directory.mkdir(parents=True, exist_ok=True)

    def key(self, words: list[str], files: list[pathlib.Path]) -> str:
        digests = [f"{file} {hashlib.sha256(file.read_bytes()).hexdigest()}" for file in files]
        return hashlib.sha256(json.dumps([self._portable(t) for t in words + digests]).encode()).hexdigest()

    def get(self, key: str) -> str | None:
        entry = self._directory / key
        try:
            os.utime(entry)
            return entry.read_text().replace("\0", self._root)
        except FileNotFoundError:
            return None

    def put(self, key: str, output: str) -> None:
        # Another run may read the entry at the same time.
        with tempfile.NamedTemporaryFile("w", dir=self._directory, delete=False) as file:
            file.write(self._portable(output))
        os.replace(file.name, self._directory / key)

    def remove_unused(self) -> None:
        oldest = time.time() - UNUSED_DAYS_MAX * 86400
        for entry in self._directory.glob("[0-9a-f]" * 64):
            with contextlib.suppress(FileNotFoundError):  # another run has removed it
                if entry.stat().st_mtime < oldest:
                    entry.unlink()

    def _portable(self, text: str) -> str:
        return text.replace(self._root, "\0")
