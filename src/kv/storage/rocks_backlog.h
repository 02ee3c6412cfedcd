// RocksBacklog: predicts RocksDB's write stalls. Included by *.cc files of this module only.
//
// RocksDB tells of a stall only once it has begun, and the write that fills the last memtable is
// the first to block. So this looks one step ahead, at the counts that the next flush would raise.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/listener.h>

#include <atomic>
#include <cstdint>
#include <span>

namespace steno::storage {

// Writes stop when this many memtables of a column family wait for their flush.
inline constexpr int kMemtablesMax = 3;

uint64_t Level0FilesOf(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family);

// Whether the next flushes of the family may make RocksDB delay or stop writes.
bool IsNearStall(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family);

// Whether flushes and compactions need their full speed to avoid a backlog. `memtable_bytes` is the
// size at which a memtable is sealed.
bool IsFallingBehind(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family, uint64_t memtable_bytes);

// Thread-safe.
class RocksBacklog final : public rocksdb::EventListener {
 public:
  // RocksDB stops all writes while it ingests a file, and may flush first. Writes also queue
  // behind a large batch.
  class Ingestion {
   public:
    explicit Ingestion(RocksBacklog* backlog) : backlog_(backlog) { ++backlog_->ingestions_; }
    Ingestion(const Ingestion&) = delete;
    ~Ingestion() { --backlog_->ingestions_; }

   private:
    RocksBacklog* const backlog_;
  };

  bool IsIngesting() const { return ingestions_ > 0; }
  // Reads RocksDB's properties only after an event that may have changed them.
  bool NearStall(rocksdb::DB* db, std::span<rocksdb::ColumnFamilyHandle* const> families);

  // RocksDB announces a sealed memtable before it counts it, so the engine calls this after each
  // write.
  void OnWritten() {
    if (sealed_.load() && sealed_.exchange(false)) stale_ = true;
  }

  // For compactions that RocksDB does not report.
  void OnFilesChanged() { stale_ = true; }

  void OnMemTableSealed(const rocksdb::MemTableInfo&) override { sealed_ = true; }
  void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override { stale_ = true; }
  void OnFlushCompleted(rocksdb::DB*, const rocksdb::FlushJobInfo&) override { stale_ = true; }
  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
    stale_ = true;
  }
  void OnExternalFileIngested(rocksdb::DB*, const rocksdb::ExternalFileIngestionInfo&) override {
    stale_ = true;
  }
  void OnStallConditionsChanged(const rocksdb::WriteStallInfo& info) override;

 private:
  std::atomic<int> ingestions_ = 0;
  std::atomic<bool> sealed_ = false;
  std::atomic<bool> stale_ = true;
  std::atomic<bool> near_stall_ = false;
};

}  // namespace steno::storage
