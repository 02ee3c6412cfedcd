#include "kv/store/replicas/store_host.h"

#include <map>
#include <utility>

#include "base/check.h"

namespace steno::store {

void StoreHost::RunLater(Work work) {
  services_.scheduler.Post(replica_, std::move(work));
}

void StoreHost::RunBlocking(Work blocking, Work done) {
  RunOn(options().applier, std::move(blocking), std::move(done));
}

void StoreHost::RunRangeChange(Work blocking, Work done) {
  options().applier->Run(std::move(blocking), [scheduler = &services_.scheduler, replica = replica_,
                                               done = std::move(done)]() mutable {
    scheduler->PostExclusive(replica, std::move(done));
  });
}

void StoreHost::OnStateMissing(const absl::Status& status) {
  CHECK(options().on_replaced != nullptr) << "the store cannot be rebuilt: " << status;
  services_.parts.health.OnDataLost(status);
}

void StoreHost::OnCleared(const kv::Span& span) {
  services_.parts.strand.Escalate([services = &services_, span] { services->reclaim(span); });
}

// In turn, but skipping busy threads: work that was just handed over may not have begun yet.
void StoreHost::RunRead(Work blocking, Work done) {
  const std::vector<BlockingRunner*>& readers = options().readers;
  BlockingRunner* reader = nullptr;
  for (size_t tried = 0; tried <= readers.size(); ++tried) {
    reader = readers[services_.next_reader++ % readers.size()];
    if (reader->Running() == 0) break;
  }
  RunOn(reader, std::move(blocking), std::move(done));
}

void StoreHost::RunOn(BlockingRunner* runner, Work blocking, Work done) {
  // The host itself may be gone by then.
  runner->Run(std::move(blocking),
              [scheduler = &services_.scheduler, replica = replica_,
               done = std::move(done)]() mutable { scheduler->Post(replica, std::move(done)); });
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

// Returns a callback for any thread, which runs `done` on the replica's shard.
template <typename T>
static absl::AnyInvocable<void(T)> PostedTo(RaftScheduler* scheduler, ReplicaHandle replica,
                                            absl::AnyInvocable<void(const T&)> done) {
  return [scheduler, replica, done = std::move(done)](T result) mutable {
    scheduler->Post(
        replica, [done = std::move(done), result = std::move(result)]() mutable { done(result); });
  };
}

void StoreHost::ExamineWait(kv::WaitExam exam, OnVerdict done) {
  if (!options().examine_wait) return;
  options().examine_wait(std::move(exam),
                         PostedTo(&services_.scheduler, replica_, std::move(done)));
}

void StoreHost::RecallGap(const kv::GapId& gap, OnRecalled done) {
  if (!options().recall_gap) return;
  options().recall_gap(gap, PostedTo(&services_.scheduler, replica_, std::move(done)));
}

bool StoreHost::MayLead(kv::NodeId node) {
  const std::map<kv::NodeId, PeerStatus> peers = options().messenger->Peers();
  const auto it = peers.find(node);
  return it != peers.end() && it->second.MayLead();
}

std::vector<kv::NodeId> StoreHost::SlowLinksOf(kv::NodeId node) {
  const std::map<kv::NodeId, PeerStatus> peers = options().messenger->Peers();
  const auto it = peers.find(node);
  return it == peers.end() ? std::vector<kv::NodeId>() : it->second.slow_links;
}

bool StoreHost::TakesWrites(kv::NodeId node) {
  const std::map<kv::NodeId, PeerStatus> peers = options().messenger->Peers();
  const auto it = peers.find(node);
  return it != peers.end() && it->second.CanTakeWrites();
}

bool StoreHost::RefusesLongKeys(kv::NodeId node) {
  const std::map<kv::NodeId, PeerStatus> peers = options().messenger->Peers();
  const auto it = peers.find(node);
  return it != peers.end() && it->second.alive && it->second.long_keys_full;
}

}  // namespace steno::store
