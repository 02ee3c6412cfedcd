// Streaming of snapshots between stores: a range's whole state, for a replica that the log cannot
// bring up to date.
//
//   leader                                    follower
//   raft asks: kSnapshot ─► Start             chunk 0..n staged beside the data
//     chunk k ───────────────────────────────►│
//     ◄─────────────────────────────── ack k  │ a few in flight; no ack: given up after kTimeoutNs
//     last chunk ────────────────────────────►│ complete: the message is stepped into raft, whose
//   status ─► raft                            │ Ready.snapshot makes the store swap the data in
//
// One stream of a range to each node, and one from all; a newer one replaces an older. Chunks carry
// checksums and numbers (kv/storage/snapshot.h), so a lost, repeated or foreign chunk ends the
// stream, not the state. Thread-compatible: on the store's strand.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "kv/range/replica.h"
#include "kv/storage/engine.h"
#include "kv/storage/snapshot.h"
#include "kv/store/messenger.h"

namespace steno::store {

// Everything that belongs to a range's replicated state.
std::vector<storage::EngineSpan> SnapshotSpans(const range::RangeDescriptor& descriptor);

class SnapshotSenders {
 public:
  static constexpr int64_t kTimeoutNs = 10'000'000'000;
  // A chunk that is larger than usual, because of one large row, gets more time.
  static constexpr int64_t kTimeoutNsPerByte = 2'000;
  // The sequence of an ack which says only that the receiver is delaying the stream's chunks.
  static constexpr uint64_t kDelayed = UINT64_MAX;

  SnapshotSenders(storage::Engine* engine, Messenger* messenger, Rng rng)
      : engine_(engine), messenger_(messenger), next_stream_(rng.Next() >> 8) {}

  // Begins to send the replica's present state for `request`, a kSnapshot message of its raft node.
  // Once the receiver has accepted the first chunk, `window` chunks are in flight.
  void Start(const range::Replica& replica, raft::Message request, kv::NodeId to, int64_t now_ns,
             uint64_t window = 1);
  // The status to step into the replica's raft node, if the stream is over.
  std::optional<raft::Message> OnAck(kv::NodeId from, const SnapshotAck& ack, int64_t now_ns);
  // How the stream for `request` ended, for raft; `reject`: it came to nothing.
  static raft::Message StatusOf(const raft::Message& request, bool reject);
  // Statuses of streams that were given up.
  std::vector<std::pair<kv::RangeId, raft::Message>> Expire(int64_t now_ns);
  size_t StreamsTo(kv::NodeId node) const;
  void Drop(kv::RangeId range) {
    std::erase_if(streams_, [range](const auto& entry) { return entry.first.first == range; });
  }

 private:
  struct Stream {
    uint64_t id;
    raft::Message message;
    std::string descriptor;
    std::unique_ptr<storage::Reader> reader;
    std::unique_ptr<storage::SnapshotExporter> exporter;
    std::optional<std::string> next;  // read ahead, to know which chunk is the last
    uint64_t sequence = 0;            // of the next chunk
    uint64_t acked = 0;               // chunks
    uint64_t window = 1;
    bool all_sent = false;
    int64_t last_sign_ns = 0;
    int64_t timeout_ns = kTimeoutNs;
  };
  using Key = std::pair<kv::RangeId, kv::NodeId>;  // and to whom
  bool SendNext(const Key& key, Stream* stream);

  storage::Engine* const engine_;
  Messenger* const messenger_;
  uint64_t next_stream_;
  std::map<Key, Stream> streams_;
};

class SnapshotReceivers {
 public:
  SnapshotReceivers(storage::Engine* engine, Messenger* messenger)
      : engine_(engine), messenger_(messenger) {}

  // Takes a chunk and answers it. A message: the data is complete, step this into raft; if raft
  // takes it, Ready.snapshot comes out, and TakeStaged() must follow.
  std::optional<raft::Message> OnChunk(kv::NodeId from, SnapshotChunk chunk);
  // Ends the range's stream. The caller commits its data.
  std::unique_ptr<storage::SnapshotIngester> TakeStaged(kv::RangeId range);
  void Drop(kv::RangeId range) { streams_.erase(range); }
  // A chunk of the range has arrived, and is being delayed.
  void KeepAlive(kv::RangeId range);
  // The streams of other ranges that are still receiving, and have had a chunk lately.
  size_t OpenStreamsBeside(kv::RangeId range) const;
  // Drops streams that have had no chunk during so many calls, unless `keep` accepts their range.
  void DropSilent(int calls, absl::FunctionRef<bool(kv::RangeId)> keep);

 private:
  struct Stream {
    kv::NodeId from;
    uint64_t id = 0;
    uint64_t next_sequence = 0;
    // Its last chunk is here: what follows is TakeStaged(), or another stream.
    bool complete = false;
    int silent_calls = 0;
    std::unique_ptr<storage::SnapshotIngester> ingester;
  };
  bool Add(Stream* stream, const SnapshotChunk& chunk);

  storage::Engine* const engine_;
  Messenger* const messenger_;
  std::map<kv::RangeId, Stream> streams_;
};

}  // namespace steno::store
