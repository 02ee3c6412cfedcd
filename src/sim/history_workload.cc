#include "sim/history_workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "absl/strings/numbers.h"
#include "kv/api/keys.h"

namespace steno::sim {
namespace {

constexpr uint64_t kHistoryTable = 106;
constexpr int64_t kHistoryBalance = 100;

int64_t AmountOf(std::string_view value) {
  int64_t amount = 0;
  return absl::SimpleAtoi(std::string(value), &amount) ? amount : INT32_MIN;
}

}  // namespace

Task<bool> HistoryWorkload::Setup(Gateway gateway) {
  if (consumed_.empty()) {
    // The commit can take longer than steno.gc_ttl, so only the times from it on are safe.
    const auto from = co_await Protect(gateway.db, gateway.db->Now());
    if (!from.has_value()) co_return false;
    co_await gateway.db->AwaitClocksPast(*from);
    consumed_ = *from;
    copies_[*from] = {};
  }
  co_return co_await WriteRows(gateway.db, kHistoryTable, accounts_,
                               [](int) { return std::to_string(kHistoryBalance); });
}

Task<kv::KvResult<kv::Timestamp>> HistoryWorkload::Protect(kv::Db* db, kv::Timestamp from) {
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "protect"});
  txn->Put(kv::keys::ProtectedTime("history"), std::to_string(from.raw()));
  co_return co_await txn->Commit();
}

Task<void> HistoryWorkload::RunOp(OpContext context) {
  kv::Db* const db = context.gateway.db;
  Rng& rng = context.rng;
  const int64_t choice = rng.Between(0, 9);
  if (choice < 4) {
    co_await Transfer(db, rng);
  } else if (choice < 7) {
    // There is none while the node's clock is not trusted.
    const kv::Timestamp stale = db->StaleReadTime(rng.Between(1, 5'000'000));
    if (!stale.empty()) (void)co_await ReadPast(db, stale);
  } else if (choice < 8) {
    (void)co_await ReadPast(db, db->Now().Plus(-rng.Between(0, 1'500'000)));
  } else if (co_await Consume(db, db->Now().Plus(-rng.Between(0, 300'000)))) {
    (void)co_await Protect(db, consumed_);
  }
}

Task<void> HistoryWorkload::Transfer(kv::Db* db, Rng rng) {
  const int64_t from = rng.Between(0, accounts_ - 1);
  const int64_t to = (from + rng.Between(1, accounts_ - 1)) % accounts_;
  const std::vector<kv::Key> keys = {WorkloadKey(kHistoryTable, from),
                                     WorkloadKey(kHistoryTable, to)};
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "history transfer"});
  const auto read = co_await txn->MultiGet(keys, {});
  if (!read.has_value()) {
    Count(read.error());
    co_return;
  }
  // Some become older than the closed timestamp.
  if (rng.Chance(1, 3)) co_await Sleep(rng.Between(0, 2'500'000'000));
  const int64_t amount = rng.Between(1, 10);
  State writes;
  writes[keys[0]] = std::to_string(AmountOf((*read)[0].value.value_or("")) - amount);
  writes[keys[1]] = std::to_string(AmountOf((*read)[1].value.value_or("")) + amount);
  for (const auto& [key, value] : writes) txn->Put(key, value);
  const auto committed = co_await txn->Commit();
  if (!committed.has_value()) {
    Count(committed.error());
    co_return;
  }
  commits_.emplace_back(*committed, std::move(writes));
}

Task<bool> HistoryWorkload::ReadPast(kv::Db* db, kv::Timestamp at) {
  const kv::Timestamp really = mistake_ == Mistake::kWrongTime ? at.Plus(-200'000) : at;
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "history read", .as_of = really});
  State state;
  for (kv::Span rest = WorkloadSpan(kHistoryTable);;) {
    const auto page = co_await txn->Scan(rest, {.max_rows = 3});
    if (!page.has_value()) {
      Count(page.error());
      co_return false;
    }
    for (size_t i = 0; i < page->rows.rows.size(); ++i) {
      state.emplace(page->rows.key(i), page->rows.value(i));
    }
    if (!page->resume.has_value()) break;
    rest.start = *page->resume;
  }
  ++counters()["history: reads"];
  reads_.emplace_back(at, std::move(state));
  co_return true;
}

Task<bool> HistoryWorkload::Consume(kv::Db* db, kv::Timestamp upto) {
  const kv::Timestamp after = consumed_;
  if (upto <= after) co_return false;
  std::vector<kv::Change> changes;
  for (kv::Span rest = WorkloadSpan(kHistoryTable);;) {
    auto page = co_await db->Changes(rest, after, upto);
    // Another client has consumed the window, and may have given up its protection.
    if (consumed_ != after) co_return false;
    if (!page.has_value()) {
      if (page.error().kind == kv::ErrorKind::kSnapshotTooOld) {
        fail_("history: changes after a protected time were collected");
      }
      Count(page.error());
      co_return false;
    }
    std::ranges::move(page->changes, std::back_inserter(changes));
    if (!page->resume.has_value()) break;
    rest.start = *page->resume;
  }
  ApplyWindow(std::move(changes));
  consumed_ = mistake_ == Mistake::kSkipsTime ? upto.Plus(200'000) : upto;
  co_return true;
}

void HistoryWorkload::ApplyWindow(std::vector<kv::Change> changes) {
  std::ranges::stable_sort(changes, {}, &kv::Change::ts);
  for (const kv::Change& change : changes) {
    State& copy = copies_.try_emplace(change.ts, copies_.rbegin()->second).first->second;
    if (change.old_value.value_or("") != copy[change.key]) {
      fail_(fmt::format("history: the change at {} replaces {}, but the copy has {}",
                        change.ts.ToString(), change.old_value.value_or(""), copy[change.key]));
    }
    copy[change.key] = change.value.value_or("");
    ++counters()["history: changes consumed"];
  }
}

Task<bool> HistoryWorkload::ReadFinal(Gateway gateway) {
  if (!has_read_all_) has_read_all_ = co_await ReadToEnd(gateway);
  if (!has_read_all_) co_return false;
  // A protected time keeps dropped rows too, and the run checks that those are cleared.
  const std::unique_ptr<kv::Txn> txn = gateway.db->Begin({.label = "unprotect"});
  txn->Delete(kv::keys::ProtectedTime("history"));
  co_return (co_await txn->Commit()).has_value();
}

Task<bool> HistoryWorkload::ReadToEnd(Gateway gateway) {
  kv::Timestamp end = gateway.db->Now();
  for (const auto& [at, state] : reads_) end = std::max(end, at);
  for (const auto& [at, writes] : commits_) end = std::max(end, at);
  if (end > gateway.db->Now() || !co_await ReadPast(gateway.db, end)) co_return false;
  co_return co_await Consume(gateway.db, end);
}

std::vector<std::string> HistoryWorkload::Check() {
  std::vector<std::string> violations;
  const auto copy_at = [this](kv::Timestamp at) -> const State& {
    const auto next = copies_.upper_bound(at);
    return (next == copies_.begin() ? next : std::prev(next))->second;
  };
  for (const auto& [at, copy] : copies_) {
    int64_t total = 0;
    for (const auto& [key, value] : copy) total += AmountOf(value);
    if (copy.empty() || total == accounts_ * kHistoryBalance) continue;
    violations.push_back(fmt::format("history: the copy holds {} at {}", total, at.ToString()));
  }
  for (const auto& [at, writes] : commits_) {
    if (copies_.contains(at) && std::ranges::includes(copy_at(at), writes)) continue;
    violations.push_back(fmt::format("history: the copy lacks the commit at {}", at.ToString()));
  }
  for (const auto& [at, state] : reads_) {
    if (state == copy_at(at)) continue;
    violations.push_back(fmt::format("history: the read at {} differs", at.ToString()));
  }
  return violations;
}

}  // namespace steno::sim
