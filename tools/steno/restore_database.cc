#include "steno/restore_database.h"

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/strings/str_join.h"
#include "backup/changed_meanings.h"
#include "backup/needed_tablespaces.h"
#include "backup/restore.h"
#include "base/rng.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/keys.h"
#include "kv/api/versions.h"
#include "migrate/access.h"
#include "migrate/publication.h"
#include "migrate/source_locale.h"
#include "net/rpc/rpc.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/objects/cron_objects.h"
#include "sql/catalog/snapshot/snapshot_of.h"
#include "sql/catalog/upgrade/hidden_names.h"
#include "steno/scratch_node.h"
#include "steno/sql_address.h"

namespace steno::tool {
namespace {

constexpr int64_t kScratchCallMsMax = 60'000;

constexpr std::string_view kClearSearchPath =
    "SELECT pg_catalog.set_config('search_path', '', false);\n";

constexpr char kSettingsOfDatabase[] = R"(
    SELECT format('the setting %s%s is left out', setting,
                  CASE WHEN setrole <> 0 THEN ' of role ' || setrole::regrole::text END)
      FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
     WHERE datname = current_database()
       AND NOT (setrole = 0 AND setting LIKE 'default_transaction_isolation=%')
    UNION ALL SELECT 'IS_TEMPLATE is left out' FROM pg_database
     WHERE datname = current_database() AND datistemplate
    UNION ALL SELECT 'the comment on the database is left out' FROM pg_database
     WHERE datname = current_database() AND shobj_description(oid, 'pg_database') IS NOT NULL)";

// The database's settings that change the values of expressions, with those of applications.
constexpr char kSettingsOfExpressions[] = R"(
    SELECT name, format('SELECT pg_catalog.set_config(%L, %L, false);',
                        name, substr(setting, length(name) + 2))
      FROM (SELECT lower(split_part(setting, '=', 1)) AS name, setting, setdatabase
              FROM pg_db_role_setting, unnest(setconfig) setting WHERE setrole = 0) s
     WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
       AND (name IN ('timezone', 'datestyle', 'intervalstyle', 'extra_float_digits', 'bytea_output',
                     'default_text_search_config', 'lc_monetary', 'lc_numeric', 'lc_time')
            OR name LIKE '%.%' AND split_part(name, '.', 1) NOT IN ('steno', 'pgaudit'))
     ORDER BY setdatabase)";

constexpr char kHasDefaultPrivileges[] =
    "SELECT 1 FROM pg_database WHERE datname = current_database() AND datacl IS NULL";

// pg_dump enables row security after the rows, and the owner's expressions run before that.
constexpr char kHideRowsFromDatabaseOwner[] = R"(
    SELECT format('ALTER TABLE %s ENABLE ROW LEVEL SECURITY', c.oid::regclass)
      FROM pg_class c, pg_database
     WHERE datname = current_database() AND relrowsecurity
       AND NOT pg_has_role(datdba, relowner, 'MEMBER'))";

constexpr char kOwnerOfDatabase[] =
    "SELECT datdba::regrole FROM pg_database WHERE datname = current_database()";

constexpr char kTablespacesInUse[] = R"(
    SELECT spcname FROM pg_tablespace WHERE oid IN (SELECT reltablespace FROM pg_class)
        OR oid IN (SELECT dattablespace FROM pg_database WHERE datname = current_database()))";

constexpr char kTablespaceClause[] = R"(
    SELECT format(' TABLESPACE %I', spcname) FROM pg_database
      JOIN pg_tablespace t ON t.oid = dattablespace
     WHERE datname = current_database() AND spcname <> 'pg_default')";

constexpr char kHasJobs[] = "SELECT 1 FROM pg_extension WHERE extname = 'pg_cron'";

// Loading a job binds it to the role and the database that have its names at that moment. But a job
// that had lost either must not get another, and the copy has a temporary name.
constexpr char kStatesOfJobs[] = R"(
    SELECT format('UPDATE cron.job_state SET handled_until = %L, runid = %L, failed = %L, '
                  'role_oid = %s, database_oid = %s WHERE jobid = %s',
                  handled_until, runid, failed,
                  CASE WHEN r.oid IS NULL THEN 'NULL' ELSE 'role_oid' END,
                  CASE WHEN d.oid IS NULL THEN 'NULL'
                       WHEN d.datname <> current_database() THEN 'database_oid'
                       ELSE '(SELECT oid FROM pg_database WHERE datname = current_database())' END,
                  jobid)
      FROM cron.job j JOIN cron.job_state s USING (jobid)
      LEFT JOIN pg_roles r ON r.oid = s.role_oid AND r.rolname::text = j.username
      LEFT JOIN pg_database d ON d.oid = s.database_oid AND d.datname::text = j.database)";

// The first version whose catalog and pg_dump tell virtual columns from stored ones.
constexpr int kVirtualColumnsVersion = 18;
constexpr int kOldestDumpVersion = 15;
constexpr char kVirtualColumns[] = R"(
    SELECT format('the virtual column %s.%I is a stored one; pg_dump 18 would keep it virtual',
                  attrelid::regclass, attname)
      FROM pg_attribute WHERE attgenerated = 'v' ORDER BY 1)";

// The start of a statement that renames each NOT NULL constraint, its column, its name, and whether
// that is the default one.
constexpr char kNotNullConstraints[] = R"(
    SELECT format('ALTER TABLE %s RENAME CONSTRAINT', conrelid::regclass), attname,
           quote_ident(conname), conname = format('%s_%s_not_null', relname, attname)::name
      FROM pg_constraint JOIN pg_class c ON c.oid = conrelid
      JOIN pg_attribute ON attrelid = conrelid AND attnum = conkey[1] WHERE contype = 'n'
    UNION ALL SELECT format('ALTER DOMAIN %s RENAME CONSTRAINT', contypid::regtype), '',
           quote_ident(conname), conname = format('%s_not_null', typname)::name
      FROM pg_constraint JOIN pg_type t ON t.oid = contypid WHERE contype = 'n')";

constexpr char kPublishGeneratedColumns[] = R"(
    SELECT format('ALTER PUBLICATION %I SET (publish_generated_columns = stored)', pubname)
      FROM pg_publication WHERE pubgencols = 's')";

// Returns 0 if pg_dump does not tell.
int MajorVersionOfPgDump() {
  std::FILE* const out = popen("pg_dump --version", "r");
  if (out == nullptr) return 0;
  char line[256] = {};
  const bool read = std::fgets(line, sizeof line, out) != nullptr;
  const char* const product_end = read ? std::strchr(line, ')') : nullptr;
  if (pclose(out) != 0 || product_end == nullptr) return 0;
  return static_cast<int>(std::strtol(product_end + 1, nullptr, 10));
}

absl::Status ReportVersion18(migrate::Database& database) {
  return database.Run(fmt::format("SET steno.postgres_version = {}", kVirtualColumnsVersion));
}

// Returns the version that `from` has to report to pg_dump, and remarks on what that loses.
absl::StatusOr<int> ChooseDumpVersion(migrate::Database& from, std::vector<std::string>* remarks) {
  RETURN_IF_ERROR(ReportVersion18(from));
  ASSIGN_OR_RETURN(const std::vector<std::string> columns, from.Column(kVirtualColumns));
  if (!columns.empty() && MajorVersionOfPgDump() >= kVirtualColumnsVersion) {
    return kVirtualColumnsVersion;
  }
  remarks->insert(remarks->end(), columns.begin(), columns.end());
  return kOldestDumpVersion;
}

// Lets the temporary node accept connections to the database. Returns whether `versions` had its
// descriptor, and that forbade them.
bool OpenDatabase(const std::string& name, std::string* versions) {
  const kv::Span descriptors = kv::keys::Descriptors();
  bool was_closed = false;
  std::string changed;
  kv::VersionReader reader(*versions);
  for (kv::KeyVersion version; reader.Next(&version);) {
    std::optional<sql::Descriptor> decoded;
    if (descriptors.Contains(version.key)) decoded = sql::DecodeDescriptor(*version.value);
    auto* const database =
        decoded.has_value() ? std::get_if<sql::DatabaseDescriptor>(&*decoded) : nullptr;
    std::string encoded;
    if (database != nullptr && database->name == name && !database->allows_connections) {
      was_closed = true;
      database->allows_connections = true;
      encoded = sql::EncodeDescriptor(*decoded);
      version.value = encoded;
    }
    kv::AppendVersion(version, &changed);
  }
  if (was_closed) *versions = std::move(changed);
  return was_closed;
}

// The catalog as the backup has it, before the temporary node's upgrade steps.
class BackupCatalog {
 public:
  void Add(const std::string& versions) {
    const kv::Span descriptors = kv::keys::Descriptors();
    const kv::Span access = kv::keys::AllAccess();
    const kv::Key format = kv::keys::Setting(kv::kFormat.name);
    kv::VersionReader reader(versions);
    for (kv::KeyVersion version; reader.Next(&version);) {
      if (version.key == format) format_ = *version.value;
      if (descriptors.Contains(version.key) || access.Contains(version.key)) {
        entries_.emplace_back(version.key, *version.value);
      }
    }
  }

  absl::Status CheckResultsStay(const std::string& name, migrate::Database& cluster) const {
    const auto catalog = sql::SnapshotOf(entries_);
    if (!catalog.has_value()) return absl::DataLossError(catalog.error().message);
    ASSIGN_OR_RETURN(const std::string target, cluster.Value("SHOW steno.format"));
    const auto is_restored = [&](const sql::Relation& relation) {
      return std::ranges::any_of((*catalog)->databases, [&](const sql::DatabaseDescriptor& one) {
        return one.name == name && one.id == sql::DatabaseOfObject(relation);
      });
    };
    return backup::CheckMeaningsStay(**catalog, {format_, target}, is_restored);
  }

 private:
  std::vector<std::pair<std::string, std::string>> entries_;
  std::string format_;
};

absl::Status OpenAsRoot(const HostFlags& host, const std::string& database,
                        migrate::Database* out) {
  ASSIGN_OR_RETURN(shell::ConnectionOptions options, SqlOf(host, "steno restore"));
  options.database = database;
  return out->Open(options);
}

// Both programs print their own errors. `status` is that of pclose().
absl::Status CheckExit(std::string_view program, int status) {
  constexpr int kNotFound = 127;  // by the shell
  if (status == 0) return absl::OkStatus();
  return absl::FailedPreconditionError(
      WIFEXITED(status) && WEXITSTATUS(status) == kNotFound
          ? fmt::format("the copy needs {} in PATH", program)
          : fmt::format("the copy has failed with {}'s error above", program));
}

// Copies the script. `settings`, unless empty, replaces its statement that clears search_path.
bool CopyScript(std::FILE* dump, std::FILE* load, const std::string& settings) {
  char buffer[1 << 16];
  for (bool in_header = !settings.empty(); in_header;) {
    if (std::fgets(buffer, sizeof buffer, dump) == nullptr) break;
    in_header = std::string_view(buffer) != kClearSearchPath;
    if (std::fputs(in_header ? buffer : settings.c_str(), load) < 0) return false;
  }
  while (const size_t size = std::fread(buffer, 1, sizeof buffer, dump)) {
    if (std::fwrite(buffer, 1, size, load) != size) return false;
  }
  return true;
}

struct DumpOptions {
  int version = 0;  // that the temporary node reports
  bool with_tablespaces = true;
};

absl::Status PipeDump(migrate::Database& from, migrate::Database& to, DumpOptions options,
                      std::string_view sections, const std::string& settings) {
  // pg_dump refuses a server that reports a newer version than its own.
  const std::string reported = fmt::format("-c steno.postgres_version={}", options.version);
  // Through the environment, so that the shell does not interpret them.
  setenv("STENO_RESTORE_FROM", from.CurrentConnectionString(reported).c_str(), 1);
  setenv("STENO_RESTORE_TO", to.CurrentConnectionString().c_str(), 1);
  // Root sees all rows anyway, but the owner of a materialized view may be subject to policies.
  const std::string command = fmt::format(
      R"(pg_dump --encoding=UTF8 --enable-row-security {}{} --dbname="$STENO_RESTORE_FROM")",
      sections, options.with_tablespaces ? "" : " --no-tablespaces");
  std::FILE* const dump = popen(command.c_str(), "r");
  if (dump == nullptr) return absl::InternalError("cannot run pg_dump");
  std::FILE* const load =
      popen(R"(psql -X -q -v ON_ERROR_STOP=1 -o /dev/null --dbname="$STENO_RESTORE_TO")", "w");
  const bool copied = load != nullptr && CopyScript(dump, load, settings);
  // psql first, because pg_dump fails too when nothing reads its output.
  absl::Status status =
      load == nullptr ? absl::InternalError("cannot run psql") : CheckExit("psql", pclose(load));
  status.Update(CheckExit("pg_dump", pclose(dump)));
  if (!copied) status.Update(absl::InternalError("psql has not read the whole dump"));
  return status;
}

absl::Status EndSessionsIn(migrate::Database& cluster, const std::string& database) {
  return cluster.Run("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = " +
                     cluster.Literal(database));
}

// Drops what interrupted runs have left. Fails if a run is connected to its copy.
absl::Status DropIncompleteCopies(migrate::Database& cluster, const std::string& prefix) {
  const std::string pattern = cluster.Literal("^" + prefix + "(_[0-9a-f]{16})?$");
  ASSIGN_OR_RETURN(
      const std::vector<std::string> names,
      cluster.Column("SELECT quote_ident(datname) FROM pg_database WHERE datname ~ " + pattern));
  for (const std::string& name : names) {
    RETURN_IF_ERROR(cluster.Run("DROP DATABASE IF EXISTS " + name));
  }
  return absl::OkStatus();
}

// Returns the clause for CREATE DATABASE. Fails early if a tablespace is missing.
absl::StatusOr<std::string> PlanTablespaces(migrate::Database& from, migrate::Database& cluster,
                                            sql::Tablespaces in_backup,
                                            std::vector<std::string>* remarks) {
  if (in_backup.empty()) return std::string();
  in_backup.try_emplace(kv::kDefaultTablespace);
  ASSIGN_OR_RETURN(const std::vector<std::string> used, from.Column(kTablespacesInUse));
  const std::set<std::string> needed(used.begin(), used.end());
  ASSIGN_OR_RETURN(const migrate::Rows rows, cluster.Select(backup::kOptionsOfTablespaces));
  std::map<std::string, std::string> present;
  for (const std::vector<std::string>& row : rows) present[row[0]] = row[1];
  ASSIGN_OR_RETURN(const std::vector<std::string> differences,
                   backup::CheckNeededTablespaces(in_backup, needed, present));
  remarks->insert(remarks->end(), differences.begin(), differences.end());
  return from.Value(kTablespaceClause);
}

// Only superusers may connect while the schema is created, because each function belongs to root
// until the script's next statement, even with SECURITY DEFINER.
absl::Status CreateClosedDatabase(migrate::Database& cluster, const std::string& name,
                                  const std::string& clauses) {
  const std::string create = "CREATE DATABASE " + name + " TEMPLATE template0 " + clauses;
  RETURN_IF_ERROR(cluster.Run(create + " ALLOW_CONNECTIONS false"));
  RETURN_IF_ERROR(cluster.Run("REVOKE ALL ON DATABASE " + name + " FROM PUBLIC"));
  return cluster.Run("ALTER DATABASE " + name + " ALLOW_CONNECTIONS true");
}

// The owner can grant itself CONNECT, and would find other roles' tables without their triggers and
// constraints. Adds the statement that lets it in to `access`.
absl::Status ExcludeOwner(migrate::Database& cluster, const std::string& name,
                          std::vector<std::string>* access) {
  access->push_back("ALTER DATABASE " + name + " RESET steno.superusers_only");
  return cluster.Run("ALTER DATABASE " + name + " SET steno.superusers_only = on");
}

// Returns the statements that give a session of `to` the settings of `from` for expressions.
absl::StatusOr<std::string> PlanSettings(migrate::Database& from, migrate::Database& to,
                                         std::vector<std::string>* remarks) {
  // Function bodies may name other objects without a schema. The script's own bare names are those
  // of built-in objects.
  ASSIGN_OR_RETURN(const std::string path, from.InheritedPath());
  const std::string literal = to.Literal(path.empty() ? "pg_catalog" : "pg_catalog, " + path);
  std::string script = "SELECT pg_catalog.set_config('search_path', " + literal + ", false);\n";
  RETURN_IF_ERROR(to.Run(script));
  ASSIGN_OR_RETURN(const migrate::Rows settings, from.Select(kSettingsOfExpressions));
  for (const std::vector<std::string>& setting : settings) {
    // As at a login, a value that is no longer valid is not an error.
    if (const absl::Status valid = to.Run(setting[1]); valid.ok()) {
      script += setting[1] + "\n";
    } else {
      remarks->push_back(fmt::format("expressions were evaluated without the setting {}: {}",
                                     setting[0], std::string(valid.message())));
    }
  }
  return script;
}

// Only dumps of PostgreSQL 18 have these names. REQUIRES: `from` reports that version.
absl::Status CopyNamesOfNotNulls(migrate::Database& from, migrate::Database& to) {
  ASSIGN_OR_RETURN(const migrate::Rows original, from.Select(kNotNullConstraints));
  std::map<std::pair<std::string, std::string>, std::string> wanted;
  for (const std::vector<std::string>& row : original) {
    if (row[3] != "t") wanted[{row[0], row[1]}] = row[2];
  }
  if (wanted.empty()) return absl::OkStatus();
  RETURN_IF_ERROR(ReportVersion18(to));
  ASSIGN_OR_RETURN(const migrate::Rows copied, to.Select(kNotNullConstraints));
  // In two steps, because one may need the name that another has now.
  std::vector<std::string> renames;
  for (const std::vector<std::string>& row : copied) {
    const auto name = wanted.find({row[0], row[1]});
    if (name == wanted.end() || name->second == row[2]) continue;
    const std::string interim = fmt::format("steno_restore_{}", renames.size());
    RETURN_IF_ERROR(to.Run(fmt::format("{} {} TO {}", row[0], row[2], interim)));
    renames.push_back(fmt::format("{} {} TO {}", row[0], interim, name->second));
  }
  for (const std::string& rename : renames) RETURN_IF_ERROR(to.Run(rename));
  return absl::OkStatus();
}

// Adds what a pg_dump before 18 omits.
absl::Status CompleteDump(migrate::Database& from, const HostFlags& target,
                          const std::string& name) {
  migrate::Database to;
  RETURN_IF_ERROR(OpenAsRoot(target, name, &to));
  ASSIGN_OR_RETURN(const auto publications, from.Column(kPublishGeneratedColumns));
  if (!publications.empty()) RETURN_IF_ERROR(ReportVersion18(to));
  for (const std::string& statement : publications) RETURN_IF_ERROR(to.Run(statement));
  return CopyNamesOfNotNulls(from, to);
}

absl::Status FillDatabase(migrate::Database& from, const HostFlags& target, const std::string& name,
                          DumpOptions dump, std::vector<std::string>* remarks) {
  migrate::Database to;
  RETURN_IF_ERROR(OpenAsRoot(target, name, &to));
  RETURN_IF_ERROR(PipeDump(from, to, dump, "--section=pre-data", ""));
  ASSIGN_OR_RETURN(const auto hiding, from.Column(kHideRowsFromDatabaseOwner));
  for (const std::string& statement : hiding) RETURN_IF_ERROR(to.Run(statement));
  // The owner's expressions may need the privileges of pg_database_owner.
  ASSIGN_OR_RETURN(const std::string owner, from.Value(kOwnerOfDatabase));
  RETURN_IF_ERROR(to.Run("ALTER DATABASE " + name + " OWNER TO " + owner));
  // For checks, generated columns, indexes and materialized views.
  ASSIGN_OR_RETURN(const std::string settings, PlanSettings(from, to, remarks));
  return PipeDump(from, to, dump, "--section=data --section=post-data", settings);
}

// Returns the statements that give the copy `name` the privileges and isolation level of `from`.
absl::StatusOr<std::vector<std::string>> PlanAccessToCopy(migrate::Database& from,
                                                          const HostFlags& target,
                                                          const std::string& name) {
  migrate::Database to;
  RETURN_IF_ERROR(OpenAsRoot(target, name, &to));
  ASSIGN_OR_RETURN(std::vector<std::string> statements, migrate::PlanDatabase(from, to));
  ASSIGN_OR_RETURN(const std::string is_public, from.Value(kHasDefaultPrivileges));
  if (!is_public.empty()) {
    statements.push_back("GRANT CONNECT, TEMPORARY ON DATABASE " + name + " TO PUBLIC");
  }
  return statements;
}

// Dumps omit cron.job_state.
absl::Status CopyStatesOfJobs(migrate::Database& from, const HostFlags& target,
                              const std::string& name) {
  ASSIGN_OR_RETURN(const std::string has_jobs, from.Value(kHasJobs));
  if (has_jobs.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::vector<std::string> updates, from.Column(kStatesOfJobs));
  migrate::Database to;
  RETURN_IF_ERROR(OpenAsRoot(target, name, &to));
  for (const std::string& update : updates) RETURN_IF_ERROR(to.Run(update));
  return absl::OkStatus();
}

// Keeps the copy's jobs from starting when it gets its name: one may be what deleted the data.
absl::Status PauseJobsOf(migrate::Database& from, migrate::Database& cluster,
                         const std::string& new_name, std::vector<std::string>* remarks) {
  ASSIGN_OR_RETURN(const std::string has_jobs, from.Value(kHasJobs));
  if (has_jobs.empty()) return absl::OkStatus();
  ASSIGN_OR_RETURN(const std::string of_jobs, cluster.Value("SHOW cron.database_name"));
  if (of_jobs != new_name) {
    remarks->emplace_back("the copy's scheduled jobs do not run: cron.database_name is " + of_jobs);
    return absl::OkStatus();
  }
  remarks->emplace_back(sql::kCronPausedRemark);
  return cluster.Run("ALTER SYSTEM SET cron.launch_active_jobs = off");
}

// Other roles may connect only to the complete copy, which has its policies and triggers. Their
// sessions would prevent the rename, so it is in the transaction that grants them access.
absl::Status RenameAndGrant(migrate::Database& cluster, const std::string& name,
                            const std::string& quoted_new_name, std::vector<std::string> access) {
  RETURN_IF_ERROR(EndSessionsIn(cluster, name));
  access.push_back("ALTER DATABASE " + name + " RENAME TO " + quoted_new_name);
  return cluster.Run(absl::StrJoin(access, "; "));
}

}  // namespace

absl::StatusOr<std::vector<std::string>> RestoreDatabase(
    backup::Place* place, const backup::Chain& chain, const DatabaseRestore& request,
    const std::function<void(int64_t)>& on_bytes) {
  std::signal(SIGPIPE, SIG_IGN);
  migrate::Database cluster;
  RETURN_IF_ERROR(OpenAsRoot(request.target, "", &cluster));
  const std::string literal = cluster.Literal(request.new_name);
  ASSIGN_OR_RETURN(const std::string taken,
                   cluster.Value("SELECT 1 FROM pg_database WHERE datname = " + literal));
  if (!taken.empty()) {
    return absl::AlreadyExistsError(
        fmt::format("database {} already exists; --as gives it another name", literal));
  }
  ASSIGN_OR_RETURN(const std::string quoted, cluster.Value("SELECT quote_ident(" + literal + ")"));

  ASSIGN_OR_RETURN(const std::unique_ptr<ScratchNode> scratch, ScratchNode::Start());
  const HostFlags host = scratch->host();
  rpc::AdminClient client(host.host, kScratchCallMsMax, host.certificates());
  bool is_closed = false;
  BackupCatalog catalog;
  sql::Tablespaces tablespaces;
  std::vector<std::string> remarks;
  const backup::RestoreOptions options{
      .database = request.database,
      .ignores_placement = true,
      .tablespaces = request.ignores_placement ? nullptr : &tablespaces,
      .remarks = &remarks};
  RETURN_IF_ERROR(backup::RestoreBackup(
      place, chain,
      [&](std::string versions, bool last) {
        catalog.Add(versions);
        is_closed |= OpenDatabase(request.database, &versions);
        return client.Restore(std::move(versions), last);
      },
      on_bytes, options));
  if (!request.accepts_changed_results)
    RETURN_IF_ERROR(catalog.CheckResultsStay(request.database, cluster));
  migrate::Database restored;
  RETURN_IF_ERROR(OpenAsRoot(host, request.database, &restored));
  ASSIGN_OR_RETURN(const auto settings, restored.Column(kSettingsOfDatabase));
  remarks.insert(remarks.end(), settings.begin(), settings.end());
  ASSIGN_OR_RETURN(const int version, ChooseDumpVersion(restored, &remarks));
  const DumpOptions dump{.version = version, .with_tablespaces = !request.ignores_placement};
  ASSIGN_OR_RETURN(const std::string tablespace,
                   PlanTablespaces(restored, cluster, std::move(tablespaces), &remarks));

  const std::string prefix = "steno_restore_" + migrate::FingerprintOf(request.new_name);
  RETURN_IF_ERROR(DropIncompleteCopies(cluster, prefix));
  // A run whose copy was dropped may still be running, and must not fill or rename this one.
  const std::string temporary = fmt::format("{}_{:016x}", prefix, Rng::FromEntropy().Next());
  ASSIGN_OR_RETURN(const std::string locale, migrate::LocaleClauseOf(restored));
  RETURN_IF_ERROR(CreateClosedDatabase(cluster, temporary, locale + tablespace));
  auto access = PlanAccessToCopy(restored, request.target, temporary);
  absl::Status status = access.status();
  if (status.ok()) status = ExcludeOwner(cluster, temporary, &*access);
  if (status.ok()) status = FillDatabase(restored, request.target, temporary, dump, &remarks);
  if (status.ok()) status = CompleteDump(restored, request.target, temporary);
  if (status.ok()) status = CopyStatesOfJobs(restored, request.target, temporary);
  if (status.ok() && is_closed) {
    status = cluster.Run("ALTER DATABASE " + temporary + " ALLOW_CONNECTIONS false");
  }
  if (status.ok()) status = PauseJobsOf(restored, cluster, request.new_name, &remarks);
  if (status.ok()) status = RenameAndGrant(cluster, temporary, quoted, *access);
  if (status.ok()) return remarks;
  if (cluster.Run("DROP DATABASE IF EXISTS " + temporary + " WITH (FORCE)").ok()) return status;
  return absl::Status(status.code(), fmt::format("{}. The incomplete database {} remains",
                                                 std::string(status.message()), temporary));
}

}  // namespace steno::tool
