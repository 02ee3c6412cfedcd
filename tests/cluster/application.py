"""An application that keeps writing to PostgreSQL while it is migrated. None of its statements may fail."""

import contextlib
import random
import threading
from collections.abc import Iterator

import psycopg2  # type: ignore[import]

from harness import replication as r

_TABLES = 4
_FOLDED = "folded text GENERATED ALWAYS AS (lower(name)) STORED"
# Further columns and constraints of a table, and its replica identity.
_SHAPES = [
    (", PRIMARY KEY (id)", "DEFAULT"), (", PRIMARY KEY (id)", "FULL"), ("", "FULL"),
    (", PRIMARY KEY (id) DEFERRABLE", "FULL"), (", UNIQUE (name, id)", "USING INDEX {}_name_id_key"),
    (f", {_FOLDED}, PRIMARY KEY (id)", "DEFAULT"), (f", {_FOLDED}", "FULL")]
_GENERATED_KEY = f", {_FOLDED}, PRIMARY KEY (folded)"
_PUBLISHED = "SELECT DISTINCT prrelid::regclass::text FROM pg_publication_rel"


class Application:
    def __init__(self, seed: int, postgres: r.Postgres, generated_key: bool) -> None:
        """Creates its tables in the schema app. PostgreSQL cannot subscribe to a generated key."""
        self._rng = random.Random(seed)
        shapes = self._rng.sample(_SHAPES, _TABLES)
        if generated_key:
            shapes[0] = (_GENERATED_KEY, "DEFAULT" if postgres.version >= 18 else "FULL")
        r.rows(postgres.url, "CREATE SCHEMA app; CREATE TABLE app.files (content oid PRIMARY KEY)")
        for i, (more, identity) in enumerate(shapes):
            r.rows(postgres.url, f"""CREATE TABLE app.t{i} (id serial, name text NOT NULL, n int{more});
                                     ALTER TABLE app.t{i} REPLICA IDENTITY {identity.format(f't{i}')}""")
        self._names = 0

    def _statement(self) -> str:
        self._names += 1
        table, name = f"app.t{self._rng.randrange(_TABLES)}", f"'Name {self._names}'"
        oldest = f"WHERE id = (SELECT min(id) FROM {table})"
        return self._rng.choice([
            f"INSERT INTO {table} (name) VALUES ({name}), ({name} || 'b')",
            f"UPDATE {table} SET n = {self._names} WHERE id % 3 = {self._rng.randrange(3)}",
            f"UPDATE {table} SET id = DEFAULT, name = {name} {oldest}",
            f"DELETE FROM {table} {oldest}",
            self._rng.choice([
                f"INSERT INTO app.files VALUES (lo_from_bytea(0, {name}))",
                f"SELECT lo_put(max(content), 3, {name}) FROM app.files",
                "WITH gone AS (DELETE FROM app.files WHERE content = (SELECT min(content) FROM app.files) "
                "RETURNING content) SELECT lo_unlink(content) FROM gone"])])

    def write(self, url: str, count: int) -> None:
        for _ in range(count):
            r.rows(url, self._statement())

    @contextlib.contextmanager
    def running(self, url: str) -> Iterator[None]:
        stop = threading.Event()
        errors: list[psycopg2.Error] = []

        def work() -> None:
            try:
                with contextlib.closing(psycopg2.connect(url)) as connection:
                    connection.autocommit = True
                    cursor = connection.cursor()
                    while not stop.wait(0.05):
                        cursor.execute(self._statement())
                        # PostgreSQL checks a table's replica identity when it starts a plan.
                        cursor.execute(_PUBLISHED)
                        for table, in cursor.fetchall():
                            cursor.execute(f"EXPLAIN DELETE FROM ONLY {table}")
            except psycopg2.Error as error:
                errors.append(error)

        thread = threading.Thread(target=work)
        thread.start()
        try:
            yield
        finally:
            stop.set()
            thread.join()
        assert not errors, f"the application has failed: {errors[0]}"
