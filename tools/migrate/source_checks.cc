#include "migrate/source_checks.h"

#include <fmt/format.h>

#include <set>

#include "base/status_macros.h"

namespace steno::migrate {
namespace {

// Prefixes `query` with the source's tables (t), the key columns of their indexes (index_key), and
// the generated columns of their replica identities (generated_identity). Steno as a publisher
// sends the whole row instead of such an identity.
std::string WithSourceTables(std::string_view query) {
  return fmt::format(R"(
      WITH t AS (SELECT c.oid, name, relowner, relpersistence, relreplident,
                        pg_get_replica_identity_index(c.oid)::oid AS identity_index
                   FROM ({}) s(name) JOIN pg_class c ON c.oid = name::regclass),
      index_key AS (SELECT indexrelid, indrelid, indkey[n] AS attnum
                      FROM pg_index, generate_series(0, indnkeyatts - 1) n),
      generated_identity AS (
        SELECT t.*, attname, attgenerated, current_setting('server_version_num')::int AS version
          FROM t JOIN pg_attribute a ON attrelid = t.oid AND NOT attisdropped
         WHERE attgenerated <> '' AND version() NOT LIKE '%Steno%'
           AND (relreplident = 'f'
                OR (identity_index, a.attnum) IN (SELECT indexrelid, attnum FROM index_key)))
      {})",
                     kSourceTables, query);
}

// Managed services grant the right to replicate in their own ways, so a role that the catalog does
// not show to have it gets a try.
absl::StatusOr<std::vector<Finding>> FindReplicationProblem(Database& source,
                                                            const std::string& url) {
  ASSIGN_OR_RETURN(std::vector<Finding> findings, SelectFindings(source, R"(
      SELECT 'role ' || r.rolname || ' may not replicate',
             format(CASE WHEN rds.oid IS NULL THEN 'ALTER ROLE %I REPLICATION'
                         ELSE 'GRANT rds_replication TO %I' END, r.rolname)
        FROM pg_roles r LEFT JOIN pg_roles rds ON rds.rolname = 'rds_replication'
       WHERE r.rolname = current_user AND NOT r.rolsuper AND NOT r.rolreplication
         AND pg_has_role(rds.oid, 'MEMBER') IS NOT TRUE)"));
  if (findings.empty()) return findings;
  shell::ConnectionOptions options;
  options.url = source.ConnectionString(url, /*with_password=*/true) + "replication=database";
  options.program = "steno migrate";
  if (shell::Connection().Open(options).empty()) findings.clear();
  return findings;
}

}  // namespace

absl::StatusOr<std::vector<Finding>> FindAccessProblems(Database& source, const std::string& url) {
  ASSIGN_OR_RETURN(std::vector<Finding> findings, FindReplicationProblem(source, url));
  ASSIGN_OR_RETURN(const auto unreadable, SelectFindings(source, WithSourceTables(R"(
      SELECT 'role ' || current_user || ' may not read sequence ' || oid::regclass,
             format('GRANT SELECT ON SEQUENCE %s TO %I', oid::regclass, current_user)
        FROM pg_class WHERE relkind = 'S' AND relpersistence <> 't'
         AND NOT has_table_privilege(oid, 'SELECT')
      UNION ALL SELECT 'row security hides rows of table ' || name,
             format('ALTER ROLE %I BYPASSRLS', current_user)
        FROM t WHERE row_security_active(oid)
      UNION ALL SELECT format('role %s may not read large object %s', current_user, min(oid::int8)),
             format('GRANT %s TO %I, or grant SELECT on its large objects', lomowner::regrole,
                    current_user)
        FROM pg_largeobject_metadata
       WHERE current_setting('is_superuser') = 'off'
         AND current_setting('lo_compat_privileges') = 'off' AND NOT EXISTS (
           SELECT FROM aclexplode(coalesce(lomacl, acldefault('L', lomowner)))
            WHERE privilege_type = 'SELECT'
              AND CASE grantee WHEN 0 THEN true ELSE pg_has_role(grantee, 'USAGE') END)
       GROUP BY lomowner)")));
  findings.insert(findings.end(), unreadable.begin(), unreadable.end());
  return findings;
}

absl::StatusOr<std::vector<Finding>> FindPublicationProblems(Database& source) {
  // Publishing a table without a replica identity would make its UPDATEs and DELETEs fail.
  return SelectFindings(source, WithSourceTables(R"(
      SELECT 'wal_level is ' || current_setting('wal_level'),
             CASE WHEN current_setting('rds.logical_replication', true) IS NULL
                  THEN 'ALTER SYSTEM SET wal_level = logical'
                  ELSE 'Set the parameter rds.logical_replication to 1' END
             || '; then restart the source'
        WHERE current_setting('wal_level') <> 'logical'
      UNION ALL SELECT 'the source is a standby', 'Migrate from its primary'
        WHERE pg_is_in_recovery()
      UNION ALL SELECT 'role ' || current_user || ' may not create a publication',
             format('GRANT CREATE ON DATABASE %I TO %I', current_database(), current_user)
        WHERE NOT has_database_privilege(current_database(), 'CREATE')
      UNION ALL SELECT 'role ' || current_user || ' may not publish table ' || name,
             format('GRANT %s TO %I', relowner::regrole, current_user)
        FROM t WHERE NOT pg_has_role(relowner, 'USAGE')
      UNION ALL SELECT 'table ' || name || ' has no primary key or other replica identity',
             CASE WHEN EXISTS (SELECT FROM pg_attribute WHERE attrelid = t.oid
                                  AND attgenerated = 'v' AND NOT attisdropped)
                  THEN 'Use a primary key as its replica identity. FULL would make UPDATE and '
                       || 'DELETE fail, because the table has a virtual column'
                  ELSE 'ALTER TABLE ' || name || ' REPLICA IDENTITY FULL' END
        FROM t WHERE relreplident <> 'f' AND identity_index IS NULL
      UNION ALL SELECT 'table ' || name || ' is unlogged', 'ALTER TABLE ' || name || ' SET LOGGED'
        FROM t WHERE relpersistence = 'u')"));
}

absl::StatusOr<std::vector<Finding>> FindCapacityProblems(Database& source) {
  return SelectFindings(source, R"(
      SELECT 'fewer than two replication slots are free',
             'Raise max_replication_slots; then restart the source'
        WHERE (SELECT count(*) + 2 FROM pg_replication_slots)
              > current_setting('max_replication_slots')::int
      UNION ALL SELECT 'no WAL sender is free', 'Raise max_wal_senders; then restart the source'
        WHERE (SELECT count(*) FROM pg_stat_replication)
              >= current_setting('max_wal_senders')::int)");
}

absl::StatusOr<std::vector<Finding>> FindIdentityProblems(Database& source, Database& target) {
  // PostgreSQL 18 can publish stored generated columns. Earlier releases send the rest of the
  // identity, which is enough if it is the whole row or contains another unique key.
  ASSIGN_OR_RETURN(const Rows rows, source.Select(WithSourceTables(R"(
      SELECT name, format('UPDATE and DELETE on table %s would fail at the source: its replica '
                          || 'identity has the virtual column %I', name, attname),
             CASE WHEN EXISTS (SELECT FROM pg_index
                                WHERE indrelid = g.oid AND indisprimary AND indimmediate)
                  THEN '' ELSE 'Make the column a stored one, or add a primary key and run ' END
             || 'ALTER TABLE ' || name || ' REPLICA IDENTITY DEFAULT'
        FROM generated_identity g WHERE attgenerated = 'v'
      UNION ALL SELECT name, format('the key of table %s has the generated column %I, which the '
                                    || 'source does not send', name, attname),
             'ALTER TABLE ' || name || ' REPLICA IDENTITY FULL'
        FROM generated_identity g WHERE version < 180000 AND relreplident <> 'f' AND NOT EXISTS (
          SELECT FROM pg_index i WHERE indrelid = g.oid AND indisunique AND indimmediate
             AND indisvalid AND indpred IS NULL AND NOT EXISTS (
               SELECT FROM index_key k WHERE k.indexrelid = i.indexrelid AND k.attnum NOT IN (
                 SELECT a.attnum FROM index_key sent JOIN pg_attribute a
                     ON a.attrelid = sent.indrelid AND a.attnum = sent.attnum
                  WHERE sent.indexrelid = g.identity_index AND a.attgenerated = ''))))")));
  ASSIGN_OR_RETURN(const auto tables, target.Column(kSourceTables));
  const std::set<std::string> copied(tables.begin(), tables.end());
  std::vector<Finding> findings;
  for (const auto& row : rows) {
    if (copied.contains(row[0])) findings.push_back({row[1], row[2]});
  }
  return findings;
}

absl::StatusOr<std::vector<Finding>> FindSideEffects(Database& source) {
  return SelectFindings(source, WithSourceTables(R"(
      SELECT 'the subscription can become a synchronous standby, which commits wait for',
             'List the standbys by name in synchronous_standby_names, instead of *'
        WHERE strpos(current_setting('synchronous_standby_names'), '*') > 0
      UNION ALL SELECT format('trigger %I of table %s also fires for the changes Steno applies',
                              tgname, name),
             'If it writes, the cutover finds that the ends differ'
        FROM t JOIN pg_trigger ON tgrelid = t.oid
       WHERE tgenabled IN ('A', 'R') AND NOT tgisinternal
      UNION ALL SELECT DISTINCT
             format('the cutover will fail to refresh view %s if it reads %s', v.oid::regclass,
                    used.oid::regclass),
             format('GRANT SELECT ON %s TO %s', used.oid::regclass, v.relowner::regrole)
        FROM pg_class v JOIN pg_rewrite w ON ev_class = v.oid
        JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = w.oid
        JOIN pg_class used ON refclassid = 'pg_class'::regclass AND refobjid = used.oid
       WHERE v.relkind = 'm' AND v.relispopulated AND used.relkind IN ('r', 'p', 'v', 'm')
         AND used.oid <> v.oid AND NOT has_any_column_privilege(v.relowner, used.oid, 'SELECT')
      UNION ALL SELECT 'the jobs of pg_cron are not copied, and keep running at the source',
             'Turn them off before the cutover, and copy them after it: see docs/jobs.md'
        FROM pg_extension WHERE extname = 'pg_cron'
      UNION ALL SELECT 'the database has large objects',
             'The cutover copies them while writes are stopped'
        WHERE EXISTS (SELECT FROM pg_largeobject_metadata)
      UNION ALL SELECT format('column %I of table %s may have other stems than Steno computes',
                              attname, name),
             'PostgreSQL 18 stems some words differently. Recompute the column after the cutover'
        FROM t JOIN pg_attribute ON attrelid = t.oid AND NOT attisdropped
        JOIN pg_type y ON y.oid = atttypid
       WHERE ARRAY[y.oid, typbasetype, typelem]
             && ARRAY['tsvector'::regtype::oid, 'tsquery'::regtype::oid] AND attgenerated = ''
         AND current_setting('server_version_num')::int >= 180000)"));
}

absl::StatusOr<bool> MustPublishGeneratedColumns(Database& source) {
  ASSIGN_OR_RETURN(
      const Rows rows,
      source.Select(WithSourceTables("SELECT FROM generated_identity WHERE version >= 180000")));
  return !rows.empty();
}

}  // namespace steno::migrate
