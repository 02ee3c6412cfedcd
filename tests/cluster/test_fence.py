"""Locks of the cluster under a holder that is stopped, and scripts that run while they hold one."""

import os
import pathlib
import re
import signal
import subprocess
import time
import unittest

from harness import cluster as c


class FenceTest(unittest.TestCase):
    def run_locked(self, node, name: str, script: str, *flags: str) -> subprocess.Popen:
        """`steno lock` with a shell script, whose psql knows nothing of the lock."""
        psql = f"{c.postgres_program('psql')} -X -q -A -t -v VERBOSITY=verbose -d {node.url}"
        return subprocess.Popen(
            [c.binary(), "lock", name, "--url", node.url, *flags, "--", "sh", "-c", script],
            env={**os.environ, "SQL": psql}, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT, text=True, start_new_session=True)

    def test_a_late_write_is_refused(self):
        with c.Cluster(nodes=3) as cluster:
            cluster.start()
            first, second, third = cluster.nodes
            first.sql("CREATE TABLE runs (who text, token bigint)")
            insert = "$SQL -c \"INSERT INTO runs VALUES ('{}', $STENO_TOKEN)\""
            holder = self.run_locked(
                first, "job", f"{insert.format('first')}; sleep 1; {insert.format('late')}",
                "--ttl=2s")
            c.wait_until(lambda: first.sql("SELECT count(*) FROM runs") == "1", 20, "a first row")
            # It holds the lock, and does not know that time goes by.
            children = subprocess.run(["pgrep", "-x", "-s", str(holder.pid), "sh"], capture_output=True,
                                      text=True, check=True).stdout.split()
            os.kill(holder.pid, signal.SIGSTOP)
            for child in children:
                os.kill(int(child), signal.SIGSTOP)
            other = self.run_locked(second, "job", insert.format("second"), "--wait=30s")
            self.assertEqual(0, other.wait(60), other.stdout.read())
            other.stdout.close()
            # Its command goes on before its keeper does.
            for child in children:
                os.kill(int(child), signal.SIGCONT)
            time.sleep(3)
            os.kill(holder.pid, signal.SIGCONT)
            self.assertEqual(75, holder.wait(30))
            said = holder.stdout.read()
            holder.stdout.close()
            self.assertIn("ST001", said)
            rows = third.sql("SELECT string_agg(who, ',' ORDER BY token) FROM runs")
            self.assertEqual("first,second", rows)

    def test_the_command_is_killed_before_the_lock_passes_on(self):
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            node = cluster.nodes[0]
            holder = self.run_locked(node, "job", "trap '' TERM; echo $$; exec sleep 100", "--ttl=4s")
            self.addCleanup(holder.stdout.close)
            command = int(holder.stdout.readline())
            node.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity "
                     "WHERE query LIKE '%steno.%lock%' AND pid <> pg_backend_pid()")
            node.sql("SELECT steno.lock('job')")
            with self.assertRaises(ProcessLookupError):
                os.kill(command, 0)
            self.assertEqual(75, holder.wait(30))

    def test_descendants_end_with_the_lock(self):
        cluster = self.enterContext(c.Cluster(nodes=1))
        cluster.start()
        other_end, terminal = os.openpty()
        self.addCleanup(os.close, other_end)
        self.addCleanup(os.close, terminal)
        job = "sh -c 'trap \"\" TERM; echo begun; sleep 10; echo late'"
        cases = {"terminal": (f"{job}; true", terminal),
                 "group": (f"timeout 60 {job}; true", subprocess.DEVNULL),
                 "orphan": (f"setsid -f {job}; sleep 10", subprocess.DEVNULL)}
        for name, (script, stdin) in cases.items():
            for end in ("broken", "killed"):
                with self.subTest(name, end=end):
                    holder = subprocess.Popen(
                        [c.binary(), "lock", name, "--ttl=2s", "--url", cluster.nodes[0].url,
                         "--", "sh", "-c", script],
                        stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
                    self.assertEqual("begun\n", holder.stdout.readline())
                    if end == "killed":
                        holder.kill()
                    else:
                        cluster.sql("SELECT steno.break_lock(name, token) FROM steno.locks")
                    self.assertEqual("", holder.communicate(timeout=60)[0])

    def test_calls_can_be_interrupted_without_a_quorum(self):
        cluster = self.enterContext(c.Cluster(nodes=3))
        cluster.start()
        leader = cluster.leader()
        node = next(node for node in cluster.nodes if node is not leader)
        others = [other for other in cluster.nodes if other is not node]
        client = self.enterContext(c.Client(node))
        client.run("PREPARE take AS SELECT steno.lock('job', '1 h')")
        client.run("EXECUTE take; SELECT steno.unlock('job')")
        client.run("SET statement_timeout = '500ms'")
        for other in others:
            other.pause()
        said = client.run("EXECUTE take")
        for other in others:
            other.resume()
        self.assertIn("statement timeout", said)
        cluster.wait_serving(node)
        self.assertEqual("t", node.sql("SELECT steno.lock('job', wait => '30 s') > 0"))

    def test_scripts(self):
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            node = cluster.nodes[0]
            with self.subTest("the command's status"):
                script = self.run_locked(node, "a", "echo $STENO_FENCE; exit 3")
                self.assertEqual(3, script.wait(30))
                self.assertRegex(script.stdout.read(), r"^a:\d+\n$")
                script.stdout.close()
            with self.subTest("a lock within a lock"):
                inner = f"{c.binary()} lock b --url '{node.url}' -- sh -c 'echo $STENO_FENCE'"
                script = self.run_locked(node, "a", inner)
                self.assertEqual(0, script.wait(30))
                self.assertRegex(script.stdout.read(), r"^a:\d+,b:\d+\n$")
                script.stdout.close()
            with self.subTest("somebody else holds it"), c.Client(node) as client:
                client.run("SELECT steno.lock('a')")
                script = self.run_locked(node, "a", "true", "--wait=0s")
                self.assertEqual(75, script.wait(30))
                script.stdout.close()
            with self.subTest("what the command has started ends with steno lock"):
                script = self.run_locked(node, "killed", "(sleep 1; echo begun; sleep 20; echo late); true")
                self.assertEqual("begun\n", script.stdout.readline())
                script.kill()
                self.assertEqual("", script.communicate(timeout=60)[0])
            with self.subTest("white space in the name"):
                script = self.run_locked(node, "a\tb", "$SQL -c 'SHOW steno.fence'")
                self.assertRegex(script.communicate(timeout=30)[0], r"^a\tb:\d+\n$")
            for command in (["lock", "ignored"], ["watch", "a/", "--after=0"]):
                with self.subTest("arguments in brackets", command=command):
                    done = subprocess.run(
                        [c.binary(), *command, "--url", node.url, "--", "sh", "-c",
                         'printf "<%s>" "$@"; exit 3', "sh", "[a,b]", "[]", "--", ""],
                        capture_output=True, text=True, timeout=20)
                    self.assertEqual("<[a,b]><[]><--><>", done.stdout)
                with self.subTest("ignored signals", command=command):
                    done = subprocess.run(
                        ["env", "--ignore-signal=CHLD,HUP", c.binary(), *command, "--url", node.url,
                         "--", "sh", "-c", "kill -HUP $$; exit 3"], timeout=20)
                    self.assertEqual(3, done.returncode)
            with self.subTest("watch"):
                state = cluster.directory / "place"
                start = node.sql("SELECT steno.revision()")
                node.sql("INSERT INTO steno.kv (key, value) VALUES ('/w/a', 'x'), ('/w/b', E'y\\n')")
                watch = [c.binary(), "watch", "/w/", "--url", node.url, f"--after={start}",
                         f"--state={state}", "--", "sh", "-c", "cat; exit 9"]
                seen = subprocess.run(watch, capture_output=True, text=True, timeout=30)
                self.assertEqual("put\t/w/a\tx\nput\t/w/b\ty\\n\n", seen.stdout)
                self.assertEqual(9, seen.returncode)
                with open("/dev/full", "w") as full:
                    failed = subprocess.run(watch[:watch.index("--")], stdout=full, timeout=30)
                self.assertEqual(1, failed.returncode)
                self.assertFalse(state.exists())
                state.write_text("junk\n")
                failed = subprocess.run(watch, capture_output=True, text=True, timeout=30)
                self.assertNotEqual(0, failed.returncode)
                self.assertIn("holds no place", failed.stderr)
                self.assertEqual("", failed.stdout)


class ManualTest(unittest.TestCase):
    """Runs the SQL examples and the calls in the tables of docs/coordination.md."""

    TEXT = (pathlib.Path(__file__).resolve().parents[2] / "docs/coordination.md").read_text()
    ARGUMENTS = {"name": "'a'", "election": "'e'", "value": "'v'", "token": "1", "group": "'g'", "n": "4",
                 "log": "'l'", "payload": "'p'", "channel": "'c'", "after": "0", "wait": "'0'", "max": "10"}

    def examples(self):
        calls = [re.sub(r"(?<=[( ])[a-z]+(?=[,)])", lambda word: self.ARGUMENTS[word[0]], call)
                 for call in re.findall(r"^\| `(steno\.\w+\(.*?\))`", self.TEXT, re.M)]
        blocks = re.findall(r"```sql\n(.*?)```", self.TEXT, re.S)
        self.assertTrue(calls and blocks)
        return [*blocks, "".join(f"SELECT * FROM {call};\n" for call in calls)]

    def run_examples(self, node):
        for example in self.examples():
            for begin, end in (("", ""), ("BEGIN;\n", "COMMIT")):
                with self.subTest(example=example, begin=begin), c.Client(node) as client:
                    node.sql("DELETE FROM steno.kv WHERE key = '/config/mode'")
                    revision = node.sql("SELECT steno.revision()")
                    if "steno.watch" in example:
                        node.sql("INSERT INTO steno.kv (key, value) VALUES ('/config/mode', 'red')")
                    said = client.run(begin + example + end)
                    self.assertNotIn("ERROR", said)
                    if "steno.watch" in example:
                        self.assertIn(f"{int(revision) + 1}|put|", said)
                    if "steno.fence" not in example:
                        client.run("DISCARD ALL")
                    self.assertEqual("0", node.sql("SELECT count(*) FROM steno.locks"))

    def test_examples_also_in_a_transaction_and_after_a_restore(self):
        old, new = (self.enterContext(c.Cluster(nodes=1)) for _ in range(2))
        old.start()
        self.run_examples(old.nodes[0])
        old.sql("INSERT INTO steno.kv (key, value) VALUES ('/kept', 'old')")
        new.start()
        for cluster, command in ((old, ["backup", f"--to={old.directory}/backup"]),
                                 (new, ["restore", f"--from={old.directory}/backup"])):
            subprocess.run([c.binary(), *command, "--insecure", f"--host={cluster.nodes[0].rpc}"],
                           check=True, capture_output=True, timeout=120)
        revision = new.sql("SELECT steno.revision()")
        self.run_examples(new.nodes[0])
        self.assertEqual("4", new.sql("SELECT count(*) FROM reports"))
        new.sql("DELETE FROM steno.kv WHERE key = '/kept'")
        previous = f"SELECT encode(previous, 'escape') FROM steno.watch('/kept', {revision})"
        self.assertEqual("old", new.sql(previous))


class ExporterTest(unittest.TestCase):
    def test_it_writes_under_a_lock_that_is_newer_than_its_snapshot(self) -> None:
        with c.Cluster(nodes=1) as cluster:
            cluster.start()
            cluster.sql("CREATE TABLE t (v int)")
            with c.Client(cluster.nodes[0]) as exporter:
                exporter.run("BEGIN; SELECT pg_export_snapshot(); SAVEPOINT prevents_replay")
                exporter.run("SELECT steno.lock('job')")
                self.assertEqual("", exporter.run("INSERT INTO t VALUES (1); COMMIT"))


if __name__ == "__main__":
    unittest.main()
