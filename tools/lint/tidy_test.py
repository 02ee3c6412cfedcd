"""tools/lint/tidy, with a stub that reports each line with BAD in a source or a header it includes."""

import json
import os
import shutil

from git_test_util import LINT, RepositoryTest

# Prints a file and everything that it includes.
FILES = r"""
root=${PWD%/build/release}
files() {
  echo "$1"
  for included in $(sed -n 's/^#include "\(.*\)"/\1/p' "$1"); do files "$root/src/${included#src/}"; done
}
"""
COMPILER = FILES + r"""
echo "out.o: \\"
files "${@: -1}" | sed 's/ /\\ /g; s/$/ \\/'
"""
CLANG_TIDY = FILES + r"""
case ${@: -1} in
  --version) exec echo "version $TIDY_VERSION" ;;
  --list-checks) exec echo bugprone-one clang-analyzer-two ;;
esac
while [[ $1 == --* ]]; do
  [[ $1 != --checks=* ]] || checks=${1#*=}
  shift
done
echo "${1##*/} $checks" >>"$HOME/runs"
! files "$1" | while read -r file; do
  ! grep -q CRASH "$file" || kill -SEGV $$
  ! grep -q BROKEN "$file" || echo "/usr/include/x.h:1:1: error: broken [clang-diagnostic-error]"
  grep -n BAD "$file" | sed "s|^\([0-9]*\):.*|$file:\1:1: error: bad [check]\n/x.h:1:1: note: see here|"
  grep -n USING "$file" | sed "s|:.*|:1: error: global [google-global-names-in-headers]|; s|^|$file:|"
  sed -i s/EDIT/edited/ "$file"
done | grep ''
"""
OLD = "".join(f"int old{i};\n" for i in range(20))


class TidyTest(RepositoryTest):
    def setUp(self):
        super().setUp()
        self.stub("clang-tidy-22", CLANG_TIDY)
        self.stub("stub-c++", COMPILER)
        self.write({".clang-tidy": "Checks: all\n"})
        self.unity = []  # the sources of each unity unit
        self.flags = ""
        self.exempt = self.commit({"src/old.cc": OLD, "src/old.h": "BAD\n"})
        self.oldest = self.commit({"src/a.cc": "BAD\n"})

    def configure(self):
        super().configure()
        build = self.root / "build/release"
        commands = json.loads((build / "compile_commands.json").read_text())
        commands = [command for command in commands if "_unity_" not in command["file"]]
        for number, sources in enumerate(self.unity):
            for directory, flags in ((build, self.flags), (build / "sanitized", "-fsanitize=address")):
                file = directory / f"{'sanitized' if directory != build else 'm'}_unity_{number}.cc"
                self.write({file: "".join(f'#include "{source}"\n' for source in sources)})
                commands.append({"directory": str(build), "file": str(file),
                                 "command": f"stub-c++ -I{self.root} {flags} -o out.o -c {file}"})
        (build / "compile_commands.json").write_text(json.dumps(commands))

    def runs(self):
        """The file and the checks of each run of clang-tidy since the last call."""
        log = self.directory / "runs"
        runs = sorted(map(str.split, log.read_text().splitlines()))
        log.write_text("")
        return runs

    def tidy(self, *arguments):
        self.configure()
        return self.execute(LINT / "tidy", f"--root={self.root}", f"--exempt={self.exempt}",
                            f"--oldest={self.oldest}", *arguments)

    def expect(self, code, *texts, arguments=()):
        actual, output = self.tidy(*arguments)
        self.assertEqual(code, actual, output)
        for text in texts:
            self.assertIn(text, output)

    def test_only_changed_lines_count(self):
        self.commit({"src/a.cc": "int a;\nBAD\n"})
        self.expect(0, "checking 1 files in 1 units: src/a.cc", "0 findings; 1 more")
        self.commit({"src/a.cc": "int a;\nBAD\nBAD again\n"})
        self.expect(1, "a.cc:3:1: error", "note: see here", "1 findings; 1 more")

    def test_tests_and_uncommitted_files_are_checked(self):
        self.write({"src/b_test.cc": "BAD"})
        self.expect(1, "b_test.cc:1:1")

    def test_files_of_the_first_release_are_exempt_even_if_moved(self):
        self.git("mv", "src/old.cc", "src/moved.cc")
        self.commit({"src/moved.cc": OLD + "BAD\n", "src/old.h": "BAD\nBAD too\n",
                     "src/b.cc": '#include "old.h"\n'})
        self.expect(0, "2 are exempt", "1 units: src/b.cc", "0 findings; 2 more")

    def test_a_file_of_the_first_release_that_grew_and_then_moved_is_exempt(self):
        self.commit({"src/old.cc": OLD + "BAD line\n" * 100})
        self.git("mv", "src/old.cc", "src/moved.cc")
        self.expect(0, "1 are exempt", "0 files in 0 units")
        self.commit({})
        self.expect(0, "1 are exempt", "0 files in 0 units")

    def test_moving_a_file_touches_no_line(self):
        self.git("mv", "src/a.cc", "src/b.cc")
        self.commit({})
        self.expect(0, "0 files in 0 units")

    def test_following_a_moved_header_changes_no_code(self):
        base = ["--base", self.commit({"src/b.cc": '// See b.h.\n#include "b.h"\n', "src/b.h": "int b;\n"})]
        (self.root / "src/sub").mkdir()
        self.git("mv", "src/b.h", "src/sub/b.h")
        self.commit({"src/b.cc": '// See sub/b.h.\n#include "sub/b.h"\n'})
        self.expect(0, "0 files in 0 units", arguments=base)
        self.commit({"src/b.cc": '// See sub/b.h.\n#include "sub/b.h"\nBAD\n'})
        self.expect(1, "b.cc:3:1", arguments=base)

    def test_a_header_is_checked_through_an_indirect_includer(self):
        self.commit({"src/old.cc": '#include "outer.h"\n' + OLD, "src/outer.h": '#include "inner.h"\n',
                     "src/inner.h": "BAD\n", "src/unused.h": "int u;\n"})
        self.expect(1, "inner.h:1:1", "2 files in 1 units", "does not compile them: src/unused.h")

    def test_on_main_the_change_is_the_recent_commits(self):
        self.commit({"src/b.cc": "BAD b\n"}, hour=1)
        self.commit({"src/c.cc": "int c;\n"}, hour=12)
        self.expect(1, "b.cc:1:1")
        self.commit({"src/d.cc": "int d;\n"}, hour=14)
        self.expect(0, "2 units: src/d.cc src/c.cc")
        self.expect(1, "b.cc:1:1", arguments=[f"--base={self.oldest}"])
        self.expect(1, "nonsense", arguments=["--base=nonsense"])

    def test_on_a_branch_the_change_is_what_main_lacks(self):
        self.commit({"src/b.cc": "BAD b\n"})
        self.git("checkout", "-q", "-b", "topic")
        self.commit({"src/c.cc": "int c;\n"})
        self.commit({"src/d.cc": "int d;\n"}, hour=100)
        self.expect(0, "2 units: src/d.cc src/c.cc")

    def test_a_branch_does_not_repeat_the_commits_that_were_checked(self):
        self.git("checkout", "-q", "-b", "topic")
        checked = self.commit({"src/b.cc": "BAD b\n"})
        self.commit({"src/c.cc": "int c;\n"})
        self.expect(1, "b.cc:1:1")
        self.expect(0, "1 units: src/c.cc", arguments=[f"--oldest={checked}"])

    def test_a_unit_is_checked_once_and_all_findings_are_reported(self):
        self.unity = [["src/a.cc", "src/b.cc", "src/c.cc"], ["src/d.cc"], ["src/old.cc"]]
        self.commit({"src/b.cc": "BAD b\n", "src/c.cc": "int c;\nBAD c\n", "src/d.cc": "BAD d\n"})
        self.expect(1, "3 files in 2 units", "b.cc:1:1", "c.cc:2:1", "d.cc:1:1", "3 findings; 1 more")
        self.assertEqual(["m_unity_0.cc", "m_unity_1.cc"], [file for file, _ in self.runs()])

    def test_a_header_prefers_a_unit_that_is_checked_anyway(self):
        self.unity = [["src/h.cc"], ["src/a.cc", "src/b.cc"]]
        self.oldest = self.commit({"src/h.h": "", "src/h.cc": '#include "h.h"\n',
                                   "src/a.cc": '#include "h.h"\n'})
        self.commit({"src/h.h": "BAD h\n", "src/b.cc": "int b;\n"})
        self.expect(1, "2 files in 1 units", "h.h:1:1")

    def test_a_source_in_a_unit_is_not_taken_for_a_header(self):
        self.unity = [["src/b.cc"]]
        self.commit({"src/b.cc": 'USING\n#include "b.h"\n', "src/b.h": "USING\n"})
        self.expect(1, "b.h:1:1", "1 findings")

    def test_the_analyzer_runs_only_on_request_and_on_each_source_alone(self):
        self.unity = [["src/b.cc", "src/c.cc"]]
        self.commit({"src/b.cc": "int b;\n"})
        self.commit({"src/c.cc": "int c;\n"}, hour=100)
        self.expect(0)
        self.assertIn("-clang-analyzer-*", self.runs()[0][1].split(","))
        self.expect(0, arguments=["--analyze"])
        self.assertEqual([["b.cc", "-*,clang-analyzer-two"], ["c.cc", "-*,clang-analyzer-two"]], self.runs())

    def test_another_checkout_gets_the_cached_findings(self):
        self.unity = [["src/b.cc"]]
        self.commit({"src/b.cc": "BAD b\n"})
        self.expect(1, "0 of 1 units were cached")
        self.runs()
        self.root = shutil.move(self.root, self.directory / "elsewhere")
        self.expect(1, f"{self.root}/src/b.cc:1:1", "1 of 1 units were cached")
        self.assertEqual([], self.runs())

    def test_the_cache_misses_if_any_input_changes(self):
        self.unity = [["src/b.cc"]]
        self.commit({"src/b.cc": '#include "old.h"\n'})
        for change in (lambda: None,
                       lambda: self.write({"src/b.cc": '#include "old.h"\n// NOLINT\n'}),
                       lambda: self.write({"src/old.h": "int h;\n"}),
                       lambda: self.write({".clang-tidy": "Checks: others\n"}),
                       lambda: self.unity[0].append("src/a.cc"),
                       lambda: setattr(self, "flags", "-DMORE"),
                       lambda: self.environment.update(TIDY_VERSION="2")):
            change()
            self.expect(0, "0 of 1 units were cached")
        self.expect(0, "1 of 1 units were cached")

    def test_a_file_that_is_edited_during_the_run_is_not_cached(self):
        for _ in range(2):
            self.write({"src/b.cc": "EDIT\n"})
            self.expect(0, "0 of 1 units were cached")

    def test_unused_entries_leave_the_cache(self):
        for name in "bc":
            self.write({f"src/{name}.cc": f"int {name};\n"})
        self.expect(0)
        cache = self.directory / ".cache/steno-tidy"
        for entry in cache.iterdir():
            os.utime(entry, (0, 0))
        self.expect(0, "1 of 1 units were cached", arguments=["src/b.cc"])
        self.assertEqual(1, len(list(cache.iterdir())))

    def test_a_time_limit_names_what_it_leaves_out(self):
        self.commit({"src/b.cc": "BAD b\n"})
        self.expect(1)
        self.commit({"src/c.cc": "int c;\n"})
        self.expect(1, "b.cc:1:1", "NOT CHECKED within --seconds=0: src/c.cc\n", arguments=["--seconds=0"])

    def test_a_source_that_cannot_be_checked_fails(self):
        for text, message in (("CRASH\n", "exited with -11"), ("BROKEN\n", "error: broken")):
            self.commit({"src/b.cc": text})
            for _ in range(2):
                self.expect(1, message, "0 of 1 units were cached")

    def test_a_named_file_is_checked_completely(self):
        self.expect(1, "a.cc:1:1", arguments=["src/a.cc"])

    def test_missing_history_is_reported(self):
        self.expect(77, "nothing is checked", arguments=["--exempt=0123456"])
