// pg_database, pg_settings: what is beyond one database, and what is of one session.
#include <algorithm>

#include "base/time_zones.h"
#include "kv/api/lock_modes.h"
#include "sql/catalog/access/session_role.h"
#include "sql/catalog/objects/not_null_constraints.h"
#include "sql/catalog/objects/tablespace_options.h"
#include "sql/catalog/objects/templates.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/server_view.h"
#include "sql/parser/parser.h"
#include "sql/types/datetime/datetime.h"
#include "sql/types/text/collation.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

void SetLocaleColumns(const DatabaseLocale& locale, int version, RowMaker& row) {
  constexpr int kFirstVersionWithBuiltin = 17;
  // The tools of earlier versions fail on a provider that they do not know.
  if (locale.provider == 'b' && version < kFirstVersionWithBuiltin) {
    const std::string_view name = locale.locale == "C" ? "C" : "C.UTF-8";
    row.Char("datlocprovider", 'c').Text("datcollate", name).Text("datctype", name);
    return;
  }
  row.Char("datlocprovider", locale.provider)
      .Text("datcollate", locale.collate)
      .Text("datctype", locale.ctype);
  if (locale.provider != 'c') row.Text("datlocale", locale.locale);
  if (locale.provider == 'i') row.Text("daticulocale", locale.locale);
  if (locale.rules.sorts_by_language())
    row.Text("datcollversion", CollationVersion(locale.rules.order));
}

void FillDatabase(const VirtualContext& context, RowMaker& row) {
  for (const DatabaseDescriptor& database : context.snapshot.databases) {
    SetLocaleColumns(database.locale, ReportedVersion(context.session), row);
    row.Int("oid", database.id)
        .Text("datname", database.name)
        .Int("datdba", context.snapshot.roles->PlaceOf(database.id).owner)
        .Set("datacl", AclDatum(context.snapshot, context.snapshot.roles->PlaceOf(database.id).acl))
        .Int("encoding", 6)
        .Bool("datistemplate", IsTemplate(database))
        .Bool("datallowconn", database.allows_connections)
        .Int("datconnlimit", -1)
        .Int("dattablespace", TablespaceOid(database.tablespace))
        .Emit();
  }
}

void FillSettings(const VirtualContext& context, RowMaker& row) {
  for (const FunctionHost::Setting& s : context.session.AllSettings()) {
    row.Text("name", s.name)
        .Set("setting", s.is_read ? Datum::String(s.value) : Datum::Null())
        .Text("category", s.category)
        .Text("short_desc", s.description)
        .Text("context", s.context)
        .Text("vartype", s.vartype)
        .Text("source", "default")
        .Text("boot_val", s.boot_value)
        .Text("reset_val", s.boot_value)
        .Bool("pending_restart", false);
    if (!s.unit.empty()) row.Text("unit", s.unit);
    row.Emit();
  }
}

void FillPreparedStatements(const VirtualContext& context, RowMaker& row) {
  for (const FunctionHost::PreparedInfo& s : context.session.PreparedStatements()) {
    std::vector<Datum> types;
    types.reserve(s.parameter_types.size());
    for (TypeId type : s.parameter_types) types.push_back(Datum::Int(static_cast<int64_t>(type)));
    row.Text("name", s.name)
        .Text("statement", s.statement)
        .Int("prepare_time", s.prepare_time)
        .Set("parameter_types",
             Datum::FromArray(ArrayValue::Of(TypeId::kRegType, std::move(types))))
        .Bool("from_sql", s.from_sql)
        .Int("generic_plans", 0)
        .Int("custom_plans", 0)
        .Emit();
  }
}

// The statement that declares a cursor says it.
bool IsScrollable(const FunctionHost::CursorInfo& cursor) {
  const auto parsed = Parse(cursor.statement);
  return parsed.has_value() && std::ranges::any_of(*parsed, [&](const ParsedStatement& one) {
           if (one.statement->kind != ast::StatementKind::kDeclareCursor) return false;
           const auto& declare = ast::As<ast::DeclareCursorStatement>(*one.statement);
           return declare.name == cursor.name && declare.scroll.value_or(false);
         });
}

void FillCursors(const VirtualContext& context, RowMaker& row) {
  for (const FunctionHost::CursorInfo& c : context.session.Cursors()) {
    row.Text("name", c.name)
        .Text("statement", c.statement)
        .Bool("is_holdable", c.holdable)
        .Bool("is_binary", false)
        .Bool("is_scrollable", IsScrollable(c))
        .Int("creation_time", c.creation_time)
        .Emit();
  }
}

// Whether the user may see what the sessions of `role` do.
bool SeesSessionsOf(const VirtualContext& context, DescriptorId role) {
  const Roles& roles = *context.snapshot.roles;
  const RoleDescriptor* const reader = roles.Find(context.session.user_id());
  return reader != nullptr &&
         (roles.Inherits(reader->id, kReadAllStatsRole) || roles.Inherits(reader->id, role));
}

void FillActivity(const VirtualContext& context, RowMaker& row) {
  for (const BackendInfo& b : context.server.backends) {
    const Roles& roles = *context.snapshot.roles;
    const DescriptorId role_id = RoleIdOf(b.user, roles);
    if (const RoleDescriptor* const role = roles.Find(role_id)) row.Text("usename", role->name);
    if (!SeesSessionsOf(context, role_id)) {
      row.Int("datid", b.database_id)
          .Text("datname", b.database)
          .Int("pid", b.process_id)
          .Int("usesysid", role_id)
          .Text("application_name", b.application_name)
          .Text("query", "<insufficient privilege>")
          .Emit();
      continue;
    }
    row.Int("datid", b.database_id)
        .Text("datname", b.database)
        .Int("pid", b.process_id)
        .Int("usesysid", role_id)
        .Text("application_name", b.application_name)
        .Text("client_addr", b.client_address)
        .Int("client_port", b.client_port)
        .Int("backend_start", b.backend_start)
        .Int("state_change", b.state_change)
        .Text("state", b.state)
        .Text("query", b.query)
        .Text("backend_type", "client backend");
    if (b.transaction_start != 0) row.Int("xact_start", b.transaction_start);
    if (b.query_start != 0) row.Int("query_start", b.query_start);
    if (!b.wait_type.empty()) {
      row.Text("wait_event_type", b.wait_type).Text("wait_event", b.wait_event);
    }
    row.Emit();
  }
}

// Sets the columns that commands of all kinds have. False: the user may see no more of this one.
bool BeginProgress(const VirtualContext& context, const ProgressInfo& command, RowMaker& row) {
  row.Int("pid", command.process_id)
      .Int("datid", command.database_id)
      .Text("datname", command.database);
  if (!SeesSessionsOf(context, RoleIdOf(command.user, *context.snapshot.roles))) return false;
  row.Int("relid", command.relation);
  return true;
}

void FillProgressCopy(const VirtualContext& context, RowMaker& row) {
  for (const ProgressInfo& copy : context.server.progress) {
    if (copy.command != ProgressInfo::Command::kCopy) continue;
    if (copy.counts.size() < ProgressInfo::kCounts) continue;
    if (BeginProgress(context, copy, row)) {
      row.Text("command", copy.counts[ProgressInfo::kCopyCommand] == 1 ? "COPY FROM" : "COPY TO")
          .Text("type", "PIPE")
          .Int("bytes_processed", copy.counts[ProgressInfo::kBytesProcessed])
          .Int("bytes_total", copy.counts[ProgressInfo::kBytesTotal])
          .Int("tuples_processed", copy.counts[ProgressInfo::kTuplesProcessed])
          .Int("tuples_excluded", copy.counts[ProgressInfo::kTuplesExcluded]);
    }
    row.Emit();
  }
}

void FillProgressCreateIndex(const VirtualContext& context, RowMaker& row) {
  for (const ProgressInfo& build : context.server.progress) {
    if (build.command != ProgressInfo::Command::kCreateIndex) continue;
    if (build.counts.size() < ProgressInfo::kCounts) continue;
    if (BeginProgress(context, build, row)) {
      const bool concurrently = build.counts[ProgressInfo::kIndexCommand] == 2;
      row.Int("index_relid", build.counts[ProgressInfo::kIndexOid])
          .Text("command", concurrently ? "CREATE INDEX CONCURRENTLY" : "CREATE INDEX")
          .Text("phase", "building index: scanning table")
          .Int("tuples_total", build.counts[ProgressInfo::kIndexTuplesTotal])
          .Int("tuples_done", build.counts[ProgressInfo::kIndexTuplesDone]);
      for (const char* const none :
           {"lockers_total", "lockers_done", "current_locker_pid", "blocks_total", "blocks_done",
            "partitions_total", "partitions_done"}) {
        row.Int(none, 0);
      }
    }
    row.Emit();
  }
}

// class_id of a table's lock says in which way.
std::string_view ModeOf(const ServerLock& lock) {
  const bool of_table =
      lock.relation != 0 && lock.class_id != 0 &&
      lock.class_id <= static_cast<uint32_t>(kv::LockStrength::kTableAccessExclusive);
  if (of_table) return kv::ModeName(static_cast<kv::LockStrength>(lock.class_id));
  return lock.shared ? "ShareLock" : "ExclusiveLock";
}

void FillLocks(const VirtualContext& context, RowMaker& row) {
  for (const ServerLock& lock : context.server.locks) {
    if (lock.relation == 0) {
      row.Text("locktype", "advisory")
          .Int("database", lock.database_id)
          .Int("classid", lock.class_id)
          .Int("objid", lock.object_id)
          .Int("objsubid", lock.object_part);
    } else {
      const TableDescriptor* const table = FindTableById(context.snapshot, lock.relation);
      // Plans depend on more than relations.
      const bool known =
          table != nullptr || std::ranges::any_of(context.snapshot.views, [&](const ViewPtr& view) {
            return view->id == lock.relation;
          });
      if (lock.class_id != 0 && !known) continue;
      row.Text("locktype", lock.row == 0 ? "relation" : "tuple")
          .Int("database", table == nullptr ? 0 : context.database_id)
          .Int("relation", lock.relation);
      // The row has no place, but a name of as many bits as a place takes.
      if (lock.row != 0) {
        row.Int("page", static_cast<int32_t>(lock.row >> 32))
            .Int("tuple", static_cast<int16_t>(lock.row));
      }
    }
    row.Int("pid", lock.process_id)
        .Text("mode", ModeOf(lock))
        .Bool("granted", lock.granted)
        .Bool("fastpath", false)
        .Emit();
  }
}

void FillTablespace(const VirtualContext& context, RowMaker& row) {
  for (const auto& [id, tablespace] : TablespacesOf(context.snapshot)) {
    std::vector<Datum> options;
    for (const std::string& text : TablespaceOptionTexts(tablespace))
      options.push_back(Datum::String(text));
    if (!options.empty()) {
      row.Set("spcoptions", Datum::FromArray(ArrayValue::Of(TypeId::kText, std::move(options))));
    }
    row.Int("oid", tablespace.oid())
        .Text("spcname", tablespace.name)
        .Int("spcowner", tablespace.owner)
        .Set("spcacl", AclDatum(context.snapshot, tablespace.acl))
        .Emit();
  }
}

void FillZoneNames(const VirtualContext& context, RowMaker& row) {
  const absl::Time now = ToAbslTime(context.session.statement_time());
  for (const std::string& name : TimeZoneNames()) {
    absl::TimeZone zone;
    if (!absl::LoadTimeZone(name, &zone)) continue;
    const absl::TimeZone::CivilInfo there = zone.At(now);
    row.Text("name", name)
        .Text("abbrev", there.zone_abbr)
        .Set("utc_offset", Datum::FromInterval({.micros = there.offset * kMicrosPerSecond}))
        .Bool("is_dst", there.is_dst)
        .Emit();
  }
}

constexpr NamedFiller kServerFillers[] = {
    {"pg_catalog", "pg_database", FillDatabase},
    {"pg_catalog", "pg_settings", FillSettings},
    {"pg_catalog", "pg_tablespace", FillTablespace},
    {"pg_catalog", "pg_stat_activity", FillActivity},
    {"pg_catalog", "pg_locks", FillLocks},
    {"pg_catalog", "pg_stat_progress_copy", FillProgressCopy},
    {"pg_catalog", "pg_stat_progress_create_index", FillProgressCreateIndex},
    {"pg_catalog", "pg_cursors", FillCursors},
    {"pg_catalog", "pg_prepared_statements", FillPreparedStatements},
    {"pg_catalog", "pg_timezone_names", FillZoneNames},
};

}  // namespace

std::span<const NamedFiller> ServerFillers() {
  return kServerFillers;
}

Datum TablespaceDatum(const VirtualContext& context, const TableDescriptor& table) {
  if (ShownTablespaceOid(context.snapshot, context.database_id, table.key_id()) == 0)
    return Datum::Null();
  return Datum::String(TablespaceName(context.snapshot, table.tablespace));
}

}  // namespace steno::sql
