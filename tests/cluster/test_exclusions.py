"""Rows that an exclusion constraint keeps apart, written through all nodes at once."""

import subprocess
import tempfile
import unittest

from harness import cluster as c

BOOK = """\\set room random(1, 3)
\\set first random(1, 1000)
BEGIN ISOLATION LEVEL {level};
INSERT INTO booking (room, during) VALUES (:room, int4range(:first, :first + 9)) ON CONFLICT DO NOTHING;
COMMIT;
"""
OVERLAPS = ("SELECT count(*) FROM booking a JOIN booking b ON a.room = b.room AND a.id < b.id "
            "AND a.during && b.during")


class ExclusionsTest(unittest.TestCase):
    def test_bookings_through_all_nodes(self) -> None:
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        cluster.sql("CREATE TABLE booking (id serial PRIMARY KEY, room int, during int4range, "
                    "EXCLUDE USING gist (room WITH =, during WITH &&))")
        runs = []
        for node, level in zip(cluster.nodes, ("READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE")):
            script = self.enterContext(tempfile.NamedTemporaryFile("w", suffix=".sql"))
            script.write(BOOK.format(level=level))
            script.flush()
            runs.append(subprocess.Popen(
                [c.postgres_program("pgbench"), "-n", "-c", "4", "-T", "5", "--max-tries=20",
                 "-f", script.name, node.url],
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True))
        for run in runs:
            output, _ = run.communicate(timeout=60)
            self.assertEqual(0, run.returncode, output)
        self.assertGreater(int(cluster.sql("SELECT count(*) FROM booking")), 100)
        self.assertEqual("0", cluster.sql(OVERLAPS))


if __name__ == "__main__":
    unittest.main()
