"""Backups of a cluster in which money moves all the time: whatever time is restored, none is missing."""

import datetime
import http.server
import os
import pathlib
import random
import shutil
import signal
import subprocess
import threading
import time
import unittest

from harness import cluster as c

ACCOUNTS = 100
ROWS = 200_000  # more than one file of a backup
TOTAL = str(ACCOUNTS * 1000)


class Transfers(threading.Thread):
    """Moves money between accounts until it is told to stop."""

    def __init__(self, node: c.Node) -> None:
        super().__init__(daemon=True)
        self.node = node
        self.stopped = threading.Event()

    def run(self) -> None:
        rng = random.Random(1)
        with c.Client(self.node) as client:
            while not self.stopped.is_set():
                giver, taker = rng.sample(range(ACCOUNTS), 2)
                client.run(f"""BEGIN;
                    UPDATE account SET balance = balance - 7 WHERE id = {giver};
                    UPDATE account SET balance = balance + 7 WHERE id = {taker};
                    INSERT INTO moved DEFAULT VALUES;
                    COMMIT""")

    def stop(self) -> None:
        self.stopped.set()
        self.join()


def steno(node: c.Node, *arguments: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    return subprocess.run([c.binary(), *arguments, "--insecure", f"--host={node.rpc}"],
                          capture_output=True, text=True, timeout=300, check=check)


def now() -> str:
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%d %H:%M:%S.%fZ")


class BusyStore(http.server.BaseHTTPRequestHandler):
    """An S3 store that has nothing, and asks to come back later the first two times."""
    asked = 0

    def do_GET(self) -> None:
        BusyStore.asked += 1
        busy = BusyStore.asked <= 2
        body = b"" if busy else b"<ListBucketResult><KeyCount>0</KeyCount></ListBucketResult>"
        self.send_response(429 if busy else 200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        """Says nothing."""


class StoreTest(unittest.TestCase):
    def test_busy_stores_are_asked_again(self) -> None:
        with http.server.HTTPServer(("127.0.0.1", 0), BusyStore) as store:
            threading.Thread(target=store.serve_forever, daemon=True).start()
            listed = subprocess.run(
                [c.binary(), "backup", "ls", "s3://bucket/prefix"], capture_output=True, text=True,
                timeout=60,
                env={**os.environ, "AWS_ENDPOINT_URL": f"http://127.0.0.1:{store.server_port}",
                     "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"})
            store.shutdown()
        self.assertEqual((0, "", 3), (listed.returncode, listed.stderr, BusyStore.asked))


class PartialRestoreTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.cluster.start()
        self.node = self.cluster.nodes[0]
        self.place = self.cluster.directory / "backups"
        self.restore = ("restore", f"--from={self.place}")

    def back_up(self, statements: str) -> None:
        self.node.sql(statements)
        steno(self.node, "backup", f"--to={self.place}")

    def in_copy(self, text: str) -> str:
        url = self.node.url.replace("/defaultdb", "/copy")
        return subprocess.check_output([c.postgres_program("psql"), "-XqAt", "-c", text, url],
                                       text=True, timeout=60).strip()

    def start_paused(self, scripts: int) -> tuple[subprocess.Popen, pathlib.Path]:
        """Starts a restore that pauses after `scripts` runs of psql, until the FIFO is written."""
        directory = self.cluster.directory / f"run{scripts}"
        directory.mkdir()
        os.mkfifo(directory / "resume")
        (directory / "psql").write_text(f"""#!/bin/sh
            {shutil.which("psql")} "$@" || exit
            cd {directory}; echo >> calls
            if [ $(wc -l < calls) = {scripts} ]; then touch paused; timeout 120 cat resume; fi""")
        (directory / "psql").chmod(0o755)
        run = subprocess.Popen([c.binary(), *self.restore, "--database=defaultdb", "--as=copy",
                                "--insecure", f"--host={self.node.rpc}"],
                               env={**os.environ, "PATH": f"{directory}:{os.environ['PATH']}"})
        self.addCleanup(run.kill)
        c.wait_until((directory / "paused").exists, 120, "the restore pauses")
        return run, directory / "resume"

    def test_a_run_does_not_publish_the_copy_of_another(self) -> None:
        self.back_up("CREATE TABLE t AS SELECT 7")
        first, resume_first = self.start_paused(scripts=2)
        self.node.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname ~ '_restore_'")
        second, resume_second = self.start_paused(scripts=1)
        resume_first.write_text("")
        first.wait(60)
        resume_second.write_text("")
        self.assertEqual((1, 0), (first.returncode, second.wait(60)))
        self.assertEqual("7", self.in_copy("TABLE t"))
        self.assertEqual("", self.node.sql("SELECT datname FROM pg_database WHERE datname ~ '_restore_'"))

    def test_a_trigger_stays_disabled_in_one_partition(self) -> None:
        self.back_up("""
            CREATE TABLE t (a int) PARTITION BY LIST (a); CREATE TABLE p PARTITION OF t DEFAULT;
            CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
            CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
            ALTER TABLE p DISABLE TRIGGER g""")
        steno(self.node, *self.restore, "--database=defaultdb", "--as=copy")
        self.assertEqual("p|D\nt|O",
                         self.in_copy("SELECT tgrelid::regclass, tgenabled FROM pg_trigger ORDER BY 2"))

    def test_a_new_name_stands_for_the_whole_row(self) -> None:
        self.back_up("""
            CREATE FUNCTION mark_of(r record) RETURNS text LANGUAGE plpgsql IMMUTABLE
              AS $$BEGIN RETURN to_jsonb(r) ->> 'mark'; END$$;
            CREATE TABLE t (mark text, CHECK (mark_of(t) <> 'bad'));
            CREATE UNIQUE INDEX ON t (mark_of(t)) WHERE mark_of(t) <> 'any';
            INSERT INTO t VALUES ('one'), ('any'), ('any')""")
        steno(self.node, *self.restore, "--table=t", "--as=u")
        for mark, sqlstate in ("bad", "23514"), ("one", "23505"):
            with self.assertRaisesRegex(c.SqlError, sqlstate):
                self.node.sql(f"INSERT INTO u VALUES ('{mark}')")

    def test_a_column_owns_two_sequences(self) -> None:
        self.back_up("CREATE TABLE t (a serial); CREATE SEQUENCE s START 50 OWNED BY t.a")
        steno(self.node, *self.restore, "--table=t", "--as=u")
        self.assertEqual("1|50", self.node.sql(
            "INSERT INTO u DEFAULT VALUES RETURNING a, nextval('u_a_seq1')"))


class BackupTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(c.Cluster(nodes=3))
        self.cluster.start()
        self.place = str(self.cluster.directory / "backups")
        self.cluster.sql(f"""
            CREATE TABLE account (id int PRIMARY KEY, balance int NOT NULL);
            CREATE TABLE moved (id serial PRIMARY KEY, at timestamptz DEFAULT now());
            CREATE TABLE filler (id int PRIMARY KEY, t text UNIQUE);
            CREATE VIEW wealth AS SELECT sum(balance) AS total FROM account;
            INSERT INTO account SELECT i, 1000 FROM generate_series(0, {ACCOUNTS - 1}) i;
            INSERT INTO filler SELECT i, md5(i::text) FROM generate_series(1, {ROWS}) i""")

    def restore(self, *arguments: str) -> c.Cluster:
        other = self.enterContext(c.Cluster(nodes=1))
        other.start()
        restored = steno(other.nodes[0], "restore", f"--from={self.place}", *arguments, check=False)
        self.assertEqual(0, restored.returncode, restored.stderr)
        return other

    def test_any_time_can_be_restored(self) -> None:
        transfers = Transfers(self.cluster.nodes[1])
        transfers.start()
        steno(self.cluster.nodes[0], "backup", f"--to={self.place}")
        times = []
        for _ in range(2):
            for _ in range(5):
                time.sleep(0.12)
                times.append(now())
            time.sleep(0.3)
            steno(self.cluster.nodes[2], "backup", f"--to={self.place}", "--incremental")
        for i, at in enumerate(times):
            steno(self.cluster.nodes[i % 3], "restore", f"--from={self.place}", f"--at={at}",
                  "--table=account", f"--as=account{i}")
            self.assertEqual(TOTAL, self.cluster.sql(f"SELECT sum(balance) FROM account{i}"), at)
        transfers.stop()
        for at in times[3::5]:
            with self.subTest(at=at):
                other = self.restore(f"--at={at}")
                self.assertEqual(TOTAL, other.sql("TABLE wealth"))
                self.assertEqual("t", other.sql(f"SELECT max(at) <= '{at}' FROM moved"))
                other.nodes[0].kill()
        newest = self.restore()
        self.assertEqual(TOTAL, newest.sql("TABLE wealth"))
        rows = "SELECT count(*), md5(string_agg(t, '' ORDER BY id)) FROM filler"
        self.assertEqual(self.cluster.sql(rows), newest.sql(rows))
        # What is new there does not meet what was restored.
        newest.sql("INSERT INTO moved DEFAULT VALUES; CREATE TABLE fresh (id int PRIMARY KEY)")
        self.assertEqual("0", newest.sql("SELECT count(*) FROM fresh"))
        # And it is no new cluster any more.
        again = steno(newest.nodes[0], "restore", f"--from={self.place}", check=False)
        self.assertEqual(1, again.returncode)
        self.assertIn("a new one", again.stderr)

    def test_keys_and_logs_come_back_without_locks(self) -> None:
        node = self.cluster.nodes[0]
        node.sql("INSERT INTO steno.kv (key, value) VALUES ('/mode', 'blue')")
        node.sql("SELECT steno.append('audit', 'one')")
        # More than one message has room for.
        node.sql("INSERT INTO steno.kv (key, value) SELECT ('/large/' || i)::bytea, "
                 "repeat(i::text, 500000)::bytea FROM generate_series(10, 29) i")
        with c.Client(node) as client:
            client.run("SELECT steno.lock('job')")
            revision = int(node.sql("SELECT steno.revision()"))
            steno(node, "backup", f"--to={self.place}")
        other = self.restore()
        self.assertEqual("/mode=blue", other.sql(
            "SELECT encode(key, 'escape') || '=' || encode(value, 'escape') FROM steno.kv "
            "WHERE length(value) < 100"))
        self.assertEqual("20|20000000", other.sql(
            "SELECT count(*), sum(length(value)) FROM steno.kv WHERE length(value) > 100"))
        self.assertEqual("one", other.sql("SELECT payload FROM steno.read('audit', 0)"))
        self.assertGreater(int(other.sql("SELECT steno.lock('job')")), revision)

    def test_rows_of_a_transaction_that_was_open_are_kept(self) -> None:
        with c.Client(self.cluster.nodes[1]) as client:
            client.run("BEGIN; CREATE TABLE late (id int PRIMARY KEY); INSERT INTO late VALUES (1)")
            steno(self.cluster.nodes[0], "backup", f"--to={self.place}")
            client.run("INSERT INTO late VALUES (2); COMMIT")
        steno(self.cluster.nodes[0], "backup", f"--to={self.place}", "--incremental")
        self.assertEqual("2", self.restore().sql("SELECT count(*) FROM late"))

    def test_a_restore_leaves_nothing_of_one_that_failed(self) -> None:
        steno(self.cluster.nodes[0], "backup", f"--to={self.place}")
        damaged = self.cluster.directory / "damaged"
        shutil.copytree(self.place, damaged)
        last = max(damaged.glob("*/data-*"))
        flipped = bytearray(last.read_bytes())
        flipped[len(flipped) // 2] ^= 1
        last.write_bytes(flipped)
        self.cluster.sql("DELETE FROM filler; ALTER VIEW wealth RENAME TO riches")
        steno(self.cluster.nodes[0], "backup", f"--to={self.place}", "--incremental")
        other = self.enterContext(c.Cluster(nodes=1))
        other.start()
        failed = steno(other.nodes[0], "restore", f"--from={damaged}", check=False)
        self.assertEqual((1, True), (failed.returncode, last.name in failed.stderr), failed.stderr)
        # Nor does who makes tables in its place meet what it has left.
        instead = self.enterContext(c.Cluster(nodes=1))
        instead.start()
        steno(instead.nodes[0], "restore", f"--from={damaged}", check=False)
        for name in ("a", "b", "c", "d", "e", "f"):
            self.assertEqual("0", instead.sql(
                f"CREATE TABLE {name} (id int PRIMARY KEY, t text); SELECT count(*) FROM {name}"))
        steno(other.nodes[0], "restore", f"--from={self.place}")
        self.assertEqual("0", other.sql("SELECT count(*) FROM filler"))
        self.assertEqual("riches", other.sql(
            "SELECT string_agg(relname, ' ') FROM pg_class WHERE relname IN ('wealth', 'riches')"))

    def test_one_table_comes_back(self) -> None:
        """Into a cluster that lives, beside what became of it."""
        self.cluster.sql("""
            CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE SCHEMA "my shop";
            CREATE TABLE "my shop"."Order" (
                id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, number serial, owner int REFERENCES account,
                note text DEFAULT E'a\\tb', how mood, "total" numeric(8,2) CHECK (total > 0),
                twice numeric GENERATED ALWAYS AS (total * 2) STORED, tags text[], UNIQUE (owner, note));
            CREATE INDEX by_total ON "my shop"."Order" (total DESC) WHERE how = 'glad';
            INSERT INTO "my shop"."Order" (owner, note, how, total, tags) VALUES
                (1, DEFAULT, 'glad', 1.5, '{a,"b c"}'), (2, E'\\\\N\n', 'sad', 20, NULL),
                (3, NULL, NULL, NULL, '{}');
            ALTER TABLE "my shop"."Order" ADD CHECK (total < 10) NOT VALID;
            ALTER TABLE "my shop"."Order" REPLICA IDENTITY FULL, SET (num_replicas = 3);
            COMMENT ON TABLE "my shop"."Order" IS 'orders';
            CREATE PUBLICATION feed FOR TABLE "my shop"."Order\"""")
        steno(self.cluster.nodes[0], "backup", f"--to={self.place}")
        rows = 'SELECT * FROM "my shop".{} ORDER BY id'
        before = self.cluster.sql(rows.format('"Order"'))
        self.cluster.sql('DELETE FROM "my shop"."Order" WHERE id = 2')
        command = ["restore", f"--from={self.place}", '--table="my shop"."Order"']
        refused = steno(self.cluster.nodes[1], *command, check=False)
        self.assertEqual((1, True), (refused.returncode, "already exists; --as" in refused.stderr),
                         refused.stderr)
        done = steno(self.cluster.nodes[1], *command, "--as=old_order")
        self.assertIn('restored "my shop".old_order as of', done.stdout)
        self.assertIn("with 3 rows", done.stdout)
        self.assertIn('ALTER TABLE "my shop".old_order ADD FOREIGN KEY (owner)', done.stderr)
        self.assertIn("publication feed", done.stderr)
        self.assertIn("comments are left out", done.stderr)
        self.assertEqual("f|{num_replicas=3}", self.cluster.sql(
            "SELECT relreplident, reloptions FROM pg_class WHERE relname = 'old_order'"))
        self.assertEqual(before, self.cluster.sql(rows.format("old_order")))
        self.assertEqual("4|4", self.cluster.sql(
            "INSERT INTO \"my shop\".old_order (total) VALUES (1) RETURNING id, number"))
        for wrong, state in (("(total) VALUES (0)", "23514"), ("(total) VALUES (20)", "23514"),
                             ("(owner, note) VALUES (1, E'a\\tb')", "23505")):
            with self.assertRaises(c.SqlError) as error:
                self.cluster.sql(f'INSERT INTO "my shop".old_order {wrong}')
            self.assertEqual(state, error.exception.state)
        # Dropped by mistake: under its own name, with those of its indexes.
        self.cluster.sql('DROP TABLE "my shop"."Order"')
        steno(self.cluster.nodes[2], *command)
        self.assertEqual(before, self.cluster.sql(rows.format('"Order"')))
        self.assertEqual("by_total", self.cluster.sql(
            "SELECT indexname FROM pg_indexes WHERE indexname = 'by_total'"))
        missing = steno(self.cluster.nodes[0], "restore", f"--from={self.place}", "--table=nobody",
                        check=False)
        self.assertIn("no table public.nobody", missing.stderr)

    def test_the_sequence_of_an_identity_keeps_its_name(self) -> None:
        node = self.cluster.nodes[0]
        self.cluster.sql("""
            CREATE TABLE ticket (id int GENERATED ALWAYS AS IDENTITY (SEQUENCE NAME numbers), stub int);
            ALTER TABLE ticket ALTER stub SET DEFAULT nextval('numbers'),
                ADD CHECK (stub::oid <> 'numbers'::regclass);
            CREATE INDEX ON ticket (stub) WHERE stub::oid <> 'numbers'::regclass;
            INSERT INTO ticket DEFAULT VALUES""")
        steno(node, "backup", f"--to={self.place}")
        command = ["restore", f"--from={self.place}", "--table=ticket"]
        self.assertIn("temporary table", steno(node, *command, "--as=pg_temp.t", check=False).stderr)
        steno(node, *command, "--as=spare")
        self.assertIn("'spare_id_seq'::regclass", self.cluster.sql(
            "SELECT pg_get_constraintdef(oid) FROM pg_constraint "
            "WHERE conrelid = 'spare'::regclass AND contype = 'c'"))
        self.cluster.sql("DROP TABLE ticket")
        steno(node, *command)
        self.cluster.sql("ALTER SEQUENCE numbers RENAME TO others; ALTER SEQUENCE others RESTART 10")
        insert = "INSERT INTO {} DEFAULT VALUES RETURNING id + stub"
        self.assertEqual(["7", "21"], [self.cluster.sql(insert.format(t)) for t in ("spare", "ticket")])
        self.cluster.sql("DROP TABLE ticket; CREATE SEQUENCE numbers")
        self.assertIn("numbers is called ticket_id_seq", steno(node, *command).stderr)
        self.assertEqual("7", self.cluster.sql(insert.format("ticket")))

    def test_a_partitioned_table_comes_back(self) -> None:
        self.cluster.sql("""
            CREATE TABLE sale (id serial, day date, price int CHECK (price > 0), PRIMARY KEY (id, day))
                PARTITION BY RANGE (day);
            CREATE INDEX by_price ON sale (price);
            CREATE TABLE early PARTITION OF sale FOR VALUES FROM (MINVALUE) TO ('2020-01-01')
                PARTITION BY HASH (id);
            CREATE TABLE even PARTITION OF early FOR VALUES WITH (modulus 2, remainder 0);
            CREATE TABLE odd PARTITION OF early FOR VALUES WITH (modulus 2, remainder 1);
            CREATE TABLE unused PARTITION OF sale FOR VALUES FROM ('2100-01-01') TO (MAXVALUE);
            CREATE TABLE rest PARTITION OF sale DEFAULT;
            INSERT INTO sale (day, price) SELECT date '2019-12-20' + g, g FROM generate_series(1, 20) g;
            ALTER TABLE sale ADD CONSTRAINT cheap CHECK (price < 5) NOT VALID""")
        node = self.cluster.nodes[0]
        steno(node, "backup", f"--to={self.place}")
        rows = "SELECT replace(tableoid::regclass::text, 'copy_', ''), * FROM {} ORDER BY id"
        indexes = ("SELECT indexdef FROM pg_indexes WHERE tablename IN (SELECT relid::text FROM "
                   "pg_partition_tree('sale')) ORDER BY 1")
        before = self.cluster.sql(rows.format("sale")), self.cluster.sql(indexes)
        command = ["restore", f"--from={self.place}", "--table=sale"]
        self.assertIn("with 20 rows", steno(node, *command, "--as=copy").stdout)
        self.assertEqual(before[0], self.cluster.sql(rows.format("copy")))
        self.cluster.sql("DROP TABLE sale")
        self.assertEqual("21", self.cluster.sql(
            "INSERT INTO copy_rest (day, price) VALUES ('2030-01-01', 1) RETURNING id"))
        steno(node, *command)
        self.assertEqual(before, (self.cluster.sql(rows.format("sale")), self.cluster.sql(indexes)))
        with self.assertRaises(c.SqlError) as error:
            self.cluster.sql("INSERT INTO sale (day, price) VALUES ('2030-01-01', 7)")
        self.assertEqual("23514", error.exception.state)

    def test_a_dropped_database_comes_back(self) -> None:
        node = self.cluster.nodes[0]

        def run(database: str, text: str) -> str:
            return subprocess.run([c.postgres_program("psql"), "-XqAt", "-c", text,
                                   node.url.replace("/defaultdb", f"/{database}")],
                                  stdout=subprocess.PIPE, text=True, timeout=60, check=True).stdout.strip()

        self.cluster.sql("CREATE DATABASE depot")
        run("depot", """
            CREATE ROLE clerk; CREATE TYPE state AS ENUM ('new'); CREATE SCHEMA stock;
            CREATE TABLE stock.item (id serial PRIMARY KEY, s state);
            INSERT INTO stock.item (s) VALUES ('new');
            CREATE TYPE span AS RANGE (subtype = float8); SELECT lo_from_bytea(77, 'scan');
            CREATE VIEW items AS TABLE stock.item; GRANT SELECT ON items TO clerk;
            REVOKE CONNECT ON DATABASE depot FROM PUBLIC; ALTER DATABASE depot SET work_mem = '8MB';
            CREATE ROLE keeper; ALTER DATABASE depot OWNER TO keeper;
            REVOKE CREATE ON DATABASE depot FROM keeper;
            SET steno.postgres_version = 18; CREATE DOMAIN code int CONSTRAINT has_code NOT NULL;
            CREATE TABLE bin (b int CONSTRAINT "Has b" NOT NULL, a int CONSTRAINT bin_b_not_null NOT NULL)
                PARTITION BY LIST (a);
            CREATE TABLE rest PARTITION OF bin DEFAULT;
            CREATE PUBLICATION feed WITH (publish_generated_columns = stored)""")
        details = """SET steno.postgres_version = 18; SELECT pubgencols FROM pg_publication;
            SELECT conrelid::regclass::text, conkey, conname FROM pg_constraint
             WHERE contype = 'n' ORDER BY 1, 2;
            SELECT privilege FROM unnest('{CREATE,CONNECT}'::text[]) privilege
             WHERE has_database_privilege('keeper', current_database(), privilege)"""
        before = run("depot", details)
        steno(node, "backup", f"--to={self.place}")
        command = ["restore", f"--from={self.place}", "--database=depot"]
        self.assertIn("already exists; --as", steno(node, *command, check=False).stderr)
        self.assertIn("work_mem=8MB", steno(node, *command, "--as=copy").stderr)
        self.cluster.sql("DROP DATABASE depot")
        steno(node, *command)
        for database in ("copy", "depot"):
            self.assertEqual("1|new|2|t|f", run(database, """
                SELECT *, nextval('stock.item_id_seq'), has_table_privilege('clerk', 'items', 'SELECT'),
                       has_database_privilege('clerk', current_database(), 'CONNECT') FROM items"""))
            self.assertEqual("[1,2)|scan", run(database, "SELECT span(1, 2), encode(lo_get(77), 'escape')"))
            self.assertEqual(before, run(database, details))
        missing = steno(node, "restore", f"--from={self.place}", "--database=nothing", check=False)
        self.assertIn("no database nothing", missing.stderr)
        self.assertEqual("", self.cluster.sql("SELECT datname FROM pg_database WHERE datname LIKE 'steno%'"))

    def test_functions_of_a_restored_database_find_each_other(self) -> None:
        node = self.cluster.nodes[0]

        def run(database: str, text: str) -> str:
            return subprocess.run([c.postgres_program("psql"), "-XqAt", "-c", text,
                                   node.url.replace("/defaultdb", f"/{database}")],
                                  stdout=subprocess.PIPE, text=True, timeout=60, check=True).stdout.strip()

        self.cluster.sql("CREATE DATABASE calls")
        run("calls", """
            CREATE SCHEMA app; SET search_path = app;
            CREATE FUNCTION f(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT $1 + 1';
            CREATE FUNCTION g(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN f($1); END';
            CREATE FUNCTION h(int) RETURNS int IMMUTABLE LANGUAGE sql AS 'SELECT f($1)';
            CREATE OPERATOR ## (RIGHTARG = int, FUNCTION = f); CREATE CAST (int AS json) WITH INOUT;
            CREATE TEXT SEARCH CONFIGURATION words (COPY = english);
            CREATE TABLE t (v int CHECK (g(v) > 0), w int GENERATED ALWAYS AS (g(v) + h(v)) STORED);
            INSERT INTO t VALUES (1); CREATE MATERIALIZED VIEW m AS SELECT g(w) FROM t""")
        steno(node, "backup", f"--to={self.place}")
        command = ["restore", f"--from={self.place}", "--database=calls"]
        failure = steno(node, *command, "--as=failed", check=False).stderr
        self.assertRegex(failure, r"(?s)function f\(integer\) does not exist.*psql's error above")
        self.cluster.sql("ALTER DATABASE calls SET search_path = app")
        steno(node, "backup", f"--to={self.place}")
        steno(node, *command, "--as=stored")
        self.assertEqual("1|4|5", run("stored", "SELECT * FROM app.t, app.m"))
        self.assertEqual("2|1|'cat'", run("stored", "SELECT OPERATOR(app.##) 1, 1::json, "
                                                    "to_tsquery('app.words', 'cats')"))

    def test_a_table_of_another_database_comes_back(self) -> None:
        """With its keys, types and collations, which are that database's."""
        node = self.cluster.nodes[0]

        def in_shop(text: str) -> str:
            ran = subprocess.run(
                [c.postgres_program("psql"), "-X", "-q", "-A", "-t", "-c", text,
                 node.url.replace("/defaultdb", "/shop")],
                capture_output=True, text=True, timeout=60, check=False)
            return (ran.stdout + ran.stderr).strip()

        self.cluster.sql("CREATE DATABASE shop")
        self.assertEqual("", in_shop("""
            CREATE TYPE mood AS ENUM ('sad', 'glad');
            CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
            CREATE TABLE word (word text COLLATE any_case PRIMARY KEY, how mood CHECK (how <> 'sad'));
            INSERT INTO word VALUES ('Sun', 'glad')"""))
        steno(node, "backup", f"--to={self.place}")
        steno(node, "restore", f"--from={self.place}", "--table=shop.public.word", "--as=old_word")
        self.assertEqual("Sun|glad", in_shop("SELECT * FROM old_word WHERE word = 'SUN'"))
        self.assertIn("old_word_pkey", in_shop("INSERT INTO old_word VALUES ('sun', 'glad')"))
        self.assertIn("old_word_how_check", in_shop("INSERT INTO old_word VALUES ('Moon', 'sad')"))

    def test_loads_that_fail_do_not_disturb_a_backup(self) -> None:
        """What they have written is cleared once it has ended: to the backup, that would be a gap."""
        command = [c.binary(), "backup", "--insecure", f"--to={self.place}",
                   f"--host={self.cluster.nodes[0].rpc}"]
        failed = 0
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
            c.wait_until(lambda: any(pathlib.Path(self.place).glob("*/UNFINISHED"))
                         or process.poll() is not None, 60, "a part of the backup is written", 0.001)
            while process.poll() is None:
                self.cluster.sql("BEGIN; CREATE TABLE load (id int PRIMARY KEY); "
                                 "INSERT INTO load SELECT generate_series(1, 1000); ROLLBACK")
                failed += 1
            assert process.stderr is not None
            said = process.stderr.read()
        self.assertEqual((0, False), (process.returncode, "beginning anew" in said), said)
        self.assertGreater(failed, 0)
        for node in self.cluster.nodes:
            c.wait_until(lambda: node.metric("steno_backup_last_success_timestamp_seconds") > 0, 60,
                         "the node knows of the backup")

    def test_a_backup_that_was_killed_goes_on(self) -> None:
        command = [c.binary(), "backup", "--insecure", f"--to={self.place}",
                   f"--host={self.cluster.nodes[0].rpc}"]
        with subprocess.Popen(command) as process:
            c.wait_until(lambda: any(pathlib.Path(self.place).glob("*/UNFINISHED"))
                         or process.poll() is not None, 60, "a part of the backup is written", 0.001)
            process.send_signal(signal.SIGKILL)
        verify = [c.binary(), "backup", "verify", self.place]
        nothing = subprocess.run(verify, capture_output=True, text=True)
        self.assertEqual((1, "steno backup verify: there is no finished backup\n"),
                         (nothing.returncode, nothing.stderr))
        self.cluster.sql("DELETE FROM account")
        went_on = steno(self.cluster.nodes[1], "backup", f"--to={self.place}")
        self.assertIn("going on with the backup as of", went_on.stderr)
        whole = subprocess.run(verify, capture_output=True, text=True)
        self.assertEqual("2 backups are whole\n", whole.stdout)
        resumed = went_on.stdout.split("  ")[0]
        self.assertEqual(TOTAL, self.restore(f"--at={resumed}").sql("TABLE wealth"))
        newest = steno(self.cluster.nodes[0], "restore", f"--from={self.place}", "--table=account", "--as=a")
        self.assertIn("with 0 rows", newest.stdout)


if __name__ == "__main__":
    unittest.main()
