// See kv/api/commit_order.h.
#include <gtest/gtest.h>

#include <memory>

#include "kv/api/operation_log_keys.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class StreamOrder : public ThreeNodesTest {
 protected:
  static Task<void> ExpectCommitAboveReads(kv::Db* db) {
    const kv::Key row =
        kv::keys::TableSpan(kv::keys::InDefaultTablespace(kv::kOperationLogTable - 1)).start +
        "row";
    const kv::Key log =
        kv::keys::TableSpan(kv::keys::InDefaultTablespace(kv::kOperationLogTable)).start;
    // In one range, then with reads in another one, then with writes there too.
    for (int round = 0; round < 3; ++round) {
      if (round == 1) EXPECT_TRUE((co_await db->SplitAt(log)).has_value());
      co_await Sleep(kNsPerSecond);
      const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "streamed"});
      EXPECT_TRUE((co_await txn->Get(row, {})).has_value());
      const kv::Timestamp read_at = txn->read_timestamp();
      txn->Put(log + "database chunk", "entry");
      if (round == 2) txn->Put(row, "value");
      const auto committed = co_await txn->Commit();
      EXPECT_TRUE(committed.has_value() && *committed > read_at) << round;
    }
  }
};

TEST_F(StreamOrder, ALoggedTransactionCommitsAboveAllThatItHasRead) {
  Run(0, ExpectCommitAboveReads(cluster_.gateway(0, 1).db));
}

}  // namespace
}  // namespace steno::sim
