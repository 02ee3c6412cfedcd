"""A random database with roles and privileges, and random writes to it, from the SQL generator's grammar.

Each statement runs on one server only, and one that fails is skipped.
"""

import contextlib
from collections.abc import Iterable

from harness import replication as r
from harness.generator_lib import program, roles, schema, statements
from harness.generator_lib.calls import Catalog
from harness.generator_lib.client import LOST, Session
from harness.generator_lib.context import Context
from harness.generator_lib.steps import Effect, Step, Target

_PRODUCTIONS = ["as_role", "alter_table", "create_index", "foreign_key", "create_view", "create_function",
                "create_trigger", "insert"]
_LENGTH = 20
_ROLES = """CREATE ROLE alice LOGIN PASSWORD 'secret'; CREATE ROLE bob CREATEDB; CREATE ROLE staff NOINHERIT;
            GRANT staff TO alice; GRANT bob TO staff WITH ADMIN OPTION"""
# The kind of each object as GRANT names it, and its name.
_OBJECTS = """
SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, oid::regclass::text FROM pg_class
WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p', 'v', 'm', 'S')
UNION SELECT 'ROUTINE', oid::regprocedure::text FROM pg_proc WHERE pronamespace = 'public'::regnamespace
UNION VALUES ('TYPE', 'mood'), ('DOMAIN', 'bounded'), ('SCHEMA', 'public') ORDER BY 1, 2"""
# PostgreSQL 15 does not send a whole key that has a generated column.
_KEYLESS = """
SELECT oid::regclass FROM pg_class c WHERE relnamespace = 'public'::regnamespace AND relkind = 'r'
AND NOT EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p' AND NOT EXISTS (
  SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY(conkey) AND attgenerated <> ''))"""
# PostgreSQL 15 may not restore its own dump of these: it gives their names to the keys of partitions.
_KEYS_TO_PARTITIONED = """
SELECT conrelid::regclass, conname FROM pg_constraint JOIN pg_partitioned_table ON partrelid = confrelid
WHERE conparentid = 0 AND conname ~ '_fkey[0-9]+$'"""

# Their functions may run only once later rows qualify, and then lack a privilege.
_CALLING_VIEWS = """
SELECT DISTINCT ev_class::regclass FROM pg_rewrite w JOIN pg_class c ON c.oid = ev_class
JOIN pg_depend ON objid = w.oid AND refclassid = 'pg_proc'::regclass
WHERE relkind = 'm' AND relowner <> 'root'::regrole"""


class RandomDatabase:
    def __init__(self, seed: int, postgres: r.Postgres, steno_port: int) -> None:
        """Creates it in PostgreSQL's defaultdb. Steno is only asked which functions it has."""
        for database in ("template1", "defaultdb"):
            r.rows(postgres.url.replace("defaultdb", database),
                   "CREATE EXTENSION citext SCHEMA pg_catalog; CREATE EXTENSION pg_trgm SCHEMA pg_catalog")
        with (contextlib.closing(Session(postgres.port, "defaultdb")) as source,
              contextlib.closing(Session(steno_port, "defaultdb")) as steno):
            self._context = Context(seed, Catalog(steno.rows, source.rows))
            source.rows(_ROLES)
            self._run(source, program.steps(self._context, _LENGTH, _PRODUCTIONS))
            self._change_access(source)
            # A view's new owner may be unable to read its tables, and then no dump of it loads.
            for view, in source.rows("SELECT matviewname FROM pg_matviews WHERE ispopulated ORDER BY 1"):
                if source.query(f"REFRESH MATERIALIZED VIEW {view}").state:
                    source.rows(f"REFRESH MATERIALIZED VIEW {view} WITH NO DATA")
            for view, in source.rows(_CALLING_VIEWS):
                source.rows(f"REFRESH MATERIALIZED VIEW {view} WITH NO DATA")
            for table, in source.rows(_KEYLESS):
                source.rows(f"ALTER TABLE {table} REPLICA IDENTITY FULL")
            for table, key in source.rows(_KEYS_TO_PARTITIONED):
                source.rows(f"ALTER TABLE {table} RENAME CONSTRAINT {key} TO {key}_own")

    @staticmethod
    def add_migrating_role(postgres: r.Postgres) -> str:
        """Returns the URL of a role that has what a migration needs, but is no superuser."""
        r.rows(postgres.url, """CREATE ROLE keeper; CREATE ROLE porter LOGIN REPLICATION BYPASSRLS
                                IN ROLE root, alice, bob, staff, keeper""")
        return postgres.url.replace("root@", "porter@")

    def write(self, port: int, count: int) -> None:
        """Changes rows in the server's defaultdb, which has the schema."""
        c = self._context
        with contextlib.closing(Session(port, "defaultdb")) as session:
            for _ in range(count):
                self._run(session, c.pick([statements.change, statements.insert])(c))

    def _run(self, session: Session, steps: Iterable[Step]) -> None:
        for step in steps:
            if step.effect == Effect.READ or step.target != Target.BOTH:
                continue
            answer = session.query(str(step.statement))
            assert answer.state != LOST, f"{step.statement}: {answer.message}"
            if step.effect == Effect.SCHEMA:
                self._context.schema = schema.parse(*session.rows(schema.CATALOG_QUERY)[0])

    def _change_access(self, session: Session) -> None:
        c = self._context
        for kind, name in c.some(session.rows(_OBJECTS), 6, 12):
            role = c.pick([*roles.ROLES, "staff"])
            session.rows(c.pick([
                f"ALTER {kind} {name} OWNER TO {role}", f"REVOKE ALL ON {kind} {name} FROM PUBLIC",
                f"GRANT ALL ON {kind} {name} TO {role}" + " WITH GRANT OPTION" * c.chance(0.3)]))
        session.rows("ALTER DEFAULT PRIVILEGES " + c.pick([
            "GRANT SELECT ON TABLES TO staff", "FOR ROLE bob REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC"]))
