"""A cluster with certificates: who has none, or one of another authority, gets nowhere; who has gets
what he asks for, also after a renewal."""

import contextlib
import http.client
import json
import os
import pathlib
import random
import re
import resource
import shutil
import socket
import ssl
import statistics
import struct
import subprocess
import tempfile
import time
import unittest

from harness import cluster as c
from harness import wire
from harness.secure_cluster import SecureCluster, SecureNode, make_certificates, steno
from login_clients import ConsoleClient, log_in, tls_context
from mock_issuer import Key

IDLE = 180
# Memory of each idle client; a build with a sanitizer takes more for everything.
IDLE_BYTES_MAX = (256 if c.SANITIZED else 64) << 10


def connect(node: SecureNode, context: ssl.SSLContext) -> ssl.SSLSocket:
    """An encrypted session of root that has run a statement, and then is silent."""
    plain = socket.create_connection(("127.0.0.1", node.sql_port), timeout=30)
    plain.sendall(struct.pack("!ii", 8, 80877103))
    assert plain.recv(1) == b"S"
    client = context.wrap_socket(plain, server_hostname="localhost")
    sql = b"SELECT repeat('x', 1000)\0"
    for message in (wire.startup_packet(user="root", database="defaultdb"),
                    b"Q" + struct.pack("!i", len(sql) + 4) + sql):
        client.sendall(message)
        answer = b""
        while not answer.endswith(b"Z\0\0\0\x05I"):
            answer += client.recv(1 << 16)
    return client


class CertificatesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.cluster = self.enterContext(SecureCluster(nodes=3))
        self.certs = self.cluster.certs

    def refusal(self, url: str) -> str:
        """Why nobody can connect by `url`."""
        result = subprocess.run([c.postgres_program("psql"), "-X", "-d", url, "-c", "SELECT 1"],
                                capture_output=True, text=True, timeout=30,
                                env={**os.environ, "HOME": str(self.cluster.directory)})
        self.assertNotEqual(0, result.returncode, result.stdout)
        return result.stderr

    def test_who_is_let_in(self) -> None:
        self.cluster.start()
        node = self.cluster.nodes[1]
        self.assertEqual("t", node.sql("SELECT count(*) > 0 FROM pg_database"))
        shell = steno("sql", f"--certs-dir={self.certs}", "--host=localhost",
                      f"--port={node.sql_port}", "-t", "-A", "-c", "SELECT current_user")
        self.assertEqual("root", shell.stdout.strip(), shell.stderr)

        address = f"@localhost:{node.sql_port}/defaultdb"
        self.assertIn("takes encrypted connections only",
                      self.refusal(f"postgresql://root{address}?sslmode=disable"))
        self.assertIn("no password supplied",
                      self.refusal(f"postgresql://root{address}?sslmode=require"))
        self.assertIn('certificate authentication failed for user "root"',
                      self.refusal(node.url_as("app", self.certs).replace("app@", "root@")))
        strangers = make_certificates(self.cluster.directory / "strangers")
        trusts_us = node.url_as("root", strangers).replace(f"{strangers}/ca.crt",
                                                           f"{self.certs}/ca.crt")
        self.assertRegex(self.refusal(trusts_us), "unknown ca|SSL error|certificate")
        self.assertIn("certificate verify failed", self.refusal(node.url_as("root", strangers)))

        status = ("node", "status", f"--host={node.rpc}")
        c.wait_until(lambda: all(n.health() == 200 for n in self.cluster.nodes), 30, "all nodes serve")
        self.assertEqual(0, steno(*status, f"--certs-dir={self.certs}").returncode)
        for _ in range(3):
            refused = steno(*status, f"--certs-dir={strangers}")
            self.assertNotEqual(0, refused.returncode)
            self.assertRegex(refused.stderr, r"\A[^\n]*different authorities[^\n]*\n\Z")
        self.assertNotEqual(0, steno(*status, "--insecure").returncode)
        # Somebody who may log in, and is no administrator.
        for suffix in ("crt", "key"):
            shutil.copy(self.certs / f"client.app.{suffix}", strangers / f"client.root.{suffix}")
        shutil.copy(self.certs / "ca.crt", strangers / "ca.crt")
        self.assertIn("takes the certificate of root",
                      steno(*status, f"--certs-dir={strangers}").stderr)

    def test_revocation_and_expiry(self) -> None:
        self.cluster.start()
        node, certs = self.cluster.nodes[0], f"--certs-dir={self.certs}"
        status = ("node", "ls", f"--host={node.rpc}")
        leaked = self.cluster.directory / "leaked"
        shutil.copytree(self.certs, leaked)
        self.assertEqual(0, steno(*status, f"--certs-dir={leaked}").returncode)
        for role in ("app", "root"):
            self.assertEqual(0, steno("cert", "revoke", f"{leaked}/client.{role}.crt", certs).returncode)
        self.assertEqual(2, steno("cert", "ls", certs).stdout.count("revoked"))
        self.assertIn("cannot revoke itself", steno("cert", "revoke", f"{leaked}/ca.crt", certs).stderr)
        self.assertIn("is revoked", steno(*status, f"--certs-dir={leaked}").stderr)
        # Root's new certificate is valid for five days.
        subprocess.run("openssl req -new -x509 -key client.app.key -subj /CN=root -days 5 -CA ca.crt "
                       "-CAkey ca.key -addext basicConstraints=CA:FALSE -out client.root.crt".split(),
                       cwd=self.certs, check=True, capture_output=True)
        shutil.copy(self.certs / "client.app.key", self.certs / "client.root.key")
        c.wait_until(lambda: node.sql("SELECT 1") == "1" and "was renewed" in node.log_text(), 20,
                     "the reload")
        for role in ("app", "root"):
            self.assertRegex(self.refusal(node.url_as(role, leaked)), "revoked|SSL")
        listed = steno(*status, certs)
        self.assertEqual(0, listed.returncode)
        self.assertRegex(listed.stderr, "client.root.crt expires in [45] days")
        self.assertIn("a client certificate expires soon", node.log_text())
        days = {name: (node.metric(f"steno_{name}_certificate_expiry_timestamp_seconds") - time.time())
                / 86400 for name in ("client", "ca")}
        self.assertEqual({"client": 5, "ca": 3650}, {name: round(n) for name, n in days.items()})
        # `\password` works without a terminal, too.
        changed = subprocess.run([c.binary(), "sql", f"--url={node.url}", "-c", "\\password"],
                                 input="sesame\nsesame\n", capture_output=True, text=True, timeout=30,
                                 start_new_session=True)
        self.assertEqual(0, changed.returncode, changed.stderr)
        url = f"postgresql://root:sesame@localhost:{node.sql_port}/defaultdb?sslmode=require"
        self.assertEqual("1\n", steno("sql", f"--url={url}", "-tAc", "SELECT 1").stdout)

    def test_strangers_fill_no_log(self) -> None:
        first, last = self.cluster.nodes[0], self.cluster.nodes[2]
        last.certs = make_certificates(self.cluster.directory / "strangers")
        first.start()
        last.start()
        c.wait_until(lambda: "Handshake failed" in last.log_text(), 20, "the refusal")
        time.sleep(2)  # both go on trying
        for node in (first, last):
            self.assertLessEqual(node.log_text().count("Handshake failed"), 1)
            for line in node.log_text().splitlines():
                self.assertRegex(line, r"^\d{4}-\d\d-\d\dT\S+ [IWE] ")

    def test_the_port_between_nodes_is_for_nodes(self) -> None:
        self.cluster.start()
        first, last = self.cluster.nodes[0], self.cluster.nodes[2]
        last.kill()
        files = first.metric("steno_open_files")
        # Silent, with a part of what each protocol begins with, and with a client's certificate.
        crowd = [socket.create_connection(("127.0.0.1", first.rpc_port)) for _ in range(900)]
        for i, one in enumerate(crowd):
            one.sendall((b"", b"S", b"STNT", b"\x16\x03\x01\x02")[i % 4])
        self.assertLess(first.metric("steno_open_files"), files + 200)
        context = ssl.create_default_context(cafile=f"{self.certs}/ca.crt")
        context.load_cert_chain(f"{self.certs}/client.root.crt", f"{self.certs}/client.root.key")
        with socket.create_connection(("127.0.0.1", first.rpc_port), timeout=30) as plain:
            plain.sendall(b"STNT")
            self.assertEqual(b"STNT", plain.recv(4))
            with self.assertRaises((ssl.SSLError, ConnectionError)):
                with context.wrap_socket(plain, server_hostname="localhost") as client:
                    client.sendall(b"STNL")
                    if not client.recv(1):
                        raise ConnectionError
        last.start()
        self.cluster.wait_serving(last)
        last.sql("CREATE TABLE crowded (a int)")
        self.assertNotIn("too many nodes", first.log_text())
        for one in crowd:
            one.close()

    def test_idle_clients_cost_little(self) -> None:
        node = self.cluster.nodes[0]
        # With huge pages, each thread's memory grows in steps of 2 MiB.
        node.environment["MALLOC_CONF"] = "thp:default"
        self.cluster.start()
        context = ssl.create_default_context(cafile=f"{self.certs}/ca.crt")
        context.load_cert_chain(f"{self.certs}/client.root.crt", f"{self.certs}/client.root.key")

        def resident() -> int:
            status = pathlib.Path(f"/proc/{node.pid}/status").read_text()
            found = re.search(r"RssAnon:\s+(\d+) kB", status)
            assert found is not None
            return int(found.group(1)) << 10

        connect(node, context).close()
        # A young node also grows by its background work, so one batch can be off by a quarter.
        grown = []
        for _ in range(5):
            before = resident()
            for _ in range(IDLE):
                self.addCleanup(connect(node, context).close)
            grown.append(resident() - before)
        self.assertLess(statistics.median(grown), IDLE * IDLE_BYTES_MAX, grown)

    def test_every_version_and_cipher_carries_much(self) -> None:
        self.cluster.start()
        node = self.cluster.nodes[0]
        node.sql("CREATE TABLE t (id int PRIMARY KEY, body text)")
        rng = random.Random(1)
        rows = "".join(f"{i}\t{rng.randbytes(rng.choice((1, 300, 40_000))).hex()}\n"
                       for i in range(200))
        configuration = self.cluster.directory / "openssl.cnf"
        for setting, agreed in (("Ciphersuites = TLS_AES_128_GCM_SHA256", "TLS_AES_128"),
                                ("Ciphersuites = TLS_AES_256_GCM_SHA384", "TLS_AES_256"),
                                ("Ciphersuites = TLS_CHACHA20_POLY1305_SHA256", "TLS_CHACHA20"),
                                ("RecordPadding = 4096", "TLSv1.3"),
                                ("MaxProtocol = TLSv1.2", "TLSv1.2")):
            configuration.write_text("openssl_conf = a\n[a]\nssl_conf = b\n"
                                     f"[b]\nsystem_default = c\n[c]\n{setting}\n")
            said = subprocess.run(
                [c.postgres_program("psql"), "-Xq", "-d", node.url, "-c", "\\conninfo",
                 "-c", "DELETE FROM t", "-c", "COPY t FROM STDIN",
                 "-c", "COPY (SELECT * FROM t ORDER BY id) TO STDOUT"],
                input=rows, capture_output=True, text=True, timeout=60, check=True,
                env={**os.environ, "OPENSSL_CONF": str(configuration)}).stdout
            self.assertIn(agreed, said[:500])
            self.assertTrue(said.endswith("\n" + rows), setting)

    def test_idle_nodes_keep_their_connections(self) -> None:
        self.cluster.start()
        ports = [f":{node.rpc_port:04X}" for node in self.cluster.nodes]

        def connections() -> set[tuple[str, ...]]:
            """Those that have ended lately are listed, too."""
            tables = (pathlib.Path("/proc/net", name) for name in ("tcp", "tcp6"))
            lines = [line for table in tables if table.exists()
                     for line in table.read_text().splitlines()]
            ends = (tuple(line.split()[1:3]) for line in lines)
            return {pair for pair in ends if pair[1][-5:] in ports}

        def is_calm() -> bool:
            before = connections()
            time.sleep(3)
            return bool(before) and connections() <= before

        c.wait_until(is_calm, 30, "three seconds without a new handshake")

    def test_certificates_are_renewed_while_nodes_run(self) -> None:
        self.cluster.start()
        first = self.cluster.nodes[0]
        first.sql("CREATE TABLE t (a INT PRIMARY KEY); INSERT INTO t VALUES (1)")
        renewed = self.cluster.directory / "renewed"
        shutil.copytree(self.certs, renewed)
        for suffix in ("crt", "key"):
            (renewed / f"node.{suffix}").unlink()
        self.assertEqual(0, steno("cert", "create-node", "localhost", "127.0.0.1",
                                  f"--certs-dir={renewed}").returncode)
        for suffix in ("crt", "key"):
            (renewed / f"node.{suffix}").replace(self.certs / f"node.{suffix}")
        c.wait_until(lambda: first.sql("SELECT 1") == "1" and "was renewed" in first.log_text(), 20,
                     "the new certificate")
        # A node that comes back shows the new one to the others.
        last = self.cluster.nodes[2]
        last.kill()
        last.start()
        self.cluster.wait_serving(last)
        self.assertEqual("1", last.sql("SELECT a FROM t"))


class RotationTest(unittest.TestCase):
    def test_a_new_authority_beside_the_old_one(self) -> None:
        cluster = self.enterContext(SecureCluster(nodes=1))
        cluster.start()
        certs, new = cluster.certs, cluster.directory / "new"
        self.assertEqual(0, steno("cert", "create-ca", f"--certs-dir={new}").returncode)
        with open(certs / "ca.crt", "a") as both:
            both.write((new / "ca.crt").read_text())
        shutil.copy(new / "ca.key", certs)
        self.assertEqual(2, steno("cert", "ls", f"--certs-dir={certs}").stdout.count("ca.crt"))
        for arguments in (["create-node", "localhost", "127.0.0.1"], ["create-client", "root"]):
            self.assertIn("add --overwrite", steno("cert", *arguments, f"--certs-dir={certs}").stderr)
            renewed = steno("cert", *arguments, "--overwrite", f"--certs-dir={certs}")
            self.assertEqual(0, renewed.returncode, renewed.stderr)
        shutil.copy(new / "ca.crt", certs)
        c.wait_until(cluster.nodes[0].serves, 20, "a login under the new authority alone")
        self.assertEqual(0, cluster.nodes[0].metric("steno_certificate_file_unusable"))

    def test_a_renewed_key_keeps_its_readers(self) -> None:
        certs = self.enterContext(tempfile.TemporaryDirectory())
        key = pathlib.Path(certs, "node.key")
        create = ["cert", "create-node", "localhost", "--overwrite", f"--certs-dir={certs}"]
        steno("cert", "create-ca", f"--certs-dir={certs}")
        steno(*create)
        self.assertEqual(0o600, key.stat().st_mode & 0o777)
        owner = (12345, 23456) if os.geteuid() == 0 else (os.geteuid(), os.getegid())
        os.chown(key, *owner)
        key.chmod(0o644)
        before = key.read_text()
        renewed = steno(*create)
        self.assertEqual((0, ""), (renewed.returncode, renewed.stderr))
        self.assertNotEqual(before, key.read_text())
        found = key.stat()
        self.assertEqual((*owner, 0o640), (found.st_uid, found.st_gid, found.st_mode & 0o777))
        # As after `setfacl -m u:999:r,g::-`: the owner, a user, the group, the mask and the others.
        entries = [(0x01, 6, -1), (0x02, 4, 999), (0x04, 0, -1), (0x10, 4, -1), (0x20, 0, -1)]
        acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)
        os.setxattr(key, "system.posix_acl_access", acl)
        self.assertEqual(0, steno(*create).returncode)
        self.assertEqual(acl, os.getxattr(key, "system.posix_acl_access"))


class EveryPortTest(unittest.TestCase):
    """All ports agree on each certificate, also while one of the node's files is unusable."""

    def setUp(self) -> None:
        self.cluster = self.enterContext(SecureCluster(nodes=1))
        self.certs = self.cluster.certs
        self.node = self.cluster.nodes[0]
        self.own = self.node.certs = self.cluster.directory / "own"
        shutil.copytree(self.certs, self.own)
        self.etcd_port = c.free_ports(1)[0]
        self.node.environment["STENO_ETCD"] = f"127.0.0.1:{self.etcd_port}"
        self.node.files = (1024, 1024)
        self.cluster.start()

    def issue(self, name: str, issuer: pathlib.Path | None, is_authority: bool = False) -> pathlib.Path:
        """Returns the path, without a suffix, of a certificate in a directory of its own."""
        stem = self.cluster.directory / name / ("ca" if is_authority else "client.root")
        stem.parent.mkdir()
        shutil.copy(self.certs / "ca.crt", stem.parent)
        subprocess.run(["openssl", "req", "-x509", "-config", "/dev/null", "-newkey", "ec", "-pkeyopt",
                        "ec_paramgen_curve:P-256", "-nodes", "-days", "90", "-keyout", f"{stem}.key",
                        "-subj", f"/CN={name if is_authority else 'root'}", "-out", f"{stem}.crt",
                        *(("-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key") if issuer else ()),
                        f"-addext=basicConstraints=critical,CA:{str(is_authority).upper()}"],
                       check=True, capture_output=True)
        return stem

    def revoke(self, stem: pathlib.Path, issuer: pathlib.Path) -> None:
        result = steno("cert", "revoke", f"{stem}.crt", f"--certs-dir={issuer.parent}")
        self.assertEqual(0, result.returncode, result.stderr)
        shutil.copy(f"{issuer}.crl", self.own)

    def expect(self, accepted: bool, stem: pathlib.Path) -> None:
        certs, node = f"--certs-dir={stem.parent}", self.node
        for words in (("sql", f"--url={node.url_as('root', stem.parent)}", "-c", "SELECT 1"),
                      ("node", "ls", certs, f"--host={node.rpc}"),
                      ("debug", "bundle", certs, f"--http=127.0.0.1:{node.http_port}")):
            def agrees() -> bool:
                with tempfile.TemporaryDirectory() as scratch:
                    return accepted == (0 == subprocess.run(
                        [c.binary(), *words], cwd=scratch, stdin=subprocess.DEVNULL, capture_output=True,
                        timeout=90).returncode)
            c.wait_until(agrees, 20, f"steno {words[0]} with {stem.parent.name}: accepted={accepted}")
        c.wait_until(lambda: self.etcd_accepts(stem) == accepted, 20, f"etcd with {stem.parent.name}")

    def context_of(self, stem: pathlib.Path) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self.certs / "ca.crt")
        context.load_cert_chain(f"{stem}.crt", f"{stem}.key")
        return context

    def etcd_accepts(self, stem: pathlib.Path) -> bool:
        try:
            with contextlib.closing(http.client.HTTPSConnection(
                    "localhost", self.etcd_port, timeout=30, context=self.context_of(stem))) as connection:
                connection.request("POST", "/v3/kv/range", '{"key": "YQ=="}')
                return connection.getresponse().status == 200
        except OSError:
            return False

    def expect_unusable_file(self, unusable: bool) -> None:
        c.wait_until(lambda: self.node.metric("steno_certificate_file_unusable") == unusable, 20,
                     "the metric")

    def test_revocations_apply_beside_a_broken_file(self) -> None:
        ca, root = self.certs / "ca", self.certs / "client.root"
        other = make_certificates(self.cluster.directory / "other")
        for name, file, spoil in (
                ("readable", "node.key", lambda path: path.chmod(0o644)),
                ("half", "node.crt", lambda path: shutil.copy(other / "node.crt", path)),
                ("missing", "node.key", pathlib.Path.unlink),
                ("empty", "ca.crt", lambda path: path.write_text(""))):
            leaked = self.issue(name, ca)
            self.expect(True, leaked)
            spoil(self.own / file)
            self.revoke(leaked, ca)
            self.expect(False, leaked)
            self.expect_unusable_file(True)
            self.expect(True, root)
            shutil.copy(self.certs / file, self.own)
            self.expect_unusable_file(False)
        (self.own / "ca.crl").write_text("")
        self.expect_unusable_file(True)
        self.expect(False, leaked)
        self.expect(True, root)

    def test_each_kind_of_certificate(self) -> None:
        ca = self.certs / "ca"
        kinds = {name: self.issue(name, ca) for name in ("valid", "revoked", "expired", "empty", "app")}
        kinds["foreign"] = self.issue("foreign", self.issue("company", None, is_authority=True))
        kinds["unsigned"] = self.issue("unsigned", None)
        kinds["by_client"] = self.issue("by_client", kinds["valid"])
        self.revoke(kinds["revoked"], ca)
        request = subprocess.run(["openssl", "req", "-new", "-config", "/dev/null", "-subj", "/CN=root",
                                  "-key", f"{kinds['expired']}.key"], check=True, capture_output=True).stdout
        subprocess.run(["openssl", "x509", "-req", "-CA", f"{ca}.crt", "-CAkey", f"{ca}.key", "-days", "0",
                        "-set_serial", "7", "-out", f"{kinds['expired']}.crt"],
                       input=request, check=True, capture_output=True)
        kinds["empty"].with_suffix(".root.crt").write_text("")
        for suffix in ("crt", "key"):
            shutil.copy(self.certs / f"client.app.{suffix}", f"{kinds['app']}.{suffix}")
        for name, stem in kinds.items():
            with self.subTest(name):
                self.expect(name == "valid", stem)

    def ports_that_accept(self, certificate: pathlib.Path | None, secret: str) -> str:
        """Tries root's certificate, or a password or token, or both, on each port."""
        node, accepted = self.node, {}
        context = self.context_of(certificate) if certificate else tls_context(self.certs)
        with contextlib.suppress(OSError, struct.error):
            answer = log_in(node.sql_port, context, "127.0.0.1", secret, user="root", database="defaultdb")
            accepted["sql"] = answer.isalpha()
        accepted["console"] = ConsoleClient(node, self.certs, "127.0.0.1").log_in("root", secret)
        if certificate:
            certs = f"--certs-dir={certificate.parent}"
            accepted["bundle"] = 0 == subprocess.run(
                [c.binary(), "debug", "bundle", certs, f"--http=127.0.0.1:{node.http_port}"], timeout=90,
                cwd=tempfile.mkdtemp(dir=self.cluster.directory), capture_output=True).returncode
            accepted["admin"] = steno("node", "ls", certs, f"--host={node.rpc}").returncode == 0
        with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPSConnection(
                "localhost", self.etcd_port, timeout=30, context=context)) as connection:
            connection.request("POST", "/v3/kv/range", '{"key": "YQ=="}', {"Authorization": secret})
            accepted["etcd"] = connection.getresponse().status == 200
        return " ".join(port for port, yes in accepted.items() if yes)

    def test_each_credential_under_login_rules(self) -> None:
        directory, ca = self.cluster.directory, self.certs / "ca"
        valid, revoked = self.issue("valid", ca), self.issue("revoked", ca)
        self.revoke(revoked, ca)
        self.node.sql("ALTER ROLE root PASSWORD 'sesame'")
        key = Key(directory, "issuer")
        token = key.sign({"iss": "i", "aud": "a", "sub": "boss", "exp": time.time() + 3600})
        (directory / "keys").write_text(json.dumps({"keys": [key.jwk]}))
        (directory / "ident").write_text("m boss root")
        options = f"map=m jwt_audiences=a jwt_jwks_path={directory}/keys"
        credentials = [(valid, "x"), (None, "sesame"), (None, token), (valid, token), (revoked, token)]
        exempt, both = "bundle admin etcd", "sql console"
        for method, expected in {
                "reject": ["admin etcd", "", "", "admin etcd", ""],
                "cert": [f"sql {exempt}", "", "", f"sql {exempt}", ""],
                "scram-sha-256": [exempt, both, "", exempt, ""],
                f"oauth issuer=i scope= {options}": [exempt, "", both, f"{both} {exempt}", "console"],
                f"jwt jwt_issuers=i clientcert=verify-ca {options}": [exempt, "", "", f"sql {exempt}", ""],
        }.items():
            self.node.kill()
            (directory / "hba").write_text(f"hostssl all root all {method}")
            self.node.start(f"--hba-file={directory}/hba", f"--ident-file={directory}/ident")
            c.wait_until(lambda: self.node.health() == 200, 60, "the restart")
            with self.subTest(method):
                self.assertEqual(expected, [self.ports_that_accept(*one) for one in credentials])

    def test_clients_without_rights_fill_no_port(self) -> None:
        node, context = self.node, self.context_of(self.certs / "client.app")
        context.set_alpn_protocols(["h2"])
        resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
        for _ in range(70):
            plain = socket.create_connection(("127.0.0.1", node.rpc_port), timeout=30)
            held = self.enterContext(context.wrap_socket(plain, server_hostname="localhost"))
            held.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + struct.pack("!3xBBI", 4, 0, 0))
        self.expect(True, self.certs / "client.root")
        # These ports drop silent clients after a while, so each is tried once, and at once.
        for port, serves in ((node.sql_port, node.serves), (node.http_port, lambda: node.health() == 200),
                             (self.etcd_port, lambda: self.etcd_accepts(self.certs / "client.root"))):
            with contextlib.ExitStack() as crowd:
                for _ in range(600):
                    crowd.enter_context(socket.create_connection(("127.0.0.1", port), timeout=30))
                self.assertTrue(serves(), port)

    def test_refused_certificate_is_a_failed_login(self) -> None:
        leaked = self.issue("leaked", self.certs / "ca")
        self.revoke(leaked, self.certs / "ca")
        self.expect(False, leaked)
        c.wait_until(lambda: self.node.metric("steno_auth_failures_total") > 0, 20, "the metric")
        self.assertRegex(self.node.log_text(), "login refused user=root .*certificate revoked")

    def test_channel_binding_with_rsa_pss(self) -> None:
        self.node.sql("CREATE ROLE ann LOGIN PASSWORD 'one'")
        self.node.stop()
        subprocess.run("openssl req -x509 -config /dev/null -newkey rsa:2048 -nodes -subj /CN=localhost "
                       "-sigopt rsa_padding_mode:pss -sha384 -addext subjectAltName=URI:steno:node "
                       "-keyout node.key -out node.crt".split(),
                       cwd=self.own, check=True, capture_output=True)
        shutil.copy(self.own / "node.crt", self.own / "ca.crt")
        self.node.start()
        url = (f"postgresql://ann:one@localhost:{self.node.sql_port}/defaultdb?sslmode=require"
               "&channel_binding=require")
        c.wait_until(lambda: steno("sql", f"--url={url}", "-tAc", "SELECT 1").stdout == "1\n", 60, "a login")

    def test_revocations_outlast_the_directory(self) -> None:
        leaked = self.issue("leaked", self.certs / "ca")
        self.revoke(leaked, self.certs / "ca")
        self.expect(False, leaked)
        away = self.own.rename(self.own.with_name("away"))
        self.expect_unusable_file(True)
        self.expect(False, leaked)
        self.expect(True, self.certs / "client.root")
        (away / "ca.crl").unlink()
        away.rename(self.own)
        self.expect(True, leaked)

    def test_revoked_authority_with_an_expired_predecessor(self) -> None:
        ca = self.issue("company", None, is_authority=True)
        with open(self.own / "ca.crt", "a") as file:
            file.write(ca.with_suffix(".crt").read_text())
        branch = self.issue("branch", ca, is_authority=True)
        leaf = self.issue("leaf", branch)
        request = subprocess.run(["openssl", "req", "-new", "-config", "/dev/null", "-key", f"{branch}.key",
                                  "-subj", "/CN=branch", "-addext=basicConstraints=critical,CA:TRUE"],
                                 check=True, capture_output=True, text=True).stdout
        expired = subprocess.run(["openssl", "x509", "-req", "-CA", f"{ca}.crt", "-CAkey", f"{ca}.key",
                                  "-copy_extensions", "copy", "-set_serial", "7", "-days", "0"],
                                 input=request, check=True, capture_output=True, text=True).stdout
        with open(f"{leaf}.crt", "a") as file:
            file.write(expired + branch.with_suffix(".crt").read_text())
        self.expect(True, leaf)
        self.revoke(branch, ca)
        self.expect(False, leaf)

    def test_revoked_and_removed_authorities(self) -> None:
        company = self.issue("company", None, is_authority=True)
        branch = self.issue("branch", company, is_authority=True)
        foreign, leaf = self.issue("foreign", company), self.issue("leaf", branch)
        self.expect(False, foreign)
        for path, more in ((f"{leaf}.crt", branch), (self.own / "ca.crt", company)):
            with open(path, "a") as file:
                file.write(more.with_suffix(".crt").read_text())
        self.expect(True, leaf)
        self.revoke(branch, company)
        self.expect(False, leaf)
        self.expect(True, foreign)
        (self.own / "node.key").chmod(0o644)
        shutil.copy(self.certs / "ca.crt", self.own)
        self.expect(False, foreign)


if __name__ == "__main__":
    unittest.main()
