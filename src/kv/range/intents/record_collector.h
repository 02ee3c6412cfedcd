// RecordCollector: the leaseholder's periodic removal of records that nobody needs any more.
//
// A pass looks at commit records, then at the records of distributed transactions, then at cleared
// spans; a bounded number in each tick. It also reports transactions whose gateway seems to have
// died. Thread-compatible.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "kv/range/replica_parts.h"

namespace steno::range {

class RecordCollector {
 public:
  explicit RecordCollector(const ReplicaParts& parts) : parts_(parts) {}

  bool IsDue(int64_t now_ns) const { return now_ns >= next_pass_ns_; }
  // Continues the pass, and returns the removals. If they are lost, the next pass repeats them.
  // REQUIRES: the replica serves, so the clock is in bounds.
  storage::WriteBatch Collect();

 private:
  void CollectStaged(kv::Timestamp safe, storage::WriteBatch* batch);
  void CollectClearedSpans(kv::Timestamp readable, storage::WriteBatch* batch);

  const ReplicaParts& parts_;
  int64_t next_pass_ns_ = 0;
  // Where the pass continues. None and empty: at the start.
  std::optional<kv::TxnId> commits_from_;
  std::string staged_from_;
};

}  // namespace steno::range
