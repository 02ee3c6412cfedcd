"""Random regular expressions find the same matches and groups as in PostgreSQL 18."""

import os
import random
import unittest

from harness import logic_servers, patterns, wire
from harness.prerequisites import requires


def query(pattern: str, flags: str, texts: list[str]) -> str:
    array = ", ".join(f"'{text}'" for text in texts)
    return ("SELECT regexp_like(t, p, f), regexp_match(t, p, f), regexp_instr(t, p, 2, 1, 1, f, 1), "
            r"regexp_replace(t, p, '<\&|\2>', f || 'g'), regexp_split_to_array(t, p, f) "
            f"FROM (VALUES ('{pattern}', '{flags}')) AS given (p, f), "
            f"unnest(ARRAY[{array}]) WITH ORDINALITY AS texts (t, n) ORDER BY n")


@requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
class PatternsTest(unittest.TestCase):
    def test_same_groups(self) -> None:
        rng = random.Random(int(os.environ.get("STENO_PATTERN_SEED", "1")))
        with (logic_servers.PostgresServer(programs=logic_servers.PG_18_BIN) as postgres,
              logic_servers.StenoServer() as steno):
            sessions = [wire.Connection(server.port, "root", "defaultdb") for server in (postgres, steno)]
            for session in sessions:
                self.addCleanup(session.close)
            for _ in range(int(os.environ.get("STENO_PATTERN_CASES", "600"))):
                sql = query(patterns.pattern(rng), rng.choice(patterns.FLAGS),
                            [patterns.text(rng) for _ in range(4)])
                theirs, ours = (session.simple(sql) for session in sessions)
                self.assertIsNone(theirs.error, sql)
                self.assertEqual(theirs.rows, ours.error or ours.rows, sql)


if __name__ == "__main__":
    unittest.main()
