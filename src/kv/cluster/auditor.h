// Auditor: has the replicas of one range after another compare their checksums, and marks a replica
// that differs from the majority, so that the planner replaces it.
//
// Each range has a slot in the audit interval, by the wall clock, so a new planner does not start
// over. A difference counts only if a second audit confirms it. Pure. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "kv/cluster/range_table.h"

namespace steno::cluster {

struct AuditStats {
  uint64_t audits = 0;
  uint64_t differences = 0;  // confirmed ones
};

class Auditor {
 public:
  // `first_id` differs for each planner, so that older results are not mistaken for new ones.
  explicit Auditor(uint64_t first_id) : last_id_(first_id) {}

  void OnReport(kv::NodeId node, const StoreReport& report);
  // Ends the current audit if all results are in, and returns the order for the next if one is due.
  std::optional<PlannedOrder> Advance(RangeTable* table, int64_t wall_us, int64_t interval_us,
                                      AuditStats* stats);

 private:
  struct Audit {
    kv::RangeId range;
    uint64_t generation = 0;
    int64_t deadline_us = 0;
    bool confirms = false;
    std::map<kv::NodeId, uint64_t> checksums = {};
  };

  std::optional<PlannedOrder> Begin(const RangeFacts& range, int64_t wall_us, bool confirms);
  // Returns the position of the range whose slot is next, if that slot has begun.
  std::optional<size_t> TakeDueSlot(size_t ranges, int64_t wall_us, int64_t interval_us);
  static void Blame(const Audit& audit, RangeFacts* range);

  uint64_t last_id_;
  std::optional<Audit> current_;
  // The slots up to this wall time have been taken. Slot numbers would not do, because each split
  // and merge changes them.
  std::optional<int64_t> done_until_us_;
};

}  // namespace steno::cluster
