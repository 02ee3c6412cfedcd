// Impairment: whether this node's disk or network is persistently bad, and whether it should shed
// its leases for that.
//
// Overload has the same symptoms, and moving leases would only move them. So a node sheds leases
// only while most of its peers have no symptom at all, and after each relapse it declines leases
// for twice as long. Pure; thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "kv/store/messenger.h"

namespace steno::store {

// Whether the peer is known to have no symptom.
bool IsUnstrained(const PeerStatus& peer);

class Impairment {
 public:
  // See Tuning::impairment_samples.
  explicit Impairment(int window) : window_(window) {}

  // Call it about once a second.
  void Sample(bool is_disk_slow, const std::map<kv::NodeId, PeerStatus>& peers);

  bool has_slow_disk() const { return has_slow_disk_; }
  // The running peers whose pongs are often late or lost.
  const std::vector<kv::NodeId>& lossy_peers() const { return lossy_peers_; }
  // Whether it has any symptom, even a mild one.
  bool is_strained() const { return is_strained_; }
  bool sheds_leases() const { return samples_ < sheds_until_; }

 private:
  // Returns how many sixteenths of the window's samples are set.
  int SixteenthsOf(uint64_t history) const;

  const int window_;
  int64_t samples_ = 0;
  uint64_t slow_writes_ = 0;  // a bit for each sample, the newest lowest
  bool has_slow_disk_ = false;
  std::vector<kv::NodeId> lossy_peers_;
  bool is_strained_ = false;
  // Both in samples.
  int64_t backoff_ = 0;
  int64_t sheds_until_ = 0;
};

}  // namespace steno::store
