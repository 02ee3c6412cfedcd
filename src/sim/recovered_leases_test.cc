// A recovery leaves no lock whose release it may have lost.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <utility>

#include "coord/coordination.h"
#include "coord/keys.h"
#include "server/cluster/pending_recovery.h"
#include "sim/recovery_test_util.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

class RecoveredLeases : public ThreeNodesTest {
 protected:
  static constexpr char kKeyCount[] = "SELECT count(*) FROM steno.kv";

  ~RecoveredLeases() override { cluster_.CrashAll(); }

  template <typename T>
  T Finish(int n, Task<coord::KeysResult<T>> task) {
    T value{};
    const auto keep = [](Task<coord::KeysResult<T>> work, T* out) -> Task<void> {
      const coord::KeysResult<T> result = co_await work;
      EXPECT_TRUE(result.has_value()) << result.error().message;
      if (result.has_value()) *out = *result;
    };
    Run(n, keep(std::move(task), &value));
    return value;
  }
  coord::Coordination& At(int n) { return cluster_.node(n).coordination(); }
  coord::Lock Enter(std::string name, coord::LeaseOwner owner = coord::LeaseOwner::kEtcdClient) {
    return Finish(0, At(0).locks.Enter(std::move(name), "", 3'600'000, owner));
  }
  Task<void> Overwrite(kv::Write write) {
    const auto txn = At(0).db->Begin({.label = "test"});
    write.value.has_value() ? txn->Put(write.key, *write.value) : txn->Delete(write.key);
    const auto committed = co_await txn->Commit();
    EXPECT_TRUE(committed.has_value());
  }
  Task<void> ExpectNoRows(kv::Span span) {
    const auto txn = At(0).db->Begin({.label = "test", .read_only = true});
    const auto page = co_await txn->Scan(span, {});
    EXPECT_TRUE(page.has_value() && page->rows.rows.empty());
  }
  void RecoverAndExpectNoLeases() {
    Wait(kNsPerSecond);
    cluster_.Lose(1);
    cluster_.Lose(2);
    if (!cluster_.running(0)) recovery_.Restart(0);
    Wait(10 * kNsPerSecond);
    ASSERT_EQ(recovery_.Run().status(), absl::OkStatus());
    Run(0, ExpectNoRows(coord::AllLeaseRows()));
    Run(0, ExpectNoRows(coord::AllLeaseKeys()));
  }
  void ExpectEtcdLockToSurviveTheLossOfATable() {
    Sql(0, "CREATE TABLE t (id int PRIMARY KEY) WITH (num_replicas = 1)");
    Enter("etcd");
    Enter("sql", coord::LeaseOwner::kSqlLock);
    Wait(60 * kNsPerSecond);
    int only = -1;
    for (const int n : cluster_.members()) {
      for (const store::RangeStatus& range : cluster_.Statuses(n)) {
        if (range.serves && range.descriptor.replicas.size() == 1) only = n;
      }
    }
    ASSERT_GE(only, 0);
    cluster_.Lose(only);
    Wait(10 * kNsPerSecond);
    ASSERT_TRUE(recovery_.Run().value_or(false));
    EXPECT_EQ(Sql(cluster_.members()[0], kKeyCount), "1");
  }
  Task<void> OvertakeFinisher() {
    const auto txn = At(0).db->Begin({.label = "test"});
    const auto locked = co_await coord::LockRevisions(txn.get());
    co_await Sleep(200 * kNsPerMs);
    txn->Delete(server::PendingRecoveryKey());
    const auto committed = co_await txn->Commit();
    EXPECT_TRUE(locked.has_value() && committed.has_value());
  }
  Task<void> FinishRecovery() {
    const auto finished = co_await server::FinishRecovery(At(0).db, &At(0));
    EXPECT_TRUE(finished.has_value());
  }

  SimRecovery recovery_{&scheduler_, &cluster_};
};

TEST_F(RecoveredLeases, AnEtcdLockStaysReleased) {
  Sql(0, "INSERT INTO steno.kv (key, value) VALUES ('/plain', 'stays')");
  const coord::Lock first = Enter("job");
  Enter("job");
  Wait(kNsPerSecond);
  cluster_.Crash(0, CrashKind::kProcess);
  Wait(10 * kNsPerSecond);
  ASSERT_TRUE(Finish(1, At(1).locks.Leave(first)));
  RecoverAndExpectNoLeases();
  EXPECT_EQ(Sql(0, kKeyCount), "1");
  const int64_t token = Enter("job").token;
  EXPECT_TRUE(Finish(0, At(0).locks.Look("job")).IsFirst(token));
}

TEST_F(RecoveredLeases, CorruptAndPartlyLostOnesAreReleased) {
  constexpr auto kSql = coord::LeaseOwner::kSqlLock;
  Run(0, Overwrite({coord::LeaseRow(Enter("corrupt", kSql).lease), "\xff"}));
  Run(0, Overwrite({coord::LeaseRow(Enter("no lease", kSql).lease), std::nullopt}));
  Run(0, Overwrite({coord::FenceOf(Enter("no fence", kSql)), std::nullopt}));
  Run(0, Overwrite({coord::KeyRow(Enter("no key", kSql).key), std::nullopt}));
  RecoverAndExpectNoLeases();
  EXPECT_EQ(Sql(0, kKeyCount), "0");
}

TEST_F(RecoveredLeases, ThoseOfEtcdSurviveTheRecoveryOfATable) {
  ExpectEtcdLockToSurviveTheLossOfATable();
}

TEST_F(RecoveredLeases, AnEarlierRecoveryDoesNotCount) {
  RecoverAndExpectNoLeases();
  while (cluster_.members().size() < 3) cluster_.AddMachine();
  Wait(60 * kNsPerSecond);
  ExpectEtcdLockToSurviveTheLossOfATable();
}

TEST_F(RecoveredLeases, TheSlowerOfTwoFinishersRevokesNothing) {
  Wait(10 * kNsPerSecond);
  Enter("new", coord::LeaseOwner::kSqlLock);
  Run(0, Overwrite({server::PendingRecoveryKey(), "1 1"}));
  cluster_.SpawnClient(0, OvertakeFinisher());
  Wait(50 * kNsPerMs);
  Run(0, FinishRecovery());
  EXPECT_EQ(Sql(0, kKeyCount), "1");
}

}  // namespace
}  // namespace steno::sim
