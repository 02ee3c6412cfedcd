"""Random POSIX time zone rules: Steno converts each hour of a year as a live PostgreSQL does.

STENO_ZONE_SEED and STENO_ZONE_CASES choose other and more rules.
"""

import os
import random
import unittest

from harness import logic_servers, wire
from harness.prerequisites import requires

YEARS = ["0044-01-01 BC", "1600-01-01", "1850-01-01", "1999-07-01", "2023-07-01", "2100-01-01", "90000-01-01"]
# Returns the hours at which a conversion changes, with the new offsets and abbreviation.
CHANGES = """
    WITH hours AS (
      SELECT t, concat(t::timestamptz - (t AT TIME ZONE 'UTC'), ' ',
                       to_char(t AT TIME ZONE 'UTC', 'TZ OF')) AS zone
      FROM generate_series(timestamp '{start}', timestamp '{start}' + '366 days', '1 hour') AS t)
    SELECT t, zone FROM (SELECT *, lag(zone) OVER (ORDER BY t) AS previous FROM hours) AS h
    WHERE zone IS DISTINCT FROM previous ORDER BY t"""


def random_rule(rng):
    def offset():
        return rng.choice(["", "+", "-"]) + str(rng.randint(0, 11)) + rng.choice(["", "", ":30", ":01:00"])

    def change(month):
        day = 30 * month - rng.randint(0, 29)
        date = rng.choice([f"M{month}.{rng.randint(1, 5)}.{rng.randint(0, 6)}", f"J{day}", str(day - 1)])
        return "," + date + rng.choice(["", "/0", "/3:30", "/-1", "/26", "/167", "/-167"])

    months = rng.sample([rng.randint(1, 4), rng.randint(7, 10)], 2)
    dates = "".join(map(change, months)) if rng.random() < 0.9 else ""
    return f"{rng.choice(['ONE', 'one', '<ONE>'])}{offset()}OTHER{rng.choice(['', offset()])}{dates}"


@requires(logic_servers.PG_BIN, "PostgreSQL")
class RandomTest(unittest.TestCase):
    def test_same_changes(self):
        rng = random.Random(int(os.environ.get("STENO_ZONE_SEED", "1")))
        with logic_servers.PostgresServer() as postgres, logic_servers.StenoServer() as steno:
            oracle, ours = (wire.Connection(server.port, "root", "defaultdb") for server in (postgres, steno))
            for _ in range(int(os.environ.get("STENO_ZONE_CASES", "40"))):
                setting = f"SET TimeZone = '{random_rule(rng)}'"
                sql = CHANGES.format(start=rng.choice(YEARS))
                with self.subTest(setting=setting, sql=sql):
                    self.assertEqual([None, None], [one.simple(setting).error for one in (oracle, ours)])
                    expected = oracle.simple(sql).rows
                    self.assertTrue(expected)
                    self.assertEqual(expected, ours.simple(sql).rows)
            oracle.close()
            ours.close()


if __name__ == "__main__":
    unittest.main()
