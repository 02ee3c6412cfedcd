"""Restores keep the placement of rows, or say that they cannot."""

import re
import unittest

from harness import cluster as c
from test_backup import steno

SPACES = "SELECT string_agg(concat(spcname, spcoptions), ' ' ORDER BY spcname) FROM pg_tablespace"
WHERE = ("SELECT coalesce(spcname, '-') FROM pg_class LEFT JOIN pg_tablespace t ON t.oid = reltablespace "
         "WHERE relname = '{}'")


class BackupTablespacesTest(unittest.TestCase):
    """The backups are of one node in the region eu."""

    @classmethod
    def setUpClass(cls):
        cls.source = cls.enterClassContext(c.Cluster(nodes=1))
        cls.source.start("--locality=region=eu")
        cls.place = str(cls.source.directory / "backups")
        sql, node = cls.source.sql, cls.source.nodes[0]
        sql("CREATE ROLE app; CREATE TABLE moved AS SELECT 1 AS id")
        steno(node, "backup", f"--to={cls.place}")
        sql("CREATE TABLESPACE gone WITH (home = 'eu')")
        sql("ALTER TABLE moved SET TABLESPACE gone")
        sql("CREATE TABLESPACE bound OWNER app")
        cls.early = sql("SELECT clock_timestamp() AT TIME ZONE 'UTC'") + " UTC"
        sql("ALTER TABLESPACE bound SET (regions = 'eu')")
        sql("ALTER TABLE moved SET TABLESPACE bound")
        sql("DROP TABLESPACE gone")
        sql("""CREATE TABLE split (id serial, side int) PARTITION BY LIST (side);
               CREATE TABLE inside PARTITION OF split FOR VALUES IN (1) TABLESPACE bound;
               CREATE TABLE outside PARTITION OF split FOR VALUES IN (2);
               CREATE TABLE counted (id serial) TABLESPACE bound""")
        sql("INSERT INTO split (side) VALUES (1), (2); INSERT INTO counted DEFAULT VALUES")
        sql("CREATE DATABASE tenant TABLESPACE bound")
        steno(node, "backup", f"--to={cls.place}", "--incremental")

    def new_cluster(self, *regions: str) -> c.Cluster:
        cluster = self.enterContext(c.Cluster(nodes=len(regions)))
        for node, region in zip(cluster.nodes, regions):
            node.start(f"--locality=region={region}")
        c.wait_until(cluster.init, c.START_TIMEOUT_S, "init")
        for node in cluster.nodes:
            cluster.wait_serving(node)
        return cluster

    def restore(self, into: c.Cluster, *flags: str, code: int = 0) -> str:
        done = steno(into.nodes[0], "restore", f"--from={self.place}", *flags, check=False)
        self.assertEqual(code, done.returncode, done.stderr)
        return done.stderr

    def test_rows_arrive_in_their_regions(self):
        copy = self.new_cluster("us", "eu", "eu", "eu")
        copy.sql("CREATE TABLESPACE own")
        self.assertIn('tablespace "own" is dropped', self.restore(copy))
        replicas = re.findall(r"\{([\d,]+)\}", copy.sql("SHOW RANGES FROM TABLE moved"))[0].split(",")
        self.assertNotIn(str(copy.nodes[0].number()), replicas)
        self.assertEqual(self.source.sql(SPACES), copy.sql(SPACES))
        owner = copy.sql("SELECT spcowner::regrole FROM pg_tablespace WHERE spcname = 'bound'")
        self.assertEqual("app", owner)
        self.assertEqual("1|2", copy.sql("SELECT (TABLE moved), count(*) FROM split"))
        copy.sql("CREATE TABLESPACE later")
        self.assertEqual("t", copy.sql("SELECT oid > (SELECT oid FROM pg_database WHERE datname = 'tenant') "
                                       "FROM pg_tablespace WHERE spcname = 'later'"))

    def test_unmet_regions_fail_unless_ignored(self):
        copy = self.new_cluster("us")
        self.assertIn('tablespace "bound" cannot stay in their regions', self.restore(copy, code=1))
        self.assertEqual("pg_default", copy.sql(SPACES))
        copy.sql("ALTER TABLESPACE pg_default SET (home = 'us')")
        self.assertIn("pg_default keeps the options", self.restore(copy, "--ignore-placement"))
        self.assertEqual("bound pg_default{home='us'}", copy.sql(SPACES))
        self.assertEqual("1", copy.sql("TABLE moved"))

    def test_an_earlier_time_and_a_tablespace_without_its_regions(self):
        copy = self.new_cluster("us")
        self.assertIn('tablespace "gone" is not met', self.restore(copy, f"--at={self.early}"))
        self.assertEqual("bound gone{home='eu'} pg_default", copy.sql(SPACES))
        self.assertEqual(["gone", "1"], [copy.sql(WHERE.format("moved")), copy.sql("TABLE moved")])

        for part in ("--table=split", "--database=tenant"):
            self.assertIn("were confined to eu", self.restore(copy, part, code=1))

    def test_rows_of_a_confined_default_tablespace_stay_confined(self) -> None:
        copy = self.new_cluster("eu")
        self.place = str(copy.directory / "backups")
        copy.sql("ALTER TABLESPACE pg_default SET (regions = 'eu')")
        copy.sql("CREATE TABLE plain (id int)")
        steno(copy.nodes[0], "backup", f"--to={self.place}")
        self.restore(copy, "--table=plain", "--as=same")
        copy.sql("ALTER TABLESPACE pg_default SET (regions = 'eu,us')")
        self.assertIn("were confined to eu", self.restore(copy, "--table=plain", "--as=wider", code=1))
        self.restore(copy, "--table=plain", "--as=wider", "--ignore-placement")

    def test_parts_of_the_backup(self) -> None:
        copy = self.new_cluster("eu")
        copy.sql("CREATE TABLESPACE bound WITH (home = 'eu', regions = 'eu')")
        self.assertIn("but had (regions='eu')", self.restore(copy, "--table=split"))
        self.assertEqual(["bound", "-"], [copy.sql(WHERE.format(name)) for name in ("inside", "outside")])
        self.assertEqual("2", copy.sql("SELECT count(*) FROM split"))
        self.restore(copy, "--table=counted")
        self.assertEqual("t", copy.sql("SELECT nextval('counted_id_seq') > id FROM counted"))
        self.restore(copy, "--database=tenant")
        self.assertEqual("bound", copy.sql("SELECT spcname FROM pg_database JOIN pg_tablespace t "
                                           "ON t.oid = dattablespace WHERE datname = 'tenant'"))

        copy.sql("ALTER TABLESPACE bound RENAME TO other")
        for part in (["--table=moved", "--as=free"], ["--database=defaultdb", "--as=free"]):
            self.assertIn("bound WITH (regions='eu')", self.restore(copy, *part, code=1))
            self.restore(copy, *part, "--ignore-placement")
        self.assertEqual(["-", "1"], [copy.sql(WHERE.format("free")), copy.sql("TABLE free")])


if __name__ == "__main__":
    unittest.main()
