// How stores tell each other their closed timestamps (time_closer.h).
//
// A leader's store has one closed timestamp, and one stream to each peer. The stream maintains a
// set of ranges, each with a log index, by sending only what has changed. Every message promises,
// for all ranges in the set, that no entry after the index writes at or below its timestamp. So an
// idle range costs no bytes and no work. A receiver that misses a message asks for a new stream.
//
// Pure. Thread-compatible.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/rng.h"
#include "kv/api/types.h"

namespace steno::store {

struct ClosedRange {
  kv::RangeId range;
  uint64_t term = 0;
  uint64_t index = 0;
  friend bool operator==(const ClosedRange&, const ClosedRange&) = default;
};

// Timestamps are raw.
struct ClosedUpdate {
  uint64_t stream = 0;
  uint64_t sequence = 0;  // 0 starts a stream, with an empty set
  uint64_t closed = 0;
  std::vector<ClosedRange> changed = {};
  std::vector<kv::RangeId> removed = {};
  // The rest is about the sender as a receiver and as a gateway.
  bool needs_new_stream = false;
  bool has_stale_readers = false;
  uint64_t reads_from = 0;

  std::string Encode() const;
  static std::optional<ClosedUpdate> Decode(std::string_view bytes);
};

class ClosedTimeSender {
 public:
  explicit ClosedTimeSender(Rng rng) : rng_(rng) {}

  // The next updates close the range for `nodes`.
  void Set(const ClosedRange& range, std::vector<kv::NodeId> nodes);
  void Remove(kv::RangeId range);
  // The next update for `peer` starts a new stream.
  void Restart(kv::NodeId peer) { streams_.erase(peer); }
  // Returns one update for each of `peers`, and ends the streams to all others.
  std::map<kv::NodeId, ClosedUpdate> TakeUpdates(const std::vector<kv::NodeId>& peers,
                                                 kv::Timestamp closed);

 private:
  struct Announced {
    ClosedRange range;
    std::vector<kv::NodeId> nodes;
  };
  struct Stream {
    uint64_t id = 0;
    uint64_t sequence = 0;
    std::set<kv::RangeId> dirty;
  };
  void MarkDirty(const Announced& announced);
  Stream NewStream(kv::NodeId peer);

  Rng rng_;
  std::map<kv::RangeId, Announced> ranges_;
  std::map<kv::NodeId, Stream> streams_;
};

class ClosedTimeReceiver {
 public:
  // Returns the applied index of the store's replica of a range, if it has one.
  using AppliedIndex = std::function<std::optional<uint64_t>(kv::RangeId)>;
  explicit ClosedTimeReceiver(AppliedIndex applied) : applied_(std::move(applied)) {}

  void Apply(kv::NodeId from, const ClosedUpdate& update);
  bool NeedsNewStream(kv::NodeId from) const;

  // The closed timestamp of a replica that has applied up to `applied`. Empty if it has none.
  kv::Timestamp ClosedAt(kv::RangeId range, uint64_t applied) const;
  // Returns a time that all replicas here are likely to serve, or Max if none has been closed.
  // Drops what it knows of ranges that have no replica here and whose promises have ended or are
  // below `stalled_below`.
  kv::Timestamp Everywhere(kv::Timestamp stalled_below);

 private:
  struct Promise {
    uint64_t index = 0;
    kv::Timestamp closed;
  };
  struct Entry {
    kv::NodeId source;  // invalid: the range is in no stream
    uint64_t term = 0;
    uint64_t index = 0;
    // Earlier promises, for a replica that has not applied `index` yet.
    Promise newer;
    Promise older;
  };
  struct Source {
    uint64_t stream = 0;
    uint64_t sequence = 0;
    bool has_gap = false;
    kv::Timestamp closed;
    kv::Timestamp previous;
    std::set<kv::RangeId> ranges;
  };
  // Takes the range out of its stream, and keeps the promise made so far.
  void Detach(kv::RangeId range, Entry* entry);

  const AppliedIndex applied_;
  std::map<kv::NodeId, Source> sources_;
  std::map<kv::RangeId, Entry> entries_;
  std::set<kv::RangeId> detached_;
};

}  // namespace steno::store
