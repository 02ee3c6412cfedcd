"""The translation units of a build, from its compile_commands.json."""

import dataclasses
import json
import pathlib
import re
import shlex
import subprocess

import changes

# steno_sources (cmake/StenoModule.cmake) writes these.
_UNITY_FILE = re.compile(r"_unity_\d+\.cc$")
_UNITY_INCLUDE = re.compile(r'^#include "(.*)"$', re.MULTILINE)
_MAKE_WORD = re.compile(r"(?:\\.|[^\s\\])+")


@dataclasses.dataclass(frozen=True)
class Unit:
    file: str
    directory: str  # where the compiler runs
    compiler: str
    flags: tuple[str, ...]  # without the input and the output
    sources: tuple[str, ...]  # relative to the checkout

    def inputs(self) -> list[pathlib.Path] | None:
        """Every file that the compiler reads, or None if the unit cannot be preprocessed."""
        result = subprocess.run([self.compiler, *self.flags, "-M", self.file], cwd=self.directory,
                                capture_output=True, text=True)
        if result.returncode != 0:
            return None
        _target, *words = _MAKE_WORD.findall(result.stdout)
        return [pathlib.Path(self.directory, re.sub(r"\\(.)|\$(\$)", r"\1\2", word)) for word in words]


def _unit(entry: dict[str, str], sources: list[str]) -> Unit:
    words = iter(shlex.split(entry["command"]))
    compiler, flags = next(words), []
    for word in words:
        if word in ("-o", "-c"):
            next(words)
        elif word == "-include-pch":
            # Sources may rely on its headers, which cmake/StenoPrecompile.cmake lists in this file.
            flags += ["-include", next(words).removesuffix(".pch") + ".h"]
        else:
            flags.append(word)
    return Unit(entry["file"], entry["directory"], compiler, tuple(flags), tuple(sources))


def units_by_source(build: pathlib.Path, root: pathlib.Path, unity: bool) -> dict[str, Unit]:
    """Maps each source to the unity unit that the build compiles it in, or else to a unit of its own."""
    alone, together = {}, {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = pathlib.Path(entry["file"])
        if not _UNITY_FILE.search(file.name):
            source = changes.relative(file, root)
            alone[source] = _unit(entry, [source])
        # cmake/StenoSanitizedTests.cmake compiles some units a second time.
        elif unity and file.parent != build / "sanitized":
            unit = _unit(entry, _UNITY_INCLUDE.findall(file.read_text()))
            together.update(dict.fromkeys(unit.sources, unit))
    return alone | together
