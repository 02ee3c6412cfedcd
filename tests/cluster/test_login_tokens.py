"""Login by token, over OAUTHBEARER, as the password, and in the console."""

import contextlib
import hmac
import json
import pathlib
import ssl
import subprocess
import sys
import time
import unittest

from harness import cluster as c
from harness import programs
from harness.prerequisites import requires
from login_clients import ConsoleClient, RuledCluster, log_in, tls_context
from mock_issuer import Issuer, Key, base64url

OAUTH, JWT = "127.0.0.1", "127.0.0.2"
MAPS = "sso /^(.*)@corp$ \\1\nsso boss@corp root\n"


class TokenTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(RuledCluster(nodes=1))
        cls.node, cls.certs = cls.cluster.nodes[0], cls.cluster.certs
        cls.cluster.start()
        cls.cluster.sql("CREATE ROLE ann LOGIN PASSWORD 'sesame'; CREATE ROLE idle;"
                        "CREATE ROLE dba SUPERUSER; CREATE ROLE deputy LOGIN IN ROLE dba;"
                        "ALTER ROLE ann SET steno.postgres_version = 18")
        cls.cluster.write(cls.node, "ident", MAPS)
        cls.rsa, cls.ec = Key(cls.cluster.directory, "rsa", 2048), Key(cls.cluster.directory, "ec")
        cls.other = Key(cls.cluster.directory, "other")

    def setUp(self):
        self.issuer = Issuer(self.certs, [self.rsa.jwk, self.ec.jwk])
        self.addCleanup(self.issuer.stop)
        self.by_url = f"jwt_jwks_url={self.issuer.url}/keys jwt_jwks_ca_path={self.certs}/ca.crt"

    def use(self, keys, scopes='scope="openid sql"'):
        options = f'{scopes} jwt_audiences="other,steno" map=sso {keys}'
        self.cluster.write(self.node, "hba",
                           f"host all all {OAUTH}/32 oauth issuer={self.issuer.url} {options}\n"
                           f"host all all {JWT}/32 jwt jwt_issuers={self.issuer.url} {options}\n")

    def claims(self, **changes):
        return {"iss": self.issuer.url, "aud": "steno", "sub": "ann@corp", "scope": "sql mail openid",
                "exp": int(time.time()) + 600} | changes

    def log_in(self, token, user="ann", source=JWT):
        return log_in(self.node.sql_port, tls_context(self.certs), source, token, user=user,
                      database="defaultdb")

    def expect(self, token, reason="", user="ann"):
        """Tries every way in. `reason` is what the log must say; without one, the token is accepted."""
        before = len(self.node.log_text())
        answers = [self.log_in(token, user, source) for source in (OAUTH, JWT)]
        self.assertEqual(not reason, ConsoleClient(self.node, self.certs, JWT).log_in(user, token))
        if not reason:
            return self.assertEqual(["oauth", "jwt"], answers)
        self.assertEqual([f'28000 {name} authentication failed for user "{user}"'
                          for name in ("OAuth bearer", "JWT")], answers)
        c.wait_until(lambda: self.node.log_text()[before:].count(reason) >= 2, 10, reason)

    def expect_failing_sources(self, count):
        c.wait_until(lambda: self.node.metric("steno_login_key_sources_failing") == count, 30, "the metric")

    def test_claims(self):
        self.use(self.by_url)
        now = int(time.time())
        for changes, reason in [
                ({}, ""), ({"aud": ["x", "steno"]}, ""), ({"nbf": now + 20}, ""), ({"pad": "x" * 9000}, ""),
                ({"scope": None, "scp": ["openid", "sql"]}, ""),
                ({"iss": self.issuer.url + "/"}, "another issuer"), ({"iss": None}, "another issuer"),
                ({"aud": "sten"}, "another audience"), ({"aud": None}, "another audience"),
                ({"aud": []}, "another audience"), ({"exp": now - 1}, "has expired"),
                ({"exp": None}, "no expiry"), ({"exp": str(now + 600)}, "no expiry"),
                ({"nbf": now + 600}, "not valid yet"), ({"nbf": "0"}, "not valid yet"),
                ({"scope": "openid sqlx"}, "lacks the scope sql"), ({"scope": None}, "lacks the scope"),
                ({"sub": None}, "no claim sub"), ({"sub": 7}, "no claim sub"),
                ({"sub": "bob@corp"}, "does not map"), ({"sub": "ann"}, "does not map"),
                ({"sub": "ann@corp\n"}, "does not map"), ({"sub": "ann@corp\0"}, "malformed"),
                ({"cnf": {"jkt": "x"}}, "bound to a key")]:
            with self.subTest(str(changes)[:60]):
                self.expect(self.ec.sign(self.claims(**changes)), reason)
        self.expect(self.ec.sign('{"sub": "x", ' + json.dumps(self.claims())[1:]), "malformed")
        self.assertEqual("jwt", self.log_in(self.ec.sign(self.claims(pad="x" * 48000))))
        # The node may disconnect while the client is still sending.
        with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
            self.assertRegex(self.log_in(self.ec.sign(self.claims(pad="x" * 50000))), "^08P01")
        for listener in "pgwire", "console":
            self.assertRegex(self.node.log_text(), f'{listener}: login user=ann .* identity="ann@corp"')
        self.assertNotIn("eyJ", self.node.log_text())

    def test_tokens_of_other_shapes(self):
        self.use(self.by_url)
        cognito = {"aud": None, "client_id": "steno", "token_use": "access"}
        for header, changes, reason in [
                ({}, cognito, ""), ({}, cognito | {"client_id": "x"}, "another audience"),
                ({}, cognito | {"aud": "x"}, "another audience"),
                ({}, cognito | {"token_use": None}, "another audience"),
                ({"typ": "application/AT+JWT"}, {}, ""), ({"typ": "logout+jwt"}, {}, "not for logins"),
                ({"typ": "JWT"}, {"events": {}}, "not for logins")]:
            with self.subTest(f"{header} {changes}"):
                self.expect(self.ec.sign(self.claims(**changes), **header), reason)
        entra = self.ec.sign(self.claims(scope=None, scp="sql"))
        for scopes, reason in [("scope=api://steno/sql", ""), ("scope=api://steno/x", "lacks the scope"),
                               ("scope=api://steno/.default jwt_scopes=sql", ""),
                               ("scope=sql jwt_scopes=admin", "lacks the scope admin")]:
            with self.subTest(scopes):
                self.use(self.by_url, scopes)
                self.expect(entra, reason)

    def test_signatures(self):
        weak = Key(self.cluster.directory, "weak", 1024)
        self.issuer.keys += [weak.jwk, {"kty": "oct", "kid": "shared", "k": base64url(b"k" * 32)},
                             self.other.jwk | {"use": "enc"},
                             self.rsa.jwk | {"kid": "pinned", "alg": "RS256"}]
        self.use(self.by_url)
        claims = self.claims()

        def with_hmac(key, kid):
            signed = self.rsa.sign(claims, alg="HS256", kid=kid).rsplit(".", 1)[0]
            return f"{signed}.{base64url(hmac.digest(key, signed.encode(), 'sha256'))}"

        head, _, signature = self.rsa.sign(self.claims(sub="bob@corp")).split(".")
        for name, token, reason in [
                ("RS256", self.rsa.sign(claims), ""), ("PS256", self.rsa.sign(claims, alg="PS256"), ""),
                ("no kid", self.ec.sign(claims, kid=None), ""),
                ("none", self.rsa.sign(claims, alg="none").rsplit(".", 1)[0] + ".", "algorithm"),
                ("HS256 with the public key", with_hmac(self.rsa.public_pem(), "rsa"), "algorithm"),
                ("HS256 with a listed key", with_hmac(b"k" * 32, "shared"), "algorithm"),
                ("RS512", self.rsa.sign(claims, alg="RS512"), "algorithm"),
                ("not the key's algorithm", self.rsa.sign(claims, alg="PS256", kid="pinned"), "is wrong"),
                ("not the key's type", self.ec.sign(claims, kid="rsa"), "is wrong"),
                ("other claims", f"{head}.{base64url(json.dumps(claims).encode())}.{signature}", "is wrong"),
                ("zeros", self.ec.sign(claims).rsplit(".", 1)[0] + "." + base64url(bytes(64)), "is wrong"),
                ("cut", self.ec.sign(claims)[:-4], "is wrong"),
                ("its own key", self.other.sign(claims, kid="ec", jwk=self.other.jwk), "is wrong"),
                ("1,024 bits", weak.sign(claims), "unknown key"),
                ("for encryption", self.other.sign(claims), "unknown key"),
                ("crit", self.ec.sign(claims, crit=["b64"], b64=False), "critical"),
                ("the password", "sesame", "not a signed JWT")]:
            with self.subTest(name):
                self.expect(token, reason)

    def test_roles(self):
        self.use(self.by_url)
        self.assertEqual("jwt", self.log_in(self.ec.sign(self.claims(sub="boss@corp")), "root"))
        self.assertRegex(self.log_in(self.ec.sign(self.claims(sub="root@corp")), "root"), "^28000 JWT")
        self.expect(self.ec.sign(self.claims(sub="deputy@corp")), "a superuser needs a line", "deputy")
        for user, message in ("idle", "not permitted to log in"), ("nobody", "does not exist"):
            token = self.ec.sign(self.claims(sub=f"{user}@corp"))
            self.assertIn(message, self.log_in(token, user))
            self.assertFalse(ConsoleClient(self.node, self.certs, JWT).log_in(user, token))
        self.use(self.by_url + " jwt_matching_claim_key=email")
        self.expect(self.ec.sign(self.claims(sub="1", email="ann@corp", email_verified=True)))
        self.expect(self.ec.sign(self.claims(email="ann@corp", email_verified=False)), "not verified")

    def test_a_rotated_key(self):
        self.use(self.by_url)
        self.expect(self.ec.sign(self.claims()))
        browser = ConsoleClient(self.node, self.certs, JWT)
        self.assertTrue(browser.log_in("ann", self.ec.sign(self.claims())) and browser.can_use("defaultdb"))
        self.issuer.keys = [self.other.jwk]
        self.expect(self.other.sign(self.claims()))
        self.expect(self.ec.sign(self.claims()), "unknown key")
        self.assertFalse(browser.can_use("defaultdb"))
        self.assertEqual(2, self.issuer.requests)

    def test_an_issuer_that_is_down(self):
        self.issuer.status = 503
        self.use(self.by_url)
        token = self.ec.sign(self.claims())
        self.expect(token, "HTTP status 503")
        self.expect_failing_sources(1)
        self.issuer.status = 200
        self.expect_failing_sources(0)
        self.issuer.stop()
        self.expect(self.other.sign(self.claims()), "unknown key")
        self.expect(token)

    def test_an_issuer_that_hangs_or_is_not_trusted(self):
        token = self.ec.sign(self.claims())
        self.use(f"jwt_jwks_url={self.issuer.url}/keys")
        self.expect(token, "certificate")
        self.issuer.answers.clear()
        self.use(self.by_url)
        self.assertRegex(self.log_in(token), "^28000 JWT")
        c.wait_until(lambda: "Timeout" in self.node.log_text(), 10, "the timeout")

    def test_keys_in_a_file(self):
        path = self.cluster.directory / "jwks.json"
        path.write_text(json.dumps({"keys": [self.ec.jwk]}))
        self.use(f"jwt_jwks_path={path}")
        token = self.ec.sign(self.claims())
        self.expect(token)
        path.write_text('{"keys": []}')
        self.expect_failing_sources(1)
        self.expect(token, "unknown key")

    def test_a_driver_without_oauth(self):
        self.cluster.write(self.node, "hba", "host all all all jwt map=sso jwt_audiences=steno "
                           f"jwt_issuers={self.issuer.url} {self.by_url}\n")
        url = (f"postgresql://ann:{self.rsa.sign(self.claims())}@localhost:{self.node.sql_port}/defaultdb"
               f"?sslmode=verify-full&sslrootcert={self.certs}/ca.crt")
        ran = subprocess.run([c.postgres_program("psql"), "-XAt", url, "-c", "SELECT system_user"],
                             capture_output=True, text=True, timeout=60)
        self.assertEqual("jwt:ann@corp\n", ran.stdout, ran.stderr)

    @requires(programs.postgres_18(), "PostgreSQL 18")
    def test_libpq_18(self):
        self.use(self.by_url)
        client = pathlib.Path(__file__).with_name("libpq_oauth.py")
        library = programs.postgres_18().parent / "lib/libpq.so.5"
        conninfo = (f"host=127.0.0.1 port={self.node.sql_port} user=ann dbname=defaultdb sslmode=verify-full "
                    f"sslrootcert={self.certs}/ca.crt require_auth=oauth oauth_issuer={self.issuer.url} "
                    "oauth_client_id=test")

        def connect(token):
            return subprocess.check_output([sys.executable, client, library, conninfo, token], text=True,
                                           timeout=60)

        failures = self.node.metric("steno_auth_failures_total")
        self.assertEqual(f"{self.issuer.url}/.well-known/openid-configuration openid sql\n"
                         "ann oauth:ann@corp\n",
                         connect(self.rsa.sign(self.claims())))
        self.assertEqual(failures, self.node.metric("steno_auth_failures_total"))
        self.assertIn('OAuth bearer authentication failed for user "ann"',
                      connect(self.rsa.sign(self.claims(exp=1))))
        self.assertEqual(failures + 1, self.node.metric("steno_auth_failures_total"))
