"""All ports and commands share one rule for passwords, certificates and the client's address."""

import concurrent.futures
import contextlib
import pathlib
import shutil
import socket
import subprocess
import tarfile
import time
import unittest

from harness import cluster as c
from harness.secure_cluster import SecureCluster, make_certificates, steno
from login_clients import ConsoleClient, log_in, tls_context

PROXY = "127.0.0.2"
# A verifier of the empty password, with the salt "salt".
EMPTY_VERIFIER = ("SCRAM-SHA-256$4096:c2FsdA==$oQKhUpZ8ZCSt/PIfYWS7v6gCcYNXgSk1XPQTp7UKcUY=:"
                  "UOnDYDtjiNdPioWgm74LGN6HIzsybmGE0sdhZ2KbBrI=")


class AuthenticationTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.cluster = cls.enterClassContext(SecureCluster(nodes=1))
        cls.node, cls.certs = cls.cluster.nodes[0], cls.cluster.certs
        cls.company = make_certificates(cls.cluster.directory / "company")
        shutil.copy(cls.company / "ca.crt", cls.certs / "client-ca.crt")
        cls.cluster.start(f"--sql-proxies={PROXY}", f"--http-proxies={PROXY}")
        cls.node.sql("CREATE USER app PASSWORD 'sesame'; CREATE USER pool PASSWORD 'sesame'")

    def directory(self, name: str) -> pathlib.Path:
        """A copy of the cluster's certificates."""
        return pathlib.Path(shutil.copytree(self.certs, self.cluster.directory / name))

    def commands(self, certs: pathlib.Path) -> list[subprocess.CompletedProcess]:
        flag = f"--certs-dir={certs}"
        return [steno("sql", flag, "--host=localhost", f"--port={self.node.sql_port}", "-c", "SELECT 1"),
                steno("node", "ls", flag, f"--host={self.node.rpc}"),
                steno("debug", "bundle", flag, f"--http=127.0.0.1:{self.node.http_port}",
                      f"--output={certs}/bundle.tar.gz")]

    def log_in(self, user: str, secret: str, source: str = "127.0.0.1", header: bytes = b"") -> str:
        return log_in(self.node.sql_port, tls_context(self.certs), source, secret, header, user=user,
                      database="defaultdb")

    def browser(self) -> ConsoleClient:
        return ConsoleClient(self.node, self.certs, "127.0.0.1")

    def test_wrong_passwords_refuse_no_right_one(self) -> None:
        for _ in range(5):
            self.assertRegex(self.log_in("pool", "old"), "^28P01")
        with concurrent.futures.ThreadPoolExecutor(12) as threads:
            wrong = [threads.submit(self.log_in, "pool", "old") for _ in range(10)]
            console = threads.submit(self.browser().log_in, "pool", "sesame")
            self.assertEqual("password", self.log_in("pool", "sesame"))
            self.assertTrue(console.result())
            self.assertEqual({"28P01"}, {one.result()[:5] for one in wrong})

    def test_parallel_guesses_take_turns(self) -> None:
        self.assertRegex(self.log_in("app", "guess", "127.0.0.4"), "^28P01")
        began = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(20) as threads:
            answers = set(threads.map(lambda n: self.log_in("app", f"{n}", "127.0.0.4")[:5], range(20)))
        self.assertEqual({"28P01"}, answers)
        self.assertGreater(time.monotonic() - began, 1.9)

    def test_the_empty_password_admits_nobody(self) -> None:
        self.node.sql(f"CREATE USER blank PASSWORD '{EMPTY_VERIFIER}'")
        self.assertEqual("t", self.node.sql(
            "SELECT rolpassword IS NULL FROM pg_authid WHERE rolname = 'blank'"))
        self.assertFalse(self.browser().log_in("blank", ""))

    def test_a_console_session_can_be_terminated(self) -> None:
        self.node.sql("CREATE USER viewer PASSWORD 'sesame'")
        browser = self.browser()
        self.assertTrue(browser.log_in("viewer", "sesame"))

        def browse() -> None:
            c.wait_until(lambda: browser.ask("/data")[0] == 303, 60, "the end of the login", interval_s=0)

        end = "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE usename = 'viewer'"
        with concurrent.futures.ThreadPoolExecutor(1) as threads:
            browsing = threads.submit(browse)
            while not browsing.done():
                self.node.sql(end)
            browsing.result()

    def test_two_common_names_are_nobody(self) -> None:
        certs = self.directory("two")
        subprocess.run("openssl req -new -x509 -key client.root.key -subj /CN=root/CN=app -days 90 "
                       "-CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE "
                       "-out client.root.crt".split(),
                       cwd=certs, check=True, capture_output=True)
        self.assertNotIn(0, [done.returncode for done in self.commands(certs)])

    def test_commands_refuse_a_revoked_node(self) -> None:
        certs = self.directory("revoking")
        steno("cert", "revoke", f"{certs}/client.app.crt", f"--certs-dir={certs}")
        self.assertEqual([0, 0, 0], [done.returncode for done in self.commands(certs)])
        steno("cert", "revoke", f"{certs}/node.crt", f"--certs-dir={certs}")
        logins = self.node.log_text().count("pgwire: login user=root")
        sql, admin, bundle = self.commands(certs)
        self.assertNotIn(0, [sql.returncode, admin.returncode, bundle.returncode])
        self.assertIn("revoked", sql.stderr)
        self.assertIn("revoked", bundle.stderr)
        self.assertEqual(logins, self.node.log_text().count("pgwire: login user=root"))

    def test_the_bundle_has_no_name_of_a_statement(self) -> None:
        self.node.sql('CREATE TABLE "payroll" (a int); TRUNCATE"payroll"')
        certs = self.directory("bundle")

        def events() -> bytes:
            self.assertEqual(0, self.commands(certs)[2].returncode)
            with tarfile.open(certs / "bundle.tar.gz") as archive:
                file = archive.extractfile("steno-debug/events.tsv")
                text = file.read() if file else b""
            return text if b"TRUNCATE" in text else b""

        self.assertNotIn(b"payroll", c.wait_until(events, 60, "the event", interval_s=2))

    def test_the_shell_changes_its_certificate_with_its_role(self) -> None:
        done = steno("sql", f"--certs-dir={self.certs}", "--host=localhost", f"--port={self.node.sql_port}",
                     "-qtA", "-c", "\\c defaultdb app", "-c", "SELECT system_user")
        self.assertEqual("cert:CN=app", done.stdout.strip(), done.stderr)

    def test_the_clients_authority_makes_no_administrator(self) -> None:
        certs = pathlib.Path(shutil.copytree(self.company, self.cluster.directory / "employee"))
        shutil.copy(self.certs / "ca.crt", certs)
        self.assertEqual("app\n", steno("sql", f"--url={self.node.url_as('app', certs)}", "-tAc",
                                        "SELECT current_user").stdout)
        self.assertNotIn(0, [done.returncode for done in self.commands(certs)])
        (certs / "client.root.crt").unlink()  # the commands now show the company's node certificate
        self.assertNotIn(0, [done.returncode for done in self.commands(certs)[1:]])

    def test_a_public_certificate_is_shown_for_its_name(self) -> None:
        public = pathlib.Path(shutil.copytree(self.company, self.cluster.directory / "public"))
        steno("cert", "create-node", "db.example", "--overwrite", f"--certs-dir={public}")
        for suffix in ("key", "crt"):
            shutil.copy(public / f"node.{suffix}", self.certs / f"public.{suffix}")
        url = (f"postgresql://app:sesame@db.example:{self.node.sql_port}/defaultdb?hostaddr=127.0.0.1"
               f"&sslmode=verify-full&sslrootcert={public}/ca.crt&channel_binding=require")
        c.wait_until(lambda: steno("sql", f"--url={url}", "-tAc", "SELECT 1").stdout == "1\n", 20, "a login")
        self.assertTrue(self.node.serves())

    def test_only_a_listed_proxy_names_the_client(self) -> None:
        header = b"PROXY TCP4 192.0.2.7 127.0.0.1 4711 5433\r\n"
        self.assertEqual("password", self.log_in("app", "sesame", PROXY, header))
        self.assertIn("login user=app peer=192.0.2.7:4711", self.node.log_text())
        for source, sent in (PROXY, b"\0\0\0\x08\x04\xd2\x16\x2f"), ("127.0.0.3", header):
            with socket.create_connection(("127.0.0.1", self.node.sql_port), 30, (source, 0)) as client, \
                    contextlib.suppress(ConnectionResetError):
                client.sendall(sent)
                self.assertIn(client.recv(1), (b"", b"E"))

    def test_the_http_port_takes_a_header_from_a_listed_proxy(self) -> None:
        for header, answer in (b"PROXY TCP4 192.0.2.7 127.0.0.1 4711 80\r\n", b"HTTP/1.1 200"), (b"", b""):
            with socket.create_connection(("127.0.0.1", self.node.http_port), 30, (PROXY, 0)) as client, \
                    contextlib.suppress(ConnectionResetError):
                client.sendall(header + b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n")
                self.assertEqual(answer, client.recv(12))


if __name__ == "__main__":
    unittest.main()
