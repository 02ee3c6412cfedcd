"""What bench/peers/measure runs, skips and records, with shell scripts in place of Steno."""

import pathlib
import re
import shlex
import tempfile
import unittest

import sections
from figures import ROOT, Figures, measure_all
from sections import Section


class FiguresTest(unittest.TestCase):
    def setUp(self) -> None:
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.log: list[str] = []

    def build(self, output: str = "old") -> Figures:
        (self.directory / "steno").write_text(f"#!/bin/sh\necho {output} build\n")
        return Figures(self.directory / "figures", self.directory / "steno")

    def section(self, name: str, *scripts: str) -> Section:
        prefix = f"cd {shlex.quote(str(self.directory))}; "
        return Section(name, "title", 1, [shlex.join(["sh", "-c", prefix + script]) for script in scripts])

    def measure(self, figures: Figures, *chosen: Section) -> list[str]:
        return measure_all(figures, chosen, lambda: "a machine", self.log.append)

    def test_resumes_at_the_command_that_failed(self) -> None:
        section = self.section("s", "echo a | tee -a ran", "echo b | tee -a ran; test -e fixed")
        self.assertEqual(["s"], self.measure(self.build(), section))
        self.assertEqual("## s: title\n\nNot measured.\n", self.build().markdown([section]))
        (self.directory / "fixed").touch()
        for _ in range(2):
            self.assertEqual([], self.measure(self.build(), section))
        self.assertEqual("a\nb\nb\n", (self.directory / "ran").read_text())
        self.assertRegex(self.build().markdown([section]), r"(?s)\na\n.*\nb\n.*a machine")

    def test_failures_are_reported_and_do_not_stop_the_run(self) -> None:
        failing = {"exited with 3": self.section("exit", "echo 1; exit 3"),
                   "printed no figures": self.section("silent", "echo"),
                   "did not start": Section("absent", "", 1, ["bench/peers/absent"]),
                   "did not end": Section("hang", "", 0, ["sleep 1"]),
                   "relay not found": Section("needy", "", 1, ["echo 1"], (sections.RELAY,))}
        figures, good = self.build(), self.section("good", "echo 1")
        self.assertEqual([section.name for section in failing.values()],
                         self.measure(figures, *failing.values(), good))
        for message, section in failing.items():
            self.assertRegex("\n".join(self.log), f"{section.name}: FAILED: .*{message}")
            self.assertFalse(figures.is_done(section))
        self.assertTrue(figures.is_done(good))

    def test_builds_never_mix(self) -> None:
        section = self.section("s", '"$STENO_BINARY"')
        old, new = self.build("old"), self.build("new")
        for figures, name in ((old, "old"), (new, "new")):
            self.assertFalse(figures.is_done(section))
            self.measure(figures, section)
            self.assertIn(f"{name} build", figures.markdown([section]))
        self.assertIn("old build", Figures(self.directory / "figures", old.binary).markdown([section]))

    def test_changed_and_forgotten_commands_have_no_result(self) -> None:
        figures, section = self.build(), self.section("s", "echo 1")
        self.assertEqual([], self.measure(figures, section))
        self.assertFalse(figures.is_done(self.section("s", "echo 2")))
        figures.forget(section)
        self.assertFalse(figures.is_done(section))

    def test_helpers_are_copied_with_the_binary(self) -> None:
        relay = self.directory / sections.RELAY
        relay.parent.mkdir(parents=True)
        relay.touch()
        section = Section("s", "", 1, [], (*sections.HELPERS, "sh"))
        self.assertEqual([sections.ETCD_LOAD], self.build().missing_programs(section))

    def test_scripts_declare_the_flags_that_sections_use(self) -> None:
        for command in (command for section in sections.ALL for command in section.commands):
            script = next(word for word in command.split() if word.startswith(("bench/", "tests/")))
            declared = re.findall(r'add_argument\("(--[\w-]+)"', (ROOT / script).read_text())
            self.assertLessEqual(set(re.findall(r"--[\w-]+", command)), set(declared), command)


if __name__ == "__main__":
    unittest.main()
