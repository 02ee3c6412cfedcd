#include "server/services/restored_tablespaces.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_join.h"
#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "kv/api/placement_records.h"
#include "kv/api/tablespace_records.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/catalog_view.h"
#include "sql/catalog/objects/tablespace_options.h"
#include "sql/types/errors.h"

namespace steno::server {
namespace {

using RestoreLocalities = std::map<kv::NodeId, std::string>;

constexpr int64_t kRestoreLookEveryNs = 100'000'000;

std::vector<std::string> LocalityTexts(const RestoreLocalities& localities) {
  std::vector<std::string> texts;
  texts.reserve(localities.size());
  for (const auto& [node, locality] : localities) texts.push_back(locality);
  return texts;
}

bool HoldsAnyOf(kv::NodeId node, const std::vector<kv::RangeInfo>& ranges) {
  return std::ranges::any_of(ranges, [node](const kv::RangeInfo& range) {
    const auto is_in = [node](const auto& nodes) { return std::ranges::count(nodes, node) > 0; };
    return is_in(range.replicas) || is_in(range.non_voters) || is_in(range.learners);
  });
}

// A node that leaves counts only while it holds one of `ranges`.
Task<sql::SqlResult<RestoreLocalities>> ReadRestoreLocalities(kv::Db* db,
                                                              std::vector<kv::RangeInfo> ranges) {
  const auto records = co_await kv::ReadNodeRecords(db);
  if (!records.has_value()) co_return sql::FromKvError(records.error());
  RestoreLocalities localities;
  for (const auto& [node, record] : *records) {
    if (record.status != kv::NodeStatus::kActive && !HoldsAnyOf(node, ranges)) continue;
    localities[node] = record.locality;
  }
  co_return localities;
}

// A range whose regions are older than their record may still get an order with an earlier goal,
// so it is returned without any.
Task<kv::KvResult<std::vector<kv::RangeInfo>>> ReadConfirmedRanges(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "restore", .read_only = true});
  CO_ASSIGN_OR_RETURN(const kv::TablespaceRecords records,
                      co_await kv::ReadTablespaceRecords(txn.get()));
  co_await txn->Rollback();
  const kv::Span everything{kv::keys::kGlobalMin, kv::keys::kGlobalMax};
  CO_ASSIGN_OR_RETURN(std::vector<kv::RangeInfo> ranges, co_await db->Ranges(everything));
  for (kv::RangeInfo& range : ranges) {
    const kv::TablespaceId id = kv::keys::TablespaceOf(range.span.start);
    if (range.goal.regions.empty() || range.goal_as_of >= kv::GoalWrittenAt(records, id)) continue;
    range.goal = {};
  }
  co_return ranges;
}

// The tablespaces whose goals decide where rows in `span` may be.
std::vector<kv::TablespaceId> TablespacesInSpan(const sql::Tablespaces& all, const kv::Span& span) {
  const kv::TablespaceId first = kv::keys::TablespaceOf(span.start);
  std::vector<kv::TablespaceId> ids;
  if (all.contains(first)) ids.push_back(first);
  for (auto next = all.upper_bound(first);
       next != all.end() && span.Overlaps(kv::keys::TablespaceSpan(next->first)); ++next) {
    ids.push_back(next->first);
  }
  return ids;
}

}  // namespace

RestorePlacement SurveyRestoredRanges(const sql::Tablespaces& tablespaces,
                                      const std::vector<kv::RangeInfo>& ranges,
                                      const RestoreLocalities& localities) {
  using Kind = kv::PlacementViolation::Kind;
  const std::vector<std::string> texts = LocalityTexts(localities);
  RestorePlacement placement;
  for (const kv::RangeInfo& range : ranges) {
    for (const kv::TablespaceId id : TablespacesInSpan(tablespaces, range.span)) {
      const kv::PlacementGoal goal = sql::EffectiveGoal(tablespaces, id);
      const auto violation = kv::FindViolation(goal, range, localities);
      // A lease moves without copying any rows.
      if (!violation.has_value() || violation->kind == Kind::kLeaseAwayFromHome) continue;
      const bool is_unsafe = !goal.regions.empty() && violation->kind <= Kind::kPending;
      if (!is_unsafe && (goal.empty() || kv::WhyUnmeetable(goal, texts).has_value())) continue;
      ++placement.unplaced;
      std::optional<std::string>& first = is_unsafe ? placement.unsafe : placement.unfinished;
      if (first.has_value()) continue;
      first = fmt::format("range {} of tablespace \"{}\": {}", range.id.value(),
                          tablespaces.at(id).name, violation->text);
    }
  }
  return placement;
}

absl::Status RestoredTablespaces::Take(std::string_view record) {
  const std::optional<sql::Tablespace> tablespace = sql::DecodeTablespace(record);
  if (!tablespace.has_value()) return absl::DataLossError("a tablespace of the backup is corrupt");
  all_.try_emplace(kv::kDefaultTablespace);
  all_[tablespace->id] = *tablespace;
  return absl::OkStatus();
}

bool RestoredTablespaces::Admits(kv::TablespaceId id) const {
  return all_.empty() ? id == kv::kDefaultTablespace : is_placed_ && all_.contains(id);
}

Task<sql::SqlStatus> RestoredTablespaces::FindNodes(kv::Db* db) {
  // The cluster is new, and the planner records a node only a moment after it has joined.
  constexpr int kLooksMax = 20;
  for (int look = 1;; ++look) {
    CO_ASSIGN_OR_RETURN(localities_, co_await ReadRestoreLocalities(db, /*ranges=*/{}));
    const std::vector<std::string> texts = LocalityTexts(localities_);
    const bool lacks_nodes = std::ranges::any_of(all_, [&](const auto& entry) {
      const kv::PlacementGoal goal = sql::EffectiveGoal(all_, entry.first);
      return !goal.empty() && (texts.empty() || kv::WhyUnmeetable(goal, texts).has_value());
    });
    if (!lacks_nodes || look == kLooksMax) co_return sql::SqlStatus();
    co_await Sleep(kRestoreLookEveryNs);
  }
}

Task<sql::SqlResult<sql::Tablespaces>> RestoredTablespaces::ReadOwn(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(sql::Tablespaces own, co_await sql::ReadTablespaces(txn));
  // An operator who has bound the new cluster to regions means that for the restored rows.
  const sql::Tablespace bound{.goal = own.at(kv::kDefaultTablespace).goal};
  if (bound.goal.empty()) co_return own;
  kv::PlacementGoal& goal = all_[kv::kDefaultTablespace].goal;
  if (!goal.empty()) co_return own;
  goal = bound.goal;
  remarks_.insert("pg_default keeps the options that it has in this cluster: " +
                  absl::StrJoin(sql::TablespaceOptionTexts(bound), ", "));
  co_return own;
}

sql::SqlStatus RestoredTablespaces::CheckGoals() {
  const std::vector<std::string> texts = LocalityTexts(localities_);
  for (const auto& [id, tablespace] : all_) {
    const kv::PlacementGoal goal = sql::EffectiveGoal(all_, id);
    if (const auto why = kv::WhyUnmeetable({.regions = goal.regions}, texts)) {
      return sql::errors::Make(
          "55000", fmt::format("the rows of tablespace \"{}\" cannot stay in their regions. {} Add "
                               "nodes there, or pass --ignore-placement",
                               tablespace.name, *why));
    }
    if (const auto why = kv::WhyUnmeetable(goal, texts)) {
      remarks_.insert(
          fmt::format("the placement of tablespace \"{}\" is not met. {}", tablespace.name, *why));
    }
  }
  return {};
}

void RestoredTablespaces::NoteDropped(const sql::Tablespace& own) {
  if (own.id == kv::kDefaultTablespace) return;
  const auto same = all_.find(own.id);
  if (same != all_.end() && same->second.name == own.name) return;
  remarks_.insert(fmt::format("this cluster's own tablespace \"{}\" is dropped", own.name));
}

Task<sql::SqlStatus> RestoredTablespaces::Store(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const sql::Tablespaces own, co_await ReadOwn(txn));
  CO_RETURN_IF_ERROR(CheckGoals());
  sql::Catalog catalog;
  CO_ASSIGN_OR_RETURN(const auto snapshot, co_await catalog.LoadSnapshot(txn));
  for (const sql::DatabaseDescriptor& database : snapshot->databases) {
    if (database.tablespace == kv::kDefaultTablespace) continue;
    co_return sql::errors::Make(
        "55000", fmt::format("database \"{}\" is not in pg_default: a backup is restored into a "
                             "new cluster (steno init)",
                             database.name));
  }
  for (const auto& [id, tablespace] : own) {
    NoteDropped(tablespace);
    if (id != kv::kDefaultTablespace) sql::DeleteTablespace(txn, tablespace);
  }
  for (const auto& [id, tablespace] : all_) {
    const bool is_default = id == kv::kDefaultTablespace;
    sql::PutTablespace(
        txn, {.id = id, .name = tablespace.name, .goal = tablespace.goal, .placed = is_default});
    if (!is_default) sql::PutTablespaceName(txn, tablespace.name, id);
  }
  co_return sql::SqlStatus();
}

Task<sql::SqlResult<std::optional<std::string>>> RestoredTablespaces::Await(kv::Db* db) {
  constexpr int64_t kCallUsMax = 5'000'000;
  constexpr int64_t kUnsafeUsMax = 300'000'000;
  // A node that is down must not keep a cluster from being restored.
  constexpr int64_t kUnfinishedUsMax = 20'000'000;
  for (const int64_t began_us = db->Now().wall_us();;) {
    const auto ranges = co_await ReadConfirmedRanges(db);
    if (!ranges.has_value()) co_return sql::FromKvError(ranges.error());
    CO_ASSIGN_OR_RETURN(localities_, co_await ReadRestoreLocalities(db, *ranges));
    const RestorePlacement placement = SurveyRestoredRanges(all_, *ranges, localities_);
    const int64_t now_us = db->Now().wall_us();
    if (placement.unplaced < fewest_unplaced_) {
      fewest_unplaced_ = placement.unplaced;
      progressed_us_ = now_us;
    }
    const int64_t stalled_us = now_us - progressed_us_;
    const std::string reason = placement.unsafe.value_or(placement.unfinished.value_or(""));
    if (!placement.unsafe.has_value() && (reason.empty() || stalled_us >= kUnfinishedUsMax)) {
      if (!reason.empty()) remarks_.insert("the cluster still has to place " + reason);
      is_placed_ = true;
      co_return std::optional<std::string>();
    }
    if (stalled_us >= kUnsafeUsMax) {
      co_return sql::errors::Make("55000",
                                  "no row was written, since the cluster cannot place " + reason);
    }
    if (now_us - began_us >= kCallUsMax) co_return std::optional(reason);
    co_await Sleep(kRestoreLookEveryNs);
  }
}

Task<sql::SqlResult<std::vector<std::string>>> RestoredTablespaces::Finish(kv::Txn* txn) {
  CO_ASSIGN_OR_RETURN(const sql::Tablespaces own, co_await ReadOwn(txn));
  for (const auto& [id, tablespace] : own) {
    if (id == kv::kDefaultTablespace || all_.contains(id)) continue;
    NoteDropped(tablespace);
    // DeleteOwnCatalog takes its name and comment, unless the backup has written those keys.
    kv::PutTablespaceRecord(txn, id, {.goal = tablespace.goal, .dropped = true});
  }
  for (auto& [id, tablespace] : all_) {
    tablespace.placed = true;
    sql::PutTablespace(txn, tablespace);
  }
  co_return std::vector<std::string>(remarks_.begin(), remarks_.end());
}

}  // namespace steno::server
