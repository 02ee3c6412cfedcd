// RowIds: the numbers of hidden keys. A node takes them from the cluster in blocks and hands runs
// of them to its sessions; a session takes what a batch of rows needs before it is computed,
// because functions cannot wait.
//
// A restore brings in rows whose ids may be cached here. It therefore raises kv::RowIdFloorKey and
// waits for kValidUs: ids expire that long after they were last known to be above the floor.
//
// Thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"
#include "base/check.h"
#include "kv/api/txn.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// The ids [next, end).
struct IdRun {
  int64_t next = 0;
  int64_t end = 0;
  kv::Timestamp checked_at = {};  // when they were above the floor
  int64_t size() const { return end - next; }
};

class RowIds {
 public:
  // A block is twice as large as the one before, so that who loads a table seldom waits for one.
  static constexpr int64_t kFirstBlock = 8192;
  static constexpr int64_t kBlockMax = 1 << 17;
  static constexpr int64_t kValidUs = 3'000'000;

  explicit RowIds(kv::Db* db) : db_(db) {}

  // At least one and at most `count` ids, from the node's block if it has any left.
  Task<SqlResult<IdRun>> Take(int64_t count);
  // Renews the node's block, or discards it. `stored` is the value of kv::RowIdFloorKey, or empty.
  // Returns false if it is corrupt.
  bool OnFloorRead(const std::string& stored, kv::Timestamp read_at);
  bool HasExpired(const IdRun& run) const {
    return db_->Now().wall_us() - run.checked_at.wall_us() >= kValidUs;
  }

 private:
  kv::Db* const db_;
  absl::Mutex mu_;
  IdRun block_ ABSL_GUARDED_BY(mu_);
  int64_t next_block_ ABSL_GUARDED_BY(mu_) = kFirstBlock;
};

// A session's own ids. Thread-compatible.
class SessionRowIds {
 public:
  explicit SessionRowIds(RowIds* ids) : ids_(ids) {}

  // Makes sure that `count` are there.
  Task<SqlStatus> Reserve(int64_t count);
  int64_t available() const { return available_; }
  // REQUIRES: available() > 0.
  int64_t Next();

 private:
  RowIds* const ids_;
  std::deque<IdRun> runs_;
  int64_t available_ = 0;
};

}  // namespace steno::sql
