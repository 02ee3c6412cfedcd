// EntrySorter: sorts the index entries of one snapshot, so that they are written once and in key
// order. Chunks that do not overlap can be ingested as files.
//
//   Add ─► short sorted runs in memory ─► merged into one long run on disk, when memory is full
//                         └─────────── all runs are merged ───────────┘ ─► Next: a chunk
//
// It computes for about a millisecond at a time, and calls `pace` in between. Internal to this
// directory. Thread-compatible.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/memory_pool.h"
#include "kv/api/sorted_rows.h"
#include "runtime/task.h"
#include "sql/exec/memory_account.h"
#include "sql/types/spill/spill.h"

namespace steno::sql {

class EntrySorter {
 public:
  using Pace = std::function<Task<SqlStatus>()>;

  // `memory` and `spill` may be null, and otherwise outlive it. All sizes follow from the spill
  // space's buffer_bytes(), which tests and the simulator shrink.
  EntrySorter(MemoryPool* memory, SpillSpace* spill, Pace pace);
  ~EntrySorter();

  void Add(kv::KeyView key, std::string_view value);
  // Call it after each batch of entries. Returns false if memory and disk have no room for another;
  // what was added is kept.
  Task<SqlResult<bool>> MakeRoom();
  // Returns the next chunk, which is empty at the end and after a duplicate. No Add may follow.
  Task<SqlResult<kv::SortedRows>> Next();
  // Whether two entries have the same key. It is final once Next has returned an empty chunk.
  bool has_duplicate() const { return has_duplicate_; }

 private:
  // Entries in key order, in blocks.
  struct Run {
    struct Extent {
      uint64_t offset = 0;
      size_t bytes = 0;
    };
    std::string block;           // the one in memory
    std::deque<Extent> on_disk;  // those after it
  };
  class Merger;

  void EndShortRun();
  // Returns false if the disk has no room; the short runs then stay.
  Task<SqlResult<bool>> Spill();
  // Returns about `bytes` of the next entries.
  Task<SqlResult<kv::SortedRows>> Take(Merger* merger, int64_t bytes);

  SpillSpace* const spill_;
  const Pace pace_;
  const int64_t unit_bytes_;
  MemoryAccount memory_;
  kv::RowSorter unsorted_;
  std::vector<Run> short_runs_;
  int64_t short_bytes_ = 0;
  std::vector<Run> long_runs_;
  std::unique_ptr<SpillFile> file_;
  uint64_t file_bytes_ = 0;
  std::unique_ptr<Merger> output_;
  bool has_duplicate_ = false;
};

}  // namespace steno::sql
