"""Writes PostgreSQL 15's texts of views into src/sql/deparse/testdata: view_texts.py FILE...

The server is the one that libpq's environment variables name. Blocks are those that
deparse_test.cc describes; all in a file stand in one transaction, which is rolled back.
"""

import subprocess
import sys

from harness.view_blocks import blocks_of, queries_of

# Whatever is in the database already stays out of sight.
BEGIN = "BEGIN; CREATE SCHEMA view_texts; SET search_path = view_texts;\n"
TEXT = """
CREATE VIEW pg_temp.shown AS {query};
SELECT pg_get_viewdef('pg_temp.shown'::regclass);
\\echo @pretty
SELECT pg_get_viewdef('pg_temp.shown'::regclass, true);
DROP VIEW pg_temp.shown;
\\echo @next
"""


def ask(sql: str) -> str:
    """What psql prints for the script; an error ends the program."""
    done = subprocess.run(
        ["psql", "-XqAt", "-v", "ON_ERROR_STOP=1"], input=sql, capture_output=True, text=True,
        timeout=60, check=False)
    if done.returncode != 0:
        sys.exit(done.stderr)
    return done.stdout


def rewrite(path: str) -> None:
    """Replaces the answers in the file."""
    with open(path, encoding="utf-8") as file:
        blocks = blocks_of("\n" + file.read())
    tables = ""
    for block in blocks:
        command, _, body = block[1].partition("\n")
        if command == "ddl":
            tables += body.rstrip().rstrip(";") + ";\n"
            continue
        queries = queries_of(body)
        script = BEGIN + tables + "".join(TEXT.format(query=query) for query in queries)
        answer = ""
        for query, shown in zip(queries, ask(script).split("@next\n")):
            plain, pretty = (part.replace(";\n", "\n") for part in shown.split("@pretty\n"))
            answer += f"-- {query}\n{plain}" + ("" if plain == pretty else f"pretty:\n{pretty}")
        block[2] = answer.rstrip("\n")
    with open(path, "w", encoding="utf-8") as file:
        text = "\n\n".join(f"{head}{body}\n----\n{answer}".rstrip("\n")
                           for head, body, answer in blocks)
        file.write(text.lstrip("\n") + "\n")


if __name__ == "__main__":
    for name in sys.argv[1:]:
        rewrite(name)
