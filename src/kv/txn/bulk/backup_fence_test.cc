#include "kv/txn/bulk/backup_fence.h"

#include <gtest/gtest.h>

#include <memory>
#include <optional>

#include "kv/api/keys.h"
#include "kv/api/sorted_rows.h"
#include "kv/txn/store_gateways_test_util.h"

namespace steno::txn {
namespace {

// Raises the fence to just before or just after a load, and then commits the load.
Task<void> LoadBesideBackup(kv::Db* db, uint64_t table, bool fence_is_later, bool* committed) {
  const kv::Timestamp before = db->Now();
  const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "load"});
  kv::RowSorter rows;
  rows.Add(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table), 1) + "row", "value");
  std::optional<kv::Key> duplicate;
  EXPECT_TRUE((co_await txn->BulkWrite(rows.Sort(&duplicate), false)).has_value());
  txn->Put(kv::keys::Descriptor(table), "table");
  if (fence_is_later) EXPECT_TRUE((co_await RaiseBackupFence(db, db->Now())).has_value());
  // This does not move a later fence back.
  EXPECT_TRUE((co_await RaiseBackupFence(db, before)).has_value());
  const auto outcome = co_await txn->Commit();
  *committed = outcome.has_value();
  if (!*committed) EXPECT_EQ(outcome.error().kind, kv::ErrorKind::kRetry);
}

TEST(BackupFence, FailsOnlyLoadsThatBeganBehindIt) {
  StoreGateways cluster(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1));
  uint64_t table = 60;
  for (const bool fence_is_later : {false, true, false}) {
    bool committed = false;
    cluster.Run(LoadBesideBackup(&cluster.db(11), table++, fence_is_later, &committed));
    EXPECT_EQ(committed, !fence_is_later);
  }
}

// A backup raises the fence to just below the oldest transaction that the gateway reports.
Task<void> LoadInEarlierStatement(GatewayDb* db) {
  const std::unique_ptr<kv::Txn> txn =
      db->Begin({.label = "load", .isolation = kv::Isolation::kReadCommitted});
  kv::RowSorter rows;
  rows.Add(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(60), 1) + "row", "value");
  std::optional<kv::Key> duplicate;
  EXPECT_TRUE((co_await txn->BulkWrite(rows.Sort(&duplicate), false)).has_value());
  txn->Put(kv::keys::Descriptor(60), "table");
  txn->BeginView(kv::ViewTime::kMovable);
  EXPECT_TRUE((co_await RaiseBackupFence(db, db->ReadsFrom().Prev())).has_value());
  EXPECT_TRUE((co_await txn->Commit()).has_value());
}

TEST(BackupFence, StaysBelowTheLoadOfAnEarlierStatement) {
  StoreGateways cluster(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(52), 1));
  cluster.Run(LoadInEarlierStatement(&cluster.db(11)));
}

}  // namespace
}  // namespace steno::txn
