"""The manual's recipe for expired rows, on a small table."""

import re
import unittest

import expiry
from harness import cluster as c


class ExpiryTest(unittest.TestCase):
    def test_rows_expire_beside_updates_and_a_killed_node(self):
        expiry.check(self, rows=5000, wait_s=120)

    def test_a_batch_starts_at_the_last_key(self):
        definitions = expiry.recipe().split("CREATE PROCEDURE")[0]
        batch = re.search(r"WITH batch AS .*?;", expiry.recipe(),
                          re.DOTALL)[0].replace("INTO last_time, last_id", "")
        for number, name in enumerate(("last_time", "last_id", "cutoff"), 1):
            batch = batch.replace(name, f"${number}")
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            cluster.sql(definitions)
            cluster.sql("INSERT INTO sessions SELECT g, '2020-01-01' FROM generate_series(1, 5000) g")
            cluster.sql("ANALYZE sessions")
            plan = cluster.sql(f"PREPARE batch (timestamptz, bigint, timestamptz) AS {batch}"
                               "EXPLAIN EXECUTE batch ('2020-01-01', 77, now())")
        self.assertIn("Index Cond: (ROW(sessions.expires_at, sessions.id) > ", plan)
        self.assertNotIn("Seq Scan", plan, plan)
