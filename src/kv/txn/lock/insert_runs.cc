#include "kv/txn/lock/insert_runs.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "kv/api/keys.h"
#include "kv/txn/errors.h"
#include "kv/txn/lock/gap_locks.h"

namespace steno::txn {
namespace {

// The copies of these keys are not charged to the transaction's memory.
constexpr size_t kGapKeyBytesMax = 128;

}  // namespace

InsertRuns::~InsertRuns() {
  if (wishes_ > 0) context_->gap_locks->Forget(txn_.id());
}

bool InsertRuns::TryLock(const kv::Key& key, kv::Timestamp read_ts) {
  const auto run = runs_.find(kv::keys::IndexPrefixOf(key));
  if (run == runs_.end() || key.size() > kGapKeyBytesMax) return false;
  const std::optional<Gap>& gap = run->second.gap;
  if (!gap.has_value() || !gap->span.Contains(key)) return false;
  // The refresh that has moved the transaction did not cover the gap. At the weaker levels the
  // commit validates the key whatever the time.
  if (!txn_.is_weak() && gap->read_ts != read_ts) return false;
  if (!context_->gap_locks->TryUse({txn_.id(), gap->number}, key)) return false;
  if (!txn_.is_weak()) unproven_.push_back(key);
  return true;
}

void InsertRuns::Prepare(kv::GetRequest* get) {
  const kv::Key& key = get->key;
  // A chunk of its own could arrive inside the gap.
  if (key.size() > kGapKeyBytesMax || !key.starts_with(kv::keys::kTablePrefix) ||
      txn_.bulk().is_sending() || !context_->node.valid() ||
      !context_->router->ranges().FindServedApart(context_->node, key).has_value()) {
    return;
  }
  const kv::KeyView index = kv::keys::IndexPrefixOf(key);
  Run& run = runs_.try_emplace(kv::Key(index), Run{key, UINT32_MAX}).first->second;
  if (run.last != key) {
    const auto shared = std::ranges::mismatch(key, run.last).in1 - key.begin();
    run.last = key;
    run.prefix = std::min(run.prefix, static_cast<uint32_t>(shared));
    context_->gap_locks->NoteRun(index, run.prefix);
  }
  const auto prefix = context_->gap_locks->TryAdd({txn_.id(), wishes_ + 1}, index);
  if (prefix.has_value()) get->gap = {++wishes_, *prefix};
}

void InsertRuns::OnReply(const kv::GetRequest& get, const kv::GetReply& reply,
                         kv::Timestamp read_ts) {
  if (get.gap.number == 0) return;
  if (reply.gap == kv::GapExtent::kNone) {
    context_->gap_locks->OnRefused({txn_.id(), get.gap.number});
    return;
  }
  runs_.at(kv::Key(kv::keys::IndexPrefixOf(get.key))).gap =
      Gap{get.gap.number, kv::GapSpan(get.key, get.gap, reply.gap), read_ts};
}

void InsertRuns::CloseGaps() {
  for (auto& [index, run] : runs_) run.gap.reset();
  may_have_unlocked_ |= !unproven_.empty();
}

void InsertRuns::OnBulkWrite(const kv::SortedRows& rows) {
  kv::SortedRows::Reader reader(rows);
  kv::KeyView index;
  kv::KeyView key;
  std::string_view value;
  while (!unproven_.empty() && reader.Next(&key, &value)) {
    if (kv::keys::IndexPrefixOf(key) == index) continue;
    index = kv::keys::IndexPrefixOf(key);
    std::erase_if(unproven_, [index](const kv::Key& used) { return used.starts_with(index); });
  }
}

Task<kv::KvResult<std::vector<kv::Guard>>> InsertRuns::ProveAbsent(kv::Timestamp read_ts) {
  std::vector<kv::Guard> guards;
  if (unproven_.empty()) co_return guards;
  std::ranges::sort(unproven_);
  const std::vector<kv::Key> keys = std::exchange(unproven_, {});
  // A guard also fails over a later version, which only a lock rules out.
  if (!may_have_unlocked_ && !txn_.writes().empty()) {
    for (const kv::Key& key : keys) guards.push_back({.key = key, .version = {}});
    co_return guards;
  }
  for (size_t next = 0; next < keys.size();) {
    kv::BatchRequest batch;
    batch.txn = {.id = txn_.id(), .read_ts = read_ts, .uncertainty_limit = read_ts};
    const size_t first = next;
    for (; next < keys.size() && next - first < context_->thresholds.batch_keys; ++next) {
      batch.requests.emplace_back(kv::GetRequest{.key = keys[next]});
    }
    RoutedResponse routed = co_await context_->router->Send(batch);
    if (!routed.ok()) co_return ToError(routed.refusal());
    for (size_t i = first; i < next; ++i) {
      const auto* const row = std::get_if<kv::GetReply>(&routed.response.replies()[i - first]);
      if (row == nullptr) co_return ReplyOfWrongKind();
      if (row->value.has_value()) co_return ReadChanged(keys[i]);
    }
  }
  co_return guards;
}

}  // namespace steno::txn
