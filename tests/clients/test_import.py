"""steno import: files as people save them, into a table of a server."""

import contextlib
import gzip
import pathlib
import socket
import subprocess
import tempfile
import threading
import unittest
import urllib.parse

from clients import c, server_url

ORDERS = "Orders of January\n\nNr;Customer;Amount;Due\n1;Jürgen;1.234,50;31.01.2024\n2;Zoë;7,00;01.02.2024\n"


def cut_after(size: int) -> str:
    """The URL of a server that ends its first connection when a client has sent `size` bytes."""
    url = urllib.parse.urlsplit(server_url())
    listener = socket.create_server(("127.0.0.1", 0))

    def pump(source: socket.socket, target: socket.socket, left: float) -> None:
        while left > 0 and (data := source.recv(65536)):
            target.sendall(data)
            left -= len(data)
        for end in (source, target):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def serve() -> None:
        client, _ = listener.accept()
        listener.close()
        with client, socket.create_connection((str(url.hostname), url.port or 0)) as server:
            back = threading.Thread(target=pump, args=(server, client, float("inf")))
            back.start()
            with contextlib.suppress(OSError):
                pump(client, server, size)
            back.join()

    threading.Thread(target=serve, daemon=True).start()
    return url._replace(netloc=f"{url.username}@127.0.0.1:{listener.getsockname()[1]}").geturl()


class ImportTest(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)
        self.sql("DROP TABLE IF EXISTS orders, t")

    def sql(self, text: str) -> str:
        ran = subprocess.run([c.binary(), "sql", f"--url={server_url()}", "-qtAc", text],
                             capture_output=True, text=True, timeout=60, check=True)
        return ran.stdout

    def run_import(self, *arguments: str, exit_code: int = 0, stdin: bytes = b"",
                   url: str = "") -> tuple[str, str]:
        ran = subprocess.run([c.binary(), "import", f"--url={url or server_url()}", *arguments],
                             input=stdin, capture_output=True, timeout=60, check=False,
                             cwd=self.directory)
        out, err = ran.stdout.decode(), ran.stderr.decode()
        self.assertEqual(ran.returncode, exit_code, out + err)
        return out, err

    def write(self, name: str, text: str, encoding: str = "utf-8") -> None:
        (self.directory / name).write_bytes(text.encode(encoding))

    def check_rows(self, text: str, rows: str, *flags: str) -> None:
        with self.subTest(text):
            self.sql("DROP TABLE IF EXISTS t")
            self.run_import("-", "--table=t", *flags, stdin=text.encode())
            self.assertEqual(rows.split(), self.sql("TABLE t ORDER BY 1").split())

    def test_a_single_column_keeps_its_decimal_commas(self) -> None:
        self.check_rows("amount\n1,5\n2,25\n", "1.5 2.25")
        self.check_rows("amount\n1,250.50\n2,000.00\n", "1250.50 2000.00")
        self.check_rows("1,5\n2,25\n", "1.5 2.25", "--decimal=comma")
        for above in ("a,b\n", "Title\na,b\n"):
            self.check_rows(above + "1,5\n2,25\n", "1|5 2|25")
        self.check_rows("Title\n1,5\n2,25\n", "1|5 2|25", "--separator=,")
        self.check_rows("Title\n1,kg\n2,kg\n", "1|kg 2|kg")

    def test_an_ambiguous_file_loads_nothing_and_names_the_flag(self) -> None:
        for content, flag in ((b"1,5\n2,25\n3,75\n", "--separator=semicolon"),
                              (b"Title\n\n1,5\n2,25\n", "--separator=semicolon"),
                              (b"amount\nunpaid\n1,5\n2,25\n3,5\n", "--separator=semicolon"),
                              (b"Ann,02134\nBob,10001\nCy,94105\n", "--header=off"),
                              (b"Name,,,City,\nAnn,a,b,Ulm,x\nBob,c,d,Bonn,y\n", "--header-line=1"),
                              (b'[{"kg": "1,250"}, {"kg": 3}]', "--decimal=comma"),
                              (b'{"a": 1}\n' * 2000 + b'{"a": "1,250"}', "--decimal=comma"),
                              ("id,city\n1,Plzeň\n".encode("cp1250"), "--encoding"),
                              ("id,city\n1,Ulm\n".encode("utf-16-le"), "--encoding")):
            with self.subTest(content[-30:]):
                self.assertIn(flag, self.run_import("-", "--table=t", stdin=content, exit_code=2)[1])
        self.assertEqual(self.sql("SELECT to_regclass('t') IS NULL"), "t\n")

    def test_json_numbers_keep_their_decimal_point(self) -> None:
        self.check_rows('{"a": 1.5, "b": "1,250"}', "1.5|1.250", "--decimal=comma")

    def test_the_last_letter_of_an_encoding_with_combining_accents(self) -> None:
        self.run_import("-", "--table=t", "--encoding=windows-1258", stdin=b"id,name\n1,Nguyen")
        self.assertEqual(self.sql("TABLE t"), "1|Nguyen\n")

    def test_empty_quotes_are_a_value_if_the_type_has_one(self) -> None:
        self.sql("CREATE TABLE t (id int, a bytea, b tsvector, c int, d bool, e jsonb, f int[])")
        self.run_import("-", "--table=t", "--append",
                        stdin=b'id,a,b,c,d,e,f\n1,"","","","","",""\n2,,,,,,\n')
        self.assertEqual(self.sql("SELECT num_nulls(a, b), num_nulls(c, d, e, f) FROM t ORDER BY id"),
                         "0|4\n2|4\n")

    def test_blanks_above_a_verbatim_header(self) -> None:
        self.run_import("-", "--table=t", "--verbatim", stdin=b"Title\n \nid,name\n1, Ann\n")
        self.assertEqual(self.sql("TABLE t"), "1| Ann\n")

    def test_a_header_of_numbers_names_existing_columns(self) -> None:
        self.sql('CREATE TABLE t ("20" int, _10 int)')
        self.run_import("-", "--table=t", "--append", stdin=b"10,20\n1,2\n")
        self.run_import("-", "--table=t", "--append", "--header=off", "--separator=,", stdin=b"10,20\n")
        self.assertEqual(self.sql("TABLE t ORDER BY 1"), "2|1\n10|20\n")

    def test_shift_jis_keeps_ascii(self) -> None:
        self.write("t.csv", "id,path\n1,C:\\表~1\n", "cp932")
        self.run_import("t.csv", "--encoding=shift_jis")
        self.assertEqual(self.sql("TABLE t"), "1|C:\\表~1\n")

    def test_a_spreadsheet_from_germany(self) -> None:
        self.write("orders.csv", ORDERS.replace("\n", "\r\n"), "cp1252")
        out, err = self.run_import("orders.csv", "--encoding=windows-1252")
        self.assertIn("windows-1252, separated by ';', names in line 3", err)
        self.assertIn("orders: 2 rows loaded", out)
        self.assertEqual(self.sql("TABLE orders"),
                         "1|Jürgen|1234.50|2024-01-31\n2|Zoë|7.00|2024-02-01\n")
        _, err = self.run_import("orders.csv", "--encoding=windows-1252", exit_code=1)
        self.assertIn('relation "orders" already exists', err)
        self.assertIn("--append", err)

    def test_a_sign_is_no_unit(self) -> None:
        self.write("t.csv", "lon,low,debt,fee\n−74.01,−3.5,12.50-,−$5\n−118.24,4.5,300.00-,$−7\n")
        self.run_import("t.csv")
        self.assertEqual(self.sql("SELECT lon, low + 1, debt, fee FROM t"),
                         "-74.01|-2.5|12.50-|-5\n-118.24|5.5|300.00-|-7\n")

    def append(self, columns: str, text: str, *flags: str) -> str:
        """Returns the rows of a new table after `text` is appended to it."""
        self.sql(f"DROP TABLE IF EXISTS t; CREATE TABLE t ({columns})")
        self.run_import("-", "--table=t", "--append", *flags, stdin=text.encode())
        return self.sql("SELECT t FROM t ORDER BY t::text")

    def test_the_closest_name_wins(self) -> None:
        self.assertEqual("(,1,,2)\n", self.append('id int, _id int, "a $" int, "a %" int', "_id,A %\n1,2\n"))
        _, err = self.run_import("-", "--table=t", "--append", stdin=b"a\n1\n", exit_code=1)
        self.assertIn("several columns", err)

    def test_values_for_domains_enums_and_json(self) -> None:
        self.addCleanup(self.sql, "DROP SCHEMA own CASCADE")
        self.sql("""CREATE SCHEMA own; CREATE DOMAIN own.d AS date; CREATE DOMAIN own.n AS numeric;
            CREATE DOMAIN own.nn AS own.n; CREATE DOMAIN own.s AS text; CREATE TYPE own.e AS ENUM ('none')""")
        self.assertEqual('(2024-04-03,1234,NA,none)\n(2024-12-31,7,"",)\n', self.append(
            "d own.d, n own.nn, s own.s, e own.e", 'd;n;s;e\n03/04/2024;1.234;NA;none\n31/12/2024;7;"";n/a\n',
            "--dates=day-first", "--decimal=comma"))
        self.assertEqual("({none})\n", self.append("a own.e[]", "a\n{none}\n"))
        self.append("a jsonb, b jsonb, c json", '{"a": "1", "b": 1, "c": "x"}')
        self.assertEqual('"1"|1|"x"\n', self.sql("TABLE t"))

    def test_no_data_is_taken_for_a_margin(self) -> None:
        for columns, text, rows, *flags in (
                ("a text, b text, n int", "a,b,n\nx,y,1\nz,w,2\nTotal,3\n", "(x,y,1) (z,w,2)", "--total=on",
                 "--skip-errors=bad.csv"),
                ("zip text", "zip\n02134\n10001\n94105\n", "(02134) (10001) (94105)"),
                ("a int, b int", "a\tb\n\\N\t\\N\n1\t2\n3\t4\n", "(,) (1,2) (3,4)"),
                ("id serial, r text DEFAULT 'EU', n int", "NULL,NA,5\nNULL,NA,5\n", "(1,NA,5) (2,NA,5)")):
            with self.subTest(text):
                self.assertCountEqual(rows.split(), self.append(columns, text, *flags).split())

    def test_a_decimal_point_is_no_unit(self) -> None:
        self.assertEqual("(0.50)\n(0.75)\n", self.append("price numeric", "price\n$.50\n$.75\n"))

    def test_the_point_of_an_abbreviation_is_not_decimal(self) -> None:
        self.assertEqual("(50)\n(75)\n", self.append("price numeric", "price\nруб.50\nруб.75\n"))

    def test_a_repeated_name_is_appended(self) -> None:
        self.assertEqual("(1,2,3)\n", self.append("id int, n int, n_2 int", "Id,N,N\n1,2,3\n", "--header=on"))

    def test_thousands_are_a_unit(self) -> None:
        self.assertEqual("(x,1)\n(y,5)\n", self.append("a text, n int", "a,n\n,$000\nx,1\ny,5\n", "--units"))

    def test_totals_above_a_footnote(self) -> None:
        self.assertEqual("(x,1)\n(y,5)\n", self.append(
            "a text, n int", "a,n\nx,1\ny,5\nAll,6\nSource: census\n", "--total=on", "--skip-errors=bad.csv"))

    def test_quotes_beside_escapes_are_reported(self) -> None:
        self.write("t.tsv", 'id\ttitle\n1\t\\N\n2\t"Heroes"\n')
        self.assertIn("--quotes=off", self.run_import("t.tsv", exit_code=2)[1])
        self.run_import("t.tsv", "--quotes=off")
        self.assertEqual('1|\n2|"Heroes"\n', self.sql("TABLE t"))

    def test_a_value_may_look_like_a_fence(self) -> None:
        self.assertEqual("(```sh)\n(x)\n", self.append("a text", "```csv\na\n```sh\nx\n```\n"))

    def test_a_json_string_is_not_null(self) -> None:
        self.append("a jsonb, b jsonb, c jsonb", '{"a": "", "b": "none", "c": null}')
        self.assertEqual('""|"none"|\n', self.sql("TABLE t"))

    def test_a_stray_quote_is_found_with_any_line_end(self) -> None:
        for end, code in (("\n", 1), ("\r", 0), ("\r\n\r\n", 0)):
            self.write("t.csv", end.join(("a,b", '1,"', '2,"', "3,x")))
            shown = "".join(self.run_import("t.csv", exit_code=code))
            self.assertIn("joins 2 rows" if code else "check its quotes", shown)
            self.sql("DROP TABLE IF EXISTS t")

    def test_a_word_above_numbers_may_be_data(self) -> None:
        self.write("t.csv", "a\nXL\n38\n40\n")
        self.assertIn("--units=off", self.run_import("t.csv", exit_code=2)[1])
        for header, flag in (("a\n", "--no-units"), ("", "--header=off")):
            self.assertEqual("(38)\n(40)\n(XL)\n", self.append("a text", header + "XL\n38\n40\n", flag))

    def test_rows_that_a_trigger_drops_are_reported(self) -> None:
        self.addCleanup(self.sql, "DROP FUNCTION drops CASCADE")
        self.write("t.csv", "a\n1\n2\n")
        self.assertNotIn("triggers", self.run_import("t.csv")[1])
        self.sql("""CREATE FUNCTION drops() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION drops()""")
        self.assertIn("let only 0 of them through", self.run_import("t.csv", "--append")[1])

    def test_gzip(self) -> None:
        packed = gzip.compress(b"a,b\n1,x\n") + gzip.compress(b"2,y\n")
        (self.directory / "t.csv.gz").write_bytes(packed[:-4])
        self.assertIn("truncated or corrupt", self.run_import("t.csv.gz", exit_code=1)[1])
        (self.directory / "t.csv.gz").write_bytes(packed)
        self.run_import("t.csv.gz")
        self.run_import("-", "--table=t", "--append", stdin=gzip.compress(b"a,b\n3,z\n"))
        self.assertEqual(self.sql("TABLE t"), "1|x\n2|y\n3|z\n")

    def test_rewritten_text_is_shown_with_the_flag_that_keeps_it(self) -> None:
        self.write("t.csv", "Members\nid,born\n1,31/12/45\n")
        _, err = self.run_import("t.csv")
        self.assertIn('line 1 is skipped as a title: "Members"', err)
        self.assertIn('"31/12/45" is stored as "2045-12-31"; --text=born keeps it', err)
        _, err = self.run_import("t.csv", "--table=orders", "--text=born")
        self.assertNotIn("is stored as", err)
        self.assertEqual(self.sql("TABLE orders"), "1|31/12/45\n")

    def test_dry_run_changes_nothing(self) -> None:
        self.write("t.csv", "a,b\n1,x\n2,y\n")
        out, _ = self.run_import("--dry-run", "t.csv")
        self.assertIn("CREATE TABLE t (", out)
        self.assertEqual(self.sql("SELECT to_regclass('t') IS NULL"), "t\n")

    def test_json_with_something_around_it_is_no_text(self) -> None:
        self.write("t.json", '```json\n[{"a": 1}]\n```\n')
        _, err = self.run_import("--dry-run", "t.json", exit_code=1)
        self.assertIn("it does not begin with objects in JSON", err)

    def test_a_lost_connection_is_no_success(self) -> None:
        self.write("t.csv", "a,b\n" + "".join(f"{i},some words that take room\n" for i in range(100_000)))
        out, err = self.run_import("t.csv", exit_code=1, url=cut_after(500_000))
        self.assertNotIn("rows loaded", out + err)
        self.assertEqual(self.sql("SELECT to_regclass('t') IS NULL"), "t\n")

    def test_all_rows_or_none(self) -> None:
        rows = "".join(f"{i},{i * 2}\n" for i in range(1, 20))
        self.write("t.csv", "a,b\n" + rows + "20,x\n21,y\n22,4\n")
        out, err = self.run_import("--table=whole", "t.csv")
        self.assertIn("b text", out)
        self.assertIn('line 21, column "b": "x" is not a number like most values', err)
        self.assertEqual(self.sql("SELECT count(*) FROM whole"), "22\n")
        self.sql("DROP TABLE whole; CREATE TABLE t (a int, b int)")
        _, err = self.run_import("--append", "t.csv", exit_code=1)
        self.assertIn('t.csv: line 21: column "b": "x" is no', err)
        self.assertIn('t.csv: line 22: column "b": "y" is no', err)
        self.assertEqual(self.sql("SELECT count(*) FROM t"), "0\n")
        self.sql("DROP TABLE t")
        self.run_import("--skip-errors=bad.csv", "t.csv")
        self.assertEqual(self.sql("SELECT count(*), max(a) FROM t"), "20|22\n")
        self.assertEqual((self.directory / "bad.csv").read_text(), '"a","b"\n20,x\n21,y\n')
        self.write("bad.csv", "a,b\n20,5\n21,6\n")
        self.run_import("--append", "--table=t", "bad.csv")
        self.assertEqual(self.sql("SELECT count(*) FROM t"), "22\n")

    def test_skipped_rows_are_never_lost(self) -> None:
        text = "a,b\n1,1\n2,2\n3,3\n4,4\n5,5\n6,x\n"
        self.write("t.csv", text)
        for path, error in (("./t.csv", "would overwrite"), ("/dev/full", "nothing was loaded")):
            _, err = self.run_import(f"--skip-errors={path}", "t.csv", exit_code=1)
            self.assertIn(error, err)
            self.assertEqual(self.sql("SELECT to_regclass('t') IS NULL"), "t\n")
        self.assertEqual((self.directory / "t.csv").read_text(), text)

    def test_the_servers_refusal_names_the_line_of_the_file(self) -> None:
        self.sql("CREATE TABLE t (a int PRIMARY KEY, b int CHECK (b > 0))")
        self.write("t.csv", "title\n\na,b\n1,1\n1,2\n")
        _, err = self.run_import("--append", "t.csv", exit_code=1)
        self.assertIn("duplicate key", err)
        self.assertEqual(self.sql("SELECT count(*) FROM t"), "0\n")

    def test_a_question_that_nobody_answers(self) -> None:
        self.write("t.csv", "a,due\n1,03/04/2024\n")
        _, err = self.run_import("t.csv", exit_code=2)
        self.assertIn("--dates=day-first", err)
        self.run_import("--dates=day-first", "t.csv")
        self.assertEqual(self.sql("SELECT due FROM t"), "2024-04-03\n")

    def test_a_word_in_the_first_row_is_a_question_also_for_an_existing_table(self) -> None:
        self.write("t.csv", "teen,50\n31,70\n45,82\n52,64\n60,91\n")
        self.run_import("--header=off", "t.csv")
        self.run_import("--append", "t.csv", exit_code=2)
        self.run_import("--append", "--header=off", "t.csv")
        self.assertEqual(self.sql("SELECT count(*) FROM t"), "10\n")

    def test_lines_of_json_from_standard_input(self) -> None:
        rows = b'{"id": 1, "tags": ["a"]}\n{"id": 2, "note": "x\\ty"}\n'
        self.run_import("-", "--table=t", stdin=rows)
        self.assertEqual(self.sql("TABLE t"), '1|["a"]|\n2||x\ty\n')

    def test_files_that_are_no_tables(self) -> None:
        (self.directory / "a.xlsx").write_bytes(b"PK\x03\x04" + bytes(100))
        _, err = self.run_import("a.xlsx", exit_code=1)
        self.assertIn("save it as CSV", err)
        _, err = self.run_import("missing.csv", exit_code=1)
        self.assertIn("No such file", err)
        self.write("empty.csv", "")
        _, err = self.run_import("empty.csv", exit_code=1)
        self.assertIn("no rows", err)


if __name__ == "__main__":
    unittest.main()
