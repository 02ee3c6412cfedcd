// A transaction that has ended holds nothing back, even while its object still exists.
#include <gtest/gtest.h>

#include <memory>

#include "kv/api/keys.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class EndedTxn : public ThreeNodesTest {
 protected:
  static Task<void> Read(kv::Txn* txn) {
    const auto read = co_await txn->Get(kv::keys::Setting("any"), {});
    EXPECT_TRUE(read.has_value());
  }
  static Task<void> Commit(kv::Txn* txn) {
    const auto committed = co_await txn->Commit();
    EXPECT_TRUE(committed.has_value());
  }
  int64_t ClosedAgeSecondsLater() {
    scheduler_.RunUntil(scheduler_.now_ns() + 6 * kNsPerSecond);
    return cluster_.node(1).store().ClosedAgeUs() / 1'000'000;
  }
};

TEST_F(EndedTxn, LetsTheClosedTimestampAdvance) {
  enum class Ending { kRollback, kCommit, kCommitWrite, kHistorical };
  for (const Ending ending :
       {Ending::kRollback, Ending::kCommit, Ending::kCommitWrite, Ending::kHistorical}) {
    SCOPED_TRACE(static_cast<int>(ending));
    kv::Db* const db = cluster_.node(0).db();
    kv::TxnOptions options;
    if (ending == Ending::kHistorical) options.as_of = db->Now();
    const std::unique_ptr<kv::Txn> txn = db->Begin(options);
    Run(0, Read(txn.get()));
    EXPECT_GE(ClosedAgeSecondsLater(), 5);
    if (ending == Ending::kCommitWrite) txn->Put(kv::keys::Setting("other"), "1");
    if (ending == Ending::kCommit || ending == Ending::kCommitWrite) {
      Run(0, Commit(txn.get()));
    } else {
      Run(0, txn->Rollback());
    }
    EXPECT_LE(ClosedAgeSecondsLater(), 2);
  }
}

}  // namespace
}  // namespace steno::sim
