// A replica is freed with work in flight. Under ASan, these tests find any work that outlives it.
#include <gtest/gtest.h>

#include <optional>
#include <variant>

#include "kv/store/store_rows_test_util.h"

namespace steno::store {
namespace {

void ExpectToRejoin(StoreGroup* group, int node, int rows) {
  group->time().Run(2'000);
  EXPECT_TRUE(group->Statuses(node).empty());
  EXPECT_TRUE(group->fatal(node).ok()) << group->fatal(node);
  group->Kill(node);
  group->Start(node);
  ASSERT_TRUE(group->WaitForVoters(3));
  EXPECT_EQ(group->Difference(node, 2), "");
  ExpectMany(group, 0, rows);
}

TEST(ReplicaRemoval, AnswersACommitWhoseApplyIsInFlight) {
  StoreGroup group({.nodes = 3, .tuning = {.apply_here_bytes_max = 1}});
  MakeThree(&group);
  group.HoldApplier(1, true);
  kv::BatchRequest commit{.range = kFirstRange, .txn = {.id = {7, 7}, .read_ts = group.Now(1)}};
  commit.requests.emplace_back(
      kv::CommitRequest{.writes = {{Name(5), "5."}}, .expires_at = group.Now(1).Plus(20'000'000)});
  std::optional<kv::BatchResponse> answer;
  group.store(1).Execute(commit, [&](kv::BatchResponse response) { answer = std::move(response); });
  group.time().Run(500);
  ASSERT_FALSE(answer.has_value());

  group.store(1).RemoveReplica(kFirstRange);
  ASSERT_TRUE(answer.has_value() && !answer->ok());
  EXPECT_TRUE(std::holds_alternative<kv::Ambiguous>(answer->refusal()));
  group.HoldApplier(1, false);
  ExpectToRejoin(&group, 1, 6);
}

TEST(ReplicaRemoval, DropsASnapshotThatIsBeingInstalled) {
  StoreGroup group(ThreeThatKeepLittleLog());
  MakeThree(&group);
  group.Cut(3, true);
  ASSERT_TRUE(PutMany(&group, 5, 60));
  group.time().Run(5'000);
  const RangeStatus before = *group.Status(3);
  group.Cut(3, false);
  // Raft has accepted the snapshot, and the reset of the log is not durable yet.
  ASSERT_TRUE(group.time().RunUntil(30'000, [&] {
    const auto applied = range::AppliedState::Read(group.engine(3), kFirstRange);
    return applied->index > before.last_index;
  }));
  ASSERT_EQ(group.Status(3)->stats.snapshots_installed, before.stats.snapshots_installed);

  group.store(3).RemoveReplica(kFirstRange);
  ExpectToRejoin(&group, 3, 60);
}

TEST(ReplicaRemoval, DropsEntriesThatAFollowerHasYetToApply) {
  StoreGroup group({.nodes = 3});
  MakeThree(&group);
  ASSERT_TRUE(PutMany(&group, 5, 20));
  ASSERT_LT(group.Status(3)->applied, group.Status(3)->commit);
  group.store(3).RemoveReplica(kFirstRange);
  ExpectToRejoin(&group, 3, 20);
}

}  // namespace
}  // namespace steno::store
