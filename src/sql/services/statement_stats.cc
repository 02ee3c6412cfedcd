#include "sql/services/statement_stats.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/checksum.h"
#include "sql/parser/constants.h"

namespace steno::sql {
namespace {

void AddToTally(const FinishedCall& call, monitor::LiveTally* tally) {
  tally->AddCall(static_cast<uint64_t>(std::max<int64_t>(call.micros, 0)),
                 static_cast<uint64_t>(std::max<int64_t>(call.rows, 0)), call.sqlstate);
}

}  // namespace

void StatementCounts::AddRun(int64_t began_us, int64_t micros, int64_t rows) {
  last_run_us_.store(began_us, std::memory_order_relaxed);
  absl::MutexLock lock(&mu_);
  AddRunLocked(micros, rows);
}

void StatementCounts::AddCall(const FinishedCall& call) {
  last_run_us_.store(call.began_us, std::memory_order_relaxed);
  absl::MutexLock lock(&mu_);
  AddToTally(call, &calls_);
}

void StatementCounts::AddRunAndCall(const FinishedCall& call) {
  last_run_us_.store(call.began_us, std::memory_order_relaxed);
  absl::MutexLock lock(&mu_);
  AddRunLocked(call.micros, call.rows);
  AddToTally(call, &calls_);
}

void StatementCounts::AddTransaction(const FinishedCall& block) {
  absl::MutexLock lock(&mu_);
  if (transactions_ == nullptr) transactions_ = std::make_unique<monitor::LiveTally>();
  AddToTally(block, transactions_.get());
}

void StatementCounts::MoveTalliesTo(monitor::StatementTallies* tallies) {
  monitor::StatementKey key{.user = user_, .query_id = query_id_};
  monitor::Tally calls;
  monitor::Tally transactions;
  {
    absl::MutexLock lock(&mu_);
    key.database = info_.database_id;
    calls = calls_.Take();
    if (transactions_ != nullptr) transactions = transactions_->Take();
  }
  if (calls.empty() && transactions.empty()) return;
  // Comments often have values of one request, which must not reach the disk.
  const std::string text = WithoutComments(query_);
  tallies->Add(key, text, calls);
  key.is_transaction = true;
  tallies->Add(key, text, transactions);
}

void StatementCounts::AddRunLocked(int64_t micros, int64_t rows) {
  constexpr double kMicrosPerMs = 1000;
  const double ms = static_cast<double>(std::max<int64_t>(micros, 0)) / kMicrosPerMs;
  info_.min_ms = info_.calls == 0 ? ms : std::min(info_.min_ms, ms);
  info_.max_ms = std::max(info_.max_ms, ms);
  info_.total_ms += ms;
  info_.squares += ms * ms;
  info_.rows += static_cast<uint64_t>(std::max<int64_t>(rows, 0));
  ++info_.calls;
}

void StatementCounts::AddRestart() {
  absl::MutexLock lock(&mu_);
  ++info_.restarts;
  calls_.AddRestart();
}

StatementInfo StatementCounts::Get() const {
  absl::MutexLock lock(&mu_);
  StatementInfo info = info_;
  info.query = query_;
  return info;
}

bool StatementCounts::TakeSampleTurn(int64_t now_us) {
  constexpr int64_t kEveryUs = 10'000'000;
  int64_t sampled_us = sampled_us_.load(std::memory_order_relaxed);
  return now_us - sampled_us >= kEveryUs &&
         sampled_us_.compare_exchange_strong(sampled_us, now_us, std::memory_order_relaxed);
}

StatementCountsPtr StatementStats::Find(uint32_t user, uint32_t database, std::string_view sql) {
  std::string text = WithoutConstants(sql);
  const auto query = static_cast<int64_t>(Checksum(WithoutComments(text)));
  absl::MutexLock lock(&mu_);
  const auto found = all_.find({user, database, query});
  if (found != all_.end()) return found->second;
  if (all_.size() >= kStatementsMax) MakeRoom();
  StatementInfo info;
  info.user_id = user;
  info.database_id = database;
  info.query_id = query;
  info.query = std::move(text);
  auto counts = std::make_shared<StatementCounts>(std::move(info));
  all_.emplace(Key{user, database, query}, counts);
  return counts;
}

// A twentieth at once, so that it is seldom done.
void StatementStats::MakeRoom() {
  constexpr size_t kParts = 20;
  std::vector<std::pair<int64_t, Key>> by_age;
  by_age.reserve(all_.size());
  for (const auto& [key, counts] : all_) by_age.emplace_back(counts->last_run_us(), key);
  const auto end = by_age.begin() + static_cast<ptrdiff_t>(by_age.size() / kParts + 1);
  std::nth_element(by_age.begin(), end, by_age.end());
  for (auto it = by_age.begin(); it != end; ++it) {
    const auto old = all_.find(it->second);
    Forget(old->second);
    all_.erase(old);
  }
}

void StatementStats::Reset(uint32_t user, uint32_t database, int64_t query) {
  absl::MutexLock lock(&mu_);
  for (auto it = all_.begin(); it != all_.end();) {
    const auto entry = it++;
    const auto& [of_user, of_database, of_query] = entry->first;
    const bool meant = (user == 0 || user == of_user) &&
                       (database == 0 || database == of_database) &&
                       (query == 0 || query == of_query);
    if (!meant) continue;
    Forget(entry->second);
    all_.erase(entry);
  }
}

void StatementStats::Forget(const StatementCountsPtr& counts) {
  constexpr size_t kLingeringMax = 1000;
  counts->Forget();
  counts->MoveTalliesTo(&forgotten_);
  if (counts.use_count() > 1 && lingering_.size() < kLingeringMax) lingering_.push_back(counts);
}

monitor::StatementTallies StatementStats::TakeTallies() {
  monitor::StatementTallies tallies;
  std::vector<StatementCountsPtr> statements;
  {
    absl::MutexLock lock(&mu_);
    std::swap(tallies, forgotten_);
    statements = std::exchange(lingering_, {});
    for (const auto& [key, counts] : all_) statements.push_back(counts);
  }
  for (const StatementCountsPtr& counts : statements) counts->MoveTalliesTo(&tallies);
  return tallies;
}

std::vector<StatementInfo> StatementStats::List() const {
  std::vector<StatementInfo> list;
  absl::MutexLock lock(&mu_);
  list.reserve(all_.size());
  for (const auto& [key, counts] : all_) {
    StatementInfo info = counts->Get();
    if (info.calls + info.restarts > 0) list.push_back(std::move(info));
  }
  return list;
}

void AddCounts(const StatementInfo& more, StatementInfo* to) {
  if (more.calls > 0) {
    to->min_ms = to->calls == 0 ? more.min_ms : std::min(to->min_ms, more.min_ms);
  }
  to->max_ms = std::max(to->max_ms, more.max_ms);
  to->total_ms += more.total_ms;
  to->squares += more.squares;
  to->calls += more.calls;
  to->rows += more.rows;
  to->restarts += more.restarts;
}

}  // namespace steno::sql
