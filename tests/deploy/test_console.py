"""The console by what it answers: logins, forms of others, names that would be markup, and the routes
that were there before it. tests/deploy/console.py looks at it in a browser."""

import html
import http.client
import re
import shutil
import ssl
import subprocess
import tarfile
import tempfile
import threading
import unittest
import urllib.parse

from harness import cluster as c
from harness.secure_cluster import SecureCluster, SecureNode, make_certificates

PAGES = ["/", "/charts", "/charts?window=604800", "/map", "/keys", "/statements", "/sessions", "/data",
         "/operations", "/nodes", "/nodes?node=1&window=3600", "/slots", "/subscriptions"]
EVIL = "<script>alert('x')</script>"


class Browser:
    """Keeps a cookie, and sends the headers that browsers send."""

    def __init__(self, node: c.Node, authority: str = ""):
        self.node = node
        self.context = ssl.create_default_context(cafile=authority) if authority else None
        self.cookie = ""
        self.host = f"localhost:{node.http_port}"
        self.headers: dict[str, str] = {}

    def ask(self, path: str, form: dict[str, str] | None = None, **headers: str) -> tuple[int, str]:
        port = self.node.http_port
        connection: http.client.HTTPConnection = http.client.HTTPConnection("localhost", port, timeout=30)
        if self.context is not None:
            connection = http.client.HTTPSConnection("localhost", port, timeout=30, context=self.context)
        sent = {"Host": self.host, "Cookie": self.cookie, **headers}
        body = None
        if form is not None:
            sent.setdefault("Origin", f"{'https' if self.context else 'http'}://{self.host}")
            sent["Content-Type"] = "application/x-www-form-urlencoded"
            body = urllib.parse.urlencode(form)
        connection.request("GET" if form is None else "POST", path, body, sent)
        answer = connection.getresponse()
        text = answer.read().decode()
        self.headers = {name.lower(): value for name, value in answer.getheaders()}
        if "set-cookie" in self.headers:
            self.cookie = self.headers["set-cookie"].split(";")[0]
        connection.close()
        return answer.status, text

    def follow(self, path: str, label: str) -> str:
        """Returns the page behind the link on `path` whose label starts so."""
        page = self.ask(path)[1]
        link = re.search(f'href="([^"]+)">{re.escape(label)}', page)
        assert link is not None, page
        page = self.ask(html.unescape(link.group(1)))[1]
        assert "<script" not in page and '<p class="bad">' not in page, page
        return page

    def log_in(self, user: str, password: str = "") -> int:
        return self.ask("/login", {"user": user, "password": password})[0]

    def token(self) -> str:
        found = re.search(r'name="token" value="(\w+)"', self.ask("/")[1])
        return found.group(1) if found else ""


class Console(unittest.TestCase):
    def test_pages(self) -> None:
        with c.Cluster(nodes=2) as cluster:
            cluster.start()
            cluster.sql(f'CREATE TABLE "{EVIL}" (id int PRIMARY KEY); CREATE ROLE ann LOGIN')
            cluster.sql(f"""SELECT '{EVIL.replace("'", "''")}' FROM "{EVIL}" """)
            browser = Browser(cluster.nodes[0])
            self.assertEqual((303, "/login"), (browser.ask("/")[0], browser.headers["location"]))
            self.assertEqual(403, browser.log_in("nobody"))
            for asked, given in ("/nodes?node=1", "/nodes?node=1"), ("//elsewhere.example/", "/"):
                browser.ask("/login", {"user": "root", "next": asked})
                self.assertEqual(given, browser.headers["location"])
            self.assertEqual(303, browser.log_in("root"))
            with c.Client(cluster.nodes[1]) as client:
                client.run(f'SET application_name = "{EVIL}"')
                pid = client.run("SELECT pg_backend_pid()")
                for path in PAGES:
                    with self.subTest(path=path):
                        status, text = browser.ask(path)
                        self.assertEqual(200, status)
                        self.assertNotIn("<script", text)
                        self.assertNotIn('<p class="bad">', text)
                        self.assertIn("default-src 'none'", browser.headers["content-security-policy"])
                        self.assertEqual("no-store", browser.headers["cache-control"])
                table = browser.follow("/data", "&lt;script&gt;")
                self.assertIn("CREATE UNIQUE INDEX &quot;&lt;script&gt;", table)
                self.assertIn(">healthy<", table)
                self.assertIn("has no node &lt;b&gt;", browser.ask("/nodes?node=%3Cb%3E")[1])
                self.assertIn("does not exist", browser.ask("/data?table=1")[1])
                self.assertIn("&lt;script&gt;", browser.ask("/sessions")[1])
                self.assertIn("CREATE TABLE &quot;&lt;script&gt;", browser.ask("/charts")[1])
                self.assertNotIn("CREATE ROLE", browser.ask("/statements?filter=%27%5C")[1])
                statements = browser.ask("/statements")[1]
                self.assertIn("&lt;script&gt;", statements)
                self.assertNotIn("pg_stat_activity", statements)  # the console's own
                self.assertIn("Scan", browser.follow("/statements", "SELECT $1 FROM"))
                c.wait_until(lambda: all(n.health() == 200 for n in cluster.nodes), 30, "both nodes serve")
                overview = browser.ask("/")[1]
                self.assertIn("No backup has been taken", overview)
                self.assertEqual(2, overview.count(">serving<"))
                # Only a form of this login, from this site, ends anything.
                end = {"subject": pid, "action": "terminate"}
                self.assertEqual(403, browser.ask("/sessions", end)[0])
                end["token"] = browser.token()
                self.assertEqual(403, browser.ask("/sessions", end, Origin="http://evil.example")[0])
                self.assertEqual(303, browser.ask("/sessions", end)[0])
                self.assertIn("was asked to disconnect", browser.ask(browser.headers["location"])[1])
                self.assertNotIn("was asked to disconnect", browser.ask("/sessions")[1])
            self.assertEqual(421, browser.ask("/", Host="evil.example")[0])
            self.assertEqual(413, browser.ask("/sessions", {"x": "y" * 20_000})[0])
            ann = Browser(cluster.nodes[0])
            self.assertEqual(303, ann.log_in("ann"))
            self.assertIn("to members of pg_monitor", ann.ask("/")[1])
            # Her own statements, and nothing of those of others.
            cluster.sql("SET ROLE ann; SELECT 1 + 1")
            statements = ann.ask("/statements")[1]
            self.assertIn("<td>ann</td>", statements)
            self.assertNotIn("<td>root</td>", statements)
            self.assertEqual(303, browser.ask("/logout", {"token": browser.token()})[0])
            self.assertEqual(303, browser.ask("/")[0])
            for path, body in (("/health", '{"status":"ok"}\n'), ("/livez", '{"status":"ok"}\n')):
                self.assertEqual((200, body), browser.ask(path))
            self.assertEqual(405, browser.ask("/metrics", {})[0])
            # Who may connect to one database sees that.
            cluster.sql("REVOKE CONNECT ON DATABASE defaultdb FROM public")
            self.assertEqual((303, 200), (ann.log_in("ann"), ann.ask("/data")[0]))
            self.assertNotIn("permission denied", ann.ask("/data")[1])

    def test_troubles_are_named(self) -> None:
        with c.Cluster(nodes=3) as cluster:
            cluster.start()
            first, second, third = cluster.nodes
            first.sql(f"""CREATE TABLE "{EVIL}" (id text PRIMARY KEY, n int);
                INSERT INTO "{EVIL}" SELECT 'row' || i, i FROM generate_series(1, 12000) i;
                CREATE ROLE ann LOGIN PASSWORD 'sesame'; CREATE ROLE mona LOGIN IN ROLE pg_monitor""")
            first.sql(f"""ALTER TABLE "{EVIL}" SPLIT AT VALUES ('row4711')""")
            browser = Browser(first)
            browser.log_in("root")

            def shows(path: str, text: str) -> str:
                c.wait_until(lambda: text in browser.ask(path)[1], 60, f"{text} on {path}", 0.5)
                page = browser.ask(path)[1]
                self.assertNotIn("<script", page)
                return page

            second.sql(f'SET log_min_duration_statement = 0; SELECT * FROM "{EVIL}" WHERE n = 4711')
            first.sql("SELECT pg_create_logical_replication_slot('orders_feed', 'wal2json')")
            shows("/", "discards 11999 rows")
            plan = browser.follow("/", "A query reads")
            self.assertIn("Rows Removed by Filter: 11999", plan)
            self.assertIn(f'CREATE INDEX ON public."{EVIL}" (n);', html.unescape(plan))
            stopped = threading.Event()

            def hammer() -> None:
                with c.Client(second) as client:
                    while not stopped.is_set():
                        client.run(f"""UPDATE "{EVIL}" SET n = n + 1 WHERE id = 'row7'""")

            writer = threading.Thread(target=hammer)
            with c.Client(first) as holder, c.Client(second) as waiter:
                writer.start()
                try:
                    waiter.run(f"""BEGIN; SELECT n FROM "{EVIL}" WHERE id = 'row2'""")
                    first.sql(f"""UPDATE "{EVIL}" SET n = 0 WHERE id = 'row2'""")
                    lost = waiter.run(f"""UPDATE "{EVIL}" SET n = 5 WHERE id = 'row2'; COMMIT""")
                    self.assertIn("40001", lost)
                    waiter.run("ROLLBACK")
                    shows("/keys", "/primary/row2")
                    holder.run(f"""BEGIN; UPDATE "{EVIL}" SET n = 0 WHERE id = 'row1'""")
                    waiter.process.stdin.write(f"""UPDATE "{EVIL}" SET n = 1 WHERE id = 'row1';\n""")
                    waiter.process.stdin.flush()
                    shows("/", "and blocks 1 other session")
                    blocker = shows("/sessions", "/primary/row1").split("<tr>")[2]
                    for text, is_there in ("idle in", True), (">1 session<", True), (">Cancel<", False):
                        self.assertEqual(is_there, text in blocker, blocker)
                    shows("/", "/primary/row7 in database defaultdb is hot")
                    self.assertIn("<rect", shows("/keys", "/primary/row7"))
                finally:
                    stopped.set()
                    writer.join()
                    holder.run("ROLLBACK")
            c.wait_until(lambda: first.sql("SELECT count(*) > 0 FROM steno.metrics") == "t", 30,
                         "the first sample")
            for view in ("metrics", "events", "key_load", "conflicts", "plans", "nodes", "replicas",
                         "ranges", "index_hints", "problems"):
                counts = [int(first.sql(f"SET ROLE {role}; SELECT count(*) FROM steno.{view}").split()[-1])
                          for role in ("mona", "ann")]
                # Everyone sees their own plans.
                self.assertEqual([True, view == "plans"], [count > 0 for count in counts], view)
            owners = first.sql("SET ROLE ann; SELECT DISTINCT userid::regrole FROM steno.plans")
            self.assertEqual("ann", owners)
            self.assertRegex(shows("/", "Replication slot orders_feed is stalled"), r"lost in \d+ [shm]")
            shows("/slots", ">stalled<")
            c.wait_until(lambda: 'kind="slot_stalled",severity="warning"} 1' in browser.ask("/metrics")[1],
                         90, "the metric has a problem that only SQL finds", 1)
            # The history outlives a crash.
            number = third.number()
            history = f"SELECT min(time) FROM steno.metrics WHERE node = {number} AND interval_s = 10"
            oldest = first.sql(history)
            third.kill()
            self.assertRegex(shows("/", "is unreachable"), rf'"problems">\n.*critical.*Node {number} ')
            self.assertEqual(oldest, first.sql(history))
            shows(f"/nodes?node={number}", f"\nnode {number}: ")
            shows("/map", "node down")
            shows("/nodes", "no spare node to replace it")
            for path, warning in (("/keys", "unreachable"), ("/sessions", "unreachable"),
                                  ("/statements", "unreachable"), ("/slots", "confirms nothing")):
                self.assertEqual(1, shows(path, warning).count('<p class="warn">'), path)
            shows("/statements", f"Node {number} is unreachable, so its statement history is missing")
            shows("/statements?of=transactions&order=errors", '<td class="number bad">1</td>')
            third.start()
            cluster.wait_serving(third)
            self.assertEqual(oldest, third.sql(history))
            # The bundle includes only peers that have answered the first node's own ping.
            c.wait_until(lambda: first.metric("steno_nodes_silent") == 0, 30, "the first node hears it again")
            subprocess.run([c.binary(), "debug", "bundle", "--insecure",
                            f"--http=127.0.0.1:{first.http_port}"],
                           cwd=cluster.directory, check=True, capture_output=True, timeout=60)
            with tarfile.open(cluster.directory / "steno-debug.tar.gz") as archive:
                files = {one.name: archive.extractfile(one).read().decode() for one in archive}
            self.assertEqual(3, sum(name.endswith("/log.txt") for name in files))
            self.assertIn("steno.gc_ttl", files["steno-debug/settings.tsv"])
            self.assertIn("WHERE n = 4711", second.log_text())
            self.assertNotRegex("".join(files.values()), "sesame|n = 4711|row4711|row7|(?<![Ss]ub)script")
            # Without a quorum the console still says why.
            second.kill()
            third.kill()
            overview = shows("/", "2 ranges are unavailable: no quorum")
            self.assertNotIn("is not serving SQL", overview)
            shows("/map", '<li class="stuck" title')
            shows("/statements?window=604800", "UPDATE &quot;&lt;script&gt;")
            c.wait_until(lambda: first.metric("steno_ranges_unavailable") == 2, 30, "the metric agrees")
            c.wait_until(lambda: 'without_quorum",severity="critical"} 1' in browser.ask("/metrics")[1], 60,
                         "the metric of problems needs no quorum", 1)

    def test_figures_are_whole_or_unknown(self) -> None:
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            cluster.sql("""CREATE TABLE parted (id int PRIMARY KEY) PARTITION BY LIST (id);
                CREATE TABLE rest PARTITION OF parted DEFAULT; CREATE ROLE ann;
                CREATE TABLE fresh (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (2 * id) STORED)""")
            browser = Browser(cluster.nodes[0])
            browser.log_in("root")
            for role in "ann", "root":
                cluster.sql(f"SET ROLE {role}; SELECT 1 AS shared")
            page = browser.follow("/statements?filter=shared", "SELECT $1 AS shared")
            self.assertRegex(page, r"(?s)Calls</h2><p><b>1</b>.*Run by (ann|root) in defaultdb")
            cluster.sql("".join(f"CREATE TABLE p{n} PARTITION OF parted FOR VALUES IN ({n});"
                                for n in range(200)))
            cluster.sql("INSERT INTO parted SELECT generate_series(1000, 1449); ANALYZE rest")
            self.assertNotIn(">p7<", browser.ask("/data")[1])
            parted = browser.follow("/data", "parted")
            for text in "<b>450</b>", "<h2>Ranges</h2>", "ends after 200 rows":
                self.assertIn(text, parted)
            more = html.unescape(re.search('href="([^"]+)">Next tables', parted)[1])
            self.assertEqual(1, len(re.findall(r">(?:p\d+|rest)</a>", browser.ask(more)[1])))
            fresh = browser.follow("/data", "fresh")
            self.assertIn("<h2>Rows</h2><p><b>–</b>", fresh)
            self.assertIn("generated as ", fresh)
            with c.Client(cluster.nodes[0]) as holder, c.Client(cluster.nodes[0]) as waiter:
                holder.run("SELECT pg_advisory_lock(7)")
                waiter.process.stdin.write("SELECT pg_advisory_lock(7);\n")
                waiter.process.stdin.flush()
                c.wait_until(lambda: "Waiting statement" in browser.ask("/keys")[1], 30, "the wait is listed")
                holder.run("SELECT pg_advisory_unlock(7)")

    def test_a_failing_subscription_is_named(self) -> None:
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            port = cluster.nodes[0].sql_port
            cluster.sql(f"""CREATE SUBSCRIPTION shop
                CONNECTION 'host=127.0.0.1 port={port} user=root dbname=gone'
                PUBLICATION shop WITH (connect = false)""")
            cluster.sql("ALTER SUBSCRIPTION shop ENABLE")
            browser = Browser(cluster.nodes[0])
            browser.log_in("root")
            c.wait_until(lambda: "Subscription shop in database defaultdb is failing" in browser.ask("/")[1],
                         60, "the overview names it", 0.5)

    def test_index_hints(self) -> None:
        hints = {"a = 7": "(a)", "7 > b AND a IN (1, 2) AND b > 0": "(a, b)",
                 "\"Odd name\" = 'x'": '("Odd name")',
                 "lower(\"Odd name\") = 'x'": '(lower("Odd name"))', "a IS NULL": "(a)",
                 "b = ANY ('{1,2}')": "(b)", "a + b = 3": "", "a = b + 1": "", "a = 1 OR b = 2": "",
                 "doc IS NULL": "", "doc IS NULL AND a = 7": "(a)"}
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            cluster.sql("""CREATE SCHEMA "S"; CREATE TABLE "S".t (id int PRIMARY KEY, a int, b int8,
                "Odd name" varchar(9), doc json);
                INSERT INTO "S".t SELECT i, i, i, i, '1' FROM generate_series(1, 12000) i;
                ANALYZE "S".t; CREATE TABLE small AS SELECT generate_series(1, 100) n""")
            for number, (condition, columns) in enumerate(hints.items()):
                with self.subTest(condition=condition):
                    query = f'SELECT id AS q{number}x FROM "S".t WHERE {condition}'
                    cluster.sql(query)
                    hint = cluster.sql(f"""SELECT statement FROM steno.index_hints JOIN steno.plans
                        USING (queryid) WHERE query LIKE 'SELECT id AS q{number}x%'""")
                    self.assertEqual(columns and f'CREATE INDEX ON "S".t {columns};', hint)
                    if hint:
                        self.assertIn("Index Cond", cluster.sql(f"BEGIN; {hint} EXPLAIN {query}; ROLLBACK"))
            cluster.sql("SELECT * FROM small WHERE n = 0")
            cluster.sql('CREATE INDEX ON "S".t (a, b); CREATE INDEX ON "S".t (b) WHERE a > 0')
            open_hints = """SELECT string_agg(columns, '; ' ORDER BY columns COLLATE "C")
                FROM steno.index_hints WHERE statement LIKE 'CREATE%'"""
            self.assertEqual('"Odd name"; b; lower("Odd name")', cluster.sql(open_hints))
            cluster.sql('CREATE INDEX ON "S".t (lower("Odd name"))')
            self.assertEqual('"Odd name"; b', cluster.sql(open_hints))

    def test_root_logs_in_without_a_quorum(self) -> None:
        with SecureCluster(nodes=3) as cluster:
            cluster.start()
            survivor, *others = cluster.nodes
            browser = Browser(survivor, f"{cluster.certs}/ca.crt")

            def survive(*changes: str) -> None:
                c.wait_until(cluster.whole, 60, "all ranges are replicated")
                for change in changes:
                    others[0].sql(change)
                now = others[0].sql("SELECT now()")
                applied = f"""SELECT min(replication_lag) FROM steno.metrics
                    WHERE node = {survivor.number()} AND time > '{now}'"""
                c.wait_until(lambda: others[0].sql(applied) == "0", 60, "it has applied that", 1)
                for node in cluster.nodes:
                    node.kill()
                # After a crash, nothing that the node has remembered helps.
                survivor.start()
                c.wait_until(lambda: survivor.health("/livez") == 200, 30, "the survivor runs")

            def is_wrong(password: str) -> bool:
                status, page = browser.ask("/login", {"user": "root", "password": password})
                self.assertEqual(403, status)
                return "Wrong" in page

            survive("ALTER ROLE root PASSWORD 'one'", "GRANT pg_monitor TO root",
                    "ALTER ROLE root PASSWORD 'two'", "CREATE ROLE later", "CREATE ROLE last")
            c.wait_until(lambda: browser.log_in("root", "two") == 303, 60, "root logs in", 1)
            self.assertIn("unavailable: no quorum", browser.ask("/")[1])
            self.assertNotIn("No backup has been taken", browser.ask("/")[1])
            self.assertTrue(is_wrong("one"))
            for node in others:
                node.start()
            # The crash makes the node forget that its last entry was committed.
            survive("ALTER ROLE root PASSWORD 'three'")
            c.wait_until(lambda: is_wrong("two"), 60, "the revoked password is refused", 1)

    def test_passwords_and_certificates(self) -> None:
        with c.Cluster(nodes=1) as cluster:
            node = cluster.nodes[0]
            node.__class__ = SecureNode
            node.certs = make_certificates(cluster.directory / "certs")
            node.start()
            (cluster.directory / "password").write_text("open sesame\n")
            subprocess.run([c.binary(), "init", f"--certs-dir={node.certs}", f"--host={node.rpc}",
                            f"--password-file={cluster.directory}/password"], check=True, timeout=60)
            cluster.wait_serving(node)
            plain = Browser(node)
            self.assertEqual((307, f"https://localhost:{node.http_port}/"),
                             (plain.ask("/data")[0], plain.headers["location"]))
            self.assertEqual(403, plain.log_in("root", "open sesame"))
            for path in ("/health", "/metrics", "/livez"):
                self.assertEqual(200, plain.ask(path)[0])
            browser = Browser(node, f"{node.certs}/ca.crt")
            self.assertEqual(200, browser.ask("/health")[0])
            self.assertEqual(403, browser.log_in("root", "wrong"))
            self.assertEqual(303, browser.log_in("root", "open sesame"))
            cookie = browser.headers["set-cookie"]
            for word in (f"__Host-steno{node.http_port}=", "Secure", "HttpOnly", "SameSite=Strict"):
                self.assertIn(word, cookie)
            self.assertEqual(200, browser.ask("/operations")[0])
            self.assertNotIn("--insecure:", browser.ask("/")[1])
            self.assertEqual((200, 403), (browser.ask("/debug/bundle")[0],
                                          Browser(node, f"{node.certs}/ca.crt").ask("/debug/bundle")[0]))
            bundle = [c.binary(), "debug", "bundle", f"--certs-dir={node.certs}",
                      f"--http=127.0.0.1:{node.http_port}"]
            subprocess.run(bundle, cwd=cluster.directory, check=True, capture_output=True, timeout=60)
            with tempfile.TemporaryDirectory() as other:
                shutil.copy(node.certs / "ca.crt", other)
                for suffix in ("crt", "key"):
                    shutil.copy(node.certs / f"client.app.{suffix}", f"{other}/client.root.{suffix}")
                bundle[3] = f"--certs-dir={other}"
                self.assertIn("only root", subprocess.run(bundle, cwd=other, capture_output=True, text=True,
                                                          timeout=60).stderr)
            self.assertIn("login refused user=root", node.log_text())
            key = "A" * 43 + "="
            for iterations, complaint in ((2**31 - 1, "cannot check"), (5000, "Wrong"), (5000, "Wrong")):
                node.sql("DROP ROLE IF EXISTS costly; CREATE ROLE costly LOGIN "
                         f"PASSWORD 'SCRAM-SHA-256${iterations}:{key}${key}:{key}'")
                self.assertIn(complaint, browser.ask("/login", {"user": "costly", "password": "x"})[1])
            # Logins end with the password, and with the role.
            node.sql("CREATE ROLE ann LOGIN PASSWORD 'one'")
            ann = Browser(node, f"{node.certs}/ca.crt")
            for change in ("ALTER ROLE ann PASSWORD 'one'", "ALTER ROLE ann VALID UNTIL '2020-01-01'",
                           "DROP ROLE ann; CREATE ROLE ann LOGIN PASSWORD 'one'"):
                with self.subTest(change=change):
                    node.sql("ALTER ROLE ann VALID UNTIL 'infinity'")
                    self.assertEqual((303, 200), (ann.log_in("ann", "one"), ann.ask("/data")[0]))
                    node.sql(change)
                    self.assertEqual((303, "/login?next=%2Fdata"),
                                     (ann.ask("/data")[0], ann.headers["location"]))
            self.assertEqual(200, browser.ask("/")[0])
            node.sql("CREATE DATABASE shop OWNER ann")
            node.sql("REVOKE CONNECT ON DATABASE defaultdb, postgres FROM PUBLIC")
            self.assertEqual((303, 200), (ann.log_in("ann", "one"), ann.ask("/data")[0]))
            # A login also ends while it is not used: without a quorum it could not be checked.
            node.sql("ALTER ROLE ann PASSWORD 'two'")
            c.wait_until(lambda: "console: logins ended user=ann" in node.log_text(), 30, "its end")


if __name__ == "__main__":
    unittest.main()
