// ServedTime: the periods in which the cluster has served, by which all retention counts.
//
// A difference of timestamps also counts downtime and steps of the clocks. If retention used it, a
// clock that is a year ahead for a minute would delete all history and backups. Instead, a node
// notes each read of the settings, which shows that the cluster serves. Two reads belong to one
// period if they are close, and the monotonic clock confirms their distance.
//
// Nodes add their periods to one record in range 1 every few minutes, so the count survives
// restarts. A period that is lost before then only keeps data for longer. All time before the first
// period counts as served: it is before the cluster's creation, or before its upgrade to 0.6.
//
// Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "kv/api/keys.h"
#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

class ServedTime {
 public:
  // A longer pause between two reads ends a period, and so does a larger step of the clock.
  static constexpr int64_t kPauseUsMax = 10'000'000;
  static constexpr int64_t kStepUsMax = 1'000'000;
  // The record is written once it lacks this much.
  static constexpr int64_t kUnrecordedUsMax = 300'000'000;
  static constexpr size_t kPeriodsMax = 128;

  static kv::Key Key() { return kv::keys::Setting("served_time"); }

  // The cluster has just served a read of the record, which is empty if there is none. The other
  // arguments are the present. Returns false if the record is corrupt.
  bool OnRead(std::string_view record, kv::Timestamp now, int64_t monotonic_ns);

  // Returns the latest timestamp between which and `end` the cluster has served for `age_us`; empty
  // before the first read. `end` is no later than the present, which `monotonic_ns` is.
  kv::Timestamp Before(kv::Timestamp end, int64_t age_us, int64_t monotonic_ns) const;

  // Unlike Before, it does not count the time before the first period.
  bool HasServedFor(int64_t length_us) const;

  bool NeedsRecording() const;
  // Returns `record` with this node's periods added. A corrupt record is replaced.
  std::string AddedTo(std::string_view record) const;

 private:
  struct Period {
    int64_t from_us = 0;
    int64_t to_us = 0;
  };
  using Periods = std::vector<Period>;  // in order, and disjoint

  static std::optional<Periods> Decode(std::string_view record);
  // Returns `recorded`, followed by what `own` has after its end.
  static Periods Join(Periods recorded, const Periods& own);
  static void Shorten(Periods* periods);
  bool Continues(int64_t wall_us, int64_t monotonic_ns) const ABSL_EXCLUSIVE_LOCKS_REQUIRED(mu_);

  mutable absl::Mutex mu_;
  Periods recorded_ ABSL_GUARDED_BY(mu_);
  Periods own_ ABSL_GUARDED_BY(mu_);
  int64_t noted_ns_ ABSL_GUARDED_BY(mu_) = 0;
};

// Writes the record whenever it is due. Both outlive the task, which never ends.
Task<void> RecordServedTime(kv::Db* db, const ServedTime* served);

}  // namespace steno::server
