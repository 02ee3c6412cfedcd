"""A temporary git repository with stub programs, for the tests of tidy and pre-commit."""

import json
import os
import pathlib
import subprocess
import tempfile
import unittest

LINT = pathlib.Path(__file__).resolve().parent


class RepositoryTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.root = self.directory / "repository"
        self.root.mkdir()
        self.environment = {"PATH": f"{self.directory}:{os.environ['PATH']}", "HOME": str(self.directory),
                            "GIT_CONFIG_NOSYSTEM": "1"}
        self.git("init", "-q", "-b", "main")
        self.git("config", "user.name", "test")
        self.git("config", "user.email", "test@example.org")
        self.write({".gitignore": "build\n"})

    def execute(self, *command: str | pathlib.Path) -> tuple[int, str]:
        """Returns the exit code and the output."""
        result = subprocess.run(command, cwd=self.root, env=self.environment, text=True, timeout=60,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        return result.returncode, result.stdout

    def git(self, *arguments: str) -> str:
        code, output = self.execute("git", *arguments)
        self.assertEqual(0, code, output)
        return output.strip()

    def write(self, files: dict[str, str]) -> None:
        for path, text in files.items():
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / path).write_text(text)

    def commit(self, files: dict[str, str], hour: int = 0) -> str:
        """Commits the whole work tree at the given hour, and returns the commit."""
        self.write(files)
        self.environment["GIT_COMMITTER_DATE"] = f"{1_700_000_000 + 3600 * hour} +0000"
        self.git("add", "--all")
        self.git("commit", "-q", "-m", "change")
        return self.git("rev-parse", "HEAD")

    def stub(self, name: str, script: str) -> None:
        (self.directory / name).write_text(f"#!/bin/bash\n{script}")
        (self.directory / name).chmod(0o755)

    def configure(self) -> None:
        """Writes a compile command for each source of the work tree."""
        build = self.root / "build/release"
        commands = [{"directory": str(build), "file": str(file),
                     "command": f"stub-c++ -DIN={file.parent.name} -I{self.root}/src -I{build}/generated "
                                f"-o out.o -c {file}"} for file in sorted(self.root.rglob("*.cc"))]
        self.write({"build/release/compile_commands.json": json.dumps(commands)})
