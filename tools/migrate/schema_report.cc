#include "migrate/schema_report.h"

#include <fmt/format.h>

#include <cstdio>
#include <cstdlib>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "shell/statement_splitter.h"

namespace steno::migrate {

absl::StatusOr<std::vector<Finding>> FindSourceProblems(Database& source) {
  // Publishing a table without a replica identity would make its UPDATEs and DELETEs fail.
  const std::string query = fmt::format(R"(
      WITH t AS (SELECT c.*, name FROM ({}) s(name) JOIN pg_class c ON c.oid = name::regclass)
      SELECT 'wal_level is ' || current_setting('wal_level'),
             'ALTER SYSTEM SET wal_level = logical; then restart the source'
        WHERE current_setting('wal_level') <> 'logical'
      UNION ALL SELECT 'role ' || rolname || ' may not replicate',
             'ALTER ROLE ' || quote_ident(rolname) || ' REPLICATION'
        FROM pg_roles WHERE rolname = current_user AND NOT rolsuper AND NOT rolreplication
      UNION ALL SELECT 'table ' || name || ' has no primary key or other replica identity',
             'ALTER TABLE ' || name || ' REPLICA IDENTITY FULL'
        FROM t WHERE relreplident <> 'f' AND pg_get_replica_identity_index(oid) IS NULL
      UNION ALL SELECT 'table ' || name || ' is unlogged', 'ALTER TABLE ' || name || ' SET LOGGED'
        FROM t WHERE relpersistence = 'u'
      UNION ALL SELECT 'the database has large objects', 'Move them into bytea columns'
        WHERE EXISTS (SELECT FROM pg_largeobject_metadata))",
                                        kSourceTables);
  ASSIGN_OR_RETURN(const Rows rows, source.Select(query));
  std::vector<Finding> findings;
  for (const auto& row : rows) findings.push_back({row[0], row[1]});
  return findings;
}

absl::StatusOr<std::vector<Finding>> FindDatabaseSettings(Database& source) {
  ASSIGN_OR_RETURN(
      const Rows rows,
      source.Select("SELECT unnest(setconfig) FROM pg_db_role_setting JOIN pg_database "
                    "d ON d.oid = setdatabase WHERE setrole = 0 AND datname = "
                    "current_database()"));
  std::vector<Finding> findings;
  for (const auto& row : rows) {
    findings.push_back({row[0], "Use ALTER DATABASE .. SET if the application relies on it"});
  }
  return findings;
}

std::vector<std::string> SplitScript(std::string_view script) {
  std::vector<std::string> statements;
  shell::StatementSplitter splitter;
  for (const absl::string_view line :
       absl::StrSplit(absl::string_view(script.data(), script.size()), '\n')) {
    if (!splitter.has_pending() && line.substr(0, 2) == "--") continue;
    splitter.AddLine({line.data(), line.size()});
    while (const std::optional<shell::Piece> piece = splitter.Next()) {
      if (piece->kind != shell::Piece::Kind::kStatement) continue;
      statements.emplace_back(absl::StripAsciiWhitespace(piece->text));
    }
  }
  return statements;
}

absl::StatusOr<std::vector<std::string>> DumpSchema(Database& source, const std::string& url) {
  // Through the environment: the shell does not interpret it, and ps does not show the password.
  setenv("STENO_MIGRATE_SOURCE", source.ConnectionString(url, /*with_password=*/false).c_str(), 1);
  setenv("PGPASSWORD", source.password().c_str(), 1);
  std::FILE* const dump = popen(
      "pg_dump --schema-only --no-owner --no-privileges --no-publications --no-subscriptions "
      "--no-tablespaces --encoding=UTF8 --dbname=\"$STENO_MIGRATE_SOURCE\"",
      "r");
  if (dump == nullptr) return absl::InternalError("cannot run pg_dump");
  std::string script;
  char buffer[1 << 16];
  while (const size_t size = std::fread(buffer, 1, sizeof buffer, dump))
    script.append(buffer, size);
  if (pclose(dump) != 0) {
    return absl::FailedPreconditionError(
        "pg_dump has failed. It must be in PATH, and at least as new as the source");
  }
  return SplitScript(script);
}

absl::StatusOr<std::vector<Finding>> LoadSchema(Database& target,
                                                const std::vector<std::string>& statements) {
  std::vector<Finding> findings;
  for (const std::string& statement : statements) {
    RETURN_IF_ERROR(target.Run("SAVEPOINT step"));
    const absl::Status ran = target.Run(statement);
    RETURN_IF_ERROR(target.Run(ran.ok() ? "RELEASE step" : "ROLLBACK TO step; RELEASE step"));
    // pg_dump sets the timeouts of its own PostgreSQL version.
    const bool is_timeout = statement.starts_with("SET ") && statement.ends_with("_timeout = 0;");
    if (ran.ok() || is_timeout) continue;
    findings.push_back({std::string(ran.message()), statement.substr(0, statement.find('\n'))});
  }
  return findings;
}

}  // namespace steno::migrate
