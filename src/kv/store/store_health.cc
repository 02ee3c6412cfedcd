#include "kv/store/store_health.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/cluster/clock_monitor.h"
#include "kv/cluster/placement.h"

namespace steno::store {

StoreHealth::StoreHealth(const StoreOptions* options, Strand* strand, const ReplicaSet* replicas)
    : options_(*options),
      replicas_(*replicas),
      clock_bound_(options_.clock, options_.log),
      disk_space_(options_.free_bytes, options_.reserve_bytes),
      damage_watch_(options_.engine, options_.background, strand, options_.lost_replica.valid()) {}

void StoreHealth::PollDamage(int64_t now_ns) {
  damage_watch_.Poll(now_ns);
  if (!damage_watch_.suspect()) return;
  has_only_copy_ = std::ranges::all_of(replicas_.all(), [](const range::Replica* replica) {
    return cluster::CountVoters(replica->descriptor()) <= 1;
  });
}

absl::Status StoreHealth::CheckServing() const {
  if (damage_watch_.suspect() && !has_only_copy_) {
    return absl::UnavailableError("the node cannot read all of its data");
  }
  RETURN_IF_ERROR(CheckClock());
  return clock_bound_.Check();
}

absl::Status StoreHealth::CheckClock() const {
  const Clock& clock = options_.clock->clock();
  return options_.clock_monitor->Check(clock.WallUs(), clock.MonotonicNs(), options_.clock->Latest());
}

bool StoreHealth::IsClockConfirmed() const {
  return options_.clock_monitor->confirmed();
}

absl::Status StoreHealth::CheckWriting(range::Footprint footprint) const {
  const bool frees = footprint == range::Footprint::kFreesSpace;
  if (frees ? !disk_space_.exhausted() : !disk_space_.full()) return absl::OkStatus();
  return absl::ResourceExhaustedError(absl::StrCat("the disk of node ", options_.node.value(),
                                                   " has only ", disk_space_.free_bytes() >> 20,
                                                   " MiB left"));
}

void StoreHealth::PollDiskSpace() {
  if (!disk_space_.Poll()) return;
  LOG_WARN("store: {} free_bytes={}",
           disk_space_.full() ? "the disk is full, no writes" : "the disk has space",
           disk_space_.free_bytes());
}

}  // namespace steno::store
