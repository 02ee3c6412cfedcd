// Publications, replication slots and subscriptions.
#include <algorithm>

#include "sql/catalog/access/session_role.h"
#include "sql/catalog/objects/not_null_constraints.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/server_view.h"
#include "sql/types/lsn.h"

namespace steno::sql {
namespace {

// 2000-01-01 in microseconds since 1970.
constexpr int64_t kYear2000Us = 946'684'800'000'000;

Datum LsnOrNull(uint64_t lsn) {
  return lsn == 0 ? Datum::Null() : FromLsn(lsn);
}
Datum UnixTimeOrNull(int64_t unix_us) {
  return unix_us == 0 ? Datum::Null() : Datum::Int(unix_us - kYear2000Us);
}
Datum StringArray(TypeId element, const std::vector<std::string>& texts) {
  std::vector<Datum> values;
  values.reserve(texts.size());
  for (const std::string& text : texts) values.push_back(Datum::String(text));
  return Datum::FromArray(ArrayValue::Of(element, std::move(values)));
}

const ReplicationRecords& ReplicationOf(const VirtualContext& context) {
  static const auto* const none = new ReplicationRecords();
  const auto& records = context.server.replication;
  return records == nullptr ? *none : *records;
}

void FillPublication(const VirtualContext& context, RowMaker& row) {
  for (const Publication& one : PublicationsOf(context.snapshot, context.database_id)) {
    row.Int("oid", one.oid)
        .Text("pubname", one.name)
        .Int("pubowner", one.owner)
        .Bool("puballtables", one.all_tables)
        .Bool("pubinsert", (one.actions & Publication::kInsert) != 0)
        .Bool("pubupdate", (one.actions & Publication::kUpdate) != 0)
        .Bool("pubdelete", (one.actions & Publication::kDelete) != 0)
        .Bool("pubtruncate", (one.actions & Publication::kTruncate) != 0)
        .Bool("pubviaroot", one.via_root)
        .Char("pubgencols", one.with_generated ? 's' : 'n')
        .Emit();
  }
}

void FillPublicationNamespace(const VirtualContext& context, RowMaker& row) {
  for (const Publication& one : PublicationsOf(context.snapshot, context.database_id)) {
    for (const Publication::Schema& entry : one.schemas) {
      if (SchemaName(context.snapshot, entry.schema).empty()) continue;
      row.Int("oid", entry.oid).Int("pnpubid", one.oid).Int("pnnspid", entry.schema).Emit();
    }
  }
}

void FillPublicationRel(const VirtualContext& context, RowMaker& row) {
  for (const Publication& one : PublicationsOf(context.snapshot, context.database_id)) {
    for (const Publication::Table& entry : one.tables) {
      const TableDescriptor* const table = FindTableById(context.snapshot, entry.table);
      if (table == nullptr) continue;
      if (!entry.filter.empty()) row.Text("prqual", NodeTreeOf(table->id, entry.filter));
      if (!entry.columns.empty()) {
        row.Set("prattrs", Int2Vector({entry.columns.begin(), entry.columns.end()}));
      }
      row.Int("oid", entry.oid).Int("prpubid", one.oid).Int("prrelid", entry.table).Emit();
    }
  }
}

void FillPublicationTables(const VirtualContext& context, RowMaker& row) {
  for (const Publication& one : PublicationsOf(context.snapshot, context.database_id)) {
    for (const Coverage& covered : PublishedTablesOf(context.snapshot, context.database_id, one)) {
      const TableDescriptor& table = *covered.published;
      const Publication::Table entry = covered.entry ? *covered.entry : Publication::Table();
      // Before version 18, PostgreSQL also lists the generated columns, which it does not send.
      const bool lists_all = entry.columns.empty() && !ReportsVersion18(context.session);
      std::vector<std::string> names;
      for (const ColumnDescriptor& column : table.columns) {
        if (lists_all ? IsShown(column) : covered.Publishes(column)) names.push_back(column.name);
      }
      if (!entry.filter.empty())
        row.Text("rowfilter", context.catalog->definition_texts()->Expression(
                                  entry.filter, DefinitionPlace::In(table)));
      row.Text("pubname", one.name)
          .Text("schemaname", SchemaName(context.snapshot, table.schema_id))
          .Text("tablename", table.name)
          .Set("attnames", StringArray(TypeId::kName, names))
          .Emit();
    }
  }
}

void FillReplicationSlots(const VirtualContext& context, RowMaker& row) {
  const ReplicationRecords& records = ReplicationOf(context);
  for (const Slot& slot : records.slots) {
    const bool active = slot.lease.IsHeld(records.now_us);
    if (slot.temporary && !active) continue;
    if (active) row.Int("active_pid", slot.lease.process_id);
    // Connectors check that the last change which they have stored is not below restart_lsn.
    const uint64_t restart = slot.consumer.confirmed - kChangeLsnSpan - 1;
    const char* const retained =
        slot.CanResumeAt(slot.consumer.confirmed) ? "reserved" : "unreserved";
    row.Text("slot_name", slot.name)
        .Text("plugin", slot.plugin)
        .Text("slot_type", "logical")
        .Int("datoid", slot.database)
        .Text("database", DatabaseName(context.snapshot, slot.database))
        .Bool("temporary", slot.temporary)
        .Bool("active", active)
        .Set("restart_lsn", LsnOrNull(slot.lost ? 0 : restart))
        .Set("confirmed_flush_lsn", FromLsn(slot.consumer.confirmed))
        .Text("wal_status", slot.lost ? "lost" : retained)
        .Bool("two_phase", false)
        .Bool("conflicting", false)
        .Bool("failover", slot.failover)
        .Bool("synced", false)
        .Emit();
  }
}

// A position is a time, so its lag is its age.
Datum LagOfPosition(uint64_t lsn, int64_t now_us) {
  if (lsn == 0) return Datum::Null();
  Interval lag{};
  lag.micros = std::max<int64_t>(now_us - kv::Timestamp(lsn).wall_us(), 0);
  return Datum::FromInterval(lag);
}

void FillStatReplication(const VirtualContext& context, RowMaker& row) {
  const ReplicationRecords& records = ReplicationOf(context);
  const Roles& roles = *context.snapshot.roles;
  const RoleDescriptor* const viewer = roles.Find(context.session.user_id());
  const bool sees_all =
      viewer != nullptr && (viewer->superuser || roles.Inherits(viewer->id, kReadAllStatsRole));
  for (const Slot& slot : records.slots) {
    const BackendInfo* const backend = context.server.FindBackend(slot.lease.process_id);
    if (!slot.lease.IsHeld(records.now_us) || !slot.stream.running || backend == nullptr) continue;
    const DescriptorId role = RoleIdOf(backend->user, roles);
    if (const RoleDescriptor* const named = roles.Find(role)) row.Text("usename", named->name);
    if (sees_all || role == context.session.user_id()) {
      row.Text("client_addr", backend->client_address)
          .Int("client_port", backend->client_port)
          .Int("backend_start", backend->backend_start);
    }
    row.Int("pid", backend->process_id)
        .Int("usesysid", role)
        .Text("application_name", backend->application_name)
        .Text("state", "streaming")
        .Set("sent_lsn", LsnOrNull(slot.stream.sent))
        .Set("write_lsn", LsnOrNull(slot.stream.written))
        .Set("flush_lsn", FromLsn(slot.consumer.confirmed))
        .Set("replay_lsn", LsnOrNull(slot.stream.applied))
        .Set("write_lag", LagOfPosition(slot.stream.written, records.now_us))
        .Set("flush_lag", LagOfPosition(slot.consumer.confirmed, records.now_us))
        .Set("replay_lag", LagOfPosition(slot.stream.applied, records.now_us))
        .Int("sync_priority", 0)
        .Text("sync_state", "async")
        .Set("reply_time", UnixTimeOrNull(slot.stream.reply_us))
        .Emit();
  }
}

void FillSubscription(const VirtualContext& context, RowMaker& row) {
  for (const Subscription& one : ReplicationOf(context).subscriptions) {
    if (!one.slot.empty()) row.Text("subslotname", one.slot);
    row.Int("oid", one.oid)
        .Int("subdbid", one.database)
        .Set("subskiplsn", FromLsn(one.skip_lsn))
        .Text("subname", one.name)
        .Int("subowner", one.owner)
        .Bool("subenabled", one.enabled)
        .Char("subtwophasestate", 'd')
        .Bool("subdisableonerr", one.disable_on_error)
        .Text("subconninfo", one.connection)
        .Text("subsynccommit", "on")
        .Bool("subpasswordrequired", true)
        .Text("suborigin", one.skips_replicated ? "none" : "any")
        .Set("subpublications", StringArray(TypeId::kText, one.publications))
        .Emit();
  }
}

void FillSubscriptionRel(const VirtualContext& context, RowMaker& row) {
  for (const Subscription& one : ReplicationOf(context).subscriptions) {
    if (one.database != context.database_id) continue;
    for (const Subscription::Table& table : one.tables) {
      row.Int("srsubid", one.oid)
          .Int("srrelid", table.id)
          .Char("srsubstate", table.copied ? 'r' : 'i')
          .Set("srsublsn", LsnOrNull(table.copied_lsn))
          .Emit();
    }
  }
}

SubscriptionWorker WorkerOf(const ReplicationRecords& records, const Subscription& subscription) {
  const auto found = records.workers.find(subscription.oid);
  return found == records.workers.end() ? SubscriptionWorker() : found->second;
}

void FillStatSubscription(const VirtualContext& context, RowMaker& row) {
  const ReplicationRecords& records = ReplicationOf(context);
  for (const Subscription& one : records.subscriptions) {
    const SubscriptionWorker worker = WorkerOf(records, one);
    if (worker.lease.IsHeld(records.now_us)) {
      row.Int("pid", worker.lease.process_id)
          .Set("received_lsn", LsnOrNull(worker.received))
          .Set("last_msg_receipt_time", UnixTimeOrNull(worker.received_us))
          .Set("latest_end_lsn", LsnOrNull(worker.confirmed))
          .Set("latest_end_time", UnixTimeOrNull(worker.received_us));
    }
    row.Int("subid", one.oid).Text("subname", one.name).Emit();
  }
}

void FillSubscriptionStats(const VirtualContext& context, RowMaker& row) {
  const ReplicationRecords& records = ReplicationOf(context);
  for (const Subscription& one : records.subscriptions) {
    const SubscriptionWorker worker = WorkerOf(records, one);
    row.Int("subid", one.oid)
        .Text("subname", one.name)
        .Int("apply_error_count", worker.apply_errors)
        .Int("sync_error_count", worker.copy_errors)
        .Emit();
  }
}

void FillOriginStatus(const VirtualContext& context, RowMaker& row) {
  for (const auto& [oid, origin] : ReplicationOf(context).origins) {
    row.Int("local_id", oid)
        .Text("external_id", "pg_" + std::to_string(oid))
        .Set("remote_lsn", FromLsn(origin.applied))
        .Emit();
  }
}

constexpr NamedFiller kReplicationFillers[] = {
    {"pg_catalog", "pg_publication", FillPublication},
    {"pg_catalog", "pg_publication_namespace", FillPublicationNamespace},
    {"pg_catalog", "pg_publication_rel", FillPublicationRel},
    {"pg_catalog", "pg_publication_tables", FillPublicationTables},
    {"pg_catalog", "pg_replication_slots", FillReplicationSlots},
    {"pg_catalog", "pg_replication_origin_status", FillOriginStatus},
    {"pg_catalog", "pg_stat_replication", FillStatReplication},
    {"pg_catalog", "pg_subscription", FillSubscription},
    {"pg_catalog", "pg_subscription_rel", FillSubscriptionRel},
    {"pg_catalog", "pg_stat_subscription", FillStatSubscription},
    {"pg_catalog", "pg_stat_subscription_stats", FillSubscriptionStats},
};

}  // namespace

std::span<const NamedFiller> ReplicationFillers() {
  return kReplicationFillers;
}

}  // namespace steno::sql
