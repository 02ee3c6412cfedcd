"""A restore and a recovery keep ids unique, roles apart and the cluster format as it is."""

import contextlib
import os
import shutil
import socket
import subprocess
import tarfile
import threading
import time
import unittest

from harness import cluster as c

TIMEOUT_S = 120
LINES = "SELECT line, count(*) FROM log GROUP BY 1 ORDER BY 1"


def steno(node, *arguments):
    return subprocess.run([c.binary(), *arguments, "--insecure", f"--host={node.rpc}"],
                          capture_output=True, text=True, timeout=TIMEOUT_S)


class Login:
    """Stands for a node in c.Client."""

    def __init__(self, node, user="root", database="defaultdb"):
        self.url = f"postgresql://{user}@127.0.0.1:{node.sql_port}/{database}?sslmode=disable"


class Relay:
    """Forwards connections to a node. After refuse(), only those that are open go on."""

    def __init__(self, node, stop_at=None):
        self.stop_at = stop_at  # a connection that carries these bytes goes no further
        self.stopped = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", *c.free_ports(1)))
        self.address = "%s:%d" % self.listener.getsockname()
        threading.Thread(target=self.accept, args=[node], daemon=True).start()

    def accept(self, node):
        with self.listener, contextlib.suppress(OSError):
            while True:
                near, _ = self.listener.accept()
                threading.Thread(target=self.forward, args=[near, node], daemon=True).start()

    def forward(self, near, node):
        address = ("127.0.0.1", node.rpc_port)
        with near, contextlib.suppress(OSError), socket.create_connection(address) as far:
            threading.Thread(target=self.copy, args=[far, near], daemon=True).start()
            self.copy(near, far)

    def copy(self, source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                if self.stop_at and self.stop_at in data:
                    self.stopped.set()
                    break
                target.sendall(data)
            target.shutdown(socket.SHUT_WR)

    def refuse(self):
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)


class RestoreTest(unittest.TestCase):
    def start(self, nodes=1):
        cluster = self.enterContext(c.Cluster(nodes=nodes))
        cluster.start()
        return cluster

    def setUp(self):
        self.old = self.start()
        self.place = self.old.directory / "backups"

    def back_up(self):
        taken = steno(self.old.nodes[0], "backup", f"--to={self.place}")
        self.assertEqual(0, taken.returncode, taken.stderr)

    def restore(self, node, *flags):
        restored = steno(node, "restore", f"--from={self.place}", *flags)
        self.assertEqual(0, restored.returncode, restored.stderr)
        return restored.stderr

    def test_row_ids_and_tokens_are_not_issued_again(self):
        self.old.sql("CREATE TABLE log AS SELECT 'old' line FROM generate_series(1, 1000)")
        self.back_up()
        token = max(int(self.old.sql(f"SELECT steno.lock('job {i}')")) for i in range(3))
        new = self.start(2)
        clients = [self.enterContext(c.Client(node)) for node in new.nodes]
        for client in clients:
            # Leaves ids both in the node's block and with the session.
            client.run("SELECT CASE WHEN g < 0 THEN unique_rowid() END FROM generate_series(1, 50) g")
        self.restore(new.nodes[0])
        for client in clients:
            self.assertEqual("", client.run("INSERT INTO log SELECT 'new' FROM generate_series(1, 100)"))
        self.assertEqual("new|200\nold|1000", new.sql(LINES))
        self.assertGreater(int(new.sql("SELECT steno.lock('job')")), token)

    def test_the_clusters_own_roles_leave_nothing(self):
        self.old.sql("CREATE ROLE payroll; CREATE ROLE app LOGIN; CREATE TABLE pay AS SELECT 5000;"
                     "ALTER TABLE pay OWNER TO payroll; GRANT SELECT ON pay TO app")
        self.back_up()
        new = self.start()
        node = new.nodes[0]
        new.sql("CREATE ROLE dashboards LOGIN; CREATE ROLE grafana LOGIN IN ROLE dashboards;"
                "CREATE ROLE monitor; CREATE ROLE x; CREATE ROLE app LOGIN IN ROLE dashboards;"
                "GRANT CREATE ON DATABASE defaultdb TO grafana; ALTER ROLE grafana SET work_mem = '7MB';"
                "ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO grafana;"
                "ALTER ROLE root PASSWORD 'kept' VALID UNTIL 'infinity'")
        new.sql("ALTER DATABASE defaultdb SET TimeZone = 'Asia/Tokyo'")
        new.sql("ALTER SYSTEM SET default_transaction_isolation = 'read committed'")
        sessions = [self.enterContext(c.Client(Login(node, "dashboards"))) for _ in range(3)]
        for session in sessions:
            self.assertEqual("t", session.run("SELECT lo_create(0) <> 0"))
        self.assertIn(": app, dashboards, grafana, monitor, x\n", self.restore(node))
        c.wait_until(lambda: new.sql("SHOW transaction_isolation") == "serializable", TIMEOUT_S,
                     "the isolation level of the backup")
        for session, sql in zip(sessions, ["DROP TABLE pay", "TABLE pay", "SELECT 1"]):
            self.assertIn("28000", session.run(sql))
        for sql in ["SELECT oid, rolname FROM pg_roles ORDER BY 1", "SELECT count(*) FROM pg_auth_members",
                    "SELECT datname, datacl FROM pg_database ORDER BY 1", "TABLE pg_db_role_setting",
                    "TABLE pg_default_acl"]:
            self.assertEqual(self.old.sql(sql), new.sql(sql), sql)
        self.assertEqual("root|3", new.sql(
            "SELECT lomowner::regrole, count(*) FROM pg_largeobject_metadata GROUP BY 1"))
        # No view shows a password, but it is stored together with its expiry.
        self.assertEqual("infinity", new.sql("SELECT rolvaliduntil FROM pg_roles WHERE rolname = 'root'"))
        with c.Client(Login(node, "app")) as app:
            self.assertEqual("5000", app.run("TABLE pay"))

    def test_the_clusters_own_large_objects_are_kept(self):
        self.old.sql("CREATE ROLE app; SELECT lo_from_bytea(1, 'old'); ALTER LARGE OBJECT 1 OWNER TO app")
        self.back_up()
        new = self.start()
        new.sql("SELECT lo_from_bytea(2, 'new')")
        with c.Client(Login(new.nodes[0], database="template1")) as template:
            template.run("SELECT lo_create(3)")
            refused = steno(new.nodes[0], "restore", f"--from={self.place}")
            self.assertIn("template1 has large objects", refused.stderr)
            self.assertEqual("1", template.run("SELECT lo_unlink(3)"))
        new.sql("SELECT lo_from_bytea(1, 'own')")
        refused = steno(new.nodes[0], "restore", f"--from={self.place}")
        self.assertIn("both this cluster and the backup have a large object 1", refused.stderr)
        self.assertEqual("own|1", new.sql("SELECT encode(lo_get(1), 'escape'), lo_unlink(1)"))
        self.restore(new.nodes[0])
        self.assertEqual("app|old\nroot|new", new.sql(
            "SELECT lomowner::regrole, encode(lo_get(oid), 'escape') FROM pg_largeobject_metadata "
            "ORDER BY oid"))

    def test_a_database_without_connections_is_restored_under_its_settings(self):
        self.old.sql("CREATE DATABASE archive")
        self.old.sql("ALTER DATABASE archive SET TimeZone = 'Asia/Tokyo';"
                     "ALTER DATABASE archive SET app.shop = 'a=''b'")
        with c.Client(Login(self.old.nodes[0], database="archive")) as archive:
            archive.run("CREATE MATERIALIZED VIEW m AS "
                        "SELECT to_timestamp(0)::time, current_setting('app.shop', true)")
            archive.run("""CREATE ROLE clerk; CREATE SCHEMA AUTHORIZATION clerk; SET ROLE clerk;
                CREATE TABLE clerk.t AS SELECT generate_series(1, 2) a;
                ALTER TABLE clerk.t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                CREATE POLICY p ON clerk.t USING (a = 1);
                CREATE MATERIALIZED VIEW clerk.seen AS TABLE clerk.t""")
        self.old.sql("ALTER DATABASE archive ALLOW_CONNECTIONS false")
        self.back_up()
        self.restore(self.old.nodes[0], "--database=archive", "--as=again")
        self.assertEqual("f", self.old.sql("SELECT datallowconn FROM pg_database WHERE datname = 'again'"))
        self.old.sql("ALTER DATABASE again ALLOW_CONNECTIONS true")
        with c.Client(Login(self.old.nodes[0], database="again")) as again:
            self.assertEqual("09:00:00|a='b", again.run("TABLE m"))
            self.assertEqual("1|1\n2|1", again.run("SELECT * FROM clerk.t, clerk.seen ORDER BY 1"))

    def test_a_restored_table_may_lack_columns_and_names_what_it_lacks(self):
        self.old.sql("CREATE TABLE bare (); INSERT INTO bare DEFAULT VALUES; "
                     "CREATE TABLE upload (id int PRIMARY KEY, content oid); "
                     "CREATE TABLE page (upload int REFERENCES upload)")
        self.back_up()
        self.restore(self.old.nodes[0], "--table=bare", "--as=bare_again")
        self.assertEqual("1", self.old.sql("SELECT count(*) FROM bare_again"))
        remarks = self.restore(self.old.nodes[0], "--table=upload", "--as=upload_again")
        self.assertIn("a foreign key of the table page", remarks)
        self.assertIn("large objects that the column content", remarks)

    def test_an_overtaken_restore_fails_and_leaves_nothing(self):
        self.old.sql("CREATE TABLE t AS SELECT g, repeat('x', 100000) FROM generate_series(1, 250) g")
        self.back_up()
        broken = shutil.copytree(self.place, self.old.directory / "broken")
        min(broken.glob("*/data-*")).write_bytes(b"")
        # A restore from here waits in the middle of the rows.
        slow = shutil.copytree(self.place, self.old.directory / "slow")
        last = max(slow.glob("*/data-*"))
        content = last.read_bytes()
        last.unlink()
        os.mkfifo(last)
        new = self.start(2)
        node = new.nodes[0]
        command = [c.binary(), "restore", "--insecure", f"--host={node.rpc}", f"--from={slow}"]
        for other in new.nodes:
            with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as first:
                with open(last, "wb") as pipe:
                    steno(node, "backup", f"--to={new.directory / 'backups'}")
                    steno(other, "restore", f"--from={broken}")
                    pipe.write(content)
                self.assertIn("another restore", first.communicate()[1])
        self.old.sql("DELETE FROM t WHERE g > 1")
        self.back_up()
        self.restore(node)
        self.assertEqual("1", new.sql("SELECT count(*) FROM t"))
        # The new cluster's own backups have rows of the failed attempts.
        self.place = new.directory / "backups"
        steno(node, "backup", f"--to={self.place}", "--incremental")
        self.restore(node, "--table=t", "--as=again")
        self.assertEqual("1", new.sql("SELECT count(*) FROM again"))

    def test_a_table_is_restored_after_its_types_have_changed(self):
        self.old.sql("""
            CREATE TYPE mood AS ENUM ('sad'); CREATE DOMAIN amount AS int; CREATE SCHEMA ext;
            CREATE TYPE shifted AS (a int, b int); CREATE TYPE grown AS (a int);
            CREATE EXTENSION "uuid-ossp" SCHEMA ext;
            CREATE TABLE t (m mood, d amount, s shifted, g grown[], u uuid DEFAULT ext.uuid_generate_v4())
                PARTITION BY LIST ((m = 'sad'));
            CREATE TABLE rest PARTITION OF t DEFAULT;
            INSERT INTO t VALUES ('sad', -1, '(1,2)', '{(3)}')""")
        self.back_up()
        self.old.sql("""
            DROP TABLE t; ALTER DOMAIN amount ADD CHECK (VALUE > 0); DROP TYPE shifted, grown;
            CREATE TYPE shifted AS (b int, c int); CREATE TYPE grown AS (z bigint, b int)""")
        remarks = self.restore(self.old.nodes[0], "--table=t")
        for remark in ("d has the type integer", "s has the type text", "a of public.grown is restored as z",
                       "converted from integer to bigint"):
            self.assertIn(remark, remarks)
        self.assertEqual("-1|(1,2)|text|(3,)", self.old.sql("SELECT d, s, pg_typeof(s), g[1] FROM t"))

    def test_template1_is_not_in_the_way(self):
        with c.Client(Login(self.old.nodes[0], database="template1")) as template:
            template.run("CREATE TABLE shared AS SELECT 1")
        self.old.sql("CREATE DATABASE shop")
        self.back_up()
        self.restore(self.old.nodes[0], "--database=shop", "--as=again")
        node = self.start().nodes[0]
        with c.Client(Login(node, database="template1")) as template:
            self.assertEqual("1", template.run("SELECT 1"))
        self.restore(node)
        with c.Client(Login(node, database="template1")) as template:
            self.assertEqual("1", template.run("TABLE shared"))

    def test_an_older_backup_does_not_lower_the_format(self):
        self.old = self.enterContext(c.Cluster(nodes=1))
        with tarfile.open(c.ROOT / "tests/stores/format6.tar.xz") as archive:
            archive.extractall(self.old.nodes[0].store)
        self.old.nodes[0].start()
        self.old.wait_serving(self.old.nodes[0])
        self.back_up()
        new = self.start()
        newest = new.sql("SHOW steno.format")
        node = new.nodes[0]
        self.restore(node)
        node.kill()
        node.start()
        new.wait_serving(node)
        self.assertEqual(newest, new.sql("SHOW steno.format"))

    def test_a_long_transaction_costs_no_restore_points(self):
        ttl_s = 10
        node = self.old.nodes[0]
        node.sql(f"ALTER SYSTEM SET steno.gc_ttl = '{ttl_s}s'")
        node.sql("CREATE TABLE busy AS SELECT generate_series(1, 3000) n; CREATE TABLE small AS SELECT 1")
        with c.Client(node) as report:
            report.run("BEGIN; TABLE small")
            time.sleep(1)
            node.sql("UPDATE busy SET n = 0")
            time.sleep(ttl_s)
            began = time.monotonic()
            self.back_up()
            time.sleep(2)
        time.sleep(3)
        taken = steno(node, "backup", f"--to={self.place}", "--incremental")
        if time.monotonic() - began < ttl_s:  # or else it is late
            self.assertIn("any time since", taken.stdout, taken.stderr)


class RecoveryTest(unittest.TestCase):
    def recover_without(self, definitions, tables, missed):
        """Returns the survivor of range 1, which was down during `missed(node)`. The tables lose nothing."""
        cluster = self.enterContext(c.Cluster(nodes=4))
        cluster.start()
        cluster.sql(definitions)
        for table in tables:
            cluster.sql(f"ALTER TABLE {table} SET (num_replicas = 4)")

        def replicas(of=""):
            first = cluster.sql(f"SHOW RANGES {of}").splitlines()[0]
            return [cluster.node(int(n)) for n in first.split("|")[-1].strip("{}").split(",")]

        c.wait_until(lambda: all(len(replicas(f"FROM TABLE {table}")) == 4 for table in tables)
                     and len(replicas()) == 3 and cluster.whole(), TIMEOUT_S, "the replicas are placed")
        behind, *lost = replicas()
        [spare] = set(cluster.nodes) - {behind, *lost}
        behind.kill()
        c.wait_until(lambda: spare.serves(), TIMEOUT_S, "the others go on")
        missed(spare)
        for node in lost:
            node.kill()
        behind.start()
        c.wait_until(lambda: behind.health("/livez") == 200 and
                     f"answer: {', '.join(map(str, sorted(n.number() for n in lost)))}\n"
                     in steno(spare, "debug", "recover").stdout, TIMEOUT_S, "the survivors answer")
        applied = steno(spare, "debug", "recover", "--apply")
        self.assertEqual(0, applied.returncode, applied.stdout + applied.stderr)
        cluster.wait_serving(behind)
        return behind

    def test_a_released_lock_stays_released(self):
        node = self.recover_without(
            "SET steno.keep_locks = on; SELECT steno.lock('job', ttl => '10 min');"
            "CREATE TABLE held AS SELECT token FROM steno.locks", [],
            lambda node: node.sql("SELECT steno.break_lock('job', token) FROM held"))
        with self.assertRaisesRegex(c.SqlError, "ST001"):
            node.sql(f"SET steno.fence = 'job:{int(node.sql('TABLE held'))}'; DELETE FROM held")

    def test_new_labels_and_fields_take_over_no_lost_ones(self):
        changes = {"s": "ALTER TYPE state ADD VALUE '{}'", "a": "ALTER TYPE address ADD ATTRIBUTE {} text",
                   "p": "ALTER TABLE person ADD {} text"}

        def missed(node):
            node.sql(";".join(change.format("lost") for change in changes.values()))
            node.sql("""INSERT INTO t VALUES ('lost', '{"(Oslo,1234)"}', '(Ada,1234)')""")

        node = self.recover_without(
            "CREATE TYPE state AS ENUM ('new'); CREATE TYPE address AS (city text);"
            "CREATE TABLE person (name text); CREATE TABLE t (s state, a address[], p person)", ["t"], missed)
        for column, change in changes.items():
            with self.subTest(change), self.assertRaisesRegex(c.SqlError, f'column "{column}" of table "t"'):
                node.sql(change.format("later"))
        node.sql("UPDATE t SET s = 'new', a = ARRAY[ROW(a[1].city)::address], p = ROW((p).name) "
                 "WHERE s <> ALL (enum_range(s))")
        node.sql(";".join(change.format("later") for change in changes.values()))
        self.assertEqual("new|Oslo||Ada|", node.sql("SELECT s, (a[1]).*, (p).* FROM t"))
        with c.Client(node) as migration:
            migration.run("BEGIN; SAVEPOINT prevents_replay;" + changes["s"].format("beside a writer"))
            node.sql("INSERT INTO t VALUES ('new')")
            self.assertEqual("", migration.run("COMMIT"))

    def test_ids_that_the_survivor_has_missed_are_skipped(self):
        value = token = 0

        def missed(node):
            nonlocal value, token
            node.sql("INSERT INTO log SELECT 'old' FROM generate_series(1, 3000)")
            node.sql("INSERT INTO kept VALUES (1); CREATE INDEX lost ON kept (id)")
            value = int(node.sql("SELECT nextval('s')"))
            token = int(node.sql("SELECT steno.lock('job')"))

        behind = self.recover_without(
            "CREATE TABLE log (line text); CREATE TABLE kept (id int); CREATE SEQUENCE s",
            ["log", "kept"], missed)
        behind.sql("INSERT INTO log SELECT 'new' FROM generate_series(1, 500)")
        self.assertEqual("new|500\nold|3000", behind.sql(LINES))
        self.assertGreater(int(behind.sql("SELECT steno.lock('job')")), token)
        self.assertGreater(int(behind.sql("SELECT nextval('s')")), value + 1)
        behind.sql("UPDATE kept SET id = 2; CREATE INDEX again ON kept (id)")
        checked = steno(behind, "check")
        self.assertEqual(0, checked.returncode, checked.stdout + checked.stderr)

    def test_a_node_finishes_if_the_command_is_interrupted(self):
        cluster = self.enterContext(c.Cluster(nodes=4))
        cluster.start()
        c.wait_until(cluster.whole, TIMEOUT_S, "all ranges are replicated")
        cluster.sql("CREATE SEQUENCE s")
        voters = cluster.sql("SHOW RANGES").splitlines()[0].split("|")[-1].strip("{}").split(",")
        survivor, *lost = [cluster.node(int(n)) for n in voters]
        [spare] = set(cluster.nodes) - {survivor, *lost}
        for node in lost:
            node.kill()
        # The spare has no replica, so it is asked only for the last step.
        relay = Relay(spare, stop_at=b"/Recover")
        self.addCleanup(relay.refuse)
        with subprocess.Popen([c.binary(), "debug", "recover", "--apply", "--insecure",
                               f"--host={relay.address}"], stdout=subprocess.DEVNULL) as command:
            stopped = relay.stopped.wait(TIMEOUT_S)
            command.kill()
        self.assertTrue(stopped)
        cluster.wait_serving(survivor)
        c.wait_until(lambda: int(survivor.sql("SELECT nextval('s')")) > 1_000_000, 30, "the sequence skips")
        self.assertGreater(int(survivor.sql("SELECT steno.lock('job')")), 10**15)

    def test_nodes_that_only_the_command_cannot_reach_are_not_removed(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        first, *others = cluster.nodes
        relays = [Relay(node) for node in others]
        first.start()
        for node, relay in zip(others, relays):
            self.addCleanup(relay.refuse)
            node.start(f"--advertise={relay.address}")
        c.wait_until(cluster.init, TIMEOUT_S, "steno init")
        c.wait_until(cluster.whole, TIMEOUT_S, "all ranges are replicated")
        for relay in relays:
            relay.refuse()
        applied = steno(first, "debug", "recover", "--apply")
        self.assertEqual(1, applied.returncode, applied.stdout)
        self.assertIn("are running", applied.stderr)


if __name__ == "__main__":
    unittest.main()
