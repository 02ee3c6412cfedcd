#include "kv/storage/rocks_backlog.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "base/log.h"

namespace steno::storage {

bool IsNearStall(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family) {
  uint64_t waiting = 0;
  uint64_t debt = 0;
  db->GetIntProperty(family, rocksdb::DB::Properties::kNumImmutableMemTable, &waiting);
  db->GetIntProperty(family, rocksdb::DB::Properties::kEstimatePendingCompactionBytes, &debt);
  // The engine keeps RocksDB's default triggers.
  static const auto& limits = *new rocksdb::AdvancedColumnFamilyOptions;
  const auto files = static_cast<int64_t>(Level0FilesOf(db, family));
  return waiting + 1 >= kMemtablesMax ||
         files + kMemtablesMax >= limits.level0_slowdown_writes_trigger ||
         debt >= limits.soft_pending_compaction_bytes_limit / 4 * 3;
}

// RocksDB returns this property only as text.
uint64_t Level0FilesOf(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family) {
  std::string files;
  db->GetProperty(family, rocksdb::DB::Properties::kNumFilesAtLevelPrefix + "0", &files);
  return std::strtoull(files.c_str(), nullptr, 10);
}

bool IsFallingBehind(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family,
                     uint64_t memtable_bytes) {
  // Compactions begin at 8 files, and ingestions give up at 14.
  constexpr uint64_t kLevel0Files = 12;
  constexpr uint64_t kDebtBytes = uint64_t{4} << 30;
  uint64_t sealed = 0;
  uint64_t active_bytes = 0;
  uint64_t debt = 0;
  db->GetIntProperty(family, rocksdb::DB::Properties::kNumImmutableMemTable, &sealed);
  db->GetIntProperty(family, rocksdb::DB::Properties::kCurSizeActiveMemTable, &active_bytes);
  db->GetIntProperty(family, rocksdb::DB::Properties::kEstimatePendingCompactionBytes, &debt);
  return sealed > 1 || (sealed == 1 && active_bytes >= memtable_bytes / 2) || debt >= kDebtBytes ||
         Level0FilesOf(db, family) >= kLevel0Files;
}

bool RocksBacklog::NearStall(rocksdb::DB* db,
                             std::span<rocksdb::ColumnFamilyHandle* const> families) {
  if (!stale_.load() || !stale_.exchange(false)) return near_stall_;
  const bool near = std::ranges::any_of(families, [db](auto* f) { return IsNearStall(db, f); });
  near_stall_ = near;
  // The end of a backlog must not be missed, so during one every call looks again.
  if (near) stale_ = true;
  return near;
}

void RocksBacklog::OnStallConditionsChanged(const rocksdb::WriteStallInfo& info) {
  stale_ = true;
  if (info.condition.cur != rocksdb::WriteStallCondition::kStopped) return;
  LOG_WARN("storage: writes wait for flushes or compactions, the disk is too slow family={}",
           info.cf_name);
}

}  // namespace steno::storage
