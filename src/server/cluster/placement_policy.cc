#include "server/cluster/placement_policy.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <variant>

#include "base/log.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/txn/commit/published_goals.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/num_replicas.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/catalog/upgrade/steps.h"

namespace steno::server {
namespace {

// Every statement needs the catalog. With this many nodes it gets a range of its own, and then
// more replicas.
constexpr size_t kNodesForCatalogRange = 4;
constexpr uint32_t kCatalogFactor = 5;
// By then the statement that wrote a record has made its split.
constexpr int64_t kRecordSettledUs = 15'000'000;
constexpr size_t kSplitsPerRound = 8;
constexpr size_t kObsoletePerRound = 256;

kv::Key FirstUserKey() {
  return kv::keys::TableSpan(kv::keys::InDefaultTablespace(sql::kFirstUserId)).start;
}

bool BeginsRange(const cluster::RangeTable& table, const kv::Key& key) {
  const cluster::RangeFacts* const range = table.Holding(key);
  return range == nullptr || range->descriptor().span.start == key;
}

// REQUIRES: !BeginsRange(table, key).
void AddSplitChore(const cluster::RangeTable& table, const kv::Key& key,
                   PlacementPolicy::Chores* chores) {
  std::vector<kv::Key>& keys = chores->splits[table.Holding(key)->descriptor().id];
  if (keys.size() < kSplitsPerRound) keys.push_back(key);
}

// The table that owns each sequence.
using SequenceOwners = std::map<sql::TableKeyId, sql::TableKeyId>;

void AddDescriptor(std::string_view encoded, PlacementPolicy* policy, SequenceOwners* owners) {
  const std::optional<sql::Descriptor> descriptor = sql::DecodeDescriptor(encoded);
  if (!descriptor.has_value()) return;
  if (const auto* const sequence = std::get_if<sql::SequenceDescriptor>(&*descriptor)) {
    (*owners)[sequence->key_id()] = {sequence->tablespace, sequence->owner_table};
  }
  const auto* const table = std::get_if<sql::TableDescriptor>(&*descriptor);
  if (table == nullptr) return;
  for (const sql::IndexDescriptor& index : table->indexes) {
    policy->indexes.insert(kv::keys::IndexPrefix(table->key_id(), index.id));
  }
  for (const auto& [name, text] : table->options) {
    const auto factor = name == sql::kNumReplicas ? sql::ParseNumReplicas(text) : std::nullopt;
    if (!factor.has_value()) continue;
    const kv::Span span = kv::keys::TableSpan(table->key_id());
    if (*factor == cluster::kReplicationFactor) {
      policy->three_replicas[span.start] = {span.end, *factor};
      continue;
    }
    policy->factors[span.start] = {span.end, *factor};
    // A streamed table can be written only while its operation log can.
    if (!table->streamed || *factor < cluster::kReplicationFactor) continue;
    const kv::Span logs = kv::OperationLogsIn(sql::OperationLogOf(*table).tablespace);
    auto& [log_end, log_factor] = policy->factors[logs.start];
    log_end = logs.end;
    log_factor = std::max<uint32_t>(log_factor, *factor);
  }
}

// A sequence never gets fewer replicas than the default, because other tables may use it too.
void AddSequences(const SequenceOwners& owners, txn::FactorSpans* factors) {
  for (const auto& [sequence, table] : owners) {
    const auto owner = factors->find(kv::keys::TableSpan(table).start);
    if (owner == factors->end() || owner->second.second < cluster::kReplicationFactor) continue;
    const kv::Span span = kv::keys::TableSpan(sequence);
    (*factors)[span.start] = {span.end, owner->second.second};
  }
}

Task<kv::KvResult<kv::Timestamp>> PublishFactors(kv::Db* db, std::string encoded) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "placement policy"});
  txn->Put(txn::ReplicationFactorsKey(), std::move(encoded));
  co_return co_await txn->Commit();
}

}  // namespace

Task<kv::KvResult<PlacementPolicy>> PlacementPolicy::Read(kv::Db* db, int64_t now_ns) {
  PlacementPolicy policy;
  policy.read_ns = now_ns;
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "placement policy", .read_only = true});
  CO_ASSIGN_OR_RETURN(policy.boundaries, co_await kv::ReadBoundaryRecords(txn.get()));
  SequenceOwners owners;
  std::function<void(kv::KeyView, std::string_view)> add =
      [&](kv::KeyView, std::string_view value) { AddDescriptor(value, &policy, &owners); };
  kv::Span descriptors = kv::keys::Descriptors();
  CO_RETURN_IF_ERROR(co_await kv::ScanAll(txn.get(), std::move(descriptors), std::move(add)));
  CO_ASSIGN_OR_RETURN(const kv::GetResult published,
                      co_await txn->Get(txn::ReplicationFactorsKey(), {}));
  co_await txn->Rollback();
  AddSequences(owners, &policy.factors);
  std::string encoded = txn::EncodeFactors(policy.factors);
  if (encoded == published.value.value_or("")) co_return policy;
  // The planner must also work if nothing can be written. The next read tries again.
  const auto written = co_await PublishFactors(db, std::move(encoded));
  if (!written.has_value()) {
    LOG_WARN("planner: replication factors were not published reason={}", written.error().message);
  }
  co_return policy;
}

Task<kv::KvResult<TablespacePolicy>> TablespacePolicy::Read(kv::Db* db, int64_t now_ns) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "tablespaces", .read_only = true});
  TablespacePolicy policy;
  CO_ASSIGN_OR_RETURN(policy.goals.records, co_await kv::ReadTablespaceRecords(txn.get()));
  CO_ASSIGN_OR_RETURN(policy.goals.format, co_await sql::ReadStoredFormat(txn.get()));
  policy.goals.read_at = txn->read_timestamp();
  policy.goals.first_user_key = FirstUserKey();
  policy.read_ns = now_ns;
  co_await txn->Rollback();
  std::string encoded = txn::EncodeGoals(policy.goals.records);
  const kv::KvResult<bool> written = co_await txn::PublishGoals(db, std::move(encoded));
  // As with the factors, the next read tries again.
  if (!written.has_value()) {
    LOG_WARN("planner: placement goals were not published reason={}", written.error().message);
  }
  co_return policy;
}

uint32_t PlacementPolicy::FactorOf(const cluster::RangeFacts& range, const Context& context) const {
  const kv::Span& span = range.descriptor().span;
  if (span.start == kv::keys::kGlobalMin) {
    if (range.goal.survive == kv::Survive::kRegion) {
      return cluster::DefaultFactorFor(range.goal, context.localities);
    }
    const std::vector<std::string> allowed =
        cluster::AllowedLocalities(range.goal, context.localities);
    const bool has_more = allowed.size() >= kCatalogFactor && span.end <= FirstUserKey() &&
                          !cluster::AreFiveLessSafeThanThree(allowed);
    return has_more ? kCatalogFactor : cluster::kReplicationFactor;
  }
  for (const txn::FactorSpans* tables : {&factors, &three_replicas}) {
    const auto after = tables->upper_bound(span.start);
    if (after == tables->begin()) continue;
    const auto& [end, factor] = std::prev(after)->second;
    if (span.end <= end) return factor;
  }
  return cluster::DefaultFactorFor(range.goal, context.localities);
}

std::set<kv::Key, std::less<>> PlacementPolicy::RequiredBoundaries(
    const cluster::GoalPolicy& goals) const {
  std::set<kv::Key, std::less<>> required;
  for (kv::Key& key : goals.Boundaries()) required.insert(std::move(key));
  for (const auto& [start, rest] : factors) required.insert({start, rest.first});
  for (const auto& [start, rest] : three_replicas) {
    const kv::PlacementGoal goal = kv::EffectiveGoal(goals.records, kv::keys::TablespaceOf(start));
    if (goal.survive == kv::Survive::kRegion) required.insert({start, rest.first});
  }
  return required;
}

bool PlacementPolicy::IsInDroppedIndex(kv::KeyView key) const {
  const bool is_among_tables = (key >= FirstUserKey() && key < sql::OperationLogs().start) ||
                               kv::keys::TablespaceOf(key) != kv::kDefaultTablespace;
  return is_among_tables && !kv::IsInOperationLog(key) &&
         !indexes.contains(kv::keys::IndexPrefixOf(key));
}

PlacementPolicy::Chores PlacementPolicy::Apply(const Context& context,
                                               const TablespacePolicy& tablespaces,
                                               cluster::RangeTable* table) const {
  std::set<kv::Key, std::less<>> required = RequiredBoundaries(tablespaces.goals);
  if (context.reachable_nodes >= kNodesForCatalogRange) required.insert(FirstUserKey());
  Chores chores;
  for (const kv::Key& key : required) {
    if (!BeginsRange(*table, key)) AddSplitChore(*table, key, &chores);
  }
  if (context.nodes >= kNodesForCatalogRange) required.insert(FirstUserKey());
  for (const cluster::RangeFacts* range : table->All()) {
    const auto orphan = tablespaces.goals.OrphanOf(range->descriptor());
    if (!orphan.has_value()) continue;
    chores.orphans.insert(*orphan);
    if (tablespaces.goals.empty_orphans.contains(*orphan)) continue;
    const kv::Span span = kv::keys::TablespaceSpan(*orphan);
    required.insert({span.start, span.end});
  }
  table->ForEach([&](cluster::RangeFacts* range, int64_t known_since_ns) {
    const kv::Key& start = range->descriptor().span.start;
    tablespaces.goals.Assign(range);
    range->factor = FactorOf(*range, context);
    const auto record = boundaries.find(start);
    const bool is_kept = record == boundaries.end() || record->second.kept;
    const bool has_expired = is_kept
                                 ? IsInDroppedIndex(start)
                                 : record->second.since.Plus(context.merge_after_us) <= context.now;
    // This policy says nothing about a boundary that may be newer.
    range->mergeable = has_expired && known_since_ns < std::min(read_ns, tablespaces.read_ns) &&
                       !required.contains(start);
  });
  AddRecordChores(context, *table, &chores);
  for (const auto& [id, record] : tablespaces.goals.records) {
    if (record.dropped) chores.dropped.push_back(id);
  }
  return chores;
}

// A kept boundary is missing if SPLIT AT raced with a merge there.
void PlacementPolicy::AddRecordChores(const Context& context, const cluster::RangeTable& table,
                                      Chores* chores) const {
  for (const auto& [key, record] : boundaries) {
    if (record.since.Plus(kRecordSettledUs) > context.now || BeginsRange(table, key)) continue;
    if (record.kept && !IsInDroppedIndex(key)) {
      AddSplitChore(table, key, chores);
    } else if (chores->obsolete.size() < kObsoletePerRound) {
      chores->obsolete.emplace(key, record);
    }
  }
}

}  // namespace steno::server
