// SpareIterators: what reads of single keys leave for the next of them. To make an iterator over
// all levels, and to take it apart, costs a quarter of such a read.
//
//   read ends ─► Put ─► [spares] ─► Take ─► refreshed: sees the newest state ─► the next read
//                          ▲
//   a flush, a compaction ─┘ empties them: each keeps memtables and files alive
//
// Included by *.cc files of this module only. Thread-safe.
#pragma once

#include <rocksdb/iterator.h>
#include <rocksdb/listener.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/base/thread_annotations.h"
#include "absl/synchronization/mutex.h"

namespace steno::storage {

class SpareIterators {
 public:
  // An iterator's upper bound. RocksDB keeps a pointer to the slice, and reads it at every seek.
  struct Bound {
    std::string bytes;
    rocksdb::Slice slice;
  };
  struct Spare {
    std::unique_ptr<Bound> bound;
    std::unique_ptr<rocksdb::Iterator> iterator;  // null: make one
    uint64_t generation = 0;                      // to give back with it
  };

  Spare Take() ABSL_LOCKS_EXCLUDED(mutex_);
  // Takes an iterator back, unless what it reads has been replaced since. REQUIRES: it has met no
  // error.
  void Put(Spare spare) ABSL_LOCKS_EXCLUDED(mutex_);
  void Drop() ABSL_LOCKS_EXCLUDED(mutex_);

  // Calls Drop() whenever the engine's files change. `this` outlives the database.
  std::shared_ptr<rocksdb::EventListener> NewListener();

 private:
  // As many as there are threads that read at one moment, mostly.
  static constexpr size_t kSparesMax = 4;

  absl::Mutex mutex_;
  std::vector<Spare> spares_ ABSL_GUARDED_BY(mutex_);
  uint64_t generation_ ABSL_GUARDED_BY(mutex_) = 0;
};

}  // namespace steno::storage
