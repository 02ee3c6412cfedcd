#include "sim/append_workload.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/strings/str_cat.h"

namespace steno::sim {
namespace {

constexpr uint64_t kAppendTable = 104;
constexpr uint64_t kStrictAppendTable = 107;
// Estimates of clocks are too late by up to a millisecond, and by the network's jitter.
constexpr int64_t kNewsTravelsNs = 3'000'000;

}  // namespace

kv::Key AppendWorkload::KeyOf(int64_t list) const {
  return WorkloadKey(is_strict() ? kStrictAppendTable : kAppendTable, list);
}

// Timestamps in the wrong order are far more common than a reader that is there to see it.
void AppendWorkload::NoteCommit(const AppendTxn& txn, kv::Timestamp committed_at) {
  if (!is_strict() || txn.appends.empty()) return;
  const auto is_later = [committed_at](const auto& one) { return one.second > committed_at; };
  const auto ended_before = commits_by_end_ns_.lower_bound(txn.began_ns);
  if (std::any_of(commits_by_end_ns_.begin(), ended_before, is_later)) {
    ++counters()["append: commits below an earlier one"];
  }
  commits_by_end_ns_.emplace(txn.ended_ns, committed_at);
}

Task<bool> AppendWorkload::Setup(Gateway) {
  co_return true;
}

Task<void> AppendWorkload::RunOp(OpContext context) {
  const size_t at = history_.size();
  history_.emplace_back();
  history_[at].began_ns = context.now_ns();
  Rng& rng = context.rng;
  const kv::RealTimeOrder order =
      order_ == Order::kStrictWithoutWait ? kv::RealTimeOrder::kNone : kv::RealTimeOrder::kOfAll;
  const std::unique_ptr<kv::Txn> txn =
      context.gateway.db->Begin({.label = "append", .order = order});
  // A reader must outlast two other transactions to see them in the wrong order. Those must be
  // quick, or else they commit at the present.
  const bool is_slow = is_strict() && rng.Chance(1, 3);
  const bool only_reads = is_slow && rng.Chance(3, 4);
  const int64_t steps = only_reads ? 4 : rng.Between(1, 4);
  for (int64_t step = 0; step < steps; ++step) {
    if (is_slow && step > 0) co_await Sleep(rng.Between(0, 100'000'000));
    const int64_t list = rng.Between(0, lists_ - 1);
    const bool append = !only_reads && rng.Chance(1, 2);
    const kv::GetOptions options{.lock = append && rng.Chance(1, 2) ? kv::LockStrength::kExclusive
                                                                    : kv::LockStrength::kNone};
    const auto read = co_await txn->Get(KeyOf(list), options);
    if (!read.has_value()) {
      Count(read.error());
      history_[at].outcome = Outcome::kFailed;
      co_return;
    }
    history_[at].reads.push_back({list, ParseList(read->value)});
    if (!append) continue;
    const int64_t value = next_value_++;
    history_[at].appends.push_back({list, value});
    txn->Put(KeyOf(list),
             absl::StrCat(read->value.value_or(""), read->value.has_value() ? "," : "", value));
  }
  if (order_ == Order::kStrict) context.gateway.db->AnnounceClock();
  const auto committed = co_await txn->Commit();
  if (committed.has_value()) {
    if (order_ == Order::kStrict) co_await context.gateway.db->AwaitClocksPast(*committed);
    const int64_t travels_ns = order_ == Order::kStrict ? 0 : kNewsTravelsNs;
    if (is_strict()) history_[at].ended_ns = context.now_ns() + travels_ns;
    NoteCommit(history_[at], *committed);
    ++counters()["append: transactions"];
    history_[at].outcome = Outcome::kOk;
  } else {
    history_[at].outcome = Count(committed.error());
  }
}

Task<bool> AppendWorkload::ReadFinal(Gateway gateway) {
  const std::unique_ptr<kv::Txn> txn = gateway.db->Begin({.label = "append end"});
  for (int64_t list = 0; list < lists_; ++list) {
    const auto read = co_await txn->Get(KeyOf(list), {});
    if (!read.has_value()) co_return false;
    final_[list] = ParseList(read->value);
  }
  co_return true;
}

std::vector<std::string> AppendWorkload::Check() {
  return CheckAppends(history_, final_);
}

}  // namespace steno::sim
