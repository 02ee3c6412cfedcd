"""Statements that create objects. Each returns or holds its own number, so a wrong binding shows."""

from .vocabulary import ROLE, SCHEMAS, Vocabulary


def function(v: Vocabulary, name: str = "") -> str:
    return (f"CREATE FUNCTION {name or v.new()}({v.name()} {v.type()}) RETURNS int IMMUTABLE LANGUAGE sql "
            f"AS 'SELECT {v.number()}'")


def table(v: Vocabulary) -> str:
    name = v.new()
    types = v.of_roots({"": ["int", "int", "bigint"], "D": [v.used("domain")[0]]})
    columns = ", ".join(f"{column} {v.pick(*types)} DEFAULT {v.number()}" for column in v.distinct_names(3))
    return (f"CREATE TABLE {name} ({columns}); INSERT INTO {name} DEFAULT VALUES; "
            f"GRANT ALL ON {name} TO {ROLE}")


def composite(v: Vocabulary) -> str:
    return f"CREATE TYPE {v.new()} AS ({', '.join(f'{field} int' for field in v.distinct_names(2))})"


def operator(v: Vocabulary) -> str:
    left, right, sign, helper = v.type(), v.type(), v.pick("+", "###", "="), f"defs.operator{v.number()}"
    result = "bool AS 'SELECT true'" if sign == "=" else f"int AS 'SELECT {v.number()}'"
    return (f"CREATE FUNCTION {helper}({left}, {right}) RETURNS {result} IMMUTABLE LANGUAGE sql; "
            f"CREATE OPERATOR {v.pick(*SCHEMAS)}.{sign} "
            f"(LEFTARG = {left}, RIGHTARG = {right}, FUNCTION = {helper})")


def cast(v: Vocabulary) -> str:
    source, target, helper = v.used("relation c")[0], v.pick("int", "bigint"), f"defs.cast{v.number()}"
    return (f"CREATE FUNCTION {helper}({source}) RETURNS {target} IMMUTABLE LANGUAGE sql "
            f"AS 'SELECT {v.number()}'; "
            f"CREATE CAST ({source} AS {target}) WITH FUNCTION {helper} AS IMPLICIT")


def domain(v: Vocabulary) -> str:
    base = v.pick("int", "int", v.used("domain")[0], f"text COLLATE {v.used('collation')[0]}")
    return f"CREATE DOMAIN {v.new()} AS {base} CHECK (VALUE::text <> '2')"


def collation(v: Vocabulary) -> str:
    locale = v.pick("en-u-kn-true", "en-u-kf-upper", "en")
    return f"CREATE COLLATION {v.pick(*SCHEMAS)}.{v.name()} (provider = icu, locale = '{locale}')"


def extension(v: Vocabulary) -> str:
    return f"CREATE EXTENSION {v.pick('citext', 'pgcrypto')} SCHEMA {v.pick(*SCHEMAS)}"


def create(v: Vocabulary) -> str:
    makers = v.of_roots({"": [function, function, table, table, composite], "A": [operator, cast],
                         "C": [extension], "D": [domain, domain, collation]})
    return v.random.choice(makers)(v)
