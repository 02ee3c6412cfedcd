"""pgvector's Python library with three drivers. test_pgvector.py runs it in the Python that has them."""

import asyncio
import sys

import asyncpg  # type: ignore[import]
import pgvector.asyncpg  # type: ignore[import]
import pgvector.psycopg  # type: ignore[import]
import pgvector.psycopg2  # type: ignore[import]
import psycopg  # type: ignore[import]
import psycopg2  # type: ignore[import]
from pgvector import Bit, HalfVector, SparseVector, Vector

TABLE = ("CREATE TABLE embedded (id int PRIMARY KEY, v vector(3), h halfvec(3), s sparsevec(3), b bit(3), "
         "many vector[])")
INSERT = "INSERT INTO embedded (id, v, h, s, many, b) VALUES ({}, {}, {}, {}, {}, {})"
NEAREST = "SELECT id, v, h, s, many FROM embedded ORDER BY v <-> {} LIMIT 1"


def row_of(number: int) -> tuple:
    elements = [number, 0, -1.5]
    return number, Vector(elements), HalfVector(elements), SparseVector(elements), [Vector(elements)] * 2


def check(row: tuple, number: int) -> None:
    found = (row[0], Vector(row[1]), row[2], row[3], [Vector(one) for one in row[4]])
    assert found == row_of(number), found


def with_psycopg(url: str) -> None:
    with psycopg.connect(url, autocommit=True) as connection:
        connection.execute("CREATE EXTENSION IF NOT EXISTS vector")
        pgvector.psycopg.register_vector(connection)
        connection.execute(TABLE)
        connection.execute("CREATE INDEX ON embedded USING hnsw (v vector_l2_ops)")
        with connection.cursor().copy("COPY embedded (id, v, h, s, many) FROM STDIN (FORMAT BINARY)") as copy:
            copy.set_types(["int4", "vector", "halfvec", "sparsevec", "vector[]"])
            copy.write_row(row_of(1))
        for number, form in ((2, "%t"), (3, "%b")):
            connection.execute(INSERT.format(*[form] * 6), (*row_of(number), Bit("101")))
        for number in (1, 2, 3):
            for binary in (False, True):
                query = (Vector([number + 0.1, 0, 0]),)
                check(connection.execute(NEAREST.format("%s"), query, binary=binary).fetchone(), number)


def with_psycopg2(url: str) -> None:
    with psycopg2.connect(url) as connection, connection.cursor() as cursor:
        pgvector.psycopg2.register_vector(connection, arrays=True)
        cursor.execute(INSERT.format(*["%s"] * 4, "%s::vector[]", "NULL"), row_of(4))
        cursor.execute(NEAREST.format("%s"), (Vector([9, 0, 0]),))
        check(cursor.fetchone(), 4)


async def with_asyncpg(url: str) -> None:
    connection = await asyncpg.connect(url)
    await pgvector.asyncpg.register_vector(connection)
    await connection.execute(INSERT.format("$1", "$2", "$3", "$4", "$5", "NULL"), *row_of(5))
    check(tuple(await connection.fetchrow(NEAREST.format("$1"), [9, 0, 0])), 5)
    await connection.execute("DROP TABLE embedded")
    await connection.close()


if __name__ == "__main__":
    with_psycopg(sys.argv[1])
    with_psycopg2(sys.argv[1])
    asyncio.run(with_asyncpg(sys.argv[1]))
