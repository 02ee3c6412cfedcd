// DroppedRows: clears the rows of tables and indexes that were dropped, once nobody reads them any
// more; and those of key spaces that were made by transactions that did not commit.
//
//   DROP ... COMMIT ─► keys::DroppedSpan(start) = end, when     written by the same transaction
//        │
//        └─ `delay_ns` later, and once `keeps` allows it ─► ClearSpan ─► the record goes
//   any node, every `collect_every_ns`: the same for records that nobody has seen to
//
// The gateway of the DROP may end before its delay does, or not hear that it has committed; its
// record outlives it. Two nodes may clear the same span: ids of tables and indexes are never given
// twice, so nothing comes to stand there again.
//
// Nothing is cleared while a backup is taken: it reads rows as of its beginning. Nor are dropped
// rows cleared before the next incremental backup has their last changes, if one is to be expected.
//
// What a transaction wrote in bulk without committing is cleared by its gateway at once. If the
// gateway fails, another node finds the load by its record (load_records.h). Thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/executor.h"
#include "runtime/task.h"

namespace steno::sql {

// Whoever still reads dropped rows after this is refused with 40001.
inline constexpr int64_t kDroppedDelayNs = 60'000'000'000;
inline constexpr int64_t kDroppedCollectEveryNs = 600'000'000'000;

// Until when no rows are cleared, as a backup reads them: microseconds since 1970, as text. Who
// takes one writes it, again and again.
kv::Key BackupHoldKey();
// The time that the last finished backup holds, in the same form.
kv::Key BackedUpToKey();

struct DroppedRowsOptions {
  int64_t delay_ns = kDroppedDelayNs;
  int64_t collect_every_ns = kDroppedCollectEveryNs;
  // Whether historical reads may still want rows that were dropped at that time. May be empty.
  std::function<bool(kv::Timestamp dropped_at)> keeps = nullptr;
  // A smaller load into one index is not worth the two commits of its record.
  int64_t recorded_load_bytes = 256 << 10;
};

class DroppedRows {
 public:
  // All outlive it; what it has begun ends with `scope`.
  DroppedRows(kv::Db* db, Executor* executor, TaskScope* scope, DroppedRowsOptions options);

  // Writes the records into the transaction that drops the spans, before its commit.
  void Record(const std::vector<kv::Span>& spans, kv::Txn* txn) const;
  // It has committed.
  void ClearLater(std::vector<kv::Span> spans) const;
  // Nobody else has ever seen them, and there are no records.
  void ClearNow(std::vector<kv::Span> spans) const;
  // Records a load into the index with this prefix. Renews the record until `loader` expires, and
  // then clears the index unless the load has committed.
  Task<kv::KvResult<bool>> BeginLoad(kv::Key index, std::weak_ptr<void> loader) const;
  int64_t recorded_load_bytes() const { return options_.recorded_load_bytes; }

 private:
  kv::Db* const db_;
  Executor* const executor_;
  TaskScope* const scope_;
  const DroppedRowsOptions options_;
};

}  // namespace steno::sql
