"""Runs the commands of sections on one binary, and keeps their output."""

import hashlib
import os
import pathlib
import shlex
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Sequence

from sections import HELPERS, Section

ROOT = pathlib.Path(__file__).resolve().parents[2]
# A command is taken to hang after this multiple of its section's estimate.
TIMEOUT_FACTOR = 5
CLEANUP_S = 60


class Failure(Exception):
    """A section could not be measured."""


def _digest(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:16]


def _write_atomically(path: pathlib.Path, data: bytes, mode: int = 0o644) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile(dir=path.parent, delete=False) as file:
        file.write(data)
    os.chmod(file.name, mode)
    os.replace(file.name, path)


def _interrupt(process: subprocess.Popen[bytes]) -> None:
    """SIGINT comes first, because only the script can stop the servers that it has started."""
    os.killpg(process.pid, signal.SIGINT)
    try:
        process.wait(CLEANUP_S)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


class Figures:
    """A directory that is named after a binary's hash, with a result for each command that succeeded.

    The commands run a copy of the binary in that directory, so a rebuild cannot change what they measure.
    """

    def __init__(self, parent: pathlib.Path, binary: pathlib.Path) -> None:
        content = binary.read_bytes()
        self.directory = parent.resolve() / _digest(content)
        self.binary = self.directory / "steno"
        if not self.binary.exists():
            _write_atomically(self.binary, content, 0o755)
        for helper in HELPERS:
            if (binary.parent / helper).exists():
                _write_atomically(self.directory / helper, (binary.parent / helper).read_bytes(), 0o755)

    def is_done(self, section: Section) -> bool:
        return all(self._result(section, command).exists() for command in section.commands)

    def forget(self, section: Section) -> None:
        for command in section.commands:
            self._result(section, command).unlink(missing_ok=True)

    def missing_programs(self, section: Section) -> list[str]:
        return [name for name in section.needs
                if not shutil.which(str(self.directory / name) if name in HELPERS else name)]

    def measure(self, section: Section, describe_machine: Callable[[], str]) -> None:
        """Runs the commands that have no result yet. Raises Failure at the first one that fails."""
        if missing := self.missing_programs(section):
            raise Failure(f"{', '.join(missing)} not found")
        for command in section.commands:
            result = self._result(section, command)
            if result.exists():
                continue
            machine = describe_machine()
            began = time.monotonic()
            output = self._run(command, result, TIMEOUT_FACTOR * 60 * section.minutes)
            text = f"```\n$ {command}\n{output}\n```\n\nTook {time.monotonic() - began:.0f} s. {machine}\n"
            _write_atomically(result, text.encode())

    def markdown(self, sections: Sequence[Section]) -> str:
        parts = []
        for section in sections:
            parts.append(f"## {section.name}: {section.title}\n")
            if self.is_done(section):
                parts += [self._result(section, command).read_text() for command in section.commands]
            else:
                parts.append("Not measured.\n")
        return "\n".join(parts)

    def _result(self, section: Section, command: str) -> pathlib.Path:
        return self.directory / f"{section.name}.{_digest(command.encode())}.result"

    def _run(self, command: str, result: pathlib.Path, timeout_s: float) -> str:
        """Returns the standard output. Both outputs also stay in files beside `result`."""
        output, errors = result.with_suffix(".stdout"), result.with_suffix(".stderr")
        environment = {**os.environ, "STENO_BINARY": str(self.binary), "STENO": str(self.binary)}
        with output.open("wb") as stdout, errors.open("wb") as stderr:
            try:
                process = subprocess.Popen(shlex.split(command), cwd=ROOT, env=environment, process_group=0,
                                           stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr)
            except OSError as error:
                raise Failure(f"`{command}` did not start: {error}") from error
        try:
            code = process.wait(timeout_s)
        except subprocess.TimeoutExpired:
            raise Failure(f"`{command}` did not end within {timeout_s:.0f} s; see {errors}") from None
        finally:
            if process.poll() is None:
                _interrupt(process)
        if code != 0:
            raise Failure(f"`{command}` exited with {code}; see {errors}")
        if not (text := output.read_text().strip("\n")):
            raise Failure(f"`{command}` printed no figures; see {errors}")
        return text


def measure_all(figures: Figures, sections: Sequence[Section], describe_machine: Callable[[], str],
                log: Callable[[str], None]) -> list[str]:
    """Continues after a failure. Returns the names of the sections that failed."""
    failed = []
    for section in sections:
        if figures.is_done(section):
            log(f"{section.name}: already measured")
            continue
        log(f"{section.name}: measuring, about {section.minutes:g} min")
        try:
            figures.measure(section, describe_machine)
        except Failure as failure:
            log(f"{section.name}: FAILED: {failure}")
            failed.append(section.name)
    return failed
