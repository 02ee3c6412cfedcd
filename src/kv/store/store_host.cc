#include "kv/store/store_host.h"

#include <map>
#include <utility>

namespace steno::store {

void StoreHost::RunLater(Work work) {
  services_.scheduler.Post(replica_, std::move(work));
}

void StoreHost::RunBlocking(Work blocking, Work done) {
  // The host itself may be gone by then.
  options().applier->Run(std::move(blocking), [scheduler = &services_.scheduler, replica = replica_,
                                               done = std::move(done)]() mutable {
    scheduler->Post(replica, std::move(done));
  });
}

void StoreHost::OnSplit(range::Split split) {
  services_.on_split(std::move(split));
}

void StoreHost::OnLeftBehind(std::vector<kv::IntentInWay> intents) {
  if (options().on_left_behind) options().on_left_behind(std::move(intents));
}

void StoreHost::OnIntentMet(const kv::IntentMet& met) {
  if (options().on_intent_met) options().on_intent_met(met);
}

bool StoreHost::MayLead(kv::NodeId node) {
  const std::map<kv::NodeId, PeerStatus> peers = options().messenger->Peers();
  const auto it = peers.find(node);
  return it != peers.end() && it->second.MayLead();
}

}  // namespace steno::store
