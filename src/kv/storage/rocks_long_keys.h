// Keeps long keys out of the memory that SST files take.
//
// The index and the filter of a file each have a separator key for every data block, and their top
// levels stay in memory. A long key fills a block by itself, so they would hold all such keys.
// The first and the last key of each file stay in memory too, and cannot be shortened.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/flush_block_policy.h>
#include <rocksdb/listener.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "absl/synchronization/mutex.h"
#include "kv/storage/write_batch.h"

namespace steno::storage {

// Replaces a long MVCC key `start` by a shorter one between it and `limit`, if there is one.
void ShortenLongSeparator(std::string* start, std::string_view limit);

// Replaces a long MVCC key, the last of its file, by a shorter one above it, if there is one.
void ShortenLongSuccessor(std::string* key);

// Ends blocks by size, but lets one grow while its end would need a long separator.
std::shared_ptr<rocksdb::FlushBlockPolicyFactory> NewLongKeyBlockPolicy();

// If the batch has long keys, deletes two short keys that nobody stores, one at each end of their
// column family. The flushed file then has short bounds. It also overlaps all others, so
// compactions merge it into files of full size, instead of moving it down as it is.
void EncloseLongKeys(WriteBatch* batch);

// Counts the long keys that are the first or last of a file. Thread-safe.
class LongFileBounds final : public rocksdb::EventListener {
 public:
  // Returns what RocksDB's copies of them take during a compaction.
  int64_t MemoryBytes(rocksdb::DB* db);

  // Flushed files have short bounds.
  void OnCompactionCompleted(rocksdb::DB* db, const rocksdb::CompactionJobInfo&) override {
    Count(db);
  }
  void OnExternalFileIngested(rocksdb::DB* db, const rocksdb::ExternalFileIngestionInfo&) override {
    Count(db);
  }

  // It visits all files, so it runs on the thread that has changed them.
  void Count(rocksdb::DB* db);

 private:
  absl::Mutex count_mu_;  // keeps an older count from replacing a newer one
  std::atomic<bool> has_counted_ = false;
  std::atomic<int64_t> bytes_ = 0;
};

}  // namespace steno::storage
