#include "sim/convergence.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "kv/api/keys.h"
#include "kv/txn/range_directory.h"
#include "sim/workload.h"

namespace steno::sim {
namespace {

constexpr uint64_t kProbeTable = 199;
// Who connects here is no client of a workload.
constexpr int kOperator = -1;
constexpr int64_t kPollNs = 50 * kNsPerMs;

Task<void> RunAttempt(Convergence::Attempt attempt, Gateway gateway,
                      std::shared_ptr<std::optional<bool>> done) {
  const bool result = co_await attempt(gateway);
  *done = result;
}

Task<bool> WriteOnce(kv::Db* db, int n) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "convergence"});
  txn->Put(WorkloadKey(kProbeTable, n), "converged");
  const auto committed = co_await txn->Commit();
  co_return committed.has_value();
}

Task<bool> NothingDropped(kv::Db* db) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "convergence", .read_only = true});
  kv::Span records = kv::keys::DroppedSpans();
  const auto page = co_await txn->Scan(std::move(records), {.max_rows = 1});
  co_return page.has_value() && page->rows.rows.empty();
}

Task<bool> CheckDatabase(SqlConnection* sql, std::vector<std::string>* problems) {
  sql->UsePrepared(false);
  const SqlAnswer answer = co_await sql->Run("CHECK DATABASE");
  problems->clear();
  if (!answer.has_value()) {
    problems->push_back("CHECK DATABASE fails: " + answer.error().message);
    co_return false;
  }
  for (const auto& row : answer->rows) {
    std::string problem = "CHECK DATABASE finds:";
    for (const std::optional<std::string>& value : row) problem += " " + value.value_or("");
    problems->push_back(std::move(problem));
  }
  co_return true;
}

Task<bool> KnowsRanges(kv::Db* db, std::vector<store::RangeStatus> ranges) {
  for (const store::RangeStatus& status : ranges) {
    const auto known = co_await txn::ReadRange(db, status.descriptor.span.start);
    if (!known.has_value() || known->id != status.range || known->span != status.descriptor.span) {
      co_return false;
    }
  }
  co_return true;
}

// The first key that the two engines do not agree on; empty if there is none.
std::string FirstDifference(const storage::Engine& a, const storage::Engine& b, storage::Cf cf) {
  const auto left = a.NewIterator(cf, {});
  const auto right = b.NewIterator(cf, {});
  left->Seek("");
  right->Seek("");
  for (; left->Valid() && right->Valid(); left->Next(), right->Next()) {
    if (left->key() != right->key()) {
      return fmt::format("{} against {}", kv::Printable(left->key()), kv::Printable(right->key()));
    }
    if (left->value() != right->value()) {
      return fmt::format("the values of {}", kv::Printable(left->key()));
    }
  }
  if (left->Valid()) return fmt::format("{} is missing", kv::Printable(left->key()));
  if (right->Valid()) return fmt::format("{} is one too many", kv::Printable(right->key()));
  return "";
}

}  // namespace

bool Convergence::RunUntilTrue(int n, const Attempt& attempt, int64_t deadline_ns) {
  while (scheduler_->now_ns() < deadline_ns) {
    if (!cluster_->running(n)) {
      scheduler_->RunUntil(scheduler_->now_ns() + kPollNs);
      continue;
    }
    const uint64_t life = cluster_->life(n);
    auto done = std::make_shared<std::optional<bool>>();
    cluster_->SpawnClient(n, RunAttempt(attempt, cluster_->gateway(n, kOperator), done));
    while (!done->has_value() && scheduler_->now_ns() < deadline_ns && cluster_->running(n) &&
           cluster_->life(n) == life) {
      scheduler_->RunNext();
    }
    if (done->value_or(false)) return true;
    scheduler_->RunUntil(scheduler_->now_ns() + kPollNs);
  }
  return false;
}

bool Convergence::ReplicasAgree() {
  std::map<kv::RangeId, uint64_t> applied;
  for (const int n : cluster_->members()) {
    const std::vector<store::RangeStatus> all = cluster_->Statuses(n);
    if (all.empty() || (n != first() && all.size() != applied.size())) return false;
    for (const store::RangeStatus& status : all) {
      const range::ReplicaDescriptor* self = status.descriptor.FindNode(SimCluster::id(n));
      if (self == nullptr || self->learner || status.applied != status.last_index) return false;
      if (status.defers_writes) return false;
      const auto [known, added] = applied.try_emplace(status.range, status.applied);
      if ((added && n != first()) || known->second != status.applied) return false;
    }
  }
  return true;
}

bool Convergence::WaitForReplicas(int64_t deadline_ns) {
  while (scheduler_->now_ns() < deadline_ns) {
    if (ReplicasAgree()) return true;
    scheduler_->RunUntil(scheduler_->now_ns() + kPollNs);
  }
  return false;
}

std::string Convergence::DescribeReplicas() {
  std::string text;
  for (int n = 0; n < cluster_->size(); ++n) {
    text += fmt::format("\n    n{}: ", n + 1);
    const std::vector<store::RangeStatus> all = cluster_->Statuses(n);
    if (all.empty()) text += cluster_->running(n) ? "no replica" : "down";
    for (const store::RangeStatus& status : all) {
      text += fmt::format("{}{} term={} applied={} commit={} last={}{}{} {}",
                          &status == &all.front() ? "" : "\n        ", status.descriptor.ToString(),
                          status.term, status.applied, status.commit, status.last_index,
                          status.leader ? " leader" : "", status.serves ? " serves" : "",
                          std::string(cluster_->node(n).CheckClock().message()));
    }
  }
  return text;
}

std::vector<std::string> Convergence::WriteEverywhere() {
  std::vector<std::string> violations;
  const int64_t deadline_ns = scheduler_->now_ns() + kRecoveryNs;
  for (const int n : cluster_->members()) {
    auto write = [n](Gateway gateway) { return WriteOnce(gateway.db, n); };
    if (!RunUntilTrue(n, write, deadline_ns)) {
      violations.push_back(fmt::format("node {} takes no write {} s after all faults were over:{}",
                                       n + 1, kRecoveryNs / kNsPerSecond, DescribeReplicas()));
      break;
    }
  }
  return violations;
}

std::vector<std::string> Convergence::WaitForDroppedRows() {
  auto nothing = [](Gateway gateway) { return NothingDropped(gateway.db); };
  if (RunUntilTrue(first(), nothing, scheduler_->now_ns() + kRecoveryNs)) return {};
  return {fmt::format("what was dropped is not cleared {} s after all faults were over",
                      kRecoveryNs / kNsPerSecond)};
}

std::vector<std::string> Convergence::CheckTables() {
  // An attempt that runs into the deadline outlives this call.
  const auto problems =
      std::make_shared<std::vector<std::string>>(1, "CHECK DATABASE does not end");
  auto check = [problems](Gateway gateway) { return CheckDatabase(gateway.sql, problems.get()); };
  RunUntilTrue(first(), check, scheduler_->now_ns() + kRecoveryNs);
  return *problems;
}

std::vector<std::string> Convergence::WaitForCommits() {
  // Records are kept for as long as requests may come late.
  constexpr int64_t kSettledNs = 120 * kNsPerSecond;
  const kv::Span all = kv::keys::ByKey({"", kv::keys::kGlobalMax});
  const int64_t deadline_ns = scheduler_->now_ns() + kSettledNs;
  std::string left;
  do {
    left.clear();
    for (int n = 0; n < cluster_->size() && left.empty(); ++n) {
      if (!cluster_->running(n)) continue;
      const auto it = cluster_->engine(n).NewIterator(storage::Cf::kLocal,
                                                      {.lower = all.start, .upper = all.end});
      it->Seek(all.start);
      if (it->Valid()) left = fmt::format("n{} has {}", n + 1, kv::Printable(it->key()));
      if (std::ranges::any_of(cluster_->Statuses(n), &store::RangeStatus::defers_writes)) {
        left = fmt::format("n{} keeps writes from its engine", n + 1);
      }
    }
    if (left.empty()) return {};
    scheduler_->RunUntil(scheduler_->now_ns() + kNsPerSecond);
  } while (scheduler_->now_ns() < deadline_ns);
  return {"a commit over several ranges has left something: " + left};
}

std::vector<std::string> Convergence::WaitForMap() {
  // A node that has just joined may not have all its replicas yet.
  WaitForReplicas(scheduler_->now_ns() + kRecoveryNs);
  if (cluster_->Statuses(first()).size() < 2) return {};
  auto right = [this](Gateway gateway) {
    return KnowsRanges(gateway.db, cluster_->Statuses(first()));
  };
  if (RunUntilTrue(first(), right, scheduler_->now_ns() + kRecoveryNs)) return {};
  return {fmt::format("the map of ranges is not as they are {} s after all faults were over:{}",
                      kRecoveryNs / kNsPerSecond, DescribeReplicas())};
}

std::vector<std::string> Convergence::CompareReplicas() {
  if (!WaitForReplicas(scheduler_->now_ns() + kRecoveryNs)) {
    return {"the replicas do not come to the same index:" + DescribeReplicas()};
  }
  std::vector<std::string> violations;
  std::map<kv::Key, kv::Key> spans;
  for (const store::RangeStatus& status : cluster_->Statuses(first())) {
    spans[status.descriptor.span.start] = status.descriptor.span.end;
  }
  kv::Key next = kv::keys::kGlobalMin;
  for (const auto& [start, end] : spans) {
    if (start == next) next = end;
  }
  if (next != kv::keys::kGlobalMax) {
    violations.push_back(fmt::format("the ranges leave keys out, or hold some twice, from {} on:{}",
                                     kv::Printable(next), DescribeReplicas()));
  }
  for (const int n : cluster_->members()) {
    if (n == first()) continue;
    for (const storage::Cf cf : {storage::Cf::kData, storage::Cf::kLocal}) {
      const std::string difference =
          FirstDifference(cluster_->engine(first()), cluster_->engine(n), cf);
      if (difference.empty()) continue;
      violations.push_back(
          fmt::format("the replicas of n{} and n{} differ: {}", first() + 1, n + 1, difference));
    }
  }
  return violations;
}

}  // namespace steno::sim
