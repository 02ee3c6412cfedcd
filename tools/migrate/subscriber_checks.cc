#include "migrate/subscriber_checks.h"

#include <fmt/format.h>

#include <set>

#include "base/status_macros.h"

namespace steno::migrate {
namespace {

// Prefixes `query` with the tables (t) and the index by which a subscriber finds their rows.
std::string WithSubscribedTables(std::string_view query) {
  return fmt::format(R"(
      WITH t AS (SELECT c.oid, name, relowner, relrowsecurity, relforcerowsecurity,
                        coalesce(pg_get_replica_identity_index(c.oid)::oid,
                                 (SELECT indexrelid FROM pg_index WHERE indrelid = c.oid
                                     AND indisprimary AND indimmediate)) AS key_index
                   FROM ({}) s(name) JOIN pg_class c ON c.oid = name::regclass),
      needed(privilege) AS (VALUES ('SELECT'), ('INSERT'), ('UPDATE'), ('DELETE'), ('TRUNCATE'))
      {})",
                     kSourceTables, query);
}

// A table, a problem and its remedy.
constexpr char kSubscribedTableProblems[] = R"(
    SELECT name, format('PostgreSQL cannot find rows of table %s by the generated column %I', name,
                        attname),
           'Use a unique index of other columns as its replica identity, at both ends'
      FROM t JOIN pg_index ON indexrelid = key_index JOIN pg_attribute ON attrelid = t.oid
     WHERE attgenerated <> ''
       AND attnum IN (SELECT indkey[n] FROM generate_series(0, indnkeyatts - 1) n)
    UNION ALL SELECT name, format('trigger %I of table %s would fire for Steno''s changes', tgname,
                                  name),
           format('ALTER TABLE %s ENABLE TRIGGER %I', name, tgname)
      FROM t JOIN pg_trigger ON tgrelid = t.oid WHERE tgenabled IN ('A', 'R') AND NOT tgisinternal
    UNION ALL SELECT name, format('role %s may not change table %s', current_user, name),
           format('GRANT ALL ON %s TO %I', name, current_user)
      FROM t WHERE EXISTS (SELECT FROM needed WHERE NOT has_table_privilege(t.oid, privilege)))";

constexpr char kSubscriberProblems[] = R"(
    SELECT format('role %s may not set sequence %s', current_user, oid::regclass),
           format('GRANT UPDATE ON SEQUENCE %s TO %I', oid::regclass, current_user)
      FROM pg_class WHERE relkind = 'S' AND relpersistence <> 't'
       AND NOT has_table_privilege(oid, 'UPDATE')
    UNION ALL SELECT format('role %s may not refresh view %s', current_user, oid::regclass),
           format('GRANT %s TO %I', relowner::regrole, current_user)
      FROM pg_class WHERE relkind = 'm' AND NOT pg_has_role(relowner, 'USAGE')
    UNION ALL SELECT DISTINCT
           format('role %s may not replace the large objects of %s', current_user,
                  lomowner::regrole),
           format('GRANT %s TO %I', lomowner::regrole, current_user)
      FROM pg_largeobject_metadata WHERE NOT pg_has_role(lomowner, 'USAGE')
    UNION ALL SELECT 'the source would store a NULL in an array as text', 'Turn array_nulls on'
     WHERE NOT current_setting('array_nulls')::bool
    UNION ALL SELECT 'no worker for a subscription is free',
           'Raise max_logical_replication_workers; then restart the source'
     WHERE (SELECT count(pid) FROM pg_stat_subscription)
           >= current_setting('max_logical_replication_workers')::int
    UNION ALL SELECT 'no replication origin is free',
           'Raise max_active_replication_origins; then restart the source'
     WHERE (SELECT count(*) FROM pg_replication_origin)
           >= current_setting('max_active_replication_origins', true)::int)";

// Without a key, PostgreSQL compares all columns, and fails at one whose type has no equality.
absl::StatusOr<Rows> FindIncomparableColumns(Database& source) {
  ASSIGN_OR_RETURN(const Rows columns, source.Select(WithSubscribedTables(R"(
      SELECT name, quote_ident(attname) FROM t JOIN pg_attribute ON attrelid = t.oid
       WHERE key_index IS NULL AND attnum > 0 AND NOT attisdropped AND attgenerated = '')")));
  Rows problems;
  for (const auto& column : columns) {
    absl::Status compared = source.Run(
        fmt::format("SELECT DISTINCT {} FROM ONLY {} WHERE false", column[1], column[0]));
    if (absl::IsUnavailable(compared)) return compared;
    if (compared.ok()) continue;
    problems.push_back({column[0],
                        fmt::format("PostgreSQL cannot find rows of table {} by column {}: {}",
                                    column[0], column[1], std::string(compared.message())),
                        "Add a primary key, at both ends"});
  }
  return problems;
}

}  // namespace

absl::StatusOr<std::vector<Finding>> FindSubscriberProblems(
    Database& source, const std::vector<std::string>& tables) {
  ASSIGN_OR_RETURN(std::vector<Finding> findings, SelectFindings(source, kSubscriberProblems));
  ASSIGN_OR_RETURN(Rows rows, source.Select(WithSubscribedTables(kSubscribedTableProblems)));
  ASSIGN_OR_RETURN(const Rows incomparable, FindIncomparableColumns(source));
  rows.insert(rows.end(), incomparable.begin(), incomparable.end());
  const std::set<std::string> followed(tables.begin(), tables.end());
  for (const auto& row : rows) {
    if (followed.contains(row[0])) findings.push_back({row[1], row[2]});
  }
  return findings;
}

absl::StatusOr<std::vector<Finding>> FindTablesClosedToTheirOwners(Database& source) {
  constexpr int kAppliesAsOwnerVersion = 160000;
  if (source.version() < kAppliesAsOwnerVersion) return std::vector<Finding>();
  return SelectFindings(source, WithSubscribedTables(R"(
      SELECT 'table ' || name, reason FROM t JOIN pg_roles r ON r.oid = relowner, LATERAL (
        SELECT CASE WHEN relrowsecurity AND relforcerowsecurity AND NOT rolsuper
                         AND NOT rolbypassrls THEN 'Row security applies to its owner'
                    WHEN EXISTS (SELECT FROM needed
                                  WHERE NOT has_table_privilege(relowner, t.oid, privilege))
                         THEN 'Its owner lacks a privilege on it'
                    WHEN NOT pg_has_role(relowner, 'SET') THEN 'The role cannot become its owner'
               END) reasons(reason)
       WHERE reason IS NOT NULL)"));
}

}  // namespace steno::migrate
