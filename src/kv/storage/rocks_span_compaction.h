// Compacts a span without a flush. Included by *.cc files of this module only.
//
// CompactRange cannot be used while others write. Before RocksDB 8.1, its flush leaves out a column
// family that is empty just before writes are stopped. After a crash, rows and their applied state
// could then disagree. CompactFiles never flushes.
#pragma once

#include <rocksdb/db.h>

#include <functional>

namespace steno::storage {

// Moves all that is flushed in [start, end] to the last level, where deleted keys are dropped.
// Calls `on_compacted` after each step, because RocksDB does not call its listeners for these.
// Returns Incomplete after DisableManualCompaction, which lets the running step finish.
rocksdb::Status CompactSpan(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family,
                            const rocksdb::Range& span, const std::function<void()>& on_compacted);

}  // namespace steno::storage
