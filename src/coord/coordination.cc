#include "coord/coordination.h"

#include <utility>

namespace steno::coord {
namespace {

constexpr int64_t kSweepEveryNs = int64_t{10} * 60 * 1'000'000'000;

Task<void> SweepKeys(Keys* keys) {
  for (;;) {
    co_await Sleep(kSweepEveryNs);
    co_await keys->Sweep();
  }
}

// For senders that have crashed after their commit.
Task<void> DrainOutbox(Outbox* outbox) {
  constexpr int64_t kDrainEveryNs = 5'000'000'000;
  for (;;) {
    co_await Sleep(kDrainEveryNs);
    (void)co_await outbox->Drain();  // the next round tries again
  }
}

}  // namespace

void Coordination::Submit(TxnOp txn, Keys::Done done) {
  if (auto error = Check(txn)) return done(*std::move(error));
  relay.Take(std::move(txn), std::move(done));
}

void Coordination::Answer(std::string_view message, std::function<void(std::string)> reply) {
  if (Relay::IsFor(message)) return relay.Answer(message, std::move(reply));
  if (Directory::IsFor(message)) return reply(directory.own_url());
  if (RevisionHolder::IsFor(message)) return reply(holder.Answer());
  reply(hub.Answer(message));
}

void Coordination::Start() {
  scope.Spawn(executor, leases.Keep());
  scope.Spawn(executor, SweepKeys(&keys));
  scope.Spawn(executor, DrainOutbox(&outbox));
}

}  // namespace steno::coord
