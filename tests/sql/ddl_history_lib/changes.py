"""Statements that alter, drop or hide what definitions use."""

from . import definitions, objects
from .vocabulary import ROLE, SCHEMAS, Vocabulary

_KINDS = {"TABLE": "relation r", "TYPE": "relation c", "DOMAIN": "domain", "COLLATION": "collation",
          "FUNCTION": "function"}


def _object(v: Vocabulary) -> str:
    keyword = v.pick(*_KINDS)
    name, arguments = v.used(_KINDS[keyword])
    return f"{keyword} {name}" + f"({arguments})" * (keyword == "FUNCTION")


def _swap(v: Vocabulary) -> str:
    (table, column), other = v.used("column r"), v.name()
    return "; ".join(f"ALTER TABLE {table} RENAME {old} TO {new}"
                     for old, new in ((column, "swapped"), (other, column), ("swapped", other)))


def _alter_table(v: Vocabulary) -> str:
    table, column = v.used("column r")

    def action() -> str:
        name = v.pick(column, v.name())
        return v.pick(f"ADD {v.name()} int DEFAULT {v.number()}", f"DROP {name}",
                      f"ALTER {name} TYPE {v.type()}",
                      f"ALTER {name} TYPE bigint USING {definitions.expression(v, v.name())}",
                      f"ALTER {name} SET DEFAULT {v.number()}", f"ALTER {name} SET NOT NULL",
                      f"ADD CONSTRAINT {v.name()} CHECK ({name} > 0)", f"DROP CONSTRAINT {v.name()}",
                      f"ADD {v.name()} bigint GENERATED ALWAYS AS ({name} * 2) STORED")
    return f"ALTER TABLE {table} " + ", ".join(action() for _ in range(v.random.randint(1, 4)))


def change(v: Vocabulary) -> str:
    (table, column), (row, field) = v.used("column r"), v.used("column c")
    function, arguments = v.used("function")
    behavior = v.pick("RESTRICT", "CASCADE")
    path = v.random.sample((*SCHEMAS, "pg_catalog", "pg_temp"), v.random.randint(1, 4))
    return v.pick(*v.of_roots({
        "": [f"ALTER {_object(v)} RENAME TO {v.name()}", f"ALTER TABLE {table} RENAME {column} TO {v.name()}",
             f"CREATE OR REPLACE FUNCTION {function}({v.name()} {arguments}) RETURNS int IMMUTABLE "
             f"LANGUAGE sql AS 'SELECT {v.number()}'"],
        "A": [f"ALTER {_object(v)} SET SCHEMA {v.pick(*SCHEMAS)}", _swap(v), objects.function(v, function),
              f"ALTER TABLE {table} ADD {v.name()} int DEFAULT {v.number()}", objects.operator(v),
              f"ALTER TYPE {row} RENAME ATTRIBUTE {field} TO {v.name()}",
              f"ALTER TYPE {row} ADD ATTRIBUTE {v.name()} int",
              f"SET DateStyle = '{v.pick('ISO, MDY', 'SQL, DMY')}'", "SET TimeZone = 'Asia/Tokyo'"],
        "C": [*[f"SET search_path = {', '.join(path)}"] * 3, f"SET ROLE {ROLE}", "RESET ROLE",
              f"ALTER EXTENSION {v.pick('citext', 'pgcrypto')} SET SCHEMA {v.pick(*SCHEMAS)}"],
        "E": [f"DROP {_object(v)} {behavior}", f"DROP {_object(v)} {behavior}",
              f"ALTER TABLE {table} DROP {column} {behavior}",
              f"ALTER TYPE {row} DROP ATTRIBUTE {field} {behavior}",
              f"CREATE TEMP VIEW {v.name()} AS SELECT {column} FROM {table}"],
        "CE": [f"DROP EXTENSION {v.pick('citext', 'pgcrypto')} {behavior}"],
        "F": [_alter_table(v) for _ in range(4)]}))
