// The compatibility report, and the copy of the schema.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "migrate/database.h"

namespace steno::migrate {

// Lists the source's tables that store rows, as quoted and qualified names.
inline constexpr char kSourceTables[] =
    "SELECT c.oid::regclass::text FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace "
    "WHERE relkind = 'r' AND relpersistence <> 't' "
    "AND nspname NOT IN ('pg_catalog', 'information_schema') AND NOT EXISTS (SELECT FROM pg_depend "
    "WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e') ORDER BY 1";

struct Finding {
  std::string problem;
  std::string detail;  // the statement that fails, or the remedy
};

// Prints nothing if there are no findings.
void PrintFindings(std::string_view heading, const std::vector<Finding>& findings);
// `query` returns a problem and its detail in each row.
absl::StatusOr<std::vector<Finding>> SelectFindings(Database& source, const std::string& query);

// Returns the settings and objects that a migration does not copy, and that hold no rows.
absl::StatusOr<std::vector<Finding>> FindOmissions(Database& source);
// Returns the tables of extensions, which DumpSchema leaves out.
absl::StatusOr<std::vector<Finding>> FindTablesOfExtensions(Database& source);

// Returns the statements of a script, without comments and psql's commands.
std::vector<std::string> SplitScript(std::string_view script);
// Runs pg_dump. The statements include owners and privileges.
absl::StatusOr<std::vector<std::string>> DumpSchema(Database& source, const std::string& url);
// Removes the statements that add NOT VALID constraints, which old rows may violate, and their
// comments. Returns them.
std::vector<std::string> TakeUnvalidated(std::vector<std::string>* statements);
// Returns the start of a statement, for a report.
std::string FirstLine(const std::string& statement);
// Runs the statements in the target's open transaction, and returns those that fail.
absl::StatusOr<std::vector<Finding>> LoadSchema(Database& target,
                                                const std::vector<std::string>& statements);

}  // namespace steno::migrate
