// ReadLeases: lets followers serve linearizable reads of a range that is not being written.
//
//   follower ── ask ──► leaseholder            only if nothing was written for a while
//            ◄─ grant ─ (index, floor, until, duration)
//            ◄─ recall ─                       before the first write, split, merge or transfer
//            ── release(its clock) ──►         the write waits for all holders
//
// A follower that has applied up to `index` holds the present state for as long as its grant lasts,
// because the leaseholder evaluates no write before every holder has released or expired.
//
//   - The duration counts from when the follower asked, and ends within the leaseholder's own
//     lease. So it needs no synchronized clocks, and no successor can write before it ends.
//   - Holders leave no marks in the timestamp cache. Instead a release raises its low-water mark to
//     the holder's clock, and an expiry to `until`, which is at most lease_until.
//   - No version is above `floor`, and holders serve no older reads, so nothing is uncertain.
//
// If the range is being written, the same rules apply to single indexes: the follower names those
// that it reads often, and gets the quiet ones. Only writes to these recall the lease, and only
// they are marked as read.
//
// A recall costs the write one round trip, or the rest of the grant if a holder is silent. Each one
// doubles the quiet time that the next grant needs.
//
// A range with `local_reads = fresh` has standing leases: all replicas ask all the time, also those
// that do not vote. It is lent again three round trips after a write, however often that happens.
// No rule above depends on the option, so replicas may disagree about it.
//
// Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "kv/api/messages.h"
#include "kv/range/leases/quiet_indexes.h"

namespace steno::range {

struct ReplicaParts;

struct ReadLeaseMessage {
  enum class Kind : uint8_t { kAsk, kGrant, kRecall, kRelease };
  Kind kind = Kind::kAsk;
  kv::RangeId range;
  // When the ask or the recall began, by its sender's monotonic clock. The answer repeats it.
  int64_t id = 0;
  // A raw timestamp: the highest that a grant allows, or that a release may have served.
  uint64_t until = 0;
  // Grants only.
  uint64_t floor = 0;
  uint64_t index = 0;
  uint64_t generation = 0;
  int64_t duration_ns = 0;
  // Sorted prefixes: the indexes that an ask wants, or to which a grant is limited.
  std::vector<kv::Key> indexes = {};
};

class ReadLeases {
 public:
  explicit ReadLeases(const ReplicaParts& parts) : parts_(parts) {}

  // `is_writing`: a write has started and is not in the log yet.
  void OnMessage(kv::NodeId from, const ReadLeaseMessage& message, bool is_writing);

  // --- As the leaseholder ---
  // Returns true if no follower can serve fresh reads. Otherwise it recalls their leases.
  bool Recall();
  // The same for the keys that the batch writes or locks.
  bool RecallFor(const kv::BatchRequest& batch);
  bool has_holders() const { return !holders_.empty(); }
  bool AreStanding() const;

  // --- As a follower ---
  void Ask(std::vector<kv::Key> indexes);
  // Whether the lease allows a read at `ts` now.
  bool Covers(kv::Timestamp ts) const;
  // Whether it is for these keys. An empty `end` means one key.
  bool Includes(kv::KeyView start, kv::KeyView end) const;
  // Both, for all keys of the batch.
  bool Covers(const kv::BatchRequest& batch) const;
  // Returns BatchResponse::observed_now for a read at `ts`. No commit above `ts` was acknowledged
  // for the leased keys, but nothing is known of others.
  kv::Timestamp ClockFor(kv::Timestamp ts) const {
    return grant_.indexes.empty() ? ts : kv::Timestamp();
  }
  const std::vector<kv::Key>& borrowed_indexes() const { return grant_.indexes; }
  // When the lease ends, by the monotonic clock.
  int64_t borrowed_until_ns() const { return borrowed_until_ns_; }

 private:
  struct Holder {
    int64_t expires_ns = 0;
    kv::Timestamp until;
  };
  void Grant(kv::NodeId to, const ReadLeaseMessage& ask);
  bool IsRangeQuiet(int64_t now_ns) const;
  // Whether grants from before a restart may still be in use.
  bool MayHaveForgottenHolders(int64_t now_ns) const;
  // Adds the index to the grant, if it is quiet.
  void LendIndex(const kv::Key& prefix, ReadLeaseMessage* grant);
  // `written`: the lent indexes that cause it.
  bool RecallHolders(const std::vector<QuietTime*>& written);
  void DropExpired();
  // The holder has served reads up to `until` at most.
  void DropHolder(kv::NodeId node, kv::Timestamp until);
  void Send(kv::NodeId to, ReadLeaseMessage message) const;

  const ReplicaParts& parts_;
  std::map<kv::NodeId, Holder> holders_;
  QuietTime quiet_;
  // Counts only merges and transfers, which find their moment by trying again later.
  QuietTime unchanged_;
  // Standing holders that have let a recall run out. They get no grant until they answer one.
  std::set<kv::NodeId> silent_;
  bool lent_range_ = false;  // to one of holders_
  QuietIndexes indexes_;
  int64_t recall_id_ = INT64_MIN / 2;  // of the latest recall
  int64_t recall_sent_ns_ = 0;
  bool is_recalling_ = false;

  // The asks whose grants are still welcome, oldest first. At a distance several are in flight.
  std::vector<int64_t> ask_ids_;
  ReadLeaseMessage grant_;
  int64_t borrowed_until_ns_ = INT64_MIN;
};

}  // namespace steno::range
