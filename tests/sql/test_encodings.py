"""Each character that PostgreSQL 18 converts has the same bytes in Steno, in both directions.

A difference belongs in src/sql/types/text/encoding_exceptions.cc. Steno also converts some characters
that PostgreSQL lacks, and refuses those that would become ASCII.
"""

import itertools
import unittest

from harness import logic_servers, wire
from harness.prerequisites import requires

HIGH, EUC, DIGITS = range(0x80, 0x100), range(0xA1, 0xFF), range(0x30, 0x3A)
PAIRS = [(HIGH,), (HIGH, range(0x31, 0xFF))]
ONE_BYTE = [*(f"LATIN{n}" for n in range(1, 11)), *(f"WIN{n}" for n in (866, 874, *range(1250, 1259))),
            *(f"ISO_8859_{n}" for n in range(5, 9)), "KOI8R", "KOI8U"]
# The values that each byte of a character can have.
LAYOUTS = {
    **dict.fromkeys(ONE_BYTE, [(HIGH,)]),
    **dict.fromkeys(("SJIS", "SHIFT_JIS_2004", "BIG5", "GBK", "UHC", "JOHAB"), PAIRS),
    **dict.fromkeys(("EUC_CN", "EUC_KR"), [(EUC, EUC)]),
    **dict.fromkeys(("EUC_JP", "EUC_JIS_2004"), [(EUC, EUC), ([0x8E], EUC), ([0x8F], EUC, EUC)]),
    "GB18030": [*PAIRS, (range(0x81, 0x85), DIGITS, range(0x81, 0xFF), DIGITS)],
    "EUC_TW": [(EUC, EUC), ([0x8E], [0xA2], EUC, EUC)],
}
TRY = """CREATE FUNCTION try_convert(bytes bytea, source name, target name) RETURNS bytea LANGUAGE plpgsql
AS $$ BEGIN RETURN convert(bytes, source, target); EXCEPTION WHEN data_exception THEN RETURN NULL; END $$"""


@requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
class EncodingsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        servers = (logic_servers.StenoServer(),
                   logic_servers.PostgresServer(programs=logic_servers.PG_18_BIN))
        cls.steno, cls.postgres = (wire.Connection(cls.enterClassContext(server).port, "root", "defaultdb")
                                   for server in servers)
        cls.addClassCleanup(cls.steno.close)
        cls.addClassCleanup(cls.postgres.close)
        cls.postgres.simple(TRY)

    def convert(self, session: wire.Connection, call: str, codes: list[str]) -> list[str]:
        result = session.simple(f"SELECT string_agg(coalesce(encode({call}, 'hex'), ''), ',' ORDER BY n) "
                                f"FROM unnest(string_to_array('{','.join(codes)}', ',')) "
                                "WITH ORDINALITY AS codes (code, n)")
        self.assertIsNone(result.error)
        return result.rows[0][0].split(",")

    def compare(self, codes: list[str], source: str, target: str) -> list[str]:
        """Returns what PostgreSQL makes of those that it converts."""
        call = f"convert(decode(code, 'hex'), '{source}', '{target}')"
        expected = {code: theirs
                    for code, theirs in zip(codes, self.convert(self.postgres, f"try_{call}", codes))
                    if theirs >= "80"}
        ours = self.convert(self.steno, call, list(expected))
        self.assertEqual([], [(*pair, got) for pair, got in zip(expected.items(), ours) if pair[1] != got])
        return list(expected.values())

    def test_every_character(self) -> None:
        for name, layouts in LAYOUTS.items():
            with self.subTest(name):
                codes = [bytes(code).hex() for layout in layouts for code in itertools.product(*layout)]
                self.compare(self.compare(codes, name, "UTF8"), "UTF8", name)


if __name__ == "__main__":
    unittest.main()
