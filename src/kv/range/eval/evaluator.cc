#include "kv/range/eval/evaluator.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <variant>

#include "base/check.h"
#include "base/status_macros.h"
#include "kv/api/cluster_settings.h"
#include "kv/api/error.h"
#include "kv/api/keys.h"
#include "kv/api/load_keys.h"
#include "kv/api/operation_log_keys.h"
#include "kv/api/request_info.h"
#include "kv/range/eval/adds_long_keys.h"
#include "kv/range/key_bounds.h"

namespace steno::range {
namespace {

// Keys before the first look at the clock. Few, because they may be slow.
constexpr int64_t kStepsFirst = 16;

// TRUNCATE takes ids. Settings are small, and they decide how long old versions stay: steno.gc_ttl,
// and the records of replication slots. So does the maintenance of an operation log. A failed load
// is abandoned before it is cleared.
bool IsBookkeeping(const std::vector<kv::Write>& writes) {
  const kv::Span ids = kv::keys::IdCounters();
  const kv::Key any_setting = kv::keys::Setting("");
  const kv::KeyView settings = kv::keys::IndexPrefixOf(any_setting);
  return std::ranges::all_of(writes, [&](const kv::Write& write) {
    return ids.Contains(write.key) || write.key.starts_with(settings) ||
           write.key.starts_with(kv::LoadKeyPrefix()) || kv::IsLogMaintenance(write);
  });
}

// Clearing a span frees space. So does the step before it: the commit of a DROP or TRUNCATE that
// writes no rows. An old cluster can run those only after the commit that migrates its catalog.
bool FreesSpace(const kv::Request& request) {
  if (std::holds_alternative<kv::ClearSpanRequest>(request)) return true;
  // Others wait for it, and the intents that it settles have their space already.
  if (kv::InfoOf(request).settles) return true;
  if (const auto* stage = std::get_if<kv::StageRequest>(&request)) {
    return !stage->writes.empty() && IsBookkeeping(stage->writes);
  }
  const auto* commit = std::get_if<kv::CommitRequest>(&request);
  if (commit == nullptr) return false;
  const kv::Span dropped = kv::keys::DroppedSpans();
  const kv::Span rows = {kv::Key(1, kv::keys::kTablePrefix), kv::keys::kGlobalMax};
  const auto writes_in = [commit](const kv::Span& span) {
    return std::ranges::any_of(
        commit->writes, [&span](const kv::Write& write) { return span.Contains(write.key); });
  };
  const kv::Key format = kv::keys::Setting(kv::kFormat.name);
  const bool migrates = writes_in({format, format + '\0'});
  return IsBookkeeping(commit->writes) || ((writes_in(dropped) || migrates) && !writes_in(rows));
}

// A write whose size is bounded, so that it needs only one slice.
template <typename Request>
class SingleStep final : public Evaluation {
 public:
  using Function = EvalResult (*)(const Request&, const EvalContext&, storage::WriteBatch*);
  SingleStep(Function function, const Request* request, storage::WriteBatch* batch)
      : function_(function), request_(request), batch_(batch) {}

  absl::StatusOr<std::optional<Answer>> Go(const EvalContext& context, int64_t) override {
    ASSIGN_OR_RETURN(Answer answer, function_(*request_, context, batch_));
    return std::optional<Answer>(std::move(answer));
  }

 private:
  const Function function_;
  const Request* const request_;
  storage::WriteBatch* const batch_;
};

// Maps each kind of request to its evaluation.
struct EvaluationTable {
  using Result = std::unique_ptr<Evaluation>;
  storage::WriteBatch* batch;
  std::string* sst;

  template <typename Request>
  Result Once(typename SingleStep<Request>::Function function, const Request& request) const {
    return std::make_unique<SingleStep<Request>>(function, &request, batch);
  }
  Result operator()(const kv::CommitRequest& r) const { return EvaluateCommit(&r, batch); }
  Result operator()(const kv::StageRequest& r) const { return EvaluateStage(&r, batch); }
  Result operator()(const kv::RefreshRequest& r) const { return EvaluateRefresh(&r); }
  Result operator()(const kv::BulkWriteRequest& r) const {
    return r.rows.empty() ? Once(EvalBulkWrite, r) : EvaluateBulkRows(&r, batch, sst);
  }
  Result operator()(const kv::ClearSpanRequest& r) const { return Once(EvalClearSpan, r); }
  Result operator()(const kv::RecordRequest& r) const { return Once(EvalRecord, r); }
  Result operator()(const kv::StageSpansRequest& r) const { return Once(EvalStageSpans, r); }
  Result operator()(const kv::ResolveRequest& r) const { return Once(EvalResolve, r); }
  Result operator()(const kv::SettleRequest& r) const { return Once(EvalSettle, r); }
  template <typename Read>
  Result operator()(const Read&) const {
    return nullptr;
  }
};

// A sequence's value is no row: its key is a bare index prefix. A recovery must advance it to end.
bool AddsRows(const kv::Request& request) {
  const auto is_row = [](const kv::Write& write) {
    return kv::keys::IndexPrefixOf(write.key).size() < write.key.size();
  };
  if (const auto* commit = std::get_if<kv::CommitRequest>(&request)) {
    return std::ranges::any_of(commit->writes, is_row);
  }
  if (const auto* stage = std::get_if<kv::StageRequest>(&request)) {
    return std::ranges::any_of(stage->writes, is_row);
  }
  return std::holds_alternative<kv::BulkWriteRequest>(request);
}

}  // namespace

void Evaluator::Begin(PendingRequest* pending) {
  pending->evaluation =
      std::visit(EvaluationTable{&pending->batch, &pending->sst}, pending->first());
  CHECK(pending->evaluation != nullptr || !kv::InfoOf(pending->first()).writes);
}

EvalContext Evaluator::Context(const PendingRequest& pending) {
  const ReplicaOptions& options = parts_.options;
  // Only a range that lacks some keys is asked to keep keys unchanged.
  const bool promises = !HoldsAllKeys(parts_.state.descriptor().span);
  // Promises outlast a merge that gives it all keys, also those of earlier leaseholders.
  const bool is_bound = promises || parts_.state.descriptor().has_merged;
  const Clock& clock = parts_.clock().clock();
  const int64_t now_ns = clock.MonotonicNs();
  return EvalContext{
      .reader = options.engine,
      .state = &parts_.state,
      .cache = &parts_.state.cache(),
      .ssts = options.engine,
      .sst_bytes_min = options.sst_bytes_min,
      .sizes = options.sizes,
      .txn = &pending.request.txn,
      .timestamps = &parts_.concurrency.timestamps(),
      .lease_began = parts_.lease.BeganAbove(),
      .lost_locks = parts_.concurrency.IsAborted(pending.request.txn.id),
      .locks = &parts_.concurrency,
      .writes_unlocked = pending.request.locks_rows != kv::LockStrength::kNone,
      .quiet = is_bound ? &quiet_ : nullptr,
      .quiet_before = kv::Timestamp(is_bound ? parts_.raft.InheritedLeaseUntil() : 0),
      .may_promise = promises,
      .now = parts_.clock().Now(),
      .until = parts_.lease.Until(),
      .max_offset_us = parts_.clock().max_offset_us(),
      .wall_us = clock.WallUs(),
      .now_ns = now_ns,
      .deadline = mvcc::Deadline(&clock, now_ns + SliceNsOf(pending.request.txn)),
      .compare_columns = options.compare_columns,
      .round_trip_ns = parts_.host().RoundTripNs(),
      .oldest_snapshot = options.oldest_snapshot ? &options.oldest_snapshot : nullptr};
}

std::optional<EvalResult> Evaluator::Continue(PendingRequest* pending) {
  const int64_t begin_ns = parts_.NowNs();
  const int64_t slice_ns = SliceNsOf(pending->request.txn);
  int64_t left = parts_.options.evaluation_steps;
  for (int64_t steps = kStepsFirst;; steps *= 2) {
    steps = std::min(left, steps);
    auto answer = pending->evaluation->Go(Context(*pending), steps);
    if (!answer.ok()) return EvalResult(answer.status());
    if (answer->has_value()) return EvalResult(**std::move(answer));
    left -= steps;
    if (left <= 0 || parts_.NowNs() - begin_ns >= slice_ns) return std::nullopt;
  }
}

bool Evaluator::ContinueReads(const PendingRequest& pending, ReadBatch* reads) {
  const auto* const hold = std::get_if<kv::HoldRequest>(&pending.first());
  if (hold != nullptr && hold->from_afar) parts_.lease.ReachFar(parts_.host().RoundTripNs());
  return reads->Continue(parts_, pending.request, pending.skipped_locks, Context(pending));
}

std::optional<kv::Refusal> Evaluator::CheckSpace(const PendingRequest& pending) const {
  if (!pending.has_writes()) return std::nullopt;
  const RangeDescriptor& descriptor = parts_.state.descriptor();
  // A follower has to apply whatever commits.
  const auto refuses = [this](const ReplicaDescriptor& other) {
    return parts_.host().RefusesLongKeys(other.node);
  };
  if (AddsLongKeys(pending.first()) && (!parts_.options.engine->TakesLongKeys() ||
                                        std::ranges::any_of(descriptor.replicas, refuses))) {
    return kv::DiskFull{kv::kNoMemoryForStoredKeys};
  }
  if (descriptor.unplaced && AddsRows(pending.first())) {
    return kv::Unavailable{"the range was recovered, and is not within its regions yet"};
  }
  absl::Status status = parts_.host().CheckWriting(Footprint::kTakesSpace);
  if (!status.ok() && FreesSpace(pending.first())) {
    status = parts_.host().CheckWriting(Footprint::kFreesSpace);
  }
  if (status.ok()) return std::nullopt;
  // The lease is about to move there, and the gateway will follow it.
  const auto takes_over = [this](const ReplicaDescriptor& other) {
    return other.is_voter() && parts_.host().TakesWrites(other.node) &&
           parts_.host().MayLead(other.node);
  };
  // Without a majority that has space, waiting would only hide the reason.
  if (2 * std::ranges::count_if(descriptor.replicas, takes_over) >
      std::ranges::count(descriptor.replicas, false, &ReplicaDescriptor::non_voter)) {
    return kv::Unavailable{std::string(status.message())};
  }
  return kv::DiskFull{std::string(status.message())};
}

}  // namespace steno::range
