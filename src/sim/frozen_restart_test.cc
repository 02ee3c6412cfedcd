// A merge ends although the planner's own reads wait for a commit that needs the frozen range.
#include <gtest/gtest.h>

#include <optional>
#include <utility>

#include "kv/api/keys.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class FrozenRestart : public ThreeNodesTest {
 protected:
  FrozenRestart()
      : ThreeNodesTest({.tuning = {}, .merge_after_ms = 1000, .segment_bytes = 1 << 20}) {}

  // Returns the first key of a range that node 0 knows to be frozen.
  std::optional<kv::Key> FindFrozen() {
    for (const store::RangeStatus& range : cluster_.Statuses(0)) {
      if (range.descriptor.frozen.has_value()) return range.descriptor.span.start;
    }
    return std::nullopt;
  }
  static Task<void> DeleteBoth(kv::Db* db, kv::Key first, kv::Key second) {
    const auto txn = db->Begin({.label = "test"});
    txn->Delete(std::move(first));
    txn->Delete(std::move(second));
    const auto committed = co_await txn->Commit();
    ADD_FAILURE() << "the commit has ended before the crash, ok=" << committed.has_value();
  }

  static Task<void> ReadUntilServed(kv::Db* db, kv::Key key) {
    for (;;) {
      const auto txn = db->Begin({.label = "test", .read_only = true});
      const auto read = co_await txn->Get(key, {});
      if (read.has_value()) co_return;
    }
  }

  // All nodes restart while a commit has an intent in `span`, which is in range 1.
  void ExpectToServeAgain(const kv::Span& span, int readers_per_node = 0) {
    ASSERT_EQ(Sql(0, "CREATE TABLE t (id int PRIMARY KEY)"), "CREATE TABLE");
    ASSERT_EQ(Sql(0, "ALTER TABLE t SPLIT AT VALUES (1)"), "ALTER TABLE");
    ASSERT_EQ(Sql(0, "ALTER TABLE t UNSPLIT ALL"), "ALTER TABLE");
    const int64_t deadline_ns = scheduler_.now_ns() + 60 * kNsPerSecond;
    while (!FindFrozen().has_value() && scheduler_.now_ns() < deadline_ns) Wait(kNsPerMs);
    const std::optional<kv::Key> frozen = FindFrozen();
    ASSERT_TRUE(frozen.has_value());
    cluster_.SpawnClient(0, DeleteBoth(cluster_.node(0).db(), *frozen + "x", span.start + "x"));
    Wait(30 * kNsPerMs);
    for (const int n : cluster_.members()) cluster_.Crash(n, CrashKind::kProcess);
    for (const int n : cluster_.members()) cluster_.Restart(n);
    for (int reader = 0; reader < readers_per_node; ++reader) {
      for (const int n : cluster_.members()) {
        cluster_.SpawnClient(n, ReadUntilServed(cluster_.node(n).db(), span.start + "x"));
      }
    }
    Wait(kRecoveryNs);
    EXPECT_FALSE(FindFrozen().has_value());
    EXPECT_EQ(Sql(0, "INSERT INTO t VALUES (1)"), "INSERT 0 1");
  }
};

TEST_F(FrozenRestart, TheSettingsCannotBeRead) {
  ExpectToServeAgain(kv::keys::ProtectedTimes());
}

TEST_F(FrozenRestart, ThePolicyCannotBeRead) {
  ExpectToServeAgain(kv::keys::Descriptors());
}

TEST_F(FrozenRestart, ManyClientsWaitForTheSameCommit) {
  ExpectToServeAgain(kv::keys::Descriptors(), /*readers_per_node=*/40);
}

}  // namespace
}  // namespace steno::sim
