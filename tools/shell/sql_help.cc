#include "shell/sql_help.h"

#include <fmt/format.h>

#include <cctype>

namespace steno::shell {
namespace {

struct Entry {
  std::string_view name;
  std::string_view syntax;  // behind the name
};

constexpr Entry kStatements[] = {
    {"ALTER SEQUENCE",
     "[IF EXISTS] sequence [RESTART [WITH value]] [INCREMENT value] [OWNED BY table.column | "
     "NONE]\n"
     "  | RENAME TO name"},
    {"ALTER SYSTEM", "SET setting TO value | RESET setting; for the whole cluster"},
    {"ALTER TABLE",
     "table ADD [COLUMN] column type [constraints] | DROP [COLUMN] column [CASCADE]\n"
     "  | ALTER [COLUMN] column SET DEFAULT value | DROP DEFAULT | SET NOT NULL | DROP NOT NULL\n"
     "  | ADD [CONSTRAINT name] constraint | DROP CONSTRAINT name\n"
     "  | RENAME [COLUMN] column TO name | RENAME TO name"},
    {"ANALYZE", "[table]"},
    {"BEGIN", "[ISOLATION LEVEL level] [READ ONLY | READ WRITE]"},
    {"CHECK", "[(VERBOSE)] DATABASE | TABLE table, ...; compares indexes and keys with the rows"},
    {"CLOSE", "cursor | ALL"},
    {"COMMENT",
     "ON TABLE | COLUMN | INDEX | SEQUENCE | SCHEMA name IS 'text' | NULL\n"
     "  or ON CONSTRAINT name ON table IS 'text' | NULL"},
    {"COMMIT", ""},
    {"COPY",
     "table [(column, ...)] FROM STDIN | TO STDOUT [WITH (option, ...)]\n"
     "  or (query) TO STDOUT; FORMAT text | csv, DELIMITER, NULL, HEADER, QUOTE, ESCAPE"},
    {"CREATE INDEX",
     "[CONCURRENTLY] [IF NOT EXISTS] [name] ON table (column [ASC | DESC], ...)\n"
     "  also CREATE UNIQUE INDEX"},
    {"CREATE SEQUENCE",
     "[IF NOT EXISTS] sequence [AS type] [INCREMENT value] [MINVALUE value] [MAXVALUE value]\n"
     "  [START value] [CACHE value] [CYCLE] [OWNED BY table.column]"},
    {"CREATE TABLE",
     "[IF NOT EXISTS] table (column type [constraints], ..., [constraint, ...])\n"
     "  constraints: PRIMARY KEY, UNIQUE, NOT NULL, CHECK (condition), DEFAULT value,\n"
     "    REFERENCES table [(column)] [ON DELETE action] [ON UPDATE action] [DEFERRABLE],\n"
     "    GENERATED ALWAYS | BY DEFAULT AS IDENTITY; serial and bigserial are types"},
    {"DEALLOCATE", "name | ALL"},
    {"DECLARE", "cursor CURSOR [WITH HOLD] FOR query"},
    {"DELETE", "FROM table [USING tables] [WHERE condition] [RETURNING values]"},
    {"DISCARD", "ALL | PLANS | SEQUENCES | TEMP"},
    {"DROP INDEX", "[IF EXISTS] index, ... [CASCADE | RESTRICT]"},
    {"DROP SEQUENCE", "[IF EXISTS] sequence, ... [CASCADE | RESTRICT]"},
    {"DROP TABLE", "[IF EXISTS] table, ... [CASCADE | RESTRICT]"},
    {"EXECUTE", "name [(value, ...)]"},
    {"EXPLAIN", "statement"},
    {"FETCH", "[NEXT | count | ALL] FROM cursor; MOVE goes on without the rows"},
    {"INSERT",
     "INTO table [(column, ...)] VALUES (value, ...), ... | query\n"
     "  [ON CONFLICT [(column, ...)] DO NOTHING | DO UPDATE SET column = value, ...]\n"
     "  [RETURNING values]"},
    {"PREPARE", "name [(type, ...)] AS statement"},
    {"REINDEX", "[(VERBOSE)] INDEX | TABLE | SCHEMA | DATABASE [CONCURRENTLY] name"},
    {"RELEASE", "[SAVEPOINT] name"},
    {"RESET", "setting | ALL"},
    {"ROLLBACK", "[TO [SAVEPOINT] name]"},
    {"SAVEPOINT", "name"},
    {"SELECT",
     "[DISTINCT [ON (values)]] values [FROM tables and joins] [WHERE condition]\n"
     "  [GROUP BY values] [HAVING condition] [UNION | INTERSECT | EXCEPT [ALL] query]\n"
     "  [ORDER BY values] [LIMIT count] [OFFSET count] [FOR UPDATE | FOR SHARE]"},
    {"SET", "[LOCAL] setting TO value"},
    {"SET CONSTRAINTS", "ALL | name, ... DEFERRED | IMMEDIATE"},
    {"SHOW", "setting | ALL"},
    {"TRUNCATE", "[TABLE] table, ... [RESTART IDENTITY] [CASCADE]"},
    {"UPDATE", "table SET column = value, ... [FROM tables] [WHERE condition] [RETURNING values]"},
    {"VACUUM", "[table]"},
    {"VALUES", "(value, ...), ..."},
    {"WITH", "name AS (query), ... statement"},
};

constexpr std::string_view kDocument =
    "SQL is PostgreSQL 15's. docs/sql.md lists what is supported and what differs.\n";

std::string TopicOf(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == ';' || c == '*') break;
    out += static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  }
  while (out.ends_with(' ')) out.pop_back();
  return out;
}

}  // namespace

std::string SqlHelp(std::string_view statement) {
  std::string out;
  const std::string wanted = TopicOf(statement);
  if (statement.empty()) {
    out = "\\h STATEMENT shows how it is written, \\h * all of them.\n";
    for (const Entry& entry : kStatements) out += fmt::format("  {}\n", entry.name);
    return out + fmt::format("{}", kDocument);
  }
  for (const Entry& entry : kStatements) {
    if (!entry.name.starts_with(wanted)) continue;
    out += fmt::format("{}{}{}\n", entry.name, entry.syntax.empty() ? "" : " ", entry.syntax);
  }
  return out.empty() ? out : out + fmt::format("{}", kDocument);
}

}  // namespace steno::shell
