// Applier: writes committed entries to the engine, one command at a time and in log order.
//
// Small commands are written on the strand. Large ones, splits and SSTs go to another thread, so
// that heartbeats and reads continue; so does everything while the engine may stall. Writers then
// wait for that thread, which is the backpressure. Thread-compatible.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "kv/range/replica_parts.h"

namespace steno::range {

class Applier {
 public:
  // `on_written` runs on the strand, and must apply the command to the range's state.
  Applier(const ReplicaParts& parts, std::function<void(const DecodedCommand&)> on_written)
      : parts_(parts), on_written_(std::move(on_written)) {}

  // REQUIRES: all earlier entries are applied.
  void Apply(std::vector<raft::Entry> entries);
  // Whether another thread is writing a split.
  bool writes_split() const { return writes_split_; }

 private:
  void CutAtExclusiveEntry(std::vector<raft::Entry>* entries);
  void WriteInBackground(const std::shared_ptr<DecodedCommand>& command);
  void OnWritten(const DecodedCommand& command);

  const ReplicaParts& parts_;
  const std::function<void(const DecodedCommand&)> on_written_;
  std::vector<raft::Entry> queued_;  // behind the command in flight
  bool writes_split_ = false;
};

}  // namespace steno::range
