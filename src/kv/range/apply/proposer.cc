#include "kv/range/apply/proposer.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "kv/range/apply/split.h"
#include "kv/range/leases/read_leases.h"

namespace steno::range {

raft::ProposeResult Proposer::Propose(std::string payload) {
  return parts_.raft.Propose(raft::MakePayload(std::move(payload)), parts_.NowNs());
}

std::optional<uint64_t> Proposer::ProposeCommand(const storage::WriteBatch& command) {
  // Its keys may belong to the other half by the time it is applied.
  if (splits() || !parts_.lease.Serves() || parts_.state.descriptor().frozen) return std::nullopt;
  const raft::ProposeResult result = Propose(EncodeCommand(command));
  const auto* proposed = std::get_if<raft::Proposed>(&result);
  if (proposed == nullptr) return std::nullopt;
  parts_.host().RaftHasWork(parts_.options.range);
  return proposed->index;
}

bool Proposer::ProposeReplicaChange(std::vector<raft::ConfChangeStep> steps,
                                    const RangeDescriptor& after) {
  if (!MayChangeDescriptor() || parts_.state.descriptor().frozen) return false;
  raft::ConfChange change;
  change.steps = std::move(steps);
  change.context = after.Encode();
  const auto result = parts_.raft.ProposeConfChange(change, parts_.NowNs());
  parts_.host().RaftHasWork(parts_.options.range);
  const auto* proposed = std::get_if<raft::Proposed>(&result);
  if (proposed != nullptr) descriptor_change_ = proposed->index;
  return proposed != nullptr;
}

// A new leader serves only once it has applied its predecessors' changes.
bool Proposer::MayChangeDescriptor() const {
  return parts_.lease.Serves() && parts_.host().CheckServing().ok() &&
         !parts_.raft.conf().joint() && parts_.raft.applied() >= descriptor_change_;
}

bool Proposer::ProposeAdmin(const AdminCommand& command) {
  const raft::ProposeResult result = Propose(command.Encode());
  const auto* proposed = std::get_if<raft::Proposed>(&result);
  if (proposed == nullptr) return false;
  if (command.kind != AdminCommand::Kind::kChecksum) descriptor_change_ = proposed->index;
  parts_.host().RaftHasWork(parts_.options.range);
  return true;
}

bool Proposer::ProposeNextGeneration(uint32_t replication_factor) {
  if (!MayChangeDescriptor()) return false;
  AdminCommand command{.after = parts_.state.descriptor()};
  ++command.after.generation;
  command.after.replication_factor = replication_factor;
  command.after.frozen.reset();
  return ProposeAdmin(command);
}

bool Proposer::ProposeGoal(RangeDescriptor after) {
  // A merge needs the frozen descriptor as it is.
  if (!MayChangeDescriptor() || after.frozen.has_value()) return false;
  ++after.generation;
  return ProposeAdmin({.after = std::move(after)});
}

bool Proposer::ProposeFreeze(kv::RangeId left, uint64_t left_generation) {
  AdminCommand command{.after = parts_.state.descriptor()};
  if (!MayChangeDescriptor() || command.after.frozen.has_value()) return false;
  if (!parts_.lease.read_leases().Recall()) return false;
  // The left range takes over no intents or traces, because they are also indexed in memory.
  // Transaction records are only in the engine, and follow their keys as in a split.
  bool has_intents = false;
  parts_.state.intents().VisitAll([&](const kv::Key&, const IntentTable::Held&) {
    has_intents = true;
    return false;
  });
  if (has_intents) return false;
  ++command.after.generation;
  command.after.frozen = Freeze{left, left_generation, parts_.lease.ServedUntil()};
  if (!ProposeAdmin(command)) return false;
  parts_.lease.SuspendUntilApplied(descriptor_change_);
  return true;
}

bool Proposer::ProposeMerge(const RangeDescriptor& right) {
  AdminCommand command{
      .kind = AdminCommand::Kind::kMerge, .after = parts_.state.descriptor(), .right = right};
  RangeDescriptor& left = command.after;
  if (!MayChangeDescriptor() || left.frozen.has_value() || !right.frozen.has_value()) return false;
  const Freeze& freeze = *right.frozen;
  if (freeze.left != left.id || freeze.left_generation != left.generation) return false;
  if (left.span.end != right.span.start || !HaveSameGoal(left, right)) return false;
  // Later leaders then start above everything that the right range served, by either way.
  if (freeze.served_until > std::min(parts_.clock().Now(), parts_.lease.Until())) return false;
  left.span.end = right.span.end;
  left.has_merged = true;
  left.goal_as_of = std::max(left.goal_as_of, right.goal_as_of);
  left.right_neighbor = right.right_neighbor;
  left.generation = std::max(left.generation, right.generation) + 1;
  if (!ProposeAdmin(command)) return false;
  parts_.lease.RaiseFloor(freeze.served_until);
  return true;
}

bool Proposer::ProposeChecksum(uint64_t audit) {
  if (!MayChangeDescriptor() || parts_.state.descriptor().frozen.has_value()) return false;
  return ProposeAdmin({.kind = AdminCommand::Kind::kChecksum, .audit = audit});
}

std::optional<kv::Refusal> Proposer::CheckSplit(const kv::SplitRequest& request,
                                                kv::Timestamp sent) const {
  if (request.key < kv::KeyView(&kv::keys::kTablePrefix, 1)) {
    return kv::CannotSplit{"what is not in a table stays in one range"};
  }
  // The request may be a duplicate whose range was created and merged away again. Stores would drop
  // a second range with that id, rows included. A split counts as served at `sent`, so the lease of
  // every later owner of the key begins above it.
  const kv::Timestamp began_above = parts_.lease.BeganAbove();
  if (parts_.state.descriptor().has_merged && sent <= began_above) {
    return kv::WriteTooOld{request.key, began_above};
  }
  if (const absl::Status status = parts_.clock().Update(sent); !status.ok()) {
    return kv::Unavailable{std::string(status.message())};
  }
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
                     .lease_until = parts_.raft.lease_until(),
                     .records_from = clock.Now().Plus(-clock.max_offset_us())};
  split.left.span.end = split.right.span.start = request.key;
  split.right.id = request.right;
  if (split.left.has_merged) split.left.right_neighbor = request.right;
  ++split.left.generation;
  ++split.right.generation;
  return split.Encode();
}

}  // namespace steno::range
