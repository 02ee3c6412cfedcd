// Splitting half of Replica: from a request to the two ranges that are left (split.h).
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "base/check.h"
#include "base/log.h"
#include "kv/api/cluster_features.h"
#include "kv/api/keys.h"
#include "kv/range/replica.h"
#include "kv/range/split.h"

namespace steno::range {

// Why the range cannot be split there, now or at all; otherwise nothing.
std::optional<kv::Refusal> Replica::WhyNoSplit(const kv::SplitRequest& request) {
  if (request.key < kv::KeyView(&kv::keys::kTablePrefix, 1)) {
    return kv::CannotSplit{"what is not in a table stays in one range"};
  }
  if (!options_.host->Has(kv::Feature::kSeveralRanges)) {
    return kv::CannotSplit{kOlderNodeMayRemain};
  }
  if (!request.right.valid() || ReadDescriptor(*options_.engine, request.right).has_value()) {
    return kv::CannotSplit{absl::StrCat("range ", request.right.value(), " exists already")};
  }
  if (intents_.HasSpanOver(request.key)) {
    return kv::Unavailable{"a large transaction commits there"};
  }
  // The right range begins with the configuration of the left one, and both descriptors are made
  // from the one that is applied.
  if (raft_.conf().joint() || raft_.applied() < descriptor_change_) {
    return kv::Unavailable{"the range's replicas are changing"};
  }
  return std::nullopt;
}

void Replica::EvaluateSplit(Pending* pending) {
  const auto& request = std::get<kv::SplitRequest>(pending->request.requests[0]);
  const concurrency::RequestId id = pending->id;
  const bool done = request.key == descriptor_.span.start;
  std::optional<kv::Refusal> refusal;
  if (!done) refusal = WhyNoSplit(request);
  if (done || refusal.has_value()) {
    concurrency_.Finish(id);
    if (refusal.has_value()) {
      Refuse(id, *std::move(refusal));
    } else {
      Respond(id, {.result = std::vector<kv::Reply>{kv::EmptyReply{}}});
    }
    return DrainResumed();
  }
  SplitCommand split{.left = descriptor_,
                     .right = descriptor_,
                     .lease_until = raft_.hard_state().lease_until,
                     .records_from = options_.clock->Now().Plus(-options_.clock->max_offset_us())};
  split.left.span.end = split.right.span.start = request.key;
  split.right.id = request.right;
  ++split.left.generation;
  ++split.right.generation;
  const auto index = Propose(pending, kv::EmptyReply{}, split.Encode());
  if (index.has_value()) descriptor_change_ = split_ = *index;
}

// The engine holds both ranges.
void Replica::OnSplitWritten(const SplitCommand& split, uint64_t term,
                             std::shared_ptr<Inherited> inherited) {
  CHECK_EQ(split.left.generation, descriptor_.generation + 1);
  descriptor_ = split.left;
  LOG_INFO("range: split {} | {}", split.left.ToString(), split.right.ToString());
  concurrency_.LetGoFrom(split.right.span.start);
  rows_.Forget(split.right.span);
  inherited->intents = intents_.CutFrom(split.right.span.start);
  WakeParked(INT64_MAX);
  Split done{.left = options_.range, .right = split.right, .lease_until = split.lease_until};
  done.inherited = std::move(inherited);
  if (raft_.role() == raft::Role::kLeader && raft_.term() == term) {
    // What a clock says that cannot be relied on is nothing to begin at.
    const bool good = options_.host->CheckServing().ok();
    done.served_until = good ? lease_.ServedUntil() : kv::Timestamp();
  }
  options_.host->OnSplit(std::move(done));
}

void Replica::TakeOver(kv::Timestamp served_until) {
  raft_.CampaignFirst(served_until.raw(), options_.clock->clock().MonotonicNs());
  options_.host->RaftHasWork(options_.range);
}

}  // namespace steno::range
