#include "sim/workload.h"

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sim/append_workload.h"
#include "sim/bank_workload.h"
#include "sim/fence_workload.h"
#include "sim/history_workload.h"
#include "sim/keys_workload.h"
#include "sim/reference_workload.h"
#include "sim/regions/regions_workload.h"
#include "sim/register_workload.h"
#include "sim/ring_workload.h"
#include "sim/sql_append_workload.h"
#include "sim/sql_bank_workload.h"
#include "sim/sql_bulk_workload.h"
#include "sim/sql_columns_workload.h"
#include "sim/sql_cron_workload.h"
#include "sim/sql_index_workload.h"
#include "sim/sql_predicate_workload.h"
#include "sim/sql_queue_workload.h"
#include "sim/sql_register_workload.h"
#include "sim/sql_replace_workload.h"
#include "sim/sql_stream_workload.h"
#include "sim/sql_table_lock_workload.h"
#include "sim/sql_unique_workload.h"
#include "sim/sql_vector_workload.h"
#include "sim/unique_workload.h"
#include "sim/watch_workload.h"
#include "sim/writes/sql_numbered_workload.h"
#include "sim/writes/sql_runs_workload.h"

namespace steno::sim {
namespace {

constexpr uint64_t kIndex = 1;

const char* NameOf(kv::ErrorKind kind) {
  switch (kind) {
    case kv::ErrorKind::kRetry:
      return "outcomes: retry";
    case kv::ErrorKind::kSnapshotTooOld:
      return "outcomes: snapshot too old";
    case kv::ErrorKind::kDeadlock:
      return "outcomes: deadlock";
    case kv::ErrorKind::kAmbiguous:
      return "outcomes: ambiguous";
    case kv::ErrorKind::kUnavailable:
      return "outcomes: unavailable";
    case kv::ErrorKind::kInternal:
      return "outcomes: internal";
    default:
      return "outcomes: other";
  }
}

}  // namespace

Outcome Workload::Count(const kv::Error& error) {
  ++counters_[NameOf(error.kind)];
  return OutcomeOf(error.kind);
}

kv::Key WorkloadKey(uint64_t table, int64_t row) {
  kv::Key key = kv::keys::IndexPrefix(kv::keys::TableKeyId::Unpack(table), kIndex);
  EncodeInt64(row, &key);
  return key;
}

kv::Span WorkloadSpan(uint64_t table) {
  return kv::keys::IndexSpan(kv::keys::TableKeyId::Unpack(table), kIndex);
}

Task<bool> WriteRows(kv::Db* db, uint64_t table, int rows, std::function<std::string(int)> value) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "setup"});
  for (int row = 0; row < rows; ++row) txn->Put(WorkloadKey(table, row), value(row));
  const auto committed = co_await txn->Commit();
  co_return committed.has_value();
}

const std::vector<std::string>& WorkloadNames() {
  static const auto& names = *new std::vector<std::string>{
      "bank",          "ring",        "append",        "register",   "unique",
      "sql_bank",      "sql_append",  "sql_register",  "sql_unique", "sql_index",
      "sql_predicate", "sql_replace", "sql_bulk",      "keys",       "fence",
      "watch",         "history",     "append_strict", "reference"};
  return names;
}

const std::vector<std::string>& SpecialWorkloadNames() {
  static const auto& names = *new std::vector<std::string>{"sql_append_repeatable_read",
                                                           "sql_append_read_committed",
                                                           "sql_columns",
                                                           "sql_queue",
                                                           "sql_cron",
                                                           "append_ordered",
                                                           "unfenced",
                                                           "keys_unchecked",
                                                           "watch_forgetful",
                                                           "history_skipping",
                                                           "history_mistimed",
                                                           "append_impatient",
                                                           "sql_stream",
                                                           "sql_stream_skipping",
                                                           "sql_table_lock",
                                                           "sql_vector",
                                                           "sql_regions",
                                                           "sql_regions_stale",
                                                           "sql_runs",
                                                           "sql_numbered"};
  return names;
}

std::unique_ptr<Workload> MakeWorkload(std::string_view name, int keys, Workload::Fail fail) {
  if (name == "bank") return std::make_unique<BankWorkload>(keys, std::move(fail));
  if (name == "ring") return std::make_unique<RingWorkload>(keys, std::move(fail));
  if (name == "append") return std::make_unique<AppendWorkload>(keys);
  if (name == "append_ordered") {
    return std::make_unique<AppendWorkload>(keys, AppendWorkload::Order::kDefault);
  }
  if (name == "append_strict" || name == "append_impatient") {
    using Order = AppendWorkload::Order;
    return std::make_unique<AppendWorkload>(
        keys, name == "append_strict" ? Order::kStrict : Order::kStrictWithoutWait);
  }
  if (name == "history" || name == "history_skipping" || name == "history_mistimed") {
    using Mistake = HistoryWorkload::Mistake;
    const Mistake mistake = name == "history_skipping"   ? Mistake::kSkipsTime
                            : name == "history_mistimed" ? Mistake::kWrongTime
                                                         : Mistake::kNone;
    return std::make_unique<HistoryWorkload>(keys, mistake, std::move(fail));
  }
  if (name == "reference") return std::make_unique<ReferenceWorkload>(std::move(fail));
  if (name == "register") return std::make_unique<RegisterWorkload>(keys);
  if (name == "unique") return std::make_unique<UniqueWorkload>();
  if (name == "sql_bank") return std::make_unique<SqlBankWorkload>(keys, std::move(fail));
  if (name == "sql_append") return std::make_unique<SqlAppendWorkload>(keys, std::move(fail));
  if (name == "sql_append_repeatable_read") {
    return std::make_unique<SqlAppendWorkload>(keys, std::move(fail),
                                               kv::Isolation::kRepeatableRead);
  }
  if (name == "sql_append_read_committed") {
    return std::make_unique<SqlAppendWorkload>(keys, std::move(fail),
                                               kv::Isolation::kReadCommitted);
  }
  if (name == "sql_register") return std::make_unique<SqlRegisterWorkload>(keys, std::move(fail));
  if (name == "sql_unique") return std::make_unique<SqlUniqueWorkload>(std::move(fail));
  if (name == "sql_columns") return std::make_unique<SqlColumnsWorkload>(keys, std::move(fail));
  if (name == "sql_cron") return std::make_unique<SqlCronWorkload>(std::move(fail));
  if (name == "sql_queue") return std::make_unique<SqlQueueWorkload>(std::move(fail));
  if (name == "sql_runs") return std::make_unique<SqlRunsWorkload>(std::move(fail));
  if (name == "sql_numbered") return std::make_unique<SqlNumberedWorkload>(std::move(fail));
  if (name == "sql_index") return std::make_unique<SqlIndexWorkload>(std::move(fail));
  if (name == "sql_replace") return std::make_unique<SqlReplaceWorkload>(std::move(fail));
  if (name == "sql_stream" || name == "sql_stream_skipping") {
    return std::make_unique<SqlStreamWorkload>(name != "sql_stream", std::move(fail));
  }
  if (name == "sql_regions" || name == "sql_regions_stale") {
    return std::make_unique<SqlRegionsWorkload>(name != "sql_regions", std::move(fail));
  }
  if (name == "sql_vector") return std::make_unique<SqlVectorWorkload>(std::move(fail));
  if (name == "sql_table_lock") return std::make_unique<SqlTableLockWorkload>(std::move(fail));
  if (name == "sql_bulk") return std::make_unique<SqlBulkWorkload>(std::move(fail));
  if (name == "sql_predicate") return std::make_unique<SqlPredicateWorkload>(std::move(fail));
  if (name == "keys" || name == "keys_unchecked") {
    return std::make_unique<KeysWorkload>(keys, name == "keys", std::move(fail));
  }
  if (name == "watch" || name == "watch_forgetful") {
    return std::make_unique<WatchWorkload>(name == "watch_forgetful", std::move(fail));
  }
  if (name == "fence" || name == "unfenced") {
    return std::make_unique<FenceWorkload>(name == "fence", std::move(fail));
  }
  return nullptr;
}

}  // namespace steno::sim
