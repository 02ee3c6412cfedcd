// Keeps ids unique when history breaks. A restore brings in ids that another cluster has issued,
// and a recovery may set a counter back while the ids that it has issued are still in use.
//
//   id                     after a restore               after a recovery       cached
//   kv::kIdCounters        above both clusters'          skips ahead
//     descriptors, roles   (restored_catalog.h)          and above all rows
//     row ids                                            and above the clock    sql::RowIds
//   revisions, and so      above both and the clock      above the clock
//     fencing tokens
//   index ids of a table   restored with the table       above all its rows
//   column ids of a table  restored with the table       skip ahead
//   labels and fields      restored with the type        refused while rows have lost ones
//     of a type                                          (sql::CheckNoLostMembers)
//   values of a sequence   restored with the sequence    skip ahead             sql::Sequences
//   recovered ranges                                     kv/cluster/recovery.h
//
// RowIds learns of the break through kv::RowIdFloorKey. Sequences checks the version of the stored
// value whenever it uses a block. Lease and transaction ids are random.
//
// All pointers outlive the tasks.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>

#include "absl/status/statusor.h"
#include "kv/api/txn.h"
#include "runtime/task.h"

namespace steno::server {

// How far a backup's cluster had counted.
struct BackupIds {
  std::map<kv::Key, int64_t> counters;
  int64_t revision = 0;

  // Returns false if the key is not about ids, and DataLoss if its value is corrupt.
  absl::StatusOr<bool> Take(kv::KeyView key, std::string_view value);
};

// Returns once no node can issue an id that the backup uses. Call it before the backup's catalog
// becomes visible.
Task<kv::KvResult<bool>> ReserveBackupIds(kv::Db* db, const BackupIds* backup,
                                          int64_t max_offset_us);
// Continues the revisions above `used` and above any that an earlier cluster can have issued since.
// Their history ends, so that watchers read the keys again.
Task<kv::KvResult<bool>> SkipRevisions(kv::Txn* txn, int64_t used, kv::Timestamp now);

// The first part of a recovery, which needs only the range with the counters.
Task<kv::KvResult<bool>> SkipCounters(kv::Db* db);
// Likewise for the range with the revisions.
Task<kv::KvResult<bool>> SkipLostRevisions(kv::Db* db);
// All of a recovery. It needs every range, and may be repeated. Its transactions are small, so that
// clients' writes cannot keep it from finishing.
Task<kv::KvResult<bool>> SkipLostIds(kv::Db* db);

// Returns the present. After a start, Db::Now is held back until the clock is trusted, which a read
// proves.
Task<kv::KvResult<kv::Timestamp>> TrustedNow(kv::Db* db);

}  // namespace steno::server
