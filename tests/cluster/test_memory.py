"""What is kept in memory for clients is bounded for the node as a whole: who comes too late gets
53200, nobody else notices, and what is given up can be used again."""

import re
import threading
import unittest
import urllib.request

from harness import cluster as c

POOL_MB = 192
# An array cannot spill. This one takes about 60 MB, so three such cursors fit.
HELD = ("BEGIN; DECLARE held CURSOR FOR SELECT a FROM generate_series(1, 1000000000) a"
        " WHERE a < cardinality(ARRAY(SELECT repeat('x', 1030) || g FROM generate_series(1, 57000) g));"
        " MOVE held")
# Takes more than three open cursors leave.
SORTING = "SELECT count(*) FROM (SELECT x FROM generate_series(1, 300000) x ORDER BY x DESC OFFSET 1) y"
# Memory of the process: the pool, what statements do not count, and the engine.
RESIDENT_MB_MAX = 1024
# Background jobs leave the catalog in its cache. A statement takes at least 256 KiB.
IDLE_MB_MAX = 0.2


class MemoryTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(c.Cluster(nodes=1))
        self.node = self.cluster.nodes[0]
        self.node.start(f"--sql-memory={POOL_MB}")
        c.wait_until(self.cluster.init, c.START_TIMEOUT_S, "steno init")
        self.cluster.wait_serving(self.node)

    def client(self) -> c.Client:
        return self.enterContext(c.Client(self.node))

    def used_mb(self) -> float:
        url = f"http://127.0.0.1:{self.node.http_port}/metrics"
        with urllib.request.urlopen(url, timeout=10) as response:
            text = response.read().decode()
        return float(re.search(r"^steno_sql_memory_bytes (\S+)", text, re.M).group(1)) / (1 << 20)

    def wait_until_freed(self):
        """Writes start an automatic ANALYZE three seconds later, whose sample also counts."""
        c.wait_until(lambda: self.used_mb() < IDLE_MB_MAX, 120, "the memory is freed")

    def resident_mb(self) -> int:
        with open(f"/proc/{self.node.pid}/status", encoding="ascii") as status:
            return int(re.search(r"VmRSS:\s+(\d+) kB", status.read()).group(1)) // 1024

    def test_cursors_and_sorts_share_it(self):
        holders = [self.client() for _ in range(3)]
        for holder in holders:
            self.assertEqual("", holder.run(HELD))
        self.assertGreater(self.used_mb(), 150)
        late = self.client()
        self.assertRegex(late.run(HELD),
                         r"(?s)ERROR:  53200: out of memory.*DETAIL: .* 192 MiB together.*"
                         r"HINT: .*--sql-memory")
        late.run("ROLLBACK")
        # A sort goes on, on disk.
        self.assertEqual("299999", late.run(SORTING))
        # Who has little goes on, and who has much, too.
        self.assertEqual("3", late.run("SELECT count(*) FROM generate_series(1, 3)"))
        self.assertEqual("x", holders[0].run("SELECT substr('xyz', 1, 1)"))
        self.assertEqual("", holders[0].run("CLOSE held"))
        self.assertEqual("299999", late.run(SORTING))
        for holder in holders:
            holder.run("CLOSE ALL")
        self.assertLess(self.used_mb(), IDLE_MB_MAX)

    def test_samples_of_wide_tables_draw_on_it(self):
        client = self.client()
        names = [f"c{i}" for i in range(400)]
        self.assertEqual("", client.run(f"CREATE TABLE wide ({', '.join(n + ' text' for n in names)})"))
        values = ", ".join("repeat('x', 60) || i" for _ in names)
        self.assertEqual("", client.run(
            f"INSERT INTO wide SELECT {values} FROM generate_series(1, 700) i"))
        holders = [self.client() for _ in range(3)]
        for holder in holders:
            self.assertEqual("", holder.run(HELD))
        self.assertRegex(client.run("ANALYZE wide"), "ERROR:  53200: out of memory")
        for holder in holders:
            holder.run("CLOSE ALL")
        self.assertEqual("", client.run("ANALYZE wide"))
        self.wait_until_freed()

    def test_open_transactions_share_it(self):
        """What they write goes on on disk."""
        setup = self.client()
        setup.run("CREATE TABLE t (id INT, v TEXT)")
        writers = [self.client() for _ in range(5)]
        for writer in writers:
            self.assertEqual("", writer.run("BEGIN"))
            self.assertEqual("", writer.run(
                "INSERT INTO t SELECT x, repeat('x', 1000) FROM generate_series(1, 58000) x"))
            self.assertEqual("58000", writer.run("SELECT count(*) FROM t"))
        self.assertLess(self.used_mb(), 192)
        for writer in writers:
            self.assertEqual("", writer.run("ROLLBACK"))
        self.assertEqual("0", setup.run("SELECT count(*) FROM t"))
        self.wait_until_freed()

    def test_loads_draw_on_it(self):
        """What they gather before it is sent; with little left they send less at a time."""
        load = ("BEGIN; CREATE TABLE {0} (id INT PRIMARY KEY, v TEXT);"
                " INSERT INTO {0} SELECT x, repeat('x', 1000) || CASE WHEN x = {1} THEN pg_sleep({2})::text"
                " ELSE '' END FROM generate_series(1, {1}) x; COMMIT")
        loader = self.client()
        thread = threading.Thread(target=loader.run, args=(load.format("gathered", 3500, 5),))
        thread.start()
        c.wait_until(lambda: self.used_mb() > 4, 30, "its rows count")
        thread.join()
        self.wait_until_freed()
        holders = [self.client() for _ in range(3)]
        for holder in holders:
            self.assertEqual("", holder.run(HELD))
        self.assertEqual("", loader.run(load.format("short", 30_000, 0)))
        self.assertEqual("3500|30000", loader.run(
            "SELECT (SELECT count(*) FROM gathered), (SELECT count(*) FROM short)"))

    def test_parsing_draws_on_it(self):
        client = self.client()
        words = "SELECT 1 WHERE 1 IN (1" + ",1" * 100_000 + ")"
        self.assertEqual("1", client.run(words))
        self.assertLess(self.used_mb(), IDLE_MB_MAX)
        # The quote in the comment is none.
        more = f"/*'*/ {words} AND 1 IN (1" + ",1" * 200_000 + ")"
        self.assertIn("53200", client.run(more))
        self.assertEqual("", client.run("PREPARE large AS " + words))
        self.assertGreater(self.used_mb(), 70)
        self.assertIn("53200", client.run("PREPARE second AS " + words))
        self.assertEqual("1", client.run("EXECUTE large"))
        self.assertEqual("", client.run("DEALLOCATE large"))
        self.assertLess(self.used_mb(), IDLE_MB_MAX)

    @unittest.skipUnless(c.COUNTS_ALLOCATIONS, "needs the node's operator new")
    def test_search_in_an_array_that_outgrows_the_pool(self):
        # The lock makes the filter run twice, and the first run has no memory for its hash table.
        client = self.client()
        client.run("CREATE TABLE t AS SELECT generate_series(1, 10)::int8 id")
        answer = client.run("""DO $$ DECLARE kept int8[]; BEGIN
            SELECT array_agg(7500001::int8 - g) INTO kept FROM generate_series(1, 7500000) g;
            DELETE FROM t WHERE pg_try_advisory_xact_lock(id) = (id <> ALL (kept));
            END $$""")
        self.assertRegex(answer, r"(?s)53200.*DELETE FROM t")
        self.assertEqual("10", client.run("SELECT count(*) FROM t"))

    def test_many_large_statements_at_once(self):
        answers = []

        def run(client):
            for _ in range(3):
                answers.append(client.run(SORTING))

        threads = [threading.Thread(target=run, args=(self.client(),)) for _ in range(8)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        for answer in answers:
            self.assertRegex(answer, r"^299999$|ERROR:  53200: out of memory")
        # All may have met the limit in the same moment. One alone has room again.
        self.assertEqual("299999", self.client().run(SORTING))
        self.assertTrue(self.node.alive())
        self.assertLess(self.resident_mb(), RESIDENT_MB_MAX)
        self.assertLess(self.used_mb(), IDLE_MB_MAX)


if __name__ == "__main__":
    unittest.main()
