#include "kv/range/descriptor.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "base/bytes.h"

namespace steno::range {
namespace {

constexpr uint8_t kVersion = 1;
// Version 1 followed by the fields for moves and merges. It is written only if one of them is set.
constexpr uint8_t kVersionOfPlacement = 2;
// Version 2 followed by the fields of placement goals, likewise.
constexpr uint8_t kVersionOfGoals = 3;
constexpr uint8_t kNonVoterBit = 1;
constexpr uint8_t kOutsideBit = 2;
// In the byte that is 1 for an outgoing replica.
constexpr uint8_t kIncomingReplica = 2;

bool DecodeReplica(ByteReader* in, ReplicaDescriptor* out) {
  uint64_t node;
  uint64_t id;
  uint8_t learner;
  if (!in->Varint(&node) || !in->Varint(&id) || !in->U8(&learner)) return false;
  *out = {kv::NodeId(static_cast<uint32_t>(node)), raft::ReplicaId(id), learner == 1};
  return true;
}

bool HasPlacementFields(const RangeDescriptor& range) {
  return range.replication_factor != 0 || range.has_merged || range.frozen.has_value() ||
         std::ranges::any_of(range.replicas, [](const ReplicaDescriptor& replica) {
           return replica.outgoing || replica.incoming || replica.replaces.valid();
         });
}

void EncodePlacementFields(const RangeDescriptor& range, ByteWriter* w) {
  for (const ReplicaDescriptor& replica : range.replicas) {
    w->U8(replica.incoming ? kIncomingReplica : static_cast<uint8_t>(replica.outgoing));
    w->Varint(replica.replaces.value());
  }
  w->Varint(range.replication_factor);
  w->U8(range.has_merged);
  w->Varint(range.right_neighbor.value());
  w->U8(range.frozen.has_value());
  if (!range.frozen.has_value()) return;
  w->Varint(range.frozen->left.value());
  w->Varint(range.frozen->left_generation);
  w->U64(range.frozen->served_until.raw());
}

bool DecodePlacementFields(ByteReader* in, RangeDescriptor* range) {
  uint8_t flag;
  uint64_t number;
  for (ReplicaDescriptor& replica : range->replicas) {
    if (!in->U8(&flag) || !in->Varint(&number)) return false;
    replica.outgoing = flag == 1;
    replica.incoming = flag == kIncomingReplica;
    replica.replaces = raft::ReplicaId(number);
  }
  if (!in->Varint(&number) || !in->U8(&flag)) return false;
  range->replication_factor = static_cast<uint32_t>(number);
  range->has_merged = flag == 1;
  if (!in->Varint(&number) || !in->U8(&flag)) return false;
  range->right_neighbor = kv::RangeId(number);
  if (flag == 0) return true;
  uint64_t generation;
  uint64_t served_until;
  if (!in->Varint(&number) || !in->Varint(&generation) || !in->U64(&served_until)) return false;
  range->frozen = Freeze{kv::RangeId(number), generation, kv::Timestamp(served_until)};
  return true;
}

bool HasGoalFields(const RangeDescriptor& range) {
  return !range.goal.empty() || !range.goal_as_of.empty() || range.unplaced ||
         std::ranges::any_of(range.replicas, [](const ReplicaDescriptor& replica) {
           return replica.non_voter || replica.outside;
         });
}

void EncodeGoalFields(const RangeDescriptor& range, ByteWriter* w) {
  for (const ReplicaDescriptor& replica : range.replicas) {
    w->U8(static_cast<uint8_t>((replica.non_voter ? kNonVoterBit : 0) |
                               (replica.outside ? kOutsideBit : 0)));
  }
  w->String(range.goal.Encode());
  w->U64(range.goal_as_of.raw());
  w->U8(range.unplaced ? 1 : 0);
}

bool DecodeGoalFields(ByteReader* in, RangeDescriptor* range) {
  uint8_t flags = 0;
  for (ReplicaDescriptor& replica : range->replicas) {
    if (!in->U8(&flags)) return false;
    replica.non_voter = (flags & kNonVoterBit) != 0;
    replica.outside = (flags & kOutsideBit) != 0;
    if (replica.non_voter && !replica.learner) return false;
  }
  std::string_view encoded;
  uint64_t as_of = 0;
  if (!in->String(&encoded) || !in->U64(&as_of) || !in->U8(&flags)) return false;
  std::optional<kv::PlacementGoal> goal = kv::PlacementGoal::Decode(encoded);
  if (!goal.has_value()) return false;
  range->goal = *std::move(goal);
  range->goal_as_of = kv::Timestamp(as_of);
  range->unplaced = flags == 1;
  return true;
}

}  // namespace

const ReplicaDescriptor* RangeDescriptor::Find(raft::ReplicaId replica) const {
  const auto it = std::ranges::find(replicas, replica, &ReplicaDescriptor::id);
  return it == replicas.end() ? nullptr : &*it;
}

const ReplicaDescriptor* RangeDescriptor::FindNode(kv::NodeId node) const {
  const auto it = std::ranges::find(replicas, node, &ReplicaDescriptor::node);
  return it == replicas.end() ? nullptr : &*it;
}

const ReplicaDescriptor* RangeDescriptor::FindLearner() const {
  const auto it = std::ranges::find_if(replicas, &ReplicaDescriptor::is_arriving);
  return it == replicas.end() ? nullptr : &*it;
}

bool RangeDescriptor::MaySendRowsTo(raft::ReplicaId replica_id, std::string_view region) const {
  const ReplicaDescriptor* const replica = Find(replica_id);
  if (replica == nullptr || replica->learner) return goal.Allows(region);
  return MayRunIn(*replica, region);
}

kv::RangeInfo RangeDescriptor::Info(kv::NodeId leaseholder) const {
  kv::RangeInfo info{.id = id, .span = span, .leaseholder = leaseholder, .generation = generation};
  info.goal = goal;
  info.goal_as_of = goal_as_of;
  info.replication_factor = replication_factor;
  for (const ReplicaDescriptor& replica : replicas) {
    if (replica.is_voter()) {
      info.replicas.push_back(replica.node);
    } else {
      (replica.non_voter ? info.non_voters : info.learners).push_back(replica.node);
    }
  }
  return info;
}

std::string RangeDescriptor::Encode() const {
  ByteWriter w;
  uint8_t version = HasPlacementFields(*this) ? kVersionOfPlacement : kVersion;
  if (HasGoalFields(*this)) version = kVersionOfGoals;
  w.U8(version);
  w.Varint(id.value());
  w.String(span.start);
  w.String(span.end);
  w.Varint(next_replica_id);
  w.Varint(generation);
  w.Varint(replicas.size());
  for (const ReplicaDescriptor& replica : replicas) {
    w.Varint(replica.node.value());
    w.Varint(replica.id.value());
    w.U8(replica.learner);
  }
  if (version >= kVersionOfPlacement) EncodePlacementFields(*this, &w);
  if (version >= kVersionOfGoals) EncodeGoalFields(*this, &w);
  return w.Take();
}

std::optional<RangeDescriptor> RangeDescriptor::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  uint8_t version;
  uint64_t id;
  uint64_t count;
  std::string_view start;
  std::string_view end;
  RangeDescriptor out;
  if (!in.U8(&version) || version < kVersion || version > kVersionOfGoals || !in.Varint(&id) ||
      !in.String(&start) || !in.String(&end) || !in.Varint(&out.next_replica_id) ||
      !in.Varint(&out.generation) || !in.Varint(&count)) {
    return std::nullopt;
  }
  out.id = kv::RangeId(id);
  out.span = kv::Span{std::string(start), std::string(end)};
  for (uint64_t i = 0; i < count; ++i) {
    ReplicaDescriptor replica;
    if (!DecodeReplica(&in, &replica)) return std::nullopt;
    out.replicas.push_back(replica);
  }
  if (version >= kVersionOfPlacement && !DecodePlacementFields(&in, &out)) return std::nullopt;
  if (version >= kVersionOfGoals && !DecodeGoalFields(&in, &out)) return std::nullopt;
  if (!in.empty()) return std::nullopt;
  return out;
}

std::string RangeDescriptor::ToString() const {
  // It goes into logs, and a range may have split at a very long key.
  constexpr size_t kKeyBytesShown = 200;
  const kv::Span shown{span.start.substr(0, kKeyBytesShown), span.end.substr(0, kKeyBytesShown)};
  std::string out = absl::StrCat("r", id.value(), " ", shown.ToString());
  for (const ReplicaDescriptor& replica : replicas) {
    absl::StrAppend(&out, " n", replica.node.value(), ":", replica.id.value(),
                    replica.is_arriving() ? "(learner)" : "",
                    replica.non_voter ? "(non-voter)" : "", replica.outgoing ? "(outgoing)" : "");
  }
  absl::StrAppend(&out, " gen=", generation, frozen.has_value() ? " frozen" : "");
  return out;
}

}  // namespace steno::range
