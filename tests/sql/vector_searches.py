"""Random searches for the nearest vectors, below joins, subqueries, views and policies.

The indexes have one list, so their searches are exact and must return the rows of a scan. Elements are small
integers, so that distances have no rounding error and many ties.
"""

import random

ROWS = 4000
TABLES = f"""
CREATE TABLE doc (id int PRIMARY KEY, owner int);
INSERT INTO doc SELECT i, i % 100 FROM generate_series(1, {ROWS}) i WHERE i % 11 <> 0;
CREATE TABLE label (doc int, name int, PRIMARY KEY (doc, name));
INSERT INTO label SELECT id, n FROM doc, generate_series(1, id % 4) n;
CREATE TABLE chunk (id int PRIMARY KEY, doc int, v vector(3));
INSERT INTO chunk SELECT i, nullif(i * 7 % {ROWS}, 0),
    CASE WHEN i % 53 > 0 THEN ARRAY[i * i % 31, i * 7 % 29, i % 13] END FROM generate_series(1, {ROWS}) i;
CREATE TABLE parted (id int, doc int, v vector(3)) PARTITION BY RANGE (id);
CREATE TABLE parted_1 PARTITION OF parted FOR VALUES FROM (0) TO (5);
CREATE TABLE parted_2 PARTITION OF parted FOR VALUES FROM (5) TO (1500);
CREATE TABLE parted_3 PARTITION OF parted DEFAULT;
INSERT INTO parted TABLE chunk;
CREATE VIEW united AS TABLE parted_2 UNION ALL SELECT -id, doc, v FROM chunk;
CREATE FUNCTION is_even(n int) RETURNS bool LANGUAGE plpgsql STABLE AS 'BEGIN RETURN n % 2 = 0; END';
CREATE ROLE searcher;
GRANT SELECT ON doc, label, chunk, parted, united TO searcher;
ALTER TABLE chunk ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON chunk USING (doc IN (SELECT id FROM doc WHERE owner % 3 = 0))"""
INDEXES = [f"CREATE INDEX ON {table} USING ivfflat (v vector_{metric}_ops) WITH (lists = 1, cell_size = 64)"
           for table in ("chunk", "parted") for metric in ("l2", "ip")]

# Each joins `c`, and has a column j.n. {0} is the percentage of the rows that match.
_JOINS = (
    ", (SELECT 0 n) j",
    "JOIN doc j (id, n) ON j.id = c.doc AND j.n < {0}",
    "LEFT JOIN doc j (id, n) ON j.id = c.doc AND j.n < {0}",
    "RIGHT JOIN doc j (id, n) ON j.id = c.doc AND j.n < {0}",
    "FULL JOIN doc j (id, n) ON j.id = c.doc",
    "JOIN label j (doc, n) ON j.doc = c.doc",
    "JOIN doc d ON d.id = c.doc AND d.owner < {0} LEFT JOIN label j (doc, n) ON j.doc = d.id",
    "JOIN generate_series(1, {0}) j (n) ON j.n = c.id % 100",
    "JOIN (VALUES (1), ({0})) j (n) ON j.n > c.id % 100",
    ", LATERAL (SELECT name n FROM label WHERE doc = c.doc ORDER BY 1 LIMIT 2) j")
_FILTERS = (
    "c.id % 100 < {0}",
    "c.id % 53 = 0 OR c.id < {0}",
    "is_even(c.id)",
    "c.doc IN (SELECT id FROM doc WHERE owner < {0})",
    "NOT EXISTS (SELECT FROM doc WHERE id = c.doc AND owner >= {0})",
    "(SELECT count(*) FROM label WHERE doc = c.doc) = 2",
    "{1} < {0}",
    "1 - {1} >= -{0}",
    "j.n IS NULL OR j.n > 1")
_PERCENTAGES = (0, 1, 5, 30, 90, 100)


def search(numbers: random.Random) -> str:
    pick = numbers.choice
    points = [f"'{[numbers.randint(-3, 32) for _ in range(3)]}'::vector" for _ in range(2)]
    is_lateral = numbers.random() < 0.2
    distance = f"(c.v {pick(('<->', '<->', '<#>'))} {'q.v' if is_lateral else points[0]})"
    filters = [f"({one.format(pick(_PERCENTAGES), distance)})"
               for one in numbers.sample(_FILTERS, pick((0, 1, 1, 2)))]
    # Without further keys, only the distances are determined.
    columns = pick((f"{distance}", f"{distance}, c.id, j.n", f"{distance}, j.n, c.id"))
    shown, offset = columns, pick((0, 0, 7))
    if numbers.random() < 0.25:
        shown += f", {pick(('rank', 'dense_rank', 'row_number', 'cume_dist'))}() OVER (ORDER BY {columns}) r"
        columns = "r" if "row_number" in shown else pick((columns, "r"))
    query = (f"SELECT {shown} FROM {pick(('chunk', 'chunk', 'parted', 'united'))} c "
             f"{pick(_JOINS).format(pick(_PERCENTAGES))} WHERE {' AND '.join(filters) or 'true'} "
             f"ORDER BY {columns} LIMIT {pick((1, 3, 10, 60))} " + f"OFFSET {offset}" * (offset > 0))
    if not is_lateral:
        return query
    return f"SELECT s.* FROM (VALUES ({points[0]}), ({points[1]})) q (v), LATERAL ({query}) s ORDER BY s"
