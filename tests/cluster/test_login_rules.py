"""--hba-file and --ident-file: the answers of PostgreSQL 18, in the console too, and without a quorum."""

import itertools
import os
import shutil
import subprocess
import unittest

from harness import cluster as c
from harness import logic_servers
from harness.prerequisites import requires
from harness.secure_cluster import steno
from login_clients import ConsoleClient, RuledCluster, log_in, tls_context

SETUP = ["CREATE DATABASE shop", "CREATE DATABASE app",
         "CREATE ROLE shop; CREATE ROLE staff IN ROLE shop; CREATE ROLE ann LOGIN NOINHERIT IN ROLE staff "
         "PASSWORD 'sesame'; CREATE ROLE app LOGIN PASSWORD 'sesame'; ALTER ROLE root PASSWORD 'sesame'"]
MAPS = 'people /^(ap)p$ \\1p\npeople app +staff\nother app "all"\nother /^r /^a\n'
FILES = ["""
hostnossl all all all reject
host replication all all reject
host all ann 127.0.0.3/32 reject  # a comment
host shop,"app" +staff, \\
  nobody 127.0.0.2/31 scram-sha-256
host sameuser all 127.0.0.0 255.255.255.0 scram-sha-256
host all all ::/0 scram-sha-256
""", """
host "all" all all reject
host samerole all 127.0.0.2/32 scram-sha-256
host /^(app|default) /^(r|ap) 127.0.1.77/24 scram-sha-256
hostssl all all 127.0.0.3/32 scram-sha-256 clientcert=verify-ca
hostssl all all all scram-sha-256 clientcert=verify-full
""", """
hostssl all all 127.0.0.2/32 cert map=people
hostssl shop all 127.0.0.3/32 cert map=other
hostssl app all 127.0.0.3/32 cert map=missing
hostssl all all 0.0.0.0/0 cert
"""]
SOURCES = ["127.0.0.2", "127.0.0.3", "127.0.1.1"]
USERS = ["ann", "app", "root"]
DATABASES = ["shop", "app"]
VIEWS = ("SELECT rule_number, line_number, type, database, user_name, address, netmask, auth_method, options,"
         " error FROM pg_hba_file_rules;"
         "SELECT map_number, line_number, map_name, sys_name, pg_username, error FROM pg_ident_file_mappings")


def psql(url, sql):
    return subprocess.run([c.postgres_program("psql"), "-XAt", "-v", "VERBOSITY=verbose", url, "-c", sql],
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=60).stdout.strip()


class OneNodeTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(RuledCluster(nodes=1))
        cls.node, cls.certs = cls.cluster.nodes[0], cls.cluster.certs
        cls.cluster.start()
        for sql in SETUP:
            cls.cluster.sql(sql)

    def log_in(self, source, user="ann", password="sesame", **startup):
        return log_in(self.node.sql_port, tls_context(self.certs), source, password, user=user,
                      database="shop", **startup)

    def start_postgres(self):
        """Gives it the same certificates and roles. Returns its port, data directory and root's URL."""
        settings = "ssl = on\nssl_cert_file = 'node.crt'\nssl_key_file = 'node.key'\nssl_ca_file = 'ca.crt'\n"
        server = self.enterContext(logic_servers.PostgresServer(programs=logic_servers.PG_18_BIN))
        url = f"postgresql://root@127.0.0.1:{server.port}/defaultdb"
        for sql in SETUP:
            self.assertNotIn("ERROR", psql(url, sql))
        data = psql(url, "SHOW data_directory")
        for name in "node.crt", "node.key", "ca.crt":
            os.chown(shutil.copy(self.certs / name, data), os.stat(data).st_uid, -1)
        with open(f"{data}/postgresql.conf", "a") as file:
            file.write(settings)
        self.reload(url, url.replace("defaultdb", "defaultdb?sslmode=require"))
        return server.port, data, self.node.url.replace(str(self.node.sql_port), str(server.port))

    def reload(self, url, then_url):
        before = psql(url, "SELECT pg_conf_load_time() FROM pg_reload_conf()")
        c.wait_until(lambda: psql(then_url, f"SELECT pg_conf_load_time() > '{before}'") == "t", 30,
                     "the reload")

    @requires(logic_servers.PG_18_BIN, "PostgreSQL 18")
    def test_the_answers_of_postgres(self):
        port, data, url = self.start_postgres()
        contexts = {name: tls_context(self.certs, name) for name in ("", "app", "root")}
        self.cluster.write(self.node, "ident", MAPS)
        outcomes = set()
        for rules in FILES:
            self.cluster.write(self.node, "hba", rules)
            for kind in "hba", "ident":
                shutil.copyfile(self.cluster.file(self.node, kind), f"{data}/pg_{kind}.conf")
            self.reload(url, url)
            self.assertEqual(psql(url, VIEWS), psql(self.node.url, VIEWS))
            for source, user in itertools.product(SOURCES, USERS):
                browser = ConsoleClient(self.node, self.certs, source)
                browser.log_in(user, "sesame")
                for database, name in itertools.product(DATABASES, contexts if "cert" in rules else [""]):
                    startup = {"user": user, "database": database}
                    with self.subTest(rules=rules, source=source, certificate=name, **startup):
                        theirs, ours = (log_in(one, contexts[name], source, "sesame", **startup)
                                        for one in (port, self.node.sql_port))
                        # PostgreSQL names the method where a certificate fails beside a password.
                        self.assertEqual(theirs.replace("28P01 password", "28000 certificate"), ours)
                        if not name:
                            self.assertEqual(theirs == "password", browser.can_use(database))
                        outcomes.add(" ".join(ours.split()[:2]))
        self.assertEqual({"password", "cert", "28000 no", "28000 pg_hba.conf", "28000 connection",
                          "28000 certificate"}, outcomes)

    def test_a_rule_replaces_no_other_check(self):
        self.cluster.write(self.node, "hba",
                           "host replication all all reject\nhost all all all scram-sha-256\n")
        self.assertRegex(self.log_in("127.0.0.4", password="wrong"), "^28P01")
        self.assertRegex(self.log_in("127.0.0.4", user="nobody"), "^28P01")
        self.assertFalse(ConsoleClient(self.node, self.certs, "127.0.0.4").log_in("ann", "wrong"))
        self.assertEqual("password", self.log_in("127.0.0.4", user="root", replication="database"))
        self.assertIn("encrypted connections only", psql(self.node.url.replace("verify-full", "disable"), ""))

    def test_long_names_are_cut_before_the_rules_see_them(self):
        role, database = "r" * 62 + "é", "d" * 64
        self.cluster.sql(f"CREATE ROLE {role} LOGIN PASSWORD 'sesame'")
        self.cluster.sql(f"CREATE DATABASE {database}")
        self.addCleanup(self.cluster.sql, f"DROP ROLE {role}")
        self.addCleanup(self.cluster.sql, f"DROP DATABASE {database} WITH (FORCE)")
        self.cluster.write(self.node, "hba", f"host all {role[:62]} 127.0.0.2/32 reject\n"
                           f"host {database[:63]} all 127.0.0.3/32 reject\nhost all all all scram-sha-256\n")
        for source, answer in ("127.0.0.2", "^28000"), ("127.0.0.3", "^28000"), ("127.0.0.4", "^password"):
            self.assertRegex(log_in(self.node.sql_port, tls_context(self.certs), source, "sesame", user=role,
                                    database=database), answer)
        self.assertFalse(ConsoleClient(self.node, self.certs, "127.0.0.2").log_in(role, "sesame"))
        self.assertTrue(ConsoleClient(self.node, self.certs, "127.0.0.4").log_in(role, "sesame"))

    def test_finding_the_port_is_no_refused_login(self):
        before = self.node.log_text().count("login refused")
        for port in f"127.0.0.1:{self.node.sql_port}", self.node.rpc:
            for command in ["sql", "-c", "SELECT 1"], ["node", "ls"]:
                done = steno(*command, f"--certs-dir={self.certs}", f"--host={port}")
                self.assertEqual(0, done.returncode, done.stderr)
        self.assertEqual(before, self.node.log_text().count("login refused"))

    def test_a_console_login_follows_the_rules(self):
        self.cluster.write(self.node, "hba", "host all all 127.0.0.2/32 scram-sha-256\n")
        browser = ConsoleClient(self.node, self.certs, "127.0.0.3")
        # The answer must not tell whether the password is right.
        self.assertEqual(*(browser.ask("/login", {"user": "root", "password": one})
                           for one in ("sesame", "no")))
        browser.source = "127.0.0.2"
        self.assertTrue(browser.log_in("root", "sesame"))
        self.assertEqual(200, browser.ask("/nodes")[0])
        browser.source = "127.0.0.3"
        self.assertEqual([303, 403], [browser.ask(path)[0] for path in ("/nodes", "/debug/bundle")])
        browser.source = "127.0.0.2"
        self.cluster.write(self.node, "hba", "hostssl all all 127.0.0.2/32 cert\n")
        self.assertEqual(303, browser.ask("/nodes")[0])

    def test_a_rule_that_admits_to_no_database_does_not_open_the_console(self):
        allow = "host defaultdb all all scram-sha-256\n"
        self.cluster.write(self.node, "hba", allow)
        browser = ConsoleClient(self.node, self.certs, "127.0.0.2")
        self.assertTrue(browser.log_in("root", "sesame"))
        self.cluster.write(self.node, "hba", "host sameuser all all scram-sha-256\n")
        self.assertEqual([303, 403], [browser.ask(path)[0] for path in ("/nodes", "/debug/bundle")])
        self.cluster.write(self.node, "hba", "host defaultdb root all reject\n" + allow)
        self.assertEqual(*(browser.ask("/login", {"user": "root", "password": one})
                           for one in ("sesame", "no")))
        self.assertRegex(self.node.log_text(), 'console: login refused user=root .* reason="pg_hba.conf rej')

    def test_an_invalid_file_keeps_the_rules(self):
        self.cluster.write(self.node, "hba", "host all ann 127.0.0.2/32 scram-sha-256\n")
        self.cluster.write(self.node, "hba", "host all all all scram-sha-256\nhost all all all trust\n")
        self.assertEqual(1, self.node.metric("steno_login_rules_invalid"))
        self.assertEqual("3",
                         self.node.sql("SELECT line_number FROM pg_hba_file_rules WHERE error ~ 'trust'"))
        path = self.cluster.file(self.node, "hba")
        path.unlink()
        self.assertIn("No such file", self.node.sql("SELECT error FROM pg_hba_file_rules"))
        c.wait_until(lambda: "No such file" in self.node.log_text(), 30, "the warning")
        self.assertEqual("password", self.log_in("127.0.0.2"))
        self.assertRegex(self.log_in("127.0.0.3"), "^28000 no pg_hba.conf entry")
        path.write_text(self.cluster.ROOT_RULE)
        c.wait_until(lambda: self.node.metric("steno_login_rules_invalid") == 0, 30, "the metric")

    def test_only_superusers_read_the_views(self):
        self.cluster.write(self.node, "hba", "hostssl all all all cert\n")
        self.node.sql("GRANT pg_monitor, pg_read_all_data TO app")
        self.addCleanup(self.node.sql, "REVOKE pg_monitor, pg_read_all_data FROM app")
        for view in "pg_hba_file_rules", "pg_ident_file_mappings":
            for sql in f"TABLE {view}", f"COPY (TABLE {view}) TO STDOUT", f"SELECT count(*) FROM {view}":
                self.assertIn("42501", psql(self.node.url_as("app", self.certs), sql))

    def test_a_node_does_not_start_with_a_mistake(self):
        path = self.cluster.directory / "mistake.conf"
        secure = f"--certs-dir={self.certs}"
        for text, flags, message in [
                ("\nlocal all all peer\n", [secure, f"--hba-file={path}"], f"{path}:2: connection type"),
                ("# nothing\n", [secure, f"--hba-file={path}"], "has no rules"),
                ("hostssl all all all cert map=m", [secure, f"--hba-file={path}"], "needs --ident-file"),
                ("", [secure, f"--hba-file={path}.missing"], "No such file"),
                ("", [secure, f"--ident-file={path}"], "--ident-file needs --hba-file"),
                ("host all all all reject", ["--insecure", f"--hba-file={path}"], "needs --certs-dir")]:
            path.write_text(text)
            ran = steno("start", f"--store={self.cluster.directory}/unused", "--listen=127.0.0.1:0",
                        "--sql=127.0.0.1:0", "--http=127.0.0.1:0", *flags)
            self.assertEqual(2, ran.returncode, ran.stderr)
            self.assertIn(message, ran.stderr)


class ThreeNodeTest(unittest.TestCase):
    def test_differing_files_and_a_lost_quorum(self):
        cluster = self.enterContext(RuledCluster(nodes=3))
        cluster.start()
        first, second, third = cluster.nodes
        cluster.sql(SETUP[-1])

        def problems():
            return first.sql("SELECT problem FROM steno.problems WHERE problem ~ 'login rules|hba-file'")

        self.assertEqual("", problems())
        rules = ("host all root 127.0.0.2/32 scram-sha-256\nhost all +staff all reject\n"
                 "hostssl all all all cert\n")
        cluster.write(first, "hba", rules)
        self.assertRegex(problems(), rf"different login rules: .*on node {first.number()}\b")
        cluster.write(second, "hba", "# the same\r\n" + rules)
        cluster.write(third, "hba", rules)
        cluster.write(third, "ident", "broken")
        self.assertRegex(problems(), f"^Node {third.number()} has an invalid[^\n]*$")

        def log_in_as(user, source="127.0.0.1"):
            return log_in(first.sql_port, tls_context(cluster.certs, user), source, "", user=user,
                          database="defaultdb")

        self.assertEqual("cert", log_in_as("app"))
        browser = ConsoleClient(first, cluster.certs, "127.0.0.2")
        self.assertTrue(browser.log_in("root", "sesame"))
        c.wait_until(lambda: steno("node", "status", f"--certs-dir={cluster.certs}",
                                   f"--host={first.rpc}").returncode == 0, 60, "three replicas")
        second.kill()
        third.kill()
        c.wait_until(lambda: first.health() != 200, 60, "the loss of the quorum")
        self.assertEqual("cert", log_in_as("root"))
        self.assertEqual(200, browser.ask("/nodes")[0])
        # Root needs no catalog, but the +staff before its rule does.
        self.assertNotEqual("cert", log_in_as("root", "127.0.0.3"))
        cluster.write(first, "hba", "host all all all reject\n")
        self.assertRegex(log_in_as("root", "127.0.0.3"), "^28000 pg_hba.conf rejects")
        self.assertEqual(303, browser.ask("/nodes")[0])
