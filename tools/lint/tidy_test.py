"""tools/lint/tidy, with a stub that reports each line with BAD in a source or a header it includes."""

from git_test_util import LINT, RepositoryTest

CLANG_TIDY = r"""
source=${@: -1}
! grep -q CRASH "$source" || exit 139
! grep -q BROKEN "$source" || echo "/usr/include/x.h:1:1: error: broken [clang-diagnostic-error]"
visit() {
  grep -n BAD "$1" | sed "s|^\([0-9]*\):.*|$PWD/$1:\1:1: error: bad [check]\n/x.h:1:1: note: see here|"
  for header in $(sed -n 's/^#include "\(.*\)"/\1/p' "$1"); do visit "src/$header"; done
}
! visit "$source" | grep ''
"""
OLD = "".join(f"int old{i};\n" for i in range(20))


class TidyTest(RepositoryTest):
    def setUp(self):
        super().setUp()
        self.stub("clang-tidy-19", CLANG_TIDY)
        self.exempt = self.commit({"src/old.cc": OLD, "src/old.h": "BAD\n"})
        self.oldest = self.commit({"src/a.cc": "BAD\n"})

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
        self.expect(0, "checking 1 of 1 sources: src/a.cc", "0 findings; 1 more")
        self.commit({"src/a.cc": "int a;\nBAD\nBAD again\n"})
        self.expect(1, "a.cc:3:1: error", "note: see here", "1 findings; 1 more")

    def test_tests_and_uncommitted_files_are_checked(self):
        self.write({"src/b_test.cc": "BAD"})
        self.expect(1, "b_test.cc:1:1")

    def test_files_of_the_first_release_are_exempt_even_if_moved(self):
        self.git("mv", "src/old.cc", "src/moved.cc")
        self.commit({"src/moved.cc": OLD + "BAD\n", "src/old.h": "BAD\nBAD too\n",
                     "src/b.cc": '#include "old.h"\n'})
        self.expect(0, "2 are exempt", "1 of 1 sources: src/b.cc", "0 findings; 2 more")

    def test_a_file_of_the_first_release_that_grew_and_then_moved_is_exempt(self):
        self.commit({"src/old.cc": OLD + "BAD line\n" * 100})
        self.git("mv", "src/old.cc", "src/moved.cc")
        self.expect(0, "1 are exempt", "0 of 0 sources")
        self.commit({})
        self.expect(0, "1 are exempt", "0 of 0 sources")

    def test_moving_a_file_touches_no_line(self):
        self.git("mv", "src/a.cc", "src/b.cc")
        self.commit({})
        self.expect(0, "0 of 0 sources")

    def test_a_header_is_checked_through_an_indirect_includer(self):
        self.commit({"src/old.cc": '#include "outer.h"\n' + OLD, "src/outer.h": '#include "inner.h"\n',
                     "src/inner.h": "BAD\n", "src/unused.h": "int u;\n"})
        self.expect(1, "inner.h:1:1", "1 of 1 sources: src/old.cc", "does not compile them: src/unused.h")

    def test_on_main_the_change_is_the_recent_commits(self):
        self.commit({"src/b.cc": "BAD b\n"}, hour=1)
        self.commit({"src/c.cc": "int c;\n"}, hour=12)
        self.expect(1, "b.cc:1:1")
        self.commit({"src/d.cc": "int d;\n"}, hour=14)
        self.expect(0, "2 of 2 sources: src/d.cc src/c.cc")
        self.expect(1, "b.cc:1:1", arguments=[f"--base={self.oldest}"])
        self.expect(1, "nonsense", arguments=["--base=nonsense"])

    def test_on_a_branch_the_change_is_what_main_lacks(self):
        self.commit({"src/b.cc": "BAD b\n"})
        self.git("checkout", "-q", "-b", "topic")
        self.commit({"src/c.cc": "int c;\n"})
        self.commit({"src/d.cc": "int d;\n"}, hour=100)
        self.expect(0, "2 of 2 sources: src/d.cc src/c.cc")

    def test_the_bound_names_what_it_leaves_out(self):
        self.commit({"src/b.cc": "BAD b\n"})
        self.commit({"src/c.cc": "int c;\n"})
        self.expect(0, "1 of 2 sources: src/c.cc", "NOT CHECKED, beyond --files-max=1", "all): src/b.cc",
                    arguments=["--files-max=1"])

    def test_a_source_that_cannot_be_checked_fails(self):
        for text, message in (("CRASH\n", "exited with 139"), ("BROKEN\n", "error: broken")):
            self.commit({"src/b.cc": text})
            self.expect(1, message)

    def test_a_named_file_is_checked_completely(self):
        self.expect(1, "a.cc:1:1", arguments=["src/a.cc"])

    def test_missing_history_is_reported(self):
        self.expect(77, "nothing is checked", arguments=["--exempt=0123456"])
