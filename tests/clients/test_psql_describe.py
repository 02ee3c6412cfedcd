"""psql's \\d family: the same text as from PostgreSQL 15, for the objects that describe.sql makes."""

import pathlib
import re
import subprocess
import unittest

from clients import VERSION, c, server_url
from test_dump import Postgres

HERE = pathlib.Path(__file__).resolve().parent

# Only what shows neither sizes nor descriptions of the system's own objects, which are missing.
COMMANDS = r"""
\d
\d customer
\d+ customer
\d shop.purchase
\d+ shop.purchase
\d two
\d+ two
\d three
\d+ three
\d spent
\d happy
\d totals
\d invoice
\d customer_id_seq
\d shop.purchase_id_seq
\d customer_lower
\d+ customer_lower
\d+ shop.purchase_at
\d customer_pattern
\d address
\d+ address
\d shop.*
\d nosuch
\dA
\dAc btree int4
\dC date
\dd
\ddp
\dE
\des
\det
\deu
\dew
\df
\df+
\df taxed numeric
\dfn
\dft
\dfp
\dg
\dg+
\di
\dl
\dm
\dn
\dn+
\dp
\dp shop.*
\dP
\drds
\dRp
\dRs
\ds
\dt
\dt *.purchase
\dT
\dT+
\du+
\dv
\dX
\dy
\z two
\sf taxed
\sf+ shout
\sf many
\sf tab
\sf doit
"""

DROP = """
SET client_min_messages = warning;
ALTER DEFAULT PRIVILEGES IN SCHEMA shop REVOKE SELECT ON TABLES FROM clerk;
DROP SCHEMA shop CASCADE;
DROP TABLE customer, two, three, keyless, fast CASCADE;
DROP FUNCTION taxed, many, tab, shout;
DROP PROCEDURE doit;
DROP SEQUENCE invoice;
DROP DOMAIN email;
DROP TYPE mood, address;
ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON FUNCTIONS FROM clerk;
DROP ROLE boss, clerk;
"""
# Steno does not keep this privilege of PostgreSQL 17.
WITHOUT_MAINTAIN = r"""
SELECT format('REVOKE MAINTAIN ON %s FROM %s', oid::regclass, grantee::regrole)
FROM pg_class, aclexplode(relacl) WHERE privilege_type = 'MAINTAIN' AND oid >= 16384 \gexec
"""


class DescribeTest(unittest.TestCase):
    def psql(self, url: str, text: str) -> str:
        ran = subprocess.run([c.postgres_program("psql"), "-Xq", url], input=text, text=True,
                             capture_output=True, timeout=60, check=False)
        # Some lists have more blanks at the ends of lines than others.
        return re.sub(r" +\n", "\n", ran.stdout + ran.stderr)

    def answers(self, url: str) -> dict[str, str]:
        commands = COMMANDS.strip().splitlines()
        output = self.psql(url, "\n".join(f"\\echo @@\n{command}" for command in commands))
        return dict(zip(commands, output.split("@@\n")[1:], strict=True))

    def test_same_text(self) -> None:
        schema = (HERE / "describe.sql").read_text()
        peer = Postgres()
        self.addCleanup(peer.stop)
        self.addCleanup(lambda: self.assertEqual("", self.psql(server_url(), DROP)))
        for url in (peer.url, server_url()):
            self.assertEqual("", self.psql(url, schema))
        if VERSION >= 17:
            self.assertEqual("", self.psql(peer.url, WITHOUT_MAINTAIN))
        wanted, found = self.answers(peer.url), self.answers(server_url())
        for command, text in wanted.items():
            with self.subTest(command):
                self.assertEqual(text, found[command])


if __name__ == "__main__":
    unittest.main()
