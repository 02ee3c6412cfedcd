// Functions on replication slots, publications and subscriptions. Those that wait are answered by
// the session (host_calls.h).
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "sql/expr/function_lists.h"
#include "sql/expr/given_rows.h"
#include "sql/expr/relation_facts.h"
#include "sql/types/errors.h"
#include "sql/types/lsn.h"

namespace steno::sql {
namespace {

using enum TypeId;
using ReplicationKind = ReplicationCall::Kind;

HostCall CallOf(ReplicationCall call) {
  return BoxedCall<ReplicationCall>(std::move(call));
}

std::string StringArgument(const CallFrame& f, size_t i) {
  return std::string(f.arg(i).as_string());
}

// (slot_name, plugin, temporary, twophase, failover)
std::unique_ptr<SetGenerator> CreateSlotRows(CallFrame& f) {
  if (f.size > 3 && f.arg(3).as_bool()) {
    f.Fail(errors::FeatureNotSupported("two-phase decoding is not supported"));
    return nullptr;
  }
  return AskHostForRows(f, CallOf({.kind = ReplicationKind::kCreateSlot,
                                   .slot = StringArgument(f, 0),
                                   .plugin = StringArgument(f, 1),
                                   .temporary = f.size > 2 && f.arg(2).as_bool(),
                                   .failover = f.size > 4 && f.arg(4).as_bool()}));
}

// (src_slot_name, dst_slot_name, temporary, plugin)
std::unique_ptr<SetGenerator> CopySlotRows(CallFrame& f) {
  return AskHostForRows(f, CallOf({.kind = ReplicationKind::kCopySlot,
                                   .slot = StringArgument(f, 1),
                                   .plugin = f.size > 3 ? StringArgument(f, 3) : "",
                                   .temporary = f.size > 2 && f.arg(2).as_bool(),
                                   .source = StringArgument(f, 0),
                                   .keeps_persistence = f.size == 2}));
}

Datum VoidUnlessFailed(const Datum& answer) {
  return answer.is_null() ? answer : Datum::String("");
}

Datum DropSlotFunction(CallFrame& f) {
  return VoidUnlessFailed(
      AskHost(f, CallOf({.kind = ReplicationKind::kDropSlot, .slot = StringArgument(f, 0)})));
}

std::unique_ptr<SetGenerator> AdvanceSlotRows(CallFrame& f) {
  return AskHostForRows(f, CallOf({.kind = ReplicationKind::kAdvanceSlot,
                                   .slot = StringArgument(f, 0),
                                   .lsn = ToLsn(f.arg(1))}));
}

// (slot_name, upto_lsn, upto_nchanges, options...)
template <ReplicationKind kind, bool binary>
std::unique_ptr<SetGenerator> SlotChangeRows(CallFrame& f) {
  ReplicationCall call{.kind = kind, .binary = binary};
  for (size_t i = 0; i < f.size; ++i) {
    if (i == 1 || i == 2) continue;
    if (f.arg(i).is_null()) {
      f.Fail(errors::NullNotAllowed("the slot name and the options must not be null"));
      return nullptr;
    }
    (i == 0 ? call.slot : call.options.emplace_back()) = StringArgument(f, i);
  }
  if (!f.arg(1).is_null()) call.lsn = ToLsn(f.arg(1));
  if (!f.arg(2).is_null()) call.changes_max = f.arg(2).as_int();
  return AskHostForRows(f, CallOf(std::move(call)));
}

// (subscription, generation, table, previous, lsn, commit time)
Datum AdvanceSubscription(CallFrame& f) {
  return VoidUnlessFailed(
      AskHost(f, CallOf({.kind = ReplicationKind::kAdvanceSubscription,
                         .lsn = ToLsn(f.arg(4)),
                         .subscription = static_cast<uint32_t>(f.arg(0).as_int()),
                         .generation = static_cast<uint64_t>(f.arg(1).as_int()),
                         .table = static_cast<uint32_t>(f.arg(2).as_int()),
                         .previous_lsn = ToLsn(f.arg(3)),
                         .commit_time = f.arg(5).as_int()})));
}

std::unique_ptr<SetGenerator> SubscriptionStatusRows(CallFrame& f) {
  return AskHostForRows(f, CallOf({.kind = ReplicationKind::kSubscriptionStatus}));
}

// (transactional, prefix, content, flush). Every message is flushed.
Datum EmitMessageFunction(CallFrame& f) {
  ReplicationCall call{.kind = f.arg(0).as_bool() ? ReplicationKind::kEmitTransactionalMessage
                                                  : ReplicationKind::kEmitMessage,
                       .options = {StringArgument(f, 1), StringArgument(f, 2)}};
  if (AskHost(f, CallOf(std::move(call))).is_null()) return Datum::Null();
  const SharedRows answer = f.context.host_calls->Rows();
  return answer == nullptr || answer->empty() ? FromLsn(0) : answer->front().front();
}

template <ReplicationKind kind>
std::unique_ptr<SetGenerator> ControlRows(CallFrame& f) {
  return AskHostForRows(f, CallOf({.kind = kind}));
}

// pg_class.relfilenode is the relation's OID too.
Datum RelationFilenode(CallFrame& f) {
  return f.arg(0);
}

const RelationFacts* FactsOrFail(CallFrame& f) {
  const RelationFacts* const facts =
      f.context.catalog == nullptr ? nullptr : f.context.catalog->relation_facts();
  if (facts != nullptr && f.context.session != nullptr) return facts;
  f.Fail(errors::FeatureNotSupported("catalog functions are not supported in this place"));
  return nullptr;
}

// (publication...)
std::unique_ptr<SetGenerator> PublicationTableRows(CallFrame& f) {
  const RelationFacts* const facts = FactsOrFail(f);
  if (facts == nullptr) return nullptr;
  std::vector<Row> rows;
  std::set<int64_t> tables;
  for (size_t i = 0; i < f.size; ++i) {
    const std::string_view name = f.arg(i).as_string();
    auto published = facts->PublicationTables(f.context.session->database_id(), name);
    if (!published.has_value()) {
      f.Fail(errors::UndefinedObject("publication", name));
      return nullptr;
    }
    for (Row& row : *published) {
      tables.insert(row[0].as_int());
      rows.push_back(std::move(row));
    }
  }
  // If another publication has its root, a partition's changes are sent as the root's.
  std::erase_if(rows, [&](const Row& row) {
    auto place = facts->PlaceInTree(static_cast<uint32_t>(row[0].as_int()));
    for (; place.has_value() && place->parent != 0; place = facts->PlaceInTree(place->parent)) {
      if (tables.contains(place->parent)) return true;
    }
    return false;
  });
  return GenerateRows(std::make_shared<const std::vector<Row>>(std::move(rows)));
}

Datum ReplicaIdentityIndex(CallFrame& f) {
  const RelationFacts* const facts = FactsOrFail(f);
  const uint32_t oid =
      facts == nullptr ? 0 : facts->ReplicaIdentityIndex(static_cast<uint32_t>(f.arg(0).as_int()));
  return oid == 0 ? Datum::Null() : Datum::Int(oid);
}

FunctionDef RowsFn(std::string_view name, std::vector<TypeId> params, SetKernel kernel,
                   std::vector<std::string_view> columns, std::vector<TypeId> types) {
  FunctionDef def = Fn(name, std::move(params), kRecord, nullptr, Volatility::kVolatile);
  def.set_kernel = kernel;
  def.set_columns = std::move(columns);
  def.set_types = std::move(types);
  return def;
}

void AddEmitAndCopy(FunctionList* out) {
  for (const TypeId content : {kText, kBytea}) {
    FunctionDef& emit =
        out->emplace_back(Fn("pg_logical_emit_message", {kBool, kText, content, kBool}, kLsnType,
                             EmitMessageFunction, Volatility::kVolatile));
    emit.param_names = {"transactional", "prefix", "message", "flush"};
    emit.defaults = {"false"};
    emit.calls_host = true;
  }
  for (const size_t count : {2, 3, 4}) {
    FunctionDef& copy =
        out->emplace_back(RowsFn("pg_copy_logical_replication_slot", {kName, kName, kBool, kName},
                                 CopySlotRows, {"slot_name", "lsn"}, {kName, kLsnType}));
    copy.param_names = {"src_slot_name", "dst_slot_name", "temporary", "plugin"};
    copy.params.resize(count);
    copy.param_names.resize(count);
    copy.calls_host = true;
  }
}

}  // namespace

void AddReplicationFunctions(FunctionList* out) {
  const auto add = [out](FunctionDef def) -> FunctionDef& {
    def.calls_host = true;
    return out->emplace_back(std::move(def));
  };
  FunctionDef& create =
      add(RowsFn("pg_create_logical_replication_slot", {kName, kName, kBool, kBool, kBool},
                 CreateSlotRows, {"slot_name", "lsn"}, {kName, kLsnType}));
  create.param_names = {"slot_name", "plugin", "temporary", "twophase", "failover"};
  create.defaults = {"false", "false", "false"};
  add(Fn("pg_drop_replication_slot", {kName}, kVoid, DropSlotFunction, Volatility::kVolatile));
  add(RowsFn("pg_replication_slot_advance", {kName, kLsnType}, AdvanceSlotRows,
             {"slot_name", "end_lsn"}, {kName, kLsnType}));
  const auto add_changes = [&](std::string_view name, SetKernel kernel, TypeId data) {
    FunctionDef def = RowsFn(name, {kName, kLsnType, kInt4}, kernel, {"lsn", "xid", "data"},
                             {kLsnType, kXid, data});
    def.strict = false;
    add(def);
    def.params.push_back(kText);
    def.variadic = true;
    add(std::move(def));
  };
  constexpr ReplicationKind kGet = ReplicationKind::kGetChanges;
  constexpr ReplicationKind kPeek = ReplicationKind::kPeekChanges;
  add_changes("pg_logical_slot_get_changes", SlotChangeRows<kGet, false>, kText);
  add_changes("pg_logical_slot_peek_changes", SlotChangeRows<kPeek, false>, kText);
  add_changes("pg_logical_slot_get_binary_changes", SlotChangeRows<kGet, true>, kBytea);
  add_changes("pg_logical_slot_peek_binary_changes", SlotChangeRows<kPeek, true>, kBytea);
  const size_t first_added = out->size();
  AddEmitAndCopy(out);
  add(RowsFn(
      "pg_control_system", {}, ControlRows<ReplicationKind::kControlSystem>,
      {"pg_control_version", "catalog_version_no", "system_identifier", "pg_control_last_modified"},
      {kInt4, kInt4, kInt8, kTimestampTz}));
  add(RowsFn(
      "pg_control_checkpoint", {}, ControlRows<ReplicationKind::kControlCheckpoint>,
      {"checkpoint_lsn", "redo_lsn", "redo_wal_file", "timeline_id", "prev_timeline_id",
       "full_page_writes", "next_xid", "next_oid", "next_multixact_id", "next_multi_offset",
       "oldest_xid", "oldest_xid_dbid", "oldest_active_xid", "oldest_multi_xid",
       "oldest_multi_dbid", "oldest_commit_ts_xid", "newest_commit_ts_xid", "checkpoint_time"},
      {kLsnType, kLsnType, kText, kInt4, kInt4, kBool, kText, kOid, kXid, kXid, kXid, kOid, kXid,
       kXid, kOid, kXid, kXid, kTimestampTz}));
  out->push_back(
      Fn("pg_relation_filenode", {kRegClass}, kOid, RelationFilenode, Volatility::kStable));
  for (FunctionDef& def : std::span(*out).subspan(first_added))
    def.added_in = ClusterFormat::kBoundRoutines;
  add(Fn("steno.advance_subscription", {kOid, kInt8, kOid, kLsnType, kLsnType, kInt8}, kVoid,
         AdvanceSubscription, Volatility::kVolatile));
  add(RowsFn("steno.subscription_status", {}, SubscriptionStatusRows,
             {"name", "state", "tables", "copied_tables", "copied_rows", "confirmed_lsn",
              "missing_rows", "error"},
             {kName, kText, kInt8, kInt8, kInt8, kLsnType, kInt8, kText}));

  for (FunctionDef def :
       {RowsFn("pg_get_publication_tables", {kText}, PublicationTableRows,
               {"relid", "attrs", "qual"}, {kOid, kInt2Vector, kPgNodeTree}),
        Fn("pg_get_replica_identity_index", {kRegClass}, kRegClass, ReplicaIdentityIndex)}) {
    def.volatility = Volatility::kStable;
    def.needs_catalog = true;
    def.variadic = def.set_kernel == PublicationTableRows;
    out->push_back(std::move(def));
  }
}

}  // namespace steno::sql
