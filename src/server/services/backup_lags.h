// BackupLags: how much more history than steno.gc_ttl the next incremental backup needs.
//
// It starts where the previous one has settled, which is before the oldest transaction that was
// open then. Each backup records that lag, and for steno.gc_ttl after it all nodes keep history
// longer by as much. Unlike keys::ProtectedTime, this ends by itself if no backup follows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

class BackupLags {
 public:
  static kv::Key Key();
  // Returns nullopt if the record is corrupt. An empty one has no lags.
  static std::optional<BackupLags> Decode(std::string_view bytes);
  std::string Encode() const;

  void Add(kv::Timestamp upto, kv::Timestamp settled);
  // The largest lag of the backups since `since_us`.
  int64_t LargestUs(int64_t since_us) const;

 private:
  struct Lag {
    int64_t upto_us = 0;
    int64_t seconds = 0;
  };
  std::vector<Lag> lags_;
};

// `db` outlives the task.
Task<kv::KvResult<bool>> RecordBackupLag(kv::Db* db, kv::Timestamp upto, kv::Timestamp settled);

}  // namespace steno::server
