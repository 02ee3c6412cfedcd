"""steno sql, the shell of the program itself: as scripts use it, and as people do at a terminal."""

import fcntl
import os
import pathlib
import pty
import re
import select
import signal
import struct
import subprocess
import tempfile
import termios
import time
import unittest
import urllib.parse

from clients import VERSION, c, server_url, steno_only, without_trailing_blanks

DESCRIPTION = """\
                   Table "public.shell"
 Column |            Type             | Nullable | Default
--------+-----------------------------+----------+---------
 a      | integer                     | not null | 7
 b      | text                        | not null |
 c      | timestamp without time zone |          | now()
Indexes:
    "shell_pkey" PRIMARY KEY (a)
    "shell_b_key" UNIQUE (b)
    "shell_c" (c DESC, b)
Check constraints:
    "shell_b_check" CHECK (length(b) > 1)
"""

# One for each statement that \\h names, in an order that works, after SETUP.
SETUP = "CREATE TABLE h (a int PRIMARY KEY, b text); INSERT INTO h VALUES (1, 'x'), (2, 'y')"
STATEMENTS = {
    "ALTER TABLE": "ALTER TABLE h ADD COLUMN c int DEFAULT 3",
    "ANALYZE": "ANALYZE h",
    "BEGIN": "BEGIN ISOLATION LEVEL SERIALIZABLE READ WRITE",
    "SAVEPOINT": "SAVEPOINT s",
    "RELEASE": "RELEASE SAVEPOINT s",
    "COMMIT": "COMMIT",
    "DECLARE": "DECLARE k CURSOR WITH HOLD FOR SELECT a FROM h",
    "FETCH": "FETCH 1 FROM k",
    "CLOSE": "CLOSE k",
    "COPY": "COPY h TO STDOUT WITH (FORMAT csv)",
    "CREATE INDEX": "CREATE UNIQUE INDEX IF NOT EXISTS h_b ON h (b DESC)",
    "REINDEX": "REINDEX INDEX h_b",
    "CHECK": "CHECK TABLE h",
    "CREATE TABLE": "CREATE TABLE IF NOT EXISTS h2 (a int PRIMARY KEY, CHECK (a > 0))",
    "CREATE SEQUENCE": "CREATE SEQUENCE IF NOT EXISTS hs AS int INCREMENT 2 START 5 CACHE 1 CYCLE",
    "ALTER SEQUENCE": "ALTER SEQUENCE hs RESTART WITH 7",
    "COMMENT": "COMMENT ON TABLE h IS 'for an example'",
    "ALTER SYSTEM": "ALTER SYSTEM RESET steno.gc_ttl",
    "SET CONSTRAINTS": "SET CONSTRAINTS ALL IMMEDIATE",
    "PREPARE": "PREPARE p (int) AS SELECT $1",
    "EXECUTE": "EXECUTE p (1)",
    "DEALLOCATE": "DEALLOCATE p",
    "DELETE": "DELETE FROM h WHERE a = 2 RETURNING b",
    "DISCARD": "DISCARD PLANS",
    "EXPLAIN": "EXPLAIN SELECT * FROM h",
    "INSERT": "INSERT INTO h (a) VALUES (1) ON CONFLICT (a) DO UPDATE SET b = 'z' RETURNING b",
    "RESET": "RESET work_mem",
    "ROLLBACK": "ROLLBACK",
    "SELECT": "SELECT DISTINCT ON (a) a FROM h ORDER BY a LIMIT 1",
    "SET": "SET LOCAL work_mem TO '1MB'",
    "SHOW": "SHOW work_mem",
    "UPDATE": "UPDATE h SET b = 'q' FROM h2 WHERE h.a = h2.a RETURNING h.b",
    "VACUUM": "VACUUM h",
    "VALUES": "VALUES (1, 2), (3, 4)",
    "WITH": "WITH q AS (SELECT 1) SELECT * FROM q",
    "TRUNCATE": "TRUNCATE TABLE h, h2 RESTART IDENTITY CASCADE",
    "DROP SEQUENCE": "DROP SEQUENCE IF EXISTS hs",
    "DROP INDEX": "DROP INDEX IF EXISTS h_b",
    "DROP TABLE": "DROP TABLE IF EXISTS h, h2 CASCADE",
}


def command(*arguments: str) -> list[str]:
    return [c.binary(), "sql", "--insecure", f"--url={server_url()}", *arguments]


class Terminal:
    """A shell at a terminal of its own."""

    def __init__(self, test: unittest.TestCase, *arguments: str, rows: int = 50, **env: str):
        self.test = test
        self.seen = ""
        directory = test.enterContext(tempfile.TemporaryDirectory())
        main, terminal = pty.openpty()
        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", rows, 100, 0, 0))
        self.file = main
        self.process = subprocess.Popen(
            command(*arguments), stdin=terminal, stdout=terminal, stderr=terminal,
            start_new_session=True, preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0),
            env={**os.environ, "HOME": directory, "TERM": "xterm", "PAGER": "", **env})
        os.close(terminal)
        test.addCleanup(self.close)

    def close(self) -> None:
        if self.process.poll() is None:
            self.process.kill()
        self.process.wait()
        os.close(self.file)

    def read(self, timeout_s: float) -> bool:
        """False: nothing came, or nothing can any more."""
        if not select.select([self.file], [], [], timeout_s)[0]:
            return False
        try:
            data = os.read(self.file, 1 << 16)
        except OSError:  # the other end is closed
            return False
        self.seen += re.sub("\x1b\\[[0-9;?]*[A-Za-z]", "", data.decode(errors="replace"))
        return bool(data)

    def expect(self, pattern: str) -> str:
        """What came up to the end of the next match."""
        deadline = time.monotonic() + 60
        while (found := re.search(pattern, self.seen)) is None:
            if not self.read(deadline - time.monotonic()):
                self.test.fail(f"no {pattern!r} in {self.seen!r}")
        text, self.seen = self.seen[:found.end()], self.seen[found.end():]
        return text

    def type(self, text: str) -> None:
        """Keys, or a paste: terminals send a carriage return for the end of a line."""
        os.write(self.file, text.replace("\n", "\r").encode())

    def ends(self) -> int:
        while self.read(60):
            pass
        return self.process.wait(60)


@steno_only
class ShellTest(unittest.TestCase):
    def shell(self, *arguments: str, stdin: str = "", **env: str) \
            -> subprocess.CompletedProcess[str]:
        return subprocess.run(command(*arguments), input=stdin, capture_output=True, text=True,
                              timeout=60, env={**os.environ, **env})

    def prints(self, expected: str, *arguments: str, stdin: str = "", **env: str) -> None:
        ran = self.shell(*arguments, stdin=stdin, **env)
        self.assertEqual((0, expected, ""), (ran.returncode, ran.stdout, ran.stderr))

    def file(self, content: bytes) -> str:
        directory = self.enterContext(tempfile.TemporaryDirectory())
        path = pathlib.Path(directory) / "file"
        path.write_bytes(content)
        return str(path)

    def table(self, name: str, columns: str) -> None:
        self.shell("-c", f"DROP TABLE IF EXISTS {name}")
        created = self.shell("-c", f"CREATE TABLE {name} ({columns})")
        self.assertEqual("CREATE TABLE\n", created.stdout, created.stderr)
        self.addCleanup(self.shell, "-c", f"DROP TABLE IF EXISTS {name}")

    def test_describe(self):
        self.table("shell", "a int PRIMARY KEY DEFAULT 7, b text UNIQUE NOT NULL "
                            "CHECK (length(b) > 1), c timestamp DEFAULT now()")
        self.shell("-c", "CREATE INDEX shell_c ON shell (c DESC, b)")
        described = self.shell("-c", r"\d shell")
        self.assertEqual((0, DESCRIPTION),
                         (described.returncode, without_trailing_blanks(described.stdout).rstrip() + "\n"))
        self.assertIn("shell", self.shell("-c", r"\dt").stdout)
        self.assertIn("| integer          | integer ", self.shell("-c", r"\df abs").stdout)
        self.assertIn(" root      | Superuser, ", self.shell("-c", r"\du").stdout)

    def test_a_file_ends_at_its_first_error(self):
        path = self.file(b"SELECT 11;\nSELECT 1/0;\nSELECT 22;\n")
        ran = self.shell("-f", path)
        self.assertEqual(3, ran.returncode)
        self.assertIn("11", ran.stdout)
        self.assertNotIn("22", ran.stdout)
        self.assertIn("division by zero", ran.stderr)

    def test_commands_and_files_run_in_order(self):
        path = self.file(b"SELECT 2")
        self.prints("1\n2\n2\n3\n", "-qtA", "-c", "SELECT 1", "-f", path, path, "-c", "SELECT 3")

    def test_the_database_may_follow_the_value_of_a_flag(self):
        query = "SELECT current_database()"
        for flags in (["-c", query], ["-f", self.file(query.encode())], ["-c", query, "-P", "null=x"],
                      ["-c", query, "-v", "ON_ERROR_STOP=1"]):
            self.prints("template1\n", "-tA", *flags, "template1")
        self.assertEqual(2, self.shell("postgres", "-c", query, "template1").returncode)

    def test_a_last_word_that_can_be_a_value_is_one(self):
        self.prints("1 2\n", "-c", r"\echo :a :b", "-v", "a=1", "b=2")
        self.prints("1\n-2\n", "-AP", "null=x", "tuples_only", "-c", "SELECT 1", "SELECT-2")

    def test_backquotes_run_a_command(self):
        self.prints("one two! a'b  $c\n`x`\n", stdin=r"""\set v 'a''b  $c'
            \set x `echo one two`! \\ \echo :x `printf '%s\n' :'v'; : \\; exit 1`
            \if `echo false`
              \echo `echo skipped >&2`
            \elif `echo true`
              \echo '`x`'
            \elif `echo skipped >&2`
            \endif
            """)
        for script in "\\echo `echo ran >&2\n", "\\restrict k\n\\echo `echo ran >&2`\n":
            ran = self.shell(stdin=script)
            self.assertEqual(3, ran.returncode)
            self.assertNotIn("ran", ran.stderr)

    def test_backquotes_run_only_in_the_arguments_that_a_command_takes(self):
        for line in (r"\timing off -- {}", r"SELECT 1 AS x \gset -- {}", r"\if false \echo {} \endif",
                     r"\echo a\echo {}", r"\help {}", r"\conninfo {}", r"SELECT 1 \g /dev/null {}"):
            with self.subTest(line):
                self.assertNotIn("4242", self.shell(stdin=line.format("`expr 4241 + 1 >&2`")).stderr)

    def test_a_failed_connect_ends_a_script(self):
        path = self.file(b"\\c no_such_database\nSELECT 1;\n")
        ran = self.shell("-v", "ON_ERROR_STOP=off", stdin=f"\\i {path}\nSELECT 2;\n")
        self.assertEqual((3, ""), (ran.returncode, ran.stdout))

    def test_an_interrupt_ends_a_script(self):
        path = self.file(b"SELECT pg_sleep(30) AS interrupted;\nSELECT 1;")
        sleeps = ("SELECT count(*) FROM pg_stat_activity WHERE state = 'active'"
                  " AND query LIKE 'SELECT pg_sleep(30) AS interrupted%'")
        with subprocess.Popen(command("-v", "ON_ERROR_STOP=off", "-f", path), text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            c.wait_until(lambda: self.shell("-At", "-c", sleeps).stdout == "1\n", 20,
                         "the script's first statement")
            process.send_signal(signal.SIGINT)
            out, _ = process.communicate(timeout=60)
        self.assertEqual(3, process.returncode)
        self.assertNotIn("1", out)

    def test_output_that_cannot_be_written(self):
        for flags in (["-c", r"\o /dev/full", "-c", "SELECT 1"],
                      ["-c", r"\copy (SELECT repeat('x', 99999)) to '/dev/full'"]):
            ran = self.shell(*flags)
            self.assertEqual(1, ran.returncode)
            self.assertIn("could not be written", ran.stderr)

    def test_a_failed_read_is_not_the_end_of_the_input(self) -> None:
        self.table("shell_r", "a int")
        for start in (b"INSERT INTO shell_r SELECT 1\n", b"COPY shell_r FROM stdin;\n1\n2"):
            reader, writer = os.pipe2(os.O_NONBLOCK)
            self.addCleanup(os.close, reader)
            self.addCleanup(os.close, writer)
            os.write(writer, start)
            ran = subprocess.run(command(), stdin=reader, capture_output=True, timeout=60)
            self.assertEqual(3, ran.returncode)
        self.prints("", "-tAc", "TABLE shell_r")

    def test_an_apostrophe_does_not_hide_the_rest_of_a_line(self) -> None:
        for value in (r"'it\'s'", '"it\'s"', r"'a\\'", r"'\' \\ b'"):
            self.prints("1\n", "-tA", stdin=rf"\set a {value} \\ SELECT 1;")

    def test_a_nul_does_not_cut_a_statement(self):
        ran = self.shell(stdin="SELECT 1\0 WHERE false;")
        self.assertEqual((3, ""), (ran.returncode, ran.stdout))
        self.prints("1\n", "-tA", stdin="SELECT 1\0\0\n")

    def test_a_script_copies_from_pstdin_and_writes_to_a_variable_file(self):
        out = self.file(b"")
        script = self.file(b"CREATE TEMP TABLE p (a text);\n\\copy p from pstdin\nTABLE p \\g :out\n")
        self.prints("", "-qtA", "-v", f"out={out}", "-f", script, stdin="data\n")
        self.assertEqual("data\n", pathlib.Path(out).read_text())

    def test_a_file_is_replaced_only_by_rows(self) -> None:
        for script, kept in (("SELECT 1 / 0 \\g {}", "old"), ("SELECT 1 / 0 \\g |cat >{}", "old"),
                             ("BEGIN \\g {}", "old"), ("SELECT 1 WHERE false \\g {}", ""),
                             ("SELECT 1 \\; COPY (SELECT 2) TO STDOUT \\g {}", "1\n2\n")):
            with self.subTest(script):
                out = self.file(b"old")
                self.shell("-tA", stdin=script.format(out))
                self.assertEqual(kept, pathlib.Path(out).read_text())

    def test_a_statement_does_not_run_if_its_file_cannot_be_written(self) -> None:
        out = pathlib.Path(self.file(b""))
        for target in (out.parent, f"{out}.missing/file"):
            ran = self.shell("-qtA", "-v", "ON_ERROR_STOP=off", stdin=f"""CREATE TEMP TABLE p AS SELECT 1;
                             DELETE FROM p RETURNING 2 \\g {target}\nTABLE p""")
            self.assertEqual("1\n", ran.stdout)
            self.assertIn("cannot be written", ran.stderr)

    def test_an_exported_file_has_only_its_rows(self) -> None:
        for script, printed in (("\\set ECHO queries\nSELECT 1 \\g {}", "SELECT 1 \n"),
                                ("\\o {}\n\\set ECHO all\nSELECT 1;", "SELECT 1;\n"),
                                ("\\o {}\nSELECT 1; \\p", "SELECT 1;\n"),
                                ("\\o {}\n\\copy (SELECT 2) to pstdout\nSELECT 1;", "2\n"),
                                ("\\copy (SELECT 1) to {}; -- note", "")):
            with self.subTest(script):
                out = self.file(b"")
                self.prints(printed, "-qtA", stdin=script.format(out))
                self.assertEqual("1\n", pathlib.Path(out).read_text())

    def test_an_empty_field_separator(self) -> None:
        self.prints("12\n", "-tA", "-F", "", "-c", "SELECT 1, 2")

    def test_conditions(self):
        script = ("\\set on yes\n\\if :{?off}\nSELECT 1;\n\\echo no\n\\if junk\n\\endif\n"
                  "\\elif :on\nSELECT 2;\n\\else\nSELECT 3;\n\\endif\n"
                  "SELECT 4 -- comment\n\\if false\n+ 10;\n\\else\n+ 20\n\\endif\n;\n")
        self.prints("2\n24\n", "-tA", stdin=script)
        for script, error in (("\\if true\n", "closing \\endif"), ("\\else\n", "no matching \\if"),
                              ("\\if perhaps\n", "not a Boolean"),
                              ("\\if 1\n\\else\n\\elif 1\n", "after \\else")):
            ran = self.shell(stdin=script)
            self.assertEqual(3, ran.returncode)
            self.assertIn(error, ran.stderr)

    def test_a_condition_does_not_split_joined_statements(self) -> None:
        self.table("shell_j", "a int")
        ran = self.shell(stdin="INSERT INTO shell_j VALUES (1) \\;\n\\if no\n\\endif\nSELECT 1/0;")
        self.assertIn("division by zero", ran.stderr)
        self.prints("", "-tAc", "TABLE shell_j")

    def test_relative_includes_and_the_last_error(self):
        with tempfile.TemporaryDirectory() as directory:
            pathlib.Path(directory, "a.sql").write_text("\\ir b.sql\n\\errverbose\n")
            pathlib.Path(directory, "b.sql").write_text("SELECT 1 / 0;\n")
            ran = self.shell("-v", "ON_ERROR_STOP=off", "-f", f"{directory}/a.sql")
        self.assertIn("ERROR:  22012: division by zero", ran.stdout)

    def test_an_unclosed_comment_is_an_error(self):
        ran = self.shell(stdin="/* run after schema/*.sql */\nSELECT 1;\n")
        self.assertEqual(3, ran.returncode)
        self.assertIn("unterminated", ran.stderr)

    def test_quit_ends_only_its_own_script(self) -> None:
        script = self.file(b"\\q\nSELECT 0;\n")
        for ran in (self.shell("-tA", stdin=f"SELECT 1;\n\\i {script}\nSELECT 2;\n\\q\nSELECT 3;\n"),
                    self.shell("-tAc", "SELECT 1", "-f", script, "-c", "SELECT 2"),
                    self.shell("-tAc", r"\q", "-f", self.file(b"SELECT 1;\nSELECT 2;\n"))):
            self.assertEqual((0, "1\n2\n", ""), (ran.returncode, ran.stdout, ran.stderr))

    def test_a_command_among_arguments_gets_a_warning(self) -> None:
        self.assertIn("warning", self.shell(stdin=r"\echo stop \q").stderr)
        self.prints("", stdin=r"\set a \N '\q `'")

    def test_which_statement_is_repeated(self):
        self.prints("1\n", "-tA", stdin="SELECT 1;\n/* SELECT 2 */ \\g\n")
        self.prints("1\n2\n", "-tA", stdin="SELECT 1;\n\\e\nSELECT 2\n\\e\n;\n", PSQL_EDITOR="true")
        self.prints("1\n1\n", "-tA", stdin="SELECT 1;\n\\e\n", PSQL_EDITOR="touch")
        self.prints("a|integer\n2\n1\n", "-tA",
                    stdin="SELECT 1 AS a \\gdesc\n\\copy (SELECT 2) to stdout\n\\g\n")
        self.prints("1\nSELECT 1\n", "-tA", stdin="SELECT 'SELECT 1' \\gexec\n\\g\n")

    def test_escapes_in_arguments(self):
        self.prints("\\x0d01314178\n", "-tA", stdin="\\set a '\\r\\0011\\x41\\x'\nSELECT :'a'::bytea;\n")

    def test_definitions_of_partitions(self):
        self.addCleanup(self.shell, "-c", "DROP SCHEMA parts CASCADE", "-c", "DROP TABLESPACE near")
        self.prints("", "-q", "-c", "CREATE TABLESPACE near", "-c", """CREATE SCHEMA parts;
            CREATE COLLATION parts.c (provider = icu, locale = 'de');
            CREATE TABLE parts.p (a int PRIMARY KEY, b text COLLATE parts.c) PARTITION BY LIST (a);
            CREATE TABLE parts.q PARTITION OF parts.p FOR VALUES IN (1)
              WITH (fillfactor = 70) TABLESPACE near;
            CREATE INDEX ON parts.p (b); ALTER TABLE parts.q REPLICA IDENTITY FULL""")
        show = "\\ddl parts.p\n\\ddl parts.q\n"
        ddl = self.shell(stdin=show).stdout
        for part in ("PARTITION BY LIST", "FOR VALUES IN (1)", "TABLESPACE near", "fillfactor", "FULL"):
            self.assertIn(part, ddl)
        self.prints(ddl, "-q", stdin=f"DROP TABLE parts.p;\n{ddl}{show}")

    def test_definitions(self):
        self.addCleanup(self.shell, "-c", "DROP SCHEMA defs CASCADE")
        self.prints("", "-q", "-c", """CREATE SCHEMA defs; CREATE TYPE defs.mood AS ENUM ('ok', 'sad');
            CREATE FUNCTION defs.f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN new; END';
            CREATE TABLE defs."T" (id int GENERATED ALWAYS AS IDENTITY (START 5) PRIMARY KEY,
              n serial, name text COLLATE "C" UNIQUE DEFAULT 'x', m defs.mood NOT NULL,
              up int REFERENCES defs."T", twice int GENERATED ALWAYS AS (n * 2) STORED);
            ALTER TABLE defs."T" ADD CHECK (n > 0) NOT VALID; CREATE INDEX ON defs."T" (m) WHERE n > 1;
            CREATE TRIGGER g BEFORE INSERT ON defs."T" FOR EACH ROW EXECUTE FUNCTION defs.f();
            ALTER TABLE defs."T" ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON defs."T" USING (n > 2);
            COMMENT ON COLUMN defs."T".n IS 'it''s n'; CREATE VIEW defs.v AS SELECT 1 AS one;
            GRANT SELECT ON defs.v TO public""")
        ddl = self.shell("-c", '\\ddl defs."T"').stdout
        for part in ("START 5", "CREATE SEQUENCE", "OWNED BY", 'COLLATE "C"', "NOT VALID", "STORED",
                     "REFERENCES", "CREATE INDEX", "CREATE TRIGGER", "ENABLE ROW", "POLICY", "it''s n"):
            self.assertIn(part, ddl)
        self.prints(ddl, "-q", stdin=f'DROP TABLE defs."T";\n{ddl}\\ddl defs."T"\n')
        for line, part in (("\\sf defs.f", "RETURN new"), ("\\sf defs.f()", "RETURN new"),
                           ("\\sv defs.v", "VIEW defs.v AS"), ("\\dT+ defs.*", "sad"),
                           ("\\dp defs.v", "=r/"), ("\\dx", "plpgsql"), ("\\dt+ defs.*", "Size"),
                           ('\\d defs."T"', "g BEFORE INSERT"), ('\\d+ defs."T"', "it's n"),
                           ("\\d+ defs.v", "1 AS one"), ("\\df+ defs.f", "volatile"),
                           ("\\dn+", "Owner"), ("\\l+", "Size"), ("\\du+", "Description"),
                           ("\\db", "pg_default"), ("\\db+ pg_d*", "pg_default")):
            ran = self.shell("-c", line)
            self.assertIn(part, ran.stdout, line + ran.stderr)
        self.prints("2\n", "-qtA", stdin="\\ev defs.v\n;\nTABLE defs.v;\n", PSQL_EDITOR="sed -i s/1/2/")
        for line in ("\\ddl", "\\ddl nothing", '\\sv defs."T"', "\\sf nothing"):
            self.assertEqual(1, self.shell("-c", line).returncode, line)

    @steno_only
    def test_the_preamble_of_pg_dump_18(self):
        self.prints("", "-q", stdin="\\restrict k\nSET transaction_timeout = 0;\n\\unrestrict k\n")

    def test_restricted_mode_of_a_dump(self):
        self.prints("1\nafter\n", "-qtA",
                    stdin="\\restrict k\nSELECT 1;\n\\unrestrict k\n\\echo after\n")
        for line, error in (("\\echo inside", "restricted"), ("\\unrestrict other", "wrong key")):
            ran = self.shell("-f", self.file(f"\\restrict k\n{line}\n".encode()))
            self.assertEqual((3, ""), (ran.returncode, ran.stdout))
            self.assertIn(error, ran.stderr)

    def test_statements_from_a_pipe(self):
        ran = self.shell(stdin="\\x\nSELECT 1 AS one,\n  'a;b' AS two;\n")
        self.assertEqual(0, ran.returncode)
        self.assertIn("one | 1\ntwo | a;b\n", ran.stdout)

    def test_files_as_editors_save_them(self):
        text = "SELECT 'a\r\nb' = E'a\\r\\nb';\r\n"
        for name, content, expected in (
                ("a byte-order mark and CRLF", "\ufeff" + text, "t\n"),
                ("CR alone", "-- A comment\rSELECT 1;\r\\pset null NIL\rSELECT NULL;", "1\nNIL\n")):
            with self.subTest(name):
                path = self.file(content.encode())
                self.prints(expected, "-qtA", "-f", path)
                with open(path, encoding="utf-8", newline="") as file:
                    self.prints(expected, "-qtA", stdin=file.read())
        ran = self.shell("-f", self.file("SELECT 1;".encode("utf-16")))
        self.assertEqual(3, ran.returncode)
        self.assertIn("UTF-16", ran.stderr)

    def test_rows_for_scripts(self):
        sql = "SELECT 1 AS a, 'x,y' AS b"
        self.prints("1|x,y\n", "-t", "-A", "-c", sql)
        self.prints("a;b\n1;x,y\n(1 row)\n", "-A", "-F", ";", "-c", sql)
        for flag in ("--csv", "--format=csv", "--pset=format=csv"):
            self.prints('a,b\n1,"x,y"\n', flag, "-c", sql)
        self.assertIn("allowed formats", self.shell("--format=html", "-c", sql).stderr)

    def test_the_address_in_parts(self):
        url = urllib.parse.urlparse(server_url())
        ran = subprocess.run(
            [c.binary(), "sql", f"--host={url.hostname}", f"--port={url.port}", "--user=root",
             "--database=postgres", "-tAc", "SELECT current_database(), current_user"],
            capture_output=True, text=True, timeout=60)
        self.assertEqual("postgres|root\n", ran.stdout, ran.stderr)

    def test_autocommit_off(self):
        self.table("shell_a", "a int")
        for script in ("INSERT INTO shell_a VALUES (1); ROLLBACK;", "INSERT INTO shell_a VALUES (1);"):
            ran = self.shell(stdin="\\set AUTOCOMMIT off\n" + script)
            self.assertEqual(0, ran.returncode, ran.stderr)
            self.prints("0\n", "-tAc", "SELECT count(*) FROM shell_a")
        self.prints("", "-q", "-v", "AUTOCOMMIT=off", "-c", "INSERT INTO shell_a VALUES (1)",
                    "-c", "COMMIT")
        self.prints("1\n", "-tAc", "SELECT count(*) FROM shell_a")
        ran = self.shell("-c", r"\set AUTOCOMMIT perhaps")
        self.assertEqual(1, ran.returncode)

    def test_an_error_rolls_back_to_the_statement_before(self):
        self.prints("7\n", "-qtA", "-v", "ON_ERROR_STOP=off", "-f",
                    self.file(b"\\set ON_ERROR_ROLLBACK on\nBEGIN;\nSELECT 7;\nCOMMIT;\n"))
        ran = self.shell("-qtA", "-v", "ON_ERROR_STOP=off", "-v", "ON_ERROR_ROLLBACK=on",
                         stdin="BEGIN;\nSELECT 1/0;\nSELECT 8;\nCOMMIT;\n")
        self.assertEqual("8\n", ran.stdout)

    def test_what_is_done_with_a_statement(self):
        self.prints("1\n2\n", "-qtA", stdin="SELECT 'SELECT 1', 'SELECT 2' \\gexec\n")
        self.prints("5\n", "-qtA", stdin="SELECT 5 AS n \\gset my_\nSELECT :my_n;\n")
        self.prints("a|1\n1\n", "-qtA", stdin="SELECT 1 AS a \\gx\nSELECT 1 AS a;\n")
        self.prints("6\n", "-qtA", stdin="SELECT 6 \\g |cat\n")
        self.prints("1,2\n", "-qtA", stdin="SELECT 1, 2 \\g (format=csv)\n")
        self.prints("hi\nUTF8\n", "-qtA", stdin="\\! echo hi\n\\encoding\n")
        self.prints("4\n", "-qtA", stdin="SELECT 3\n\\e\n", EDITOR="sed -i 's/3/4;/'")

    def test_copy(self):
        self.table("shell_c", "a int, b text")
        path = self.file(b"1,x\n2,y\n")
        self.prints("COPY 2\n", "-c", rf"\copy shell_c from '{path}' csv")
        self.prints("COPY 2\n", "-c", rf"\copy shell_c to program 'sort -r > {path}'")
        self.assertEqual("2\ty\n1\tx\n", pathlib.Path(path).read_text(encoding="utf-8"))
        self.prints("COPY 1\na|b\n3|z\n(1 row)\n", "-A", "-f", self.file(
            b"COPY shell_c FROM STDIN;\n3\tz\n\\.\nSELECT * FROM shell_c WHERE a = 3;\n"))

    def test_the_data_of_a_copy_never_runs(self):
        self.table("shell_k", "a int")
        data = "x; INSERT INTO shell_k VALUES (1);\n\\endif\n\\echo ran\n\\.\n"
        for script in ("COPY missing FROM stdin;\n" + data, "\\copy missing from stdin\n" + data,
                       "/* a */ COPY shell_k (a) FROM\nSTDIN nonsense;\n" + data,
                       "COPY shell_k FROM stdin \\; COPY shell_k FROM stdin;\n" + data * 2,
                       "BEGIN; SELECT 1/0;\nCOPY shell_k FROM stdin;\n" + data + "ROLLBACK;\n",
                       "\\if false\nCOPY shell_k FROM stdin;\n" + data + "\\endif\n",
                       "\\if false\n\\copy shell_k from stdin\n" + data + "\\endif\n",
                       "SELECT 'COPY t FROM stdin' FROM stdin;\nCOPY (TABLE stdin) TO stdout;\n"):
            ran = self.shell("-qtA", "-v", "ON_ERROR_STOP=0", stdin=script + "SELECT count(*) FROM shell_k;")
            self.assertEqual("0\n", ran.stdout, script)

    def test_control_characters_are_spelled_out(self):
        query = "SELECT chr(27) || '[2J' || chr(13) || chr(155) AS a"
        self.assertIn(r" \x1B[2J\r\u009B" + "\n", self.shell("-c", query).stdout)
        self.assertIn("\x1b[2J", self.shell("-A", "-c", query).stdout)

    def test_a_large_load(self):
        """More than the memory that a transaction's writes may take."""
        self.table("shell_l", "a text")
        load = r"\copy shell_l from program 'yes $(head -c 999 /dev/zero | tr \\0 x) | head -70000'"
        self.prints("COPY 70000\n", "-c", load)
        self.prints("70000\n", "-qtA", "-c", "SELECT count(a) FROM shell_l")

    def test_help_names_the_statements_that_there_are(self):
        listed = re.findall("^  ([A-Z ]+)$", self.shell("-c", r"\h").stdout, re.MULTILINE)
        self.assertEqual(sorted(STATEMENTS), listed)
        script = ";\n".join([SETUP, *STATEMENTS.values()]) + ";\n"
        ran = self.shell("-v", "ON_ERROR_STOP=on", stdin=script)
        self.assertEqual(0, ran.returncode, ran.stderr)
        self.assertIn("CREATE TABLE [IF NOT EXISTS]", self.shell("-c", r"\h create table").stdout)

    def test_a_closed_output_does_not_reach_the_server(self) -> None:
        shell = command("-c", "SELECT 1", "-c", "SELECT 2")
        subprocess.run(["sh", "-c", '"$@" >&-', "sh", *shell], check=True, timeout=60)

    # --- At a terminal.

    def test_words_at_an_empty_prompt(self):
        terminal = Terminal(self)
        greeting = terminal.expect("=> ")
        self.assertRegex(greeting, rf"steno sql [0-9.]+, server Steno [0-9.]+ \(PostgreSQL {VERSION}")
        terminal.type("help\n")
        self.assertIn("\\?", terminal.expect("=> "))
        terminal.type("SELECT 1 AS\nhelp\n;\n")
        terminal.expect(r" help \r\n")
        for word in ("exit", "quit;", "\\q"):
            with self.subTest(word):
                terminal = Terminal(self)
                terminal.expect("=> ")
                terminal.type(word + "\n")
                self.assertEqual(0, terminal.ends())

    def test_pasted_rows_and_what_follows(self):
        self.table("shell_p", "a int, b text")
        terminal = Terminal(self)
        terminal.expect("=> ")
        rows = "".join(f"{i}\trow {i}\n" for i in range(50))
        terminal.type(f"COPY shell_p FROM stdin;\n{rows}\\.\nSELECT 'sum ' || sum(a) FROM shell_p;\n")
        terminal.expect("COPY 50")
        terminal.expect("sum 1225")

    def test_non_ascii_input_needs_no_locale(self) -> None:
        for locale in ("C", "xx_XX.UTF-8"):
            terminal = Terminal(self, LC_ALL=locale)
            terminal.expect("=> ")
            terminal.type("SELECT 'bytes ' || octet_length('Zoë日');\n")
            self.assertIn("bytes 7", terminal.expect(r"bytes \d"))

    def test_pasted_tabs_are_kept(self) -> None:
        terminal = Terminal(self)
        terminal.expect("=> ")
        terminal.type("SELECT 'bytes ' ||\n\toctet_length('a\tb');\n")
        self.assertIn("bytes 3", terminal.expect(r"bytes \d"))

    def test_control_c_ends_a_copy(self):
        self.table("shell_i", "a int")
        terminal = Terminal(self)
        terminal.expect("=> ")
        terminal.type("COPY shell_i FROM stdin;\n")
        terminal.expect("End with")
        terminal.type("1\n\x03")
        terminal.expect("ERROR: .*")
        terminal.expect("=> ")
        terminal.type("SELECT 'rows ' || count(*) FROM shell_i;\n")
        terminal.expect("rows 0")

    def test_an_included_script_commits_no_half_transaction(self) -> None:
        for failure in ("1/0", "pg_terminate_backend(pg_backend_pid()), pg_sleep(30)"):
            with self.subTest(failure):
                self.table("shell_half", "a int")
                script = f"BEGIN; SELECT {failure}; INSERT INTO shell_half VALUES (1); COMMIT;"
                terminal = Terminal(self, "-v", "ON_ERROR_STOP=off", "ON_ERROR_ROLLBACK=interactive")
                terminal.expect("=> ")
                terminal.type(f"\\i {self.file(script.encode())}\n")
                terminal.expect("=> ")
                terminal.type("SELECT 'rows ' || count(*) FROM shell_half;\n")
                self.assertIn("rows 0", terminal.expect(r"rows \d"))

    def test_columns_are_completed(self):
        self.table("shell_t", "identity int, remark text")
        terminal = Terminal(self)
        terminal.expect("=> ")
        terminal.type("SELECT 'x' || rem\t")
        terminal.expect("ark")
        terminal.type(" FROM shell_t;\n")
        terminal.expect(r"\(0 rows\)")
        terminal.type("SELECT count(s.ide\t")
        terminal.expect("ntity")
        terminal.type(") FROM shell_t s;\n")
        terminal.expect("=> ")

    def test_long_results_go_through_the_pager(self):
        terminal = Terminal(self, rows=10, PAGER="sed s/^/paged:/")
        terminal.expect("=> ")
        terminal.type("SELECT 1;\n")
        self.assertNotIn("paged:", terminal.expect(r"\(1 row\)"))
        terminal.type("SELECT generate_series(1, 30);\n")
        terminal.expect("paged:.* 30")
        terminal.expect("=> ")
        terminal.type("\\pset pager off\nSELECT generate_series(1, 30);\n")
        self.assertNotIn("paged:", terminal.expect(r"30 rows"))

    def test_watch(self):
        terminal = Terminal(self)
        terminal.expect("=> ")
        terminal.type("SELECT 'seen' || 7 \\watch 0.1\n")
        for _ in range(3):
            terminal.expect("seen7")
        terminal.type("\x03")
        terminal.expect("=> ")


if __name__ == "__main__":
    unittest.main()
