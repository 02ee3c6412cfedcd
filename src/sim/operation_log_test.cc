// The maintenance of a database's operation log.
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "sim/three_nodes_test_util.h"
#include "sql/replication/log_maintenance.h"
#include "sql/replication/log_reader.h"

namespace steno::sim {
namespace {

class OperationLog : public ThreeNodesTest {
 protected:
  OperationLog()
      : ThreeNodesTest({.tuning = {}, .segment_bytes = 1 << 20, .runs_all_jobs = true}) {}

  void Commit(sql::TxnStep step) {
    const auto commit = [](kv::Db* db, sql::TxnStep one) -> Task<void> {
      const sql::SqlStatus committed = co_await sql::CommitWithRetries(db, std::move(one));
      EXPECT_TRUE(committed.has_value());
    };
    Run(0, commit(cluster_.gateway(0, 1).db, std::move(step)));
  }

  bool HasLog(sql::DescriptorId database) {
    const auto read = [](kv::Txn* txn, sql::DescriptorId id, bool* found) -> Task<sql::SqlStatus> {
      CO_ASSIGN_OR_RETURN(const auto state, co_await sql::GetLogState(txn, id, /*lock=*/false));
      *found = state.has_value();
      co_return sql::SqlStatus();
    };
    bool found = false;
    Commit([&](kv::Txn* txn) { return read(txn, database, &found); });
    return found;
  }
};

// This is what the copy of a slot from before the upgrade leaves, if both are dropped at once. A
// log that stayed would keep old row versions from being collected.
TEST_F(OperationLog, IsRemovedIfNoRoundHasSeenASlot) {
  const auto database = static_cast<sql::DescriptorId>(
      std::stoul(Sql(0, "SELECT oid FROM pg_database WHERE datname = current_database()")));
  Commit([database](kv::Txn* txn) { return sql::OpenLog(txn, database, sql::Capture::kNone); });
  ASSERT_TRUE(HasLog(database));
  Wait(30 * kNsPerSecond);
  EXPECT_FALSE(HasLog(database));
}

}  // namespace
}  // namespace steno::sim
