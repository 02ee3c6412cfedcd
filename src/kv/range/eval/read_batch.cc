#include "kv/range/eval/read_batch.h"

#include <string>
#include <variant>

#include "base/log.h"
#include "kv/range/eval/adjacent_gets.h"
#include "kv/range/eval/prefetch.h"

namespace steno::range {
namespace {

struct ReadEvaluator {
  const EvalContext& context;
  EvalResult operator()(const kv::GetRequest& r) const { return EvalGet(r, context); }
  EvalResult operator()(const kv::ScanRequest& r) const { return EvalScan(r, context); }
  EvalResult operator()(const kv::ExportRequest& r) const { return EvalExport(r, context); }
  EvalResult operator()(const kv::ProbeRequest& r) const { return EvalProbe(r, context); }
  EvalResult operator()(const kv::HoldRequest& r) const { return EvalHold(r, context); }
  template <typename Other>
  EvalResult operator()(const Other&) const {
    return Answer(kv::Reply(kv::EmptyReply{}));
  }
};

// The keys of an INSERT are absent. Bloom filters tell that, but an iterator cannot use them.
bool EndsWithRow(const std::vector<kv::Reply>& replies) {
  const auto* const last = replies.empty() ? nullptr : std::get_if<kv::GetReply>(&replies.back());
  return last != nullptr && last->value.has_value();
}

}  // namespace

kv::Refusal UnreadableRefusal(const absl::Status& status) {
  LOG_ERROR("range: evaluation failed error={}", status.ToString());
  return kv::Unavailable{"the replica cannot read its data: " + std::string(status.message())};
}

void ReadBatch::Add(EvalResult result) {
  if (!result.ok()) {
    refusal_ = UnreadableRefusal(result.status());
  } else if (auto* refused = std::get_if<kv::Refusal>(&*result)) {
    refusal_ = std::move(*refused);
  } else {
    replies_.push_back(std::get<kv::Reply>(*std::move(result)));
    if (EndsWithRow(replies_))
      value_bytes_ += std::ssize(*std::get<kv::GetReply>(replies_.back()).value);
  }
}

bool ReadBatch::SkipsLock(const kv::Request& request, std::span<const uint32_t> skipped_locks) {
  const auto* get = std::get_if<kv::GetRequest>(&request);
  if (get == nullptr || get->lock == kv::LockStrength::kNone) return false;
  if (locks_skipped_ == skipped_locks.size()) return false;
  const bool skips = skipped_locks[locks_skipped_] == locks_seen_++;
  if (skips) ++locks_skipped_;
  return skips;
}

bool ReadBatch::Continue(const ReplicaParts& parts, const kv::BatchRequest& batch,
                         std::span<const uint32_t> skipped_locks, const EvalContext& context) {
  if (!std::exchange(started_, true)) {
    replies_.reserve(batch.requests.size());
    for (const kv::Guard& guard : batch.guards) {
      Add(EvalGuard(guard, context));
      if (refusal_.has_value()) return true;
      replies_.clear();  // a guard has no reply
    }
    misses_ = parts.options.prefetch == PrefetchMode::kAlways;
    if (misses_) return false;
  }
  const storage::CachedOnlyReader cached_only(context.reader);
  EvalContext reading = context;
  if (!has_prefetched_ && AvoidsDisk(parts)) reading.reader = &cached_only;
  // For fewer keys, an iterator of its own is not worth trying.
  const bool is_large = std::ssize(batch.requests) > 1 + parts.options.evaluation_steps / 16;
  AdjacentGets adjacent;
  for (int64_t steps = parts.options.evaluation_steps;;) {
    const kv::Request& request = batch.requests[replies_.size()];
    const uint32_t locks_seen = locks_seen_;
    const auto* get = std::get_if<kv::GetRequest>(&request);
    const bool is_full = batch.value_bytes_max > 0 && value_bytes_ >= batch.value_bytes_max;
    if (SkipsLock(request, skipped_locks) || (is_full && get != nullptr)) {
      replies_.emplace_back(kv::GetReply{.skipped = true});
    } else {
      if (is_large && get != nullptr && EndsWithRow(replies_)) adjacent.Prepare(get->key, reading);
      EvalResult result = std::visit(ReadEvaluator{reading}, request);
      misses_ = !result.ok() && result.status() == storage::NotCachedError();
      if (misses_) {
        locks_seen_ = locks_seen;
        return false;
      }
      Add(std::move(result));
    }
    if (refusal_.has_value() || replies_.size() == batch.requests.size()) return true;
    if (--steps <= 0 || context.deadline.Passed()) return false;
  }
}

void ReadBatch::ContinueLater(const ReplicaParts& parts, const kv::BatchRequest& batch, Work next) {
  if (!std::exchange(misses_, false)) return parts.host().RunLater(std::move(next));
  has_prefetched_ = true;
  Prefetch(parts, batch, replies_.size(), std::move(next));
}

}  // namespace steno::range
