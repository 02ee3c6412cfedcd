"""tools/lint/pre-commit as an installed hook, with stubs for the compiler and the lint."""

import shutil

from git_test_util import LINT, RepositoryTest

# Fails on BROKEN in the source or in the headers of the first include directory.
COMPILER = r"""
echo "$*" >>"$HOME/compiled"
! grep -s BROKEN "${@: -1}" "${2#-I}"/*/*.h | grep ''
"""
LINT_STUB = """
import sys
untidy = [path for path in sys.argv[2:] if "UNTIDY" in open(path).read()]
sys.exit(f"untidy: {untidy}" if untidy else 0)
"""
SOURCE = '#include "m/a.h"\n#include "absl/status.h"\n#include "m/rpc.pb.h"\n'


class PreCommitTest(RepositoryTest):
    def setUp(self):
        super().setUp()
        self.stub("stub-c++", COMPILER)
        shutil.copytree(LINT, self.root / "tools/lint")
        self.commit({"tools/lint/lint": LINT_STUB, "src/m/a.cc": SOURCE, "src/m/a.h": "",
                     "src/m/other.cc": "UNTIDY BROKEN\n"})
        self.configure()
        (install,) = [line for line in (LINT / "pre-commit").read_text().splitlines() if " ln -s " in line]
        (self.root / ".git/hooks").mkdir(exist_ok=True)
        self.assertEqual((0, ""), self.execute("bash", "-c", install))

    def stage(self, files):
        self.write(files)
        self.git("add", *files)

    def expect_refusal(self, text, *arguments):
        code, output = self.execute("git", "commit", "-m", "change", *arguments)
        self.assertEqual(1, code, output)
        self.assertIn(text, output)

    def test_a_header_that_is_not_staged(self):
        self.write({"src/new/b.h": ""})
        for header in ("new/b.h", "m/nowhere.h"):
            self.stage({"src/m/a.cc": f'#include "{header}"\n'})
            self.expect_refusal(f"src/m/a.cc:1: {header} is not in the staged tree")

    def test_a_deleted_header_that_an_unchanged_file_includes(self):
        self.git("rm", "-q", "src/m/a.h")
        self.expect_refusal("src/m/a.cc:1: m/a.h is not in the staged tree")

    def test_the_staged_text_counts_and_not_the_work_tree(self):
        for path, text, message in (("src/m/a.h", "BROKEN\n", "src/m/a.cc does not compile"),
                                    ("src/m/a.cc", "BROKEN\n", "src/m/a.cc does not compile"),
                                    ("src/m/a.cc", "UNTIDY\n", "untidy: ['src/m/a.cc']")):
            self.stage({path: text})
            self.write({path: "int fixed;\n"})
            self.expect_refusal(message)
            self.git("reset", "-q", "--hard")
        self.stage({"src/m/a.cc": "int good;\n"})
        self.write({"src/m/a.cc": "BROKEN UNTIDY\n", "src/m/a.h": "BROKEN\n"})
        self.git("commit", "-m", "change")

    def test_commit_all_uses_its_temporary_index(self):
        self.write({"src/m/a.cc": "BROKEN\n"})
        self.expect_refusal("does not compile", "--all")

    def test_a_new_source_takes_the_flags_of_its_directory(self):
        self.commit({"src/m/b.cc": "int b;\n"})
        self.assertRegex((self.directory / "compiled").read_text(),
                         rf"^-DIN=m -I(\S+)/src -I{self.root}/build/release/generated -fsyntax-only "
                         r"\1/src/m/b.cc\n$")

    def test_only_cxx_changes_need_a_build_directory(self):
        shutil.rmtree(self.root / "build")
        self.commit({"README.md": "text\n"})
        self.stage({"src/m/a.cc": "int a;\n"})
        self.expect_refusal("no compile_commands.json")
