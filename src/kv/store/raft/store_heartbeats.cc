#include "kv/store/raft/store_heartbeats.h"

#include <algorithm>

#include "kv/cluster/field_codec.h"
#include "kv/raft/config.h"

namespace steno::cluster {

template <>
struct FieldsOf<store::QuiesceOffer> {
  static auto Tie(auto& m) { return std::tie(m.range, m.leader, m.follower, m.term, m.index); }
};
template <>
struct FieldsOf<store::StoreHeartbeat> {
  static auto Tie(auto& m) {
    return std::tie(m.is_answer, m.life, m.sent_at_ns, m.lease_until, m.epoch, m.offers, m.ranges);
  }
};

}  // namespace steno::cluster

namespace steno::store {

std::string StoreHeartbeat::Encode() const {
  return cluster::EncodeFields(*this);
}

std::optional<StoreHeartbeat> StoreHeartbeat::Decode(std::string_view bytes) {
  return cluster::DecodeFields<StoreHeartbeat>(bytes);
}

StoreHeartbeats::Follower* StoreHeartbeats::OnAnswer(kv::NodeId from, const StoreHeartbeat& answer,
                                                     int64_t now_ns) {
  const auto it = followers_.find(from);
  if (answer.life != life_ || it == followers_.end()) return nullptr;
  Follower& follower = it->second;
  if (answer.epoch != follower.credit->epoch) {
    if (answer.sent_at_ns < follower.credit->acked_sent_at_ns) return nullptr;
    // Ranges keep the old credit, which grows no more, until they are confirmed again.
    follower.credit = std::make_shared<Credit>(Credit{.epoch = answer.epoch});
    follower.unconfirmed = follower.quiescent;
  }
  Credit& credit = *follower.credit;
  credit.acked_sent_at_ns = std::max(credit.acked_sent_at_ns, answer.sent_at_ns);
  credit.lease_until = std::max(credit.lease_until, answer.lease_until);
  follower.answered_ns = now_ns;
  follower.silent = false;
  return &follower;
}

std::shared_ptr<const Support> StoreHeartbeats::OnRequest(
    kv::NodeId from, const StoreHeartbeat& request, int64_t now_ns,
    absl::FunctionRef<void(const Support*)> on_ended) {
  Leader& leader = leaders_[from];
  // A replica may have voted since the promise ran out, even if no tick has noticed that yet.
  if (leader.support != nullptr &&
      (leader.life != request.life || now_ns >= leader.support->promised_until_ns)) {
    // Its replicas still keep the promise that was made so far.
    leader.support->ended = true;
    on_ended(leader.support.get());
    leader = {};
  }
  if (leader.support == nullptr) {
    leader.life = request.life;
    leader.support = std::make_shared<Support>(Support{.leader = from, .epoch = ++last_epoch_});
  }
  leader.support->promised_until_ns = now_ns + raft::Config().lease_duration_ns;
  leader.support->lease_until = std::max(leader.support->lease_until, request.lease_until);
  return leader.support;
}

void StoreHeartbeats::EndLapsedEpochs(int64_t now_ns,
                                      absl::FunctionRef<void(const Support*)> on_ended) {
  std::erase_if(leaders_, [&](const auto& entry) {
    Support& support = *entry.second.support;
    if (now_ns < support.promised_until_ns) return false;
    support.ended = true;
    on_ended(&support);
    return true;
  });
}

void StoreHeartbeats::AskToWake(kv::NodeId leader, kv::RangeId range) {
  if (const auto it = leaders_.find(leader); it != leaders_.end()) it->second.to_wake.insert(range);
}

std::vector<kv::RangeId> StoreHeartbeats::TakeWakeRequests(kv::NodeId leader) {
  const std::set<kv::RangeId> ranges = std::exchange(leaders_.at(leader).to_wake, {});
  return {ranges.begin(), ranges.end()};
}

}  // namespace steno::store
