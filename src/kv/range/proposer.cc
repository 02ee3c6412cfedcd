#include "kv/range/proposer.h"

#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "kv/api/cluster_features.h"
#include "kv/api/keys.h"
#include "kv/range/split.h"

namespace steno::range {

raft::ProposeResult Proposer::Propose(std::string payload) {
  return parts_.raft.Propose(raft::MakePayload(std::move(payload)), parts_.NowNs());
}

std::optional<uint64_t> Proposer::ProposeCommand(const storage::WriteBatch& command) {
  // Its keys may belong to the other half by the time it is applied.
  if (splits()) return std::nullopt;
  const raft::ProposeResult result = Propose(EncodeCommand(command));
  const auto* proposed = std::get_if<raft::Proposed>(&result);
  if (proposed == nullptr) return std::nullopt;
  parts_.host().RaftHasWork(parts_.options.range);
  return proposed->index;
}

bool Proposer::ProposeReplicaChange(std::vector<raft::ConfChangeStep> steps,
                                    const RangeDescriptor& after) {
  if (parts_.raft.applied() < descriptor_change_) return false;
  raft::ConfChange change;
  change.steps = std::move(steps);
  change.context = after.Encode();
  const auto result = parts_.raft.ProposeConfChange(change, parts_.NowNs());
  parts_.host().RaftHasWork(parts_.options.range);
  const auto* proposed = std::get_if<raft::Proposed>(&result);
  if (proposed != nullptr) descriptor_change_ = proposed->index;
  return proposed != nullptr;
}

std::optional<kv::Refusal> Proposer::CheckSplit(const kv::SplitRequest& request) const {
  if (request.key < kv::KeyView(&kv::keys::kTablePrefix, 1)) {
    return kv::CannotSplit{"what is not in a table stays in one range"};
  }
  if (!parts_.host().Has(kv::Feature::kSeveralRanges)) return kv::CannotSplit{kOlderNodeMayRemain};
  if (!request.right.valid() || ReadDescriptor(*parts_.options.engine, request.right).has_value()) {
    return kv::CannotSplit{absl::StrCat("range ", request.right.value(), " exists already")};
  }
  if (parts_.state.intents().HasSpanOver(request.key)) {
    return kv::Unavailable{"a large transaction commits there"};
  }
  // The right range starts with the left one's configuration, and both descriptors are derived
  // from the applied one.
  if (parts_.raft.conf().joint() || parts_.raft.applied() < descriptor_change_) {
    return kv::Unavailable{"the range's replicas are changing"};
  }
  return std::nullopt;
}

std::string Proposer::EncodeSplit(const kv::SplitRequest& request) const {
  hlc::HybridClock& clock = parts_.clock();
  SplitCommand split{.left = parts_.state.descriptor(),
                     .right = parts_.state.descriptor(),
                     .lease_until = parts_.raft.hard_state().lease_until,
                     .records_from = clock.Now().Plus(-clock.max_offset_us())};
  split.left.span.end = split.right.span.start = request.key;
  split.right.id = request.right;
  ++split.left.generation;
  ++split.right.generation;
  return split.Encode();
}

}  // namespace steno::range
