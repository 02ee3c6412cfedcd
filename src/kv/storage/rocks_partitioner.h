// Ends the files of a compaction where a large index ends. Included by *.cc files of this module
// only.
//
// RocksDB ingests a file into the lowest level where no file's bounds enclose it. A new index comes
// right behind the other indexes of its table. If one file reached from there into the next table,
// all files of the new index would land in level 0, and be rewritten together with their neighbors.
#pragma once

#include <rocksdb/sst_partitioner.h>

#include <memory>

namespace steno::storage {

std::shared_ptr<rocksdb::SstPartitionerFactory> NewIndexPartitioner();

}  // namespace steno::storage
