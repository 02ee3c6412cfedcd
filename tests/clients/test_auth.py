"""Clients that prove who they are by a password, over connections that they check by the authority's
certificate; and what each of them is told when it cannot."""

import concurrent.futures
import os
import pathlib
import subprocess
import unittest

import asyncpg
import psycopg
import psycopg2

from harness import cluster as c
from harness import secure_cluster as certificates

PASSWORD = "correct horse, bättery"
NODE_PROGRAM = """
const { Client } = require('pg');
const client = new Client({ connectionString: process.env.STENO_URL });
client.connect()
  .then(() => client.query('SELECT current_user AS who'))
  .then((result) => { console.log(result.rows[0].who); return client.end(); })
  .catch((error) => { console.log(error.code); process.exit(1); });
"""


class AuthTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(c.Cluster(nodes=1))
        cls.certs = certificates.make_certificates(cls.cluster.directory / "certs")
        cls.node = cls.cluster.nodes[0]
        cls.node.__class__ = certificates.SecureNode
        cls.node.certs = cls.certs
        cls.node.start()
        secret = cls.cluster.directory / "password"
        secret.write_text(PASSWORD + "\n")
        made = certificates.steno("init", f"--certs-dir={cls.certs}", f"--host={cls.node.rpc}",
                                  f"--password-file={secret}")
        assert made.returncode == 0, made.stderr
        assert PASSWORD not in made.stdout
        cls.cluster.wait_serving(cls.node)
        cls.node.sql(f"""
            CREATE USER ann PASSWORD '{PASSWORD}'; CREATE ROLE nobody PASSWORD '{PASSWORD}';
            CREATE USER bob; CREATE ROLE quiet;
            CREATE USER once PASSWORD '{PASSWORD}' VALID UNTIL '2020-01-01';
            CREATE USER few PASSWORD '{PASSWORD}' CONNECTION LIMIT 0""")

    def url(self, user: str = "ann", more: str = "") -> str:
        """Without the password: each client has its own way to take one."""
        return (f"postgresql://{user}@localhost:{self.node.sql_port}/defaultdb"
                f"?sslmode=verify-full&sslrootcert={self.certs}/ca.crt{more}")

    def psql(self, url: str, password: str = PASSWORD,
             sql: str = "SELECT current_user") -> "subprocess.CompletedProcess[str]":
        return subprocess.run(
            [c.postgres_program("psql"), "-X", "-q", "-A", "-t", "-w", "-d", url, "-c", sql],
            capture_output=True, text=True, timeout=30,
            env={**os.environ, "PGPASSWORD": password, "HOME": str(self.cluster.directory)})

    def test_psql(self) -> None:
        for more in ("", "&channel_binding=require", "&channel_binding=disable"):
            done = self.psql(self.url(more=more))
            self.assertEqual("ann", done.stdout.strip(), done.stderr)
        self.assertEqual("root", self.psql(self.url("root")).stdout.strip())
        by_certificate = self.psql(self.node.url_as("root", self.certs), password="")
        self.assertEqual("root", by_certificate.stdout.strip())

    def test_system_user(self) -> None:
        for url, expected in ((self.url(), "scram-sha-256:ann"),
                              (self.node.url_as("root", self.certs), "cert:CN=root")):
            done = self.psql(url, sql="SELECT system_user, inet_server_port()")
            self.assertEqual(f"{expected}|{self.node.sql_port}", done.stdout.strip(), done.stderr)

    def test_refusals_do_not_tell_who_exists(self) -> None:
        for user, password in (("ann", "wrong"), ("nosuch", PASSWORD), ("bob", PASSWORD),
                               ("once", PASSWORD)):
            done = self.psql(self.url(user), password)
            self.assertIn(f'password authentication failed for user "{user}"', done.stderr)
        self.assertIn('role "nobody" is not permitted to log in',
                      self.psql(self.url("nobody")).stderr)
        self.assertIn('too many connections for role "few"', self.psql(self.url("few")).stderr)
        log = self.node.log_text()
        for user, reason in (("ann", "the password is wrong"), ("nosuch", "the role does not exist"),
                             ("bob", "has no password"), ("once", "the password has expired"),
                             ("nobody", "not permitted to log in")):
            lines = [line for line in log.splitlines() if f"login refused user={user} " in line]
            self.assertTrue(all(reason in line for line in lines), lines)
            # Other tests are refused as ann, too.
            self.assertTrue(len(lines) == 1 or (lines and user == "ann"), log)
        self.assertNotIn("login user=nobody", log)
        self.node.sql("CREATE TABLE secret (a int)")
        self.assertIn("permission denied", self.psql(self.url(), sql="TABLE secret").stderr)
        self.assertEqual(1, self.node.log_text().count('error="permission denied for table secret"'))
        self.assertNotIn(PASSWORD, log)
        self.assertGreaterEqual(self.node.metric("steno_auth_failures_total"), 4)

    def test_a_right_password_without_a_session_is_logged_and_is_no_failure(self) -> None:
        self.node.sql(f"CREATE USER lost PASSWORD '{PASSWORD}'; "
                      f"CREATE USER capped PASSWORD '{PASSWORD}' CONNECTION LIMIT 0")
        failures = self.node.metric("steno_auth_failures_total")
        for user, more, sqlstate in (("lost", "&dbname=nowhere", "3D000"),
                                     ("lost", "&options=-cwork_mem%3Dmisplaced", "22023"),
                                     ("capped", "", "53300")):
            self.assertIn("FATAL", self.psql(self.url(user, more)).stderr)
            self.assertRegex(self.node.log_text(), f"session refused user={user} .* sqlstate={sqlstate}")
        self.assertNotIn("misplaced", self.node.log_text())
        self.assertEqual(failures, self.node.metric("steno_auth_failures_total"))

    def test_a_pool_logs_in_after_wrong_passwords(self) -> None:
        self.node.sql(f"CREATE USER pool PASSWORD '{PASSWORD}'")
        for _ in range(5):
            self.assertIn("password authentication failed", self.psql(self.url("pool"), "old").stderr)
        with concurrent.futures.ThreadPoolExecutor(10) as threads:
            for done in threads.map(lambda _: self.psql(self.url("pool")), range(10)):
                self.assertEqual("pool", done.stdout.strip(), done.stderr)

    def test_passwords_with_recent_characters(self) -> None:
        for number, password in enumerate(("x²₹", "pw\u2764\ufe0f\U0001f600", "a\u200bb", "ª\u00ad")):
            self.node.sql(f"CREATE USER u{number} PASSWORD '{password}'")
            done = self.psql(self.url(f"u{number}"), password)
            self.assertEqual(f"u{number}", done.stdout.strip(), done.stderr)

    def test_psycopg2(self) -> None:
        with psycopg2.connect(self.url(), password=PASSWORD) as connection:
            with connection.cursor() as cursor:
                cursor.execute("SELECT current_user")
                self.assertEqual(("ann",), cursor.fetchone())
        connection.close()
        with self.assertRaisesRegex(psycopg2.OperationalError, "password authentication failed"):
            psycopg2.connect(self.url(), password="wrong")

    def test_psycopg3(self) -> None:
        with psycopg.connect(self.url(), password=PASSWORD) as connection:
            self.assertEqual(("ann",), connection.execute("SELECT current_user").fetchone())
            with self.assertRaises(psycopg.errors.InsufficientPrivilege):
                connection.execute("CREATE TABLE t (a int)")
        with self.assertRaisesRegex(psycopg.OperationalError, "password authentication failed"):
            psycopg.connect(self.url(), password="wrong")

    def test_node_postgres(self) -> None:
        modules = (pathlib.Path(__file__).resolve().parents[2] / "build/node/node_modules",
                   "/usr/share/nodejs")
        for password, said in ((PASSWORD, "ann"), ("wrong", "28P01")):
            done = subprocess.run(
                ["node", "-e", NODE_PROGRAM], capture_output=True, text=True, timeout=60,
                env={**os.environ, "STENO_URL": self.url(), "PGPASSWORD": password,
                     "NODE_PATH": os.pathsep.join(map(str, modules))})
            self.assertEqual(said, done.stdout.strip(), done.stderr)

    def test_passwords_do_not_show(self) -> None:
        self.node.sql("SET log_min_duration_statement = 0; ALTER ROLE quiet PASSWORD 'very hidden'")
        self.node.sql("""SET log_min_duration_statement = 0; DO $$DECLARE p text := 'hidden too';
            BEGIN EXECUTE format('ALTER ROLE quiet PASSWORD %L', p); END$$""")
        self.node.sql("CREATE EXTENSION IF NOT EXISTS pgcrypto; SET log_min_duration_statement = 0;"
                      "SELECT FROM pg_database WHERE pgp_sym_encrypt(datname, 'hidden key') IS NULL")
        self.node.sql("SET log_min_duration_statement = 0; SELECT hmac('a', 'hidden key', 'sha256')")
        seen = self.node.sql("SELECT string_agg(query, ' ') FROM pg_stat_activity")
        self.assertNotIn("hidden", self.node.log_text() + seen)
        self.assertIn("permission denied",
                      self.psql(self.url(), sql="SELECT rolpassword FROM pg_authid").stderr)


class AsyncpgTest(unittest.IsolatedAsyncioTestCase):
    async def test_password(self) -> None:
        AuthTest.setUpClass()
        self.addCleanup(AuthTest.doClassCleanups)
        url = AuthTest().url()
        connection = await asyncpg.connect(url, password=PASSWORD)
        self.assertEqual("ann", await connection.fetchval("SELECT current_user"))
        await connection.close()
        with self.assertRaises(asyncpg.InvalidPasswordError) as raised:
            await asyncpg.connect(url, password="wrong")
        self.assertEqual("28P01", raised.exception.sqlstate)


if __name__ == "__main__":
    unittest.main()
