#include "migrate/schema_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "migrate/seal.h"
#include "shell/statement_splitter.h"

namespace steno::migrate {

absl::StatusOr<std::vector<Finding>> SelectFindings(Database& source, const std::string& query) {
  ASSIGN_OR_RETURN(const Rows rows, source.Select(query));
  std::vector<Finding> findings;
  findings.reserve(rows.size());
  for (const auto& row : rows) findings.push_back({row[0], row[1]});
  return findings;
}

void PrintFindings(std::string_view heading, const std::vector<Finding>& findings) {
  if (findings.empty()) return;
  fmt::print("{}\n", heading);
  for (const Finding& one : findings) fmt::print("  - {}\n      {}\n", one.problem, one.detail);
}

absl::StatusOr<std::vector<Finding>> FindTablesOfExtensions(Database& source) {
  return SelectFindings(source, R"(
      SELECT format('table %s of extension %I', c.oid::regclass, extname),
             'To copy it, first run ALTER EXTENSION .. DROP TABLE at the source'
        FROM pg_depend JOIN pg_class c ON classid = 'pg_class'::regclass AND objid = c.oid
        JOIN pg_extension e ON e.oid = refobjid
       WHERE deptype = 'e' AND relkind = 'r' AND extname <> 'pg_cron')");
}

absl::StatusOr<std::vector<Finding>> FindOmissions(Database& source) {
  return SelectFindings(source, R"(
      WITH d AS (SELECT oid FROM pg_database WHERE datname = current_database())
      SELECT setting, 'It describes the server of the source'
        FROM d, pg_db_role_setting, unnest(setconfig) setting WHERE setdatabase IN (0, d.oid)
         AND (setting ~ '^(\w*(tablespaces?|preload_libraries)|lc_messages)='
              OR setrole = 0 AND setting = 'default_transaction_read_only=on')
      UNION ALL SELECT 'the connection limit of the database', 'It is ' || datconnlimit
        FROM d JOIN pg_database USING (oid) WHERE datconnlimit <> -1
      UNION ALL SELECT 'the comment on the database', 'Use COMMENT ON DATABASE'
        FROM d WHERE shobj_description(oid, 'pg_database') IS NOT NULL
      UNION ALL SELECT 'the comment on role ' || rolname, 'Use COMMENT ON ROLE' FROM pg_roles
       WHERE rolname !~ '^pg_' AND shobj_description(oid, 'pg_authid') IS NOT NULL
      UNION ALL SELECT 'publication ' || quote_ident(pubname), 'Create it after the cutover'
        FROM pg_publication WHERE pubname !~ '^steno_migrate_'
      UNION ALL SELECT 'subscription ' || quote_ident(subname), 'Create it after the cutover'
        FROM d JOIN pg_subscription ON subdbid = d.oid WHERE subname !~ '^steno_migrate_'
      UNION ALL SELECT 'tablespace ' || quote_ident(spcname),
             'All tables go to the tablespace of the target database'
        FROM pg_tablespace WHERE spcname !~ '^pg_'
         AND oid IN (SELECT reltablespace FROM pg_class UNION ALL
                     SELECT dattablespace FROM pg_database WHERE datname = current_database()))");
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
  setenv("STENO_MIGRATE_SOURCE", source.DumpConnectionString(url).c_str(), 1);
  setenv("PGPASSWORD", source.password().c_str(), 1);
  std::FILE* const dump = popen(
      "pg_dump --schema-only --no-publications --no-subscriptions "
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
  std::vector<std::string> statements = SplitScript(script);
  OmitSeal(&statements);
  return statements;
}

std::vector<std::string> TakeUnvalidated(std::vector<std::string>* statements) {
  std::vector<std::string> taken;
  std::vector<std::string> kept;
  bool takes = false;
  for (std::string& statement : *statements) {
    // pg_dump writes a constraint's comment right after it.
    takes = (statement.starts_with("ALTER ") && statement.ends_with(" NOT VALID;")) ||
            (takes && statement.starts_with("COMMENT ON CONSTRAINT "));
    (takes ? taken : kept).push_back(std::move(statement));
  }
  *statements = std::move(kept);
  return taken;
}

std::string FirstLine(const std::string& statement) {
  // A password verifier must not reach a log.
  const size_t password =
      statement.starts_with("CREATE ROLE ") ? statement.find(" PASSWORD ") : std::string::npos;
  return statement.substr(0, std::min(statement.find('\n'), password));
}

absl::StatusOr<std::vector<Finding>> LoadSchema(Database& target,
                                                const std::vector<std::string>& statements) {
  std::vector<Finding> findings;
  for (const std::string& statement : statements) {
    // pg_dump writes no such statement, so this would be the end of a body that was split wrongly.
    if (absl::StartsWithIgnoreCase(statement, "END") ||
        absl::StartsWithIgnoreCase(statement, "COMMIT")) {
      return absl::InternalError("the schema's script would commit: " + FirstLine(statement));
    }
    RETURN_IF_ERROR(target.Run("SAVEPOINT step"));
    absl::Status ran = target.Run(statement);
    if (absl::IsAborted(ran)) return ran;
    RETURN_IF_ERROR(target.Run(ran.ok() ? "RELEASE step" : "ROLLBACK TO step; RELEASE step"));
    // pg_dump sets the timeouts of its own PostgreSQL version.
    const bool is_timeout = statement.starts_with("SET ") && statement.ends_with("_timeout = 0;");
    if (ran.ok() || is_timeout) continue;
    findings.push_back({std::string(ran.message()), FirstLine(statement)});
  }
  return findings;
}

}  // namespace steno::migrate
