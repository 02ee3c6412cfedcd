// SnapshotExchange: decides which snapshots a store sends and accepts, and connects their streams
// (snapshots.h) with the replicas.
//
// The receiver bounds the work: it takes two streams at a time, and delays chunks to keep the rate
// of steno.snapshot_rate. A sender that is turned away tries again. On the store's strand.
#pragma once

#include <deque>
#include <utility>

#include "kv/store/replicas/replica_marker.h"
#include "kv/store/snapshots.h"
#include "kv/store/store_parts.h"

namespace steno::store {

class SnapshotExchange {
 public:
  SnapshotExchange(const StoreParts& parts, ReplicaMarker* marker, Rng rng);

  // Starts the stream that Raft asks for with `request`, or tells Raft that it failed. `to` is
  // invalid if the receiver's node is not known.
  void Send(range::Replica* replica, const raft::Message& request, kv::NodeId to);
  void OnAck(kv::NodeId from, const SnapshotAck& ack);
  // Gives up streams whose other end is silent. Call it about once a second.
  void Expire();

  void OnChunk(kv::NodeId from, SnapshotChunk chunk);
  // Swaps in the snapshot that the replica's Ready names, and then calls `done` as exclusive work,
  // unless the disk fails or the replica is removed. A new replica's snapshot is swapped in on
  // another thread, because that takes several fsyncs.
  void Install(const range::Replica& replica, Work done);

  // Ends the range's streams in both directions.
  void Forget(kv::RangeId range);

 private:
  void Receive(kv::NodeId from, SnapshotChunk chunk);
  uint64_t Window() const;
  bool WillSplitItself(const range::Replica& leader, raft::ReplicaId follower);
  bool MayAccept(const range::Replica& replica, const SnapshotChunk& chunk,
                 const std::optional<range::RangeDescriptor>& descriptor) const;

  const StoreParts& parts_;
  ReplicaMarker* const marker_;
  SnapshotSenders senders_;
  SnapshotReceivers receivers_;
  int64_t next_chunk_ns_ = 0;
  std::deque<std::pair<kv::NodeId, SnapshotChunk>> delayed_;  // in the order of arrival
};

}  // namespace steno::store
