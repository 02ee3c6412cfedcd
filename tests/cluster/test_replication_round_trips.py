"""A generated database goes from PostgreSQL through migrate and back, a subscription, and backup and restore.

Commands and the node are killed at random moments, while rows change. Each copy must have the dump of
its original, unless the command fails and names the difference. The seed decides the database and the
damage, but not how far a command gets before it is killed. Sixteen seeds in a row cover PostgreSQL 15
and 18, as the source and then as the subscriber, each reported version, and both kinds of source role.

STENO_ROUND_TRIP_SEED and STENO_ROUND_TRIP_SECONDS choose the first seed, and how long to go on with more.
"""

import contextlib
import difflib
import os
import pathlib
import random
import re
import signal
import subprocess
import time
import unittest
from collections.abc import Callable, Iterator

from application import Application
from database_generator import RandomDatabase
from harness import cluster as c
from harness import replication as r
from harness.prerequisites import requires

DAMAGES = 4
ROLES = """
SELECT rolname, rolcanlogin, rolcreatedb, rolinherit, rolsuper, roleid::regrole::text, admin_option
FROM pg_roles r LEFT JOIN pg_auth_members ON member = r.oid WHERE rolname !~ '^pg_' ORDER BY 1, 6"""
TABLES = """
SELECT oid::regclass::text FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'"""
SLOTS = "SELECT slot_name FROM pg_replication_slots WHERE NOT temporary"
FALL_BACKS = "SELECT pubname FROM pg_publication WHERE pubname ~ '^steno_migrate_back_'"
# Steno does not keep this privilege of PostgreSQL 17.
WITHOUT_MAINTAIN = """
DO $$DECLARE one record; BEGIN
  FOR one IN SELECT oid::regclass AS name, grantee FROM pg_class, aclexplode(relacl)
              WHERE privilege_type = 'MAINTAIN' AND relnamespace = 'public'::regnamespace LOOP
    EXECUTE format('REVOKE MAINTAIN ON %s FROM %s CASCADE', one.name,
                   CASE one.grantee WHEN 0 THEN 'PUBLIC' ELSE one.grantee::regrole::text END);
  END LOOP;
END$$"""
# In a function's body, Steno prints EXTRACT(hour FROM t) and the like as the calls that they stand for.
# PostgreSQL keeps the spelling in one field of the same call.
AS_PLAIN_CALLS = """
CREATE CAST (text AS pg_node_tree) WITHOUT FUNCTION;
UPDATE pg_proc SET prosqlbody = replace(prosqlbody, ':funcformat 3', ':funcformat 0')::pg_node_tree
 WHERE pronamespace = 'public'::regnamespace;
DROP CAST (text AS pg_node_tree)"""
# What migrate says about a schema that it cannot keep.
REFUSAL = re.compile(r"These (fail|would allow more than at the source):\n +\S")
# Steno stores a default of a composite type as ROW(..).
PAIR_DEFAULT = re.compile(r"DEFAULT ROW\((?:(\d+)|NULL::integer), (?:'(\w+)'|NULL)::text\)(?=::public\.pair)")
# Steno converts a date to compare it with a timestamp. PostgreSQL has operators for that pair.
WIDENED_DATE = re.compile(r"\(('[^']*'::date)\)::timestamp without time zone")
WIDENED_COLUMN = re.compile(r"\((\w+)\)::timestamp with(?:out)? time zone")
COMPARISON = r" (?:[<>=]|<=|>=|<>|IS DISTINCT FROM) "
COMPARED_COLUMN = re.compile(f"{WIDENED_COLUMN.pattern}{COMPARISON}|{COMPARISON}{WIDENED_COLUMN.pattern}")
# Steno stores the bounds of partitions as keys, which drop a number's trailing zeros.
BOUND = re.compile(r"^ALTER TABLE .* ATTACH PARTITION .*$", re.MULTILINE)
TRAILING_ZEROS = re.compile(r"(\.\d*[1-9])0+\b")


def comparable(dump: str) -> list[str]:
    """Returns the lines without comments, and each table's rows in order."""
    def sort_rows(copy: re.Match[str]) -> str:
        return copy[1] + "".join(sorted(copy[2].splitlines(keepends=True)))
    dump = re.sub(r"^(COPY .* FROM stdin;\n)((?:.*\n)*?)(?=\\\.$)", sort_rows, dump, flags=re.MULTILINE)
    return [line for line in dump.splitlines() if line and not re.match(r"--|\\(un)?restrict ", line)]


def assert_same(what: str, original: list[str], copy: list[str]) -> None:
    assert original == copy, f"{what}:\n" + "\n".join(difflib.unified_diff(original, copy, lineterm=""))


def files_of_latest_chain(place: pathlib.Path) -> list[pathlib.Path]:
    """Two incremental backups may have the same base, and a restore reads only one of them."""
    chain = [max(path.parent for path in place.glob("*/FINISHED"))]
    while (chain[-1] / "BASE").exists():
        chain.append(place / (chain[-1] / "BASE").read_text().strip())
    return sorted(path for backup in chain for path in backup.iterdir())


class RoundTrip(contextlib.ExitStack):
    def __init__(self, seed: int) -> None:
        super().__init__()
        self.seed, self.rng = seed, random.Random(seed)
        self.databases = 0
        self.version = (18, 15)[seed % 2]
        self.reported = 15 + (seed // 2 + 2) % 4
        self.superuser = (seed + seed // 8) % 2 == 1
        self.followed = False

    def client(self, program: str, *arguments: str, text: str = "") -> str:
        """Steno reports the version of the program to it."""
        run = subprocess.run([self.postgres.programs / program, *arguments], input=text, capture_output=True,
                             text=True, timeout=r.WAIT_S,
                             env={**os.environ, "PGOPTIONS": f"-c steno.postgres_version={self.version}"})
        assert run.returncode == 0, f"{program}: {run.stderr}"
        return run.stdout

    def load(self, url: str, script: str) -> None:
        self.client("psql", "-Xq", "-v", "ON_ERROR_STOP=1", url, text=script)

    def run(self) -> bool:
        """Returns false if migrate has refused the database."""
        self.postgres = self.enter_context(r.Postgres(self.version))
        self.cluster = self.new_cluster()
        self.node = self.cluster.nodes[0]
        self.database = RandomDatabase(self.seed, self.postgres, self.node.sql_port)
        self.application = Application(self.seed, self.postgres, generated_key=self.seed % 3 == 0)
        if not self.migrate():
            return False
        self.subscribe()
        self.back_up_and_restore()
        return True

    def new_cluster(self) -> c.Cluster:
        cluster = self.enter_context(c.Cluster(nodes=1))
        cluster.start()
        return cluster

    def restart(self, cluster: c.Cluster) -> None:
        cluster.nodes[0].kill()
        cluster.nodes[0].start()
        cluster.wait_serving(cluster.nodes[0])

    def steno(self, *arguments: str, limit_s: float = r.WAIT_S) -> subprocess.CompletedProcess[str]:
        """Kills the command, with the programs that it has started, once its time is over."""
        path = f"{self.postgres.programs}{os.pathsep}{os.environ['PATH']}"
        with subprocess.Popen([c.binary(), *arguments], text=True, start_new_session=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={**os.environ, "PATH": path}) as run:
            try:
                output = run.communicate(timeout=limit_s)[0]
            except subprocess.TimeoutExpired:
                os.killpg(run.pid, signal.SIGKILL)
                output = run.communicate()[0]
        return subprocess.CompletedProcess(arguments, run.returncode, output)

    def interrupted(self, cluster: c.Cluster, *arguments: str,
                    between: Callable[[], None] = lambda: None) -> subprocess.CompletedProcess[str]:
        """Gives the command more and more time, so that it is killed in many steps on any machine."""
        limit_s, restarts = 0.03, 1
        while (run := self.steno(*arguments, limit_s=limit_s)).returncode == -signal.SIGKILL:
            assert limit_s < r.WAIT_S, f"{arguments} does not end: {run.stdout}"
            limit_s *= self.rng.uniform(1.2, 2.5)
            if restarts and self.rng.random() < 0.2:
                restarts -= 1
                self.restart(cluster)
            between()
        return run

    def dump_through_postgres(self, url: str) -> list[str]:
        """The two systems print some definitions differently, so PostgreSQL prints both."""
        self.databases += 1
        unsealed = self.postgres.url.rpartition("/")[0] + "/postgres"
        scratch = r.new_database(unsealed, f"scratch{self.databases}")
        # The generator's PostgreSQL has its extensions in pg_catalog.
        # Without row security, REFRESH fails for a view whose owner is subject to a policy.
        dump = self.client("pg_dump", "--no-subscriptions", "--enable-row-security", url)
        self.load(scratch, re.sub(r"\bpublic\.(citext|gin_trgm_ops)\b", r"pg_catalog.\1", dump))
        for name, in r.rows(scratch, FALL_BACKS):
            r.rows(scratch, f"DROP PUBLICATION {name}")
        r.unseal(scratch)
        r.rows(scratch, AS_PLAIN_CALLS)
        if self.version >= 17:
            r.rows(scratch, WITHOUT_MAINTAIN)
        dump = PAIR_DEFAULT.sub(r"DEFAULT '(\1,\2)'", self.client("pg_dump", scratch))
        dump = BOUND.sub(lambda line: TRAILING_ZEROS.sub(r"\1", line[0]), dump)
        dump = COMPARED_COLUMN.sub(lambda comparison: WIDENED_COLUMN.sub(r"\1", comparison[0]), dump)
        return comparable(WIDENED_DATE.sub(r"\1", dump)) + list(map(str, r.rows(url, ROLES)))

    def assert_ends_equal(self, what: str) -> None:
        assert_same(what, *map(self.dump_through_postgres, (self.postgres.url, self.node.url)))

    def migrate(self) -> bool:
        source = self.postgres.url if self.superuser else self.database.add_migrating_role(self.postgres)
        command = ["migrate", f"--from={source}", f"--url={self.node.url}"]
        # Other roles may subscribe only to a server that asks for a password, which this node does not.
        as_root = ["migrate", f"--from={self.postgres.url}", f"--url={self.node.url}"]
        with self.application.running(self.postgres.url):
            run = self.interrupted(self.cluster, *command,
                                   between=lambda: self.database.write(self.postgres.port, 3))
            if run.returncode == 1 and REFUSAL.search(run.stdout):
                print(f"seed {self.seed}: {run.stdout}")
                assert not r.rows(self.node.url, TABLES), "a refused migration has left tables"
                return False
            assert run.returncode == 0, run.stdout
            r.rows(self.node.url, f"ALTER DATABASE defaultdb SET steno.postgres_version = {self.reported}")
            self.database.write(self.postgres.port, 20)
            self.followed = self.can_fall_back(as_root)
        if not self.superuser and not self.followed:
            # An ordinary role's cutover is refused while the owner of a large object can log in.
            for oid, in r.rows(self.postgres.url, "SELECT oid FROM pg_largeobject_metadata"):
                r.rows(self.postgres.url, f"ALTER LARGE OBJECT {oid} OWNER TO keeper")
        cutover = [*as_root, "--fall-back"] if self.followed else command
        run = self.interrupted(self.cluster, *cutover, "--cutover")
        # A run may be killed after its last step.
        assert run.returncode == 0 or "no migration is running" in run.stdout, run.stdout
        assert not r.rows(self.postgres.url, SLOTS)
        self.assert_ends_equal("migrate")
        if self.followed:
            self.switch_back(as_root)
        return True

    def can_fall_back(self, command: list[str]) -> bool:
        run = self.steno(*command, "--check", "--fall-back")
        assert run.returncode == 0 or "PostgreSQL cannot find rows" in run.stdout, run.stdout
        return run.returncode == 0

    def switch_back(self, command: list[str]) -> None:
        self.application.write(self.node.url, 20)
        self.database.write(self.node.sql_port, 20)
        run = self.interrupted(self.cluster, *command, "--switch-back")
        assert run.returncode == 0 or "there is no fall-back" in run.stdout, run.stdout
        assert not r.rows(self.node.url, SLOTS) + r.rows(self.postgres.url, "TABLE pg_subscription")
        assert not r.rows(self.node.url, FALL_BACKS)
        self.assert_ends_equal("switch back")
        r.unseal(self.node.url)

    def subscribe(self) -> None:
        source, target = self.node.url, r.new_database(self.node.url, "subscriber")
        # Rows from before a NOT VALID constraint may violate it.
        self.load(target, self.client("pg_dump", "--schema-only", source))
        for table, name in r.rows(target, "SELECT conrelid::regclass::text, conname FROM pg_constraint "
                                          "WHERE NOT convalidated"):
            r.rows(target, f"ALTER TABLE {table} DROP CONSTRAINT IF EXISTS {name}")
        r.rows(source, "CREATE PUBLICATION p FOR ALL TABLES")
        r.rows(target, f"CREATE SUBSCRIPTION s CONNECTION '{source}' PUBLICATION p")
        restart_at = self.rng.randrange(8)
        for step in range(8):
            self.database.write(self.node.sql_port, 4)
            if step == restart_at:
                self.restart(self.cluster)
            if step == 4:
                r.wait_until_copied(target)
        r.wait_until_equal(source, target, *(f"ONLY {table}" for table, in r.rows(source, TABLES)))
        r.rows(target, "DROP SUBSCRIPTION s")
        r.rows(self.node.url, "DROP DATABASE subscriber WITH (FORCE)")

    def dump(self, node: c.Node) -> list[str]:
        return comparable(self.client("pg_dump", node.url)) + list(map(str, r.rows(node.url, ROLES)))

    def back_up_and_restore(self) -> None:
        place = self.cluster.directory / "backups"
        backup = ["backup", f"--to={place}", "--insecure", f"--host={self.node.rpc}"]
        for flags in ([], ["--incremental"]):
            run = self.interrupted(self.cluster, *backup, *flags,
                                   between=lambda: self.database.write(self.node.sql_port, 2))
            assert run.returncode == 0, run.stdout
        self.database.write(self.node.sql_port, 5)
        assert self.steno(*backup, "--incremental").returncode == 0
        expected = self.dump(self.node)

        def restore(cluster: c.Cluster) -> list[str]:
            return ["restore", f"--from={place}", "--insecure", f"--host={cluster.nodes[0].rpc}"]

        other = self.new_cluster()
        for _ in range(DAMAGES):
            with self.damaged(place) as what:
                verified = self.steno("backup", "verify", str(place))
                restored = self.steno(*restore(other))
            # An earlier full backup may stand in for a damaged one, which verify still reports.
            outcomes = (verified.returncode, restored.returncode)
            assert outcomes in ((0, 0), (1, 1), (1, 0)), f"{what}: {verified} {restored}"
            if restored.returncode == 0:
                assert_same(what, expected, self.dump(other.nodes[0]))
                other = self.new_cluster()
        run = self.interrupted(other, *restore(other))
        assert_same(f"restore ({run.stdout})", expected, self.dump(other.nodes[0]))

    @contextlib.contextmanager
    def damaged(self, place: pathlib.Path) -> Iterator[str]:
        path = self.rng.choice(files_of_latest_chain(place))
        intact = path.read_bytes()
        at, how = self.rng.randrange(max(len(intact), 1)), self.rng.choice(["deleted", "cut", "flipped"])
        if how == "deleted":
            path.unlink()
        else:
            rest = bytes(byte ^ 1 for byte in intact[at:at + 1]) + intact[at + 1:]
            path.write_bytes(intact[:at] + rest * (how == "flipped"))
        yield f"{path.relative_to(place)} {how} at {at}"
        path.write_bytes(intact)


@requires(r.POSTGRES_18, "PostgreSQL 18")
class RoundTripTest(unittest.TestCase):
    def test_copies_equal_their_originals(self) -> None:
        # The default has PostgreSQL 18 and an ordinary role; most other tests have 15 and a superuser.
        seed = int(os.environ.get("STENO_ROUND_TRIP_SEED", "2"))
        end = time.monotonic() + float(os.environ.get("STENO_ROUND_TRIP_SECONDS", "0"))
        completed = refused = followed = 0
        while not completed or time.monotonic() < end:
            try:
                with RoundTrip(seed) as trip:
                    migrated = trip.run()
            except Exception:
                print(f"replay: env -C tests/cluster STENO_ROUND_TRIP_SEED={seed} "
                      f"/usr/bin/python3 -B -m unittest {__name__}")
                raise
            completed, refused, seed = completed + migrated, refused + (not migrated), seed + 1
            followed += trip.followed
            self.assertTrue(followed or completed < 8, "migrate refuses most fall-backs")
            self.assertLess(refused, completed + 5, "migrate refuses most databases")


if __name__ == "__main__":
    unittest.main()
