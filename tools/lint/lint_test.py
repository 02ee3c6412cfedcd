"""Each rule finds what breaks it and lets pass what does not."""

import pathlib
import tempfile
import textwrap
import unittest

from checks import (banned, comments, cxx, documents, folders, formatting, import_path, layers, members,
                    old_formats, python, sizes, structure, words)
from checks.exceptions import Exceptions
from checks.tree import Tree

LAYERS = """
base:
runtime: base
kv/raft: base      # pure core
kv/store: kv/raft
server: kv/store runtime
testing: base
pure kv/raft
tests *: testing
door rocksdb/: kv/store tools
"""


class LintTest(unittest.TestCase):
    def tree(self, files):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        root = pathlib.Path(directory.name)
        for path, text in files.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        return Tree(root, files)

    def found(self, check, files, exceptions=None):
        return [f"{f.path}:{f.line} {f.message}"
                for f in check(self.tree(files), exceptions or Exceptions())]


class CxxTest(LintTest):
    def test_strip_keeps_lines_and_code(self):
        code = cxx.strip('int a = 1\'000; // rand()\n/* x\n y */ f("rand(\\"", \'"\', R"(a"\n)");\n')
        self.assertNotIn("rand", code)
        self.assertIn("1'000", code)
        self.assertEqual(4, code.count("\n"))
        self.assertIn("f(", code)

    def names(self, source):
        return [(f.name, f.lines) for f in cxx.functions(cxx.strip(textwrap.dedent(source)))]

    def test_functions_of_namespaces_and_classes(self):
        self.assertEqual([("Plus", 3), ("Store", 4), ("~Store", 1), ("operator==", 1), ("Store::Get", 6)],
                         self.names("""
            namespace steno {
            template <typename T>
            T Plus(T a, T b) { return
              a + b; }
            class Store : public Base<int()> {
             public:
              explicit Store(Options o)
                  : a_{1}, b_(o) {
                Open();
              }
              ~Store() {}
              bool operator==(const Store& o) const { return true; }
             private:
              int a_ = {3};
              std::vector<int> v_{1, 2};
            };
            }  // namespace steno
            auto Store::Get(Key k) const -> Value {
              if (k) {
                auto f = [&] { return 1; };
              }
              return {};
            }
            """))

    def test_what_is_no_function(self):
        self.assertEqual([], self.names("""
            enum class Kind : int { kA = 1, kB };
            const std::map<int, int> kTable = {{1, 2}, {3, 4}};
            struct Point { int x = 0; int y = 0; };
            void Declared(int a);
            """))


class LayersTest(LintTest):
    def layers(self, path, *includes):
        text = "".join(f"#include {i}\n" for i in includes)
        return self.found(layers.check, {"docs/layers.txt": LAYERS, path: text})

    def test_down_is_allowed_the_whole_way(self):
        self.assertEqual([], self.layers("src/server/a.cc", '"server/b.h"', '"kv/store/a.h"',
                                         '"kv/raft/core.h"', '"base/check.h"', "<vector>"))

    def test_up_and_sideways_are_not(self):
        self.assertEqual(["src/kv/raft/a.cc:2 kv/raft may not include kv/store"],
                         self.layers("src/kv/raft/a.cc", '"kv/raft/b.h"', '"kv/store/a.h"'))
        self.assertEqual(["src/kv/store/a.h:1 kv/store may not include runtime"],
                         self.layers("src/kv/store/a.h", '"runtime/task.h"'))

    def test_pure_modules(self):
        self.assertEqual(["src/kv/raft/a.cc:1 kv/raft is pure: it does without thread"],
                         self.layers("src/kv/raft/a.cc", "<thread>", "<vector>"))
        self.assertEqual([], self.layers("src/kv/raft/a_test.cc", "<thread>", '"testing/m.h"'))

    def test_doors(self):
        door = "rocksdb/db.h is included only in kv/store, tools"
        self.assertEqual([f"src/kv/raft/a.cc:1 {door}"],
                         self.layers("src/kv/raft/a.cc", "<rocksdb/db.h>"))
        self.assertEqual([], self.layers("src/kv/store/a.cc", "<rocksdb/db.h>"))
        self.assertEqual([], self.layers("tools/x/a.cc", "<rocksdb/db.h>"))
        self.assertEqual([f"bench/a.cc:1 {door}"], self.layers("bench/a.cc", "<rocksdb/db.h>"))

    def test_every_module_has_a_row(self):
        self.assertEqual(["src/new/a.cc:1 its directory has no row in docs/layers.txt"],
                         self.layers("src/new/a.cc"))

    def test_mistakes_in_the_file(self):
        self.assertEqual(["docs/layers.txt:1 b has no row"],
                         self.found(layers.check, {"docs/layers.txt": "a: b\n"}))
        self.assertEqual(["docs/layers.txt:1 a depends on itself",
                          "docs/layers.txt:1 b depends on itself"],
                         self.found(layers.check, {"docs/layers.txt": "a: b\nb: a\n"}))


class BannedTest(LintTest):
    def banned(self, path, line):
        return [f.split(" ", 1)[1] for f in self.found(banned.check, {path: line + "\n"})]

    def test_only_the_resolver_reads_the_search_path(self):
        for line in ("session->search_path();", "scope.path.as_listed();", 'host.setting("search_path");'):
            self.assertEqual(1, len(self.banned("src/sql/binder/a.cc", line)), line)
            self.assertEqual([], self.banned("src/sql/catalog/names/a.cc", line))

    def test_bans(self):
        for line in ("std::cout << 1;", "printf(\"\");", "int a = rand();", "std::random_device d;",
                     "auto t = std::chrono::steady_clock::now();", "gettimeofday(&t, 0);",
                     "std::this_thread::sleep_for(x);", "usleep(1);", "assert(a);", "throw 1;",
                     "using namespace std;", "std::mutex m;", "absl::SleepFor(x);",
                     "// TO" "DO: later"):
            with self.subTest(line):
                self.assertEqual(1, len(self.banned("src/kv/a.cc", line)))

    def test_what_resembles_a_ban(self):
        for line in ("static_assert(a);", "rng.rand();", "snprintf(b, 1, x);", "ASSERT_TRUE(a);",
                     "// may throw", "operand(1);", "absl::Mutex m;", 'Log("sleep(1)");',
                     "fmt::print(x);", "mktemp(\"XXXXXX\");"):
            with self.subTest(line):
                self.assertEqual([], self.banned("src/kv/a.cc", line))

    def test_the_message_says_what_to_use(self):
        self.assertEqual(["assert is banned: use CHECK or DCHECK (base/check.h)"],
                         self.banned("src/a/b.cc", "assert(x);"))

    def test_places(self):
        self.assertEqual([], self.banned("tools/steno/a.cc", "std::cout << 1;"))
        self.assertEqual([], self.banned("src/kv/a_test.cc", "printf(x);"))
        self.assertEqual([], self.banned("src/base/check.cc", "std::cerr << 1;"))
        self.assertEqual([], self.banned("src/runtime/clock.cc", "steady_clock::now();"))
        self.assertEqual(1, len(self.banned("tools/steno/a.cc", "assert(x);")))

    def test_pointer_that_is_replaced_by_hand(self):
        for line, count in (("Txn* const outer = std::exchange(c->txn, txn.get());", 1),
                            ("const S* outer =\n    std::exchange(c->settings, &settings);", 1),
                            ("Row* const taken = std::exchange(row_, nullptr);", 0),
                            ("const bool was = std::exchange(ready_, false);", 0)):
            with self.subTest(line):
                self.assertEqual(count, len(self.banned("src/sql/a.cc", line)))

    def test_exception(self):
        exceptions = Exceptions([("banned", "src/a.cc:std::mutex", 1)])
        self.assertEqual([], self.found(banned.check, {"src/a.cc": "std::mutex m;"}, exceptions))
        self.assertEqual([], exceptions.unused())


class CommentsTest(LintTest):
    def test_beginnings(self):
        for line in ("// O" "f a proposal.", "int a;  // Those that wait.", "  // That it may have."):
            with self.subTest(line):
                self.assertEqual(1, len(self.found(comments.check, {"src/a.cc": line + "\n"})))

    def test_sentences_inside_a_comment(self):
        text = "// A lease ends.\n// That is seen at once.\n// Often.\nOf(a);\n"
        self.assertEqual([], self.found(comments.check, {"src/a.cc": text}))


class DocumentsTest(LintTest):
    def test_links(self):
        text = "[a](b.md#c) [d](../src/) [e](https://x.org/y) [f](#g)\n[h](gone.md)\n"
        self.assertEqual(["docs/a.md:2 gone.md does not exist"],
                         self.found(documents.check, {"docs/a.md": text, "docs/b.md": "", "src/x.cc": ""}))

    def test_reliability_counts_its_rows(self):
        rows = "| A1 | x | holds |\n| A2 | x | open |\n"
        right = "Of 2 scenarios, 1 hold, 0 in part, and 1 are open"
        self.assertEqual([], self.found(documents.check, {documents.RELIABILITY: right + "\n\n" + rows}))
        self.assertEqual([f"{documents.RELIABILITY}:1 write: {right}"],
                         self.found(documents.check, {documents.RELIABILITY: rows}))
        self.assertEqual(2, len(self.found(documents.check,
                                           {documents.RELIABILITY: right + "\n| A1 | x | maybe |\n"})))


class MembersTest(LintTest):
    HEADER = textwrap.dedent("""\
        class Store;
        class StoreView {
          int other_;
        };
        class Store final : public Host {
         public:
          Store(int a) : a_(a), b_{a} { c_ = a_; }
          int a() const { return a_; }  // not_this_;
          void Run() ABSL_LOCKS_EXCLUDED(mu_);
         private:
          struct Nested { int nested_; };
          int a_ = 0, b_{1};
          std::function<void(int)> c_;
          std::map<int, int> d_ ABSL_GUARDED_BY(mu_);
          char e_[8];
          bool f_ : 1;
        };
        """)

    def found_with(self, methods=2, data=6, files=2, name="Store"):
        limits = {("src/kv/a.h", name): members.Size(methods, data, files)}
        return self.found(lambda *arguments: members.check(*arguments, limits),
                          {"src/kv/a.h": self.HEADER, "src/kv/a.cc": "void Store::Run() {}\n",
                           "src/kv/b.cc": "Task<int> Store::Go() {}\n", "src/kv/c.cc": "  Store::Call();\n"})

    def test_methods_members_and_files_are_counted(self):
        self.assertEqual([], self.found_with())
        for smaller, message in (({"methods": 1}, "2 methods, 1"), ({"data": 5}, "6 data members, 5"),
                                 ({"files": 1}, "2 source files, 1")):
            (finding,) = self.found_with(**smaller)
            self.assertIn(f"a.h:5 Store has {message} at most", finding)

    def test_every_class_outside_tests_has_a_limit(self):
        body = " {\n" + "".join(f"  void F{i}();\n" for i in range(56)) + "};\n"
        for path, name in (("src/sql/a.h", "Big"), ("src/net/a.h", "Big"), ("src/net/a.cc", "Server::Impl")):
            (finding,) = self.found(lambda *arguments: members.check(*arguments, {}),
                                    {path: f"class {name}{body}", "src/net/a_test.cc": f"class Fake{body}"})
            self.assertIn(f"{path}:1 {name} has 56 methods", finding)

    def test_a_class_that_moved_is_a_finding(self):
        (finding,) = self.found_with(name="Replica")
        self.assertIn("class Replica is not here", finding)


class PythonTest(LintTest):
    def test_findings(self):
        files = {"a/b.py": "import os\n", "a/tool": "#!/usr/bin/env python3\nx: int = 'a'\n",
                 "a/b_test.py": "x: int = 'a'\n", "a/data": "x: int = 'a'\n"}
        found = [f.split(" ", 1)[0] for f in self.found(python.check, files)]
        self.assertEqual(["a/b.py:1", "a/tool:2"], found)


class ImportPathTest(LintTest):
    def test_findings(self):
        files = {"a/assigns.py": "import sys\nsys.path[:0] = ['..']\n",
                 "a/broken.py": "import\n",
                 "a/data": "sys.path.insert(0, '..')\n",
                 "a/imports.py": "from sys import argv, path\n",
                 "a/mentions.py": "import os\nprint(os.path, 'sys.path')  # sys.path\n",
                 "a/site_test.py": "def f():\n    site.addsitedir('..')\n",
                 "a/tool": "#!/usr/bin/python3\nimport sys\nsys.path.insert(0, '..')\n"}
        found = [f.split(" ", 1)[0] for f in self.found(import_path.check, files)]
        self.assertEqual(["a/assigns.py:2", "a/broken.py:1", "a/imports.py:1", "a/site_test.py:2",
                          "a/tool:3"], found)


class SizesTest(LintTest):
    def test_a_flat_switch_may_be_long(self):
        def function(case):
            cases = "".join(f"    case {i}:\n{case}" for i in range(40))
            return "int F(int a) {\n  switch (a) {\n" + cases + "  }\n}\n"
        self.assertEqual([], self.found(sizes.check, {"src/a.cc": function("      return 1;\n")}))
        (finding,) = self.found(sizes.check, {"src/a.cc": function("      a += 1;\n" * 4)})
        self.assertIn("F has 204 lines", finding)

    def test_file_and_line(self):
        long_file = "int a;\n" * 701
        self.assertEqual(["src/a.cc:700 701 lines, 700 at most: which type is missing?"],
                         self.found(sizes.check, {"src/a.cc": long_file}))
        self.assertEqual([], self.found(sizes.check, {"src/a_test.cc": long_file}))
        self.assertEqual(["src/a.h:1 101 columns, 100 at most"],
                         self.found(sizes.check, {"src/a.h": "/" * 101}))
        table = f"// clang-format off\n{'/' * 101}\n// clang-format on\n{'/' * 101}\n"
        self.assertEqual(["src/a.h:4 101 columns, 100 at most"],
                         self.found(sizes.check, {"src/a.h": table}))

    def test_function(self):
        source = "void F() {\n" + "  g();\n" * 69 + "}\n"
        self.assertEqual(["src/a.cc:1 F has 71 lines, 70 at most"],
                         self.found(sizes.check, {"src/a.cc": source}))
        exceptions = Exceptions([("function-lines", "src/a.cc:F", 1)])
        self.assertEqual([], self.found(sizes.check, {"src/a.cc": source}, exceptions))

    def test_includes_of_a_header(self):
        source = "".join(f"#include <h{i}>\n" for i in range(21))
        self.assertEqual(1, len(self.found(sizes.check, {"src/a.h": source})))
        self.assertEqual([], self.found(sizes.check, {"src/a.cc": source}))


class StructureTest(LintTest):
    def test_pragma_once(self):
        files = {"src/a/CMakeLists.txt": "", "src/a/b.h": "int a;\n"}
        self.assertEqual(["src/a/b.h:1 has no #pragma once"], self.found(structure.check, files))

    def test_modules_have_tests(self):
        files = {"src/a/CMakeLists.txt": "", "src/a/sub/b.cc": ""}
        self.assertEqual(["src/a/sub/b.cc:1 src/a has no *_test.cc"],
                         self.found(structure.check, files))
        self.assertEqual([], self.found(structure.check, files | {"src/a/b_test.cc": ""}))
        self.assertEqual(["src/b/a.cc:1 no directory above it has a CMakeLists.txt"],
                         self.found(structure.check, {"src/b/a.cc": ""}))

    def test_data_files_are_registered(self):
        files = {"src/a/CMakeLists.txt": "", "src/a/testdata/x/y.td": "", "src/a/a_test.cc": ""}
        self.assertEqual(['src/a/testdata/x:1 no *_test.cc of src/a registers "testdata/x"'],
                         self.found(structure.check, files))
        files["src/a/a_test.cc"] = 'R(A, "testdata/x", Runner);'
        self.assertEqual([], self.found(structure.check, files))


class FoldersTest(LintTest):
    def test_counts_only_newer_files_without_tests(self):
        files = {f"src/a/f{i:02}.cc": "" for i in range(folders.FILES_MAX + 1)}
        (finding,) = folders.check_files(self.tree(files), set())
        self.assertIn("src/a has 41 files", finding.message)
        more = files | {"src/a/f_test.cc": "", "src/a/sub/g.cc": ""}
        self.assertEqual([], folders.check_files(self.tree(more), {"src/a/f00.cc"}))


class OldFormatsTest(LintTest):
    def test_gates_below_format_9(self):
        for code in ("kv::HasFormat(*settings,\n kv::ClusterFormat::kEighth);",
                     "if (context.format < ClusterFormat::kEighth) return;",
                     "CheckNewSyntax(view, ClusterFormat::kBoundRoutines, name);"):
            self.assertEqual(1, len(self.found(old_formats.check, {"src/a.cc": code})), code)
        allowed = "HasFormat(settings, ClusterFormat::kNinth); def.added_in = ClusterFormat::kEighth;"
        self.assertEqual([], self.found(old_formats.check, {"src/a.cc": allowed}))

    def test_mentions_outside_the_module(self):
        for text in ("// Release 0.4 stored it.", "// It is from before\n  // format 7."):
            self.assertEqual(1, len(self.found(old_formats.check, {"src/a.cc": text})), text)
            files = {"src/sql/catalog/upgrade/a.cc": text, "src/a_test.cc": text}
            self.assertEqual([], self.found(old_formats.check, files))
        self.assertEqual([], self.found(old_formats.check, {"src/a.cc": "// Release 0.5, at format 8."}))


class WordsTest(LintTest):
    def test_paths_of_one_machine(self):
        self.assertEqual(1, len(self.found(words.check, {"docs/a.md": "see /wor" "k/x\n"})))
        self.assertEqual([], self.found(words.check, {"docs/a.md": "the work/life of it\n"}))


class FormattingTest(LintTest):
    def test_finds_the_file(self):
        files = {".clang-format": "BasedOnStyle: Google\n", "src/a.cc": "int  a;\n",
                 "src/b.cc": "int b;\n"}
        self.assertEqual(["src/a.cc"], [f.split(":")[0] for f in self.found(formatting.check, files)])
        tree = self.tree(files)
        formatting.fix_formatting(tree)
        self.assertEqual("int a;\n", (tree.root / "src/a.cc").read_text())


class TreeTest(LintTest):
    def test_without_git_every_file_but_the_build(self):
        root = self.tree({"src/a.cc": "", "build/b.cc": "", ".ci/run": ""}).root
        self.assertEqual([".ci/run", "src/a.cc"], Tree.of_repository(root).paths)


class ExceptionsTest(LintTest):
    def test_unused_and_malformed_lines_are_findings(self):
        tree = self.tree({"e.txt": "# c\nfile-lines src/a.cc generated\nwords x\n"})
        exceptions = Exceptions.load(tree, "e.txt")
        self.assertEqual(["e.txt:3: [exceptions] write: CHECK PATH[:NAME] REASON",
                          "e.txt:2: [exceptions] file-lines src/a.cc is not needed: remove the line"],
                         [str(f) for f in exceptions.unused()])


if __name__ == "__main__":
    unittest.main()
