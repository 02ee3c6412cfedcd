"""Random transactions, DDL and publications, whose streams are the same in Steno and in PostgreSQL.

An UPDATE or DELETE changes one row of each table, because the two systems scan in different orders.
Every table has a replica identity that PostgreSQL accepts under any of the publications.
"""

import random

SCHEMA = """
CREATE SCHEMA other;
CREATE SEQUENCE gap;
CREATE TYPE mood AS ENUM ('sad', 'so so');
CREATE TABLE parent (id int PRIMARY KEY, v text, n numeric(8, 2) DEFAULT 1.5, m mood DEFAULT 'so so',
                     twice int GENERATED ALWAYS AS (id * 2) STORED);
CREATE TABLE child (id int PRIMARY KEY REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE, v text);
CREATE TABLE listed (id int PRIMARY KEY, v text, secret bool DEFAULT true, bits bit(3) DEFAULT B'101');
CREATE TABLE keyless (id int, v text, a int[] DEFAULT '{1,NULL}', c char(3) DEFAULT 'a');
ALTER TABLE keyless REPLICA IDENTITY FULL;
CREATE TABLE other."Odd name" (serial serial PRIMARY KEY, id int NOT NULL UNIQUE, v varchar(9000));
ALTER TABLE other."Odd name" REPLICA IDENTITY USING INDEX "Odd name_id_key";
CREATE TABLE parts (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (5);
CREATE TABLE high (v text, id int NOT NULL);
ALTER TABLE parts ATTACH PARTITION high DEFAULT;
CREATE TABLE outbox (id int PRIMARY KEY, v text);
CREATE FUNCTION post() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO outbox VALUES (-1, TG_OP);
  DELETE FROM outbox WHERE id = -1;
  RETURN NULL;
END $$;
CREATE TRIGGER post AFTER INSERT OR UPDATE OR DELETE ON listed FOR EACH ROW EXECUTE FUNCTION post()
"""
LISTED_COLUMNS = " (id, v)"
TABLES = ["parent", "child", "listed", "keyless", 'other."Odd name"', "parts", "outbox"]
ACTIONS = ["insert", "update", "delete", "truncate"]


class Generator:
    def __init__(self, seed: int) -> None:
        self.rng = random.Random(seed)

    def actions(self) -> str:
        chosen = ", ".join(action for action in ACTIONS if self.rng.random() < 0.8)
        # With only TRUNCATE, PostgreSQL ignores a column list, and describes all columns. No row is sent.
        return "delete, truncate" if chosen == "truncate" else chosen

    def entry(self, table: str) -> str:
        columns = LISTED_COLUMNS if table == "listed" else ""
        return table + columns + self.rng.choice(["", "", " WHERE (id > 3)", " WHERE (id % 2 = 0)"])

    def publication(self, name: str) -> str:
        """Only `p` has column lists, since those of two publications must be equal."""
        via_root = self.rng.random() < 0.5
        tables = [t for t in TABLES if self.rng.random() < 0.7 and (name == "p" or t != "listed")]
        entries = [t if t == "parts" and not via_root else self.entry(t) for t in tables or ["outbox"]]
        choices = ["TABLE " + ", ".join(entries)] * 3 + ["TABLE parent, TABLES IN SCHEMA other"]
        target = "ALL TABLES" if name == "everything" else self.rng.choice(choices)
        return (f"CREATE PUBLICATION {name} FOR {target} "
                f"WITH (publish = '{self.actions()}', publish_via_partition_root = {via_root})")

    def value(self) -> str:
        return self.rng.choice(["NULL", "''", "'it''s'", "E'é\\n\"'", f"'{self.rng.random()}'",
                                "repeat('x', 1500)"])

    def change(self) -> str:
        rng = self.rng
        table = rng.choice(TABLES + ["made"])
        key, other, third = rng.sample(range(10), 3)
        # Steno fires the AFTER triggers of an upsert for its inserts first.
        count = 1 if table == "listed" else rng.randint(1, 3)
        rows = ", ".join(f"({one}, {self.value()})" for one in [key, other, third][:count])
        if table == "keyless":
            inserts = [f"INSERT INTO keyless (id, v) SELECT {key}, {self.value()} "
                       f"WHERE NOT EXISTS (SELECT FROM keyless WHERE id = {key})"] * 2
        else:
            inserts = [f"INSERT INTO {table} (id, v) VALUES {rows} ON CONFLICT {action}"
                       for action in ("DO NOTHING", "(id) DO UPDATE SET v = excluded.v")]
        return rng.choice(inserts * 2 + [
            f"UPDATE {table} SET v = {self.value()} WHERE id = {key}",
            f"UPDATE {table} SET id = {other} WHERE id = {key} "
            f"AND NOT EXISTS (SELECT FROM {table} WHERE id = {other})",
            f"DELETE FROM {table} WHERE id = {key}",
            f"MERGE INTO {table} t USING (SELECT {key} AS k) s ON t.id = s.k WHEN MATCHED THEN DELETE "
            "WHEN NOT MATCHED THEN INSERT (id, v) VALUES (s.k, 'merged')"])

    def definition(self) -> str:
        rng = self.rng
        table = rng.choice(["parent", "child", "keyless", "outbox", "parts", "made"])
        return rng.choice([
            f"ALTER TABLE {table} ADD more int DEFAULT "
            + rng.choice(["1", "2", "3 + floor(random())"]),  # the last rewrites the table
            f"ALTER TABLE {table} DROP more",
            f"ALTER TABLE {table} ALTER more TYPE {rng.choice(['bigint', 'text', 'float8'])}",
            f"ALTER TABLE child REPLICA IDENTITY {rng.choice(['FULL', 'DEFAULT'])}",
            f"TRUNCATE {rng.choice(TABLES + ['low', 'listed, keyless'])} "
            + rng.choice(["", "CASCADE", "RESTART IDENTITY"]),
            "CREATE TABLE made (id int PRIMARY KEY, v text)",
            "CREATE TABLE made AS SELECT g AS id, 'g' AS v FROM generate_series(1, 3) g;"
            "ALTER TABLE made ADD PRIMARY KEY (id)",
            "ALTER TABLE made RENAME TO renamed; DELETE FROM renamed WHERE id = 1; DROP TABLE renamed",
            f"ALTER PUBLICATION p ADD TABLE {rng.choice(['made', 'outbox', 'child'])}",
            f"ALTER PUBLICATION p DROP TABLE {rng.choice(['made', 'outbox', 'child'])}",
            f"ALTER PUBLICATION p SET (publish = '{self.actions()}')"])

    def transaction(self) -> list[str]:
        """Any statement may fail, and the transaction goes on without it."""
        rng = self.rng
        level = rng.choice(["SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"])
        statements = [f"BEGIN ISOLATION LEVEL {level}", "SAVEPOINT mark"]
        # PostgreSQL gives a message the LSN of the next record, and may swap it with a change of another
        # subtransaction at that LSN. setval() writes a record in between.
        for _ in range(rng.randint(1, 8)):
            statements += rng.choices(
                [self.change(), self.definition(), "SAVEPOINT mark", "ROLLBACK TO mark",
                 f"SELECT pg_logical_emit_message(true, 'event', '{rng.random()}'), setval('gap', 1)"],
                weights=[20, 5, 1, 1, 1])
        return statements + [rng.choices(["COMMIT", "ROLLBACK"], weights=[9, 1])[0]]
