#include "kv/txn/commit/published_goals.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "kv/api/keys.h"
#include "kv/txn/commit/anchor_choice.h"
#include "kv/txn/settings_watch.h"
#include "kv/txn/store_gateways_test_util.h"

namespace steno::txn {
namespace {

kv::Key KeyInTablespace(kv::TablespaceId tablespace, uint32_t table = 52) {
  return kv::keys::IndexPrefix({tablespace, table}, 1);
}

class PublishedGoalsTest : public testing::Test {
 protected:
  void Publish() { ASSERT_TRUE(goals_.Update("1", EncodeGoals(records_))); }

  kv::TablespaceRecords records_;
  PublishedGoals goals_{"east", KeyInTablespace(0, 50)};
};

TEST_F(PublishedGoalsTest, TablespacesWithoutOptionsPublishNothing) {
  records_[100] = {};
  EXPECT_EQ(EncodeGoals(records_), "");
  Publish();
  EXPECT_TRUE(goals_.empty());
}

TEST_F(PublishedGoalsTest, AKeyHasTheGoalOfItsTablespace) {
  records_[0].goal = {.home = "east", .local_reads = kv::LocalReadMode::kStale};
  records_[100].goal = {.home = "west"};
  records_[200] = {};
  records_[300].goal = {.home = "west"};
  Publish();
  for (const kv::TablespaceId id : {0U, 100U, 200U, 300U, 301U}) {
    EXPECT_EQ(goals_.GoalOf(KeyInTablespace(id)), kv::EffectiveGoal(records_, id)) << id;
  }
  EXPECT_EQ(goals_.GoalOf(KeyInTablespace(0, 1)), records_[0].goal.ForFirstRange());
  EXPECT_TRUE(goals_.IsAtHome(KeyInTablespace(200)));
  EXPECT_FALSE(goals_.IsAtHome(KeyInTablespace(300)));
}

TEST_F(PublishedGoalsTest, ThousandsOfTablespacesStaySmall) {
  for (kv::TablespaceId i = 1; i <= 2000; ++i) records_[10 * i].goal = {.home = "west"};
  EXPECT_LT(EncodeGoals(records_).size(), 100U);
  for (kv::TablespaceId i = 1; i <= 2000; i += 2) records_[10 * i].goal = {.home = "east"};
  EXPECT_LT(EncodeGoals(records_).size(), 4100U);
}

TEST(ReplicationFactors, EqualNeighborsAreJoined) {
  EXPECT_EQ(EncodeFactors({{"a", {"b", 5}}, {"b", {"c", 5}}, {"c", {"d", 1}}, {"e", {"f", 1}}}),
            EncodeFactors({{"a", {"c", 5}}, {"c", {"d", 1}}, {"e", {"f", 1}}}));
}

TEST_F(PublishedGoalsTest, CorruptGoalsChangeNothing) {
  records_[0].goal = {.home = "east"};
  Publish();
  const std::string encoded = EncodeGoals(records_);
  EXPECT_FALSE(goals_.Update("2", encoded.substr(0, encoded.size() - 1)));
  EXPECT_FALSE(goals_.Update("2", encoded + "\x01\x05"));
  EXPECT_EQ(goals_.version(), "1");
  EXPECT_TRUE(goals_.IsAtHome(KeyInTablespace(0)));
}

TEST_F(PublishedGoalsTest, ARecordGoesWhereMostIsSurvived) {
  records_[100].goal = {.home = "east", .survive = kv::Survive::kZone};
  records_[200].goal = {.home = "west", .survive = kv::Survive::kZone};
  records_[300].goal = {.survive = kv::Survive::kRegion};
  Publish();
  TxnContext context;
  context.goals = &goals_;
  context.factor_of = [](kv::KeyView key) { return kv::keys::TableIdOf(key); };
  const std::vector<kv::Key> keys = {KeyInTablespace(100, 5), KeyInTablespace(200, 5),
                                     KeyInTablespace(300, 1), KeyInTablespace(300, 3)};
  AnchorChoice anchor(&context);
  anchor.Offer(keys[0]);
  anchor.Offer(keys[1]);
  EXPECT_FALSE(anchor.mixes_factors()) << "two homes commit in one round";
  anchor.Offer(keys[2]);
  EXPECT_EQ(anchor.key(), keys[0]) << "a single replica survives nothing";
  anchor.Offer(keys[3]);
  EXPECT_EQ(anchor.key(), keys[3]);
  EXPECT_TRUE(anchor.mixes_factors());
}

TEST_F(PublishedGoalsTest, FewRegionsOfItsOwnSurviveOnlyAZone) {
  records_[0].goal = {.regions = {"east"}};
  records_[100].goal = {.regions = {"north", "west"}};
  records_[200].goal = {.regions = {"east", "north", "west"}};
  Publish();
  EXPECT_EQ(goals_.SurviveOf(KeyInTablespace(0)), kv::Survive::kUnset);
  EXPECT_EQ(goals_.SurviveOf(KeyInTablespace(100)), kv::Survive::kZone);
  EXPECT_EQ(goals_.SurviveOf(KeyInTablespace(200)), kv::Survive::kUnset);
}

// Range 2 is in another home. The scan crosses two ranges at home.
Task<void> ScanAtHome(StoreGateways* all) {
  kv::Db* const db = &all->db(2);
  EXPECT_TRUE((co_await db->SplitAt(KeyInTablespace(0, 55))).has_value());
  const std::unique_ptr<kv::Txn> first = db->Begin({.label = "learns the ranges"});
  EXPECT_TRUE((co_await first->Get(KeyInTablespace(0, 56), {})).has_value());
  EXPECT_TRUE((co_await first->Get(KeyInTablespace(100), {})).has_value());
  co_await first->Rollback();
  for (int failures = 0; failures <= 1; ++failures) {
    const int before = all->requests(2);
    const std::unique_ptr<kv::Txn> txn =
        db->Begin({.label = "scan", .follows_failure = failures > 0});
    kv::Span span{KeyInTablespace(0, 51), KeyInTablespace(0, 60)};
    const auto page = co_await txn->Scan(std::move(span), {});
    EXPECT_TRUE(page.has_value());
    EXPECT_EQ(all->requests(2) - before, failures);
    co_await txn->Rollback();
  }
}

TEST_F(PublishedGoalsTest, AScanAtHomeAsksOtherHomesOnlyAfterAFailure) {
  records_[0].goal = {.home = "east"};
  records_[100].goal = {.home = "west"};
  Publish();
  StoreGateways all(KeyInTablespace(100));
  all.goals = &goals_;
  all.Run(ScanAtHome(&all));
}

Task<void> PublishTwice(kv::Db* db, std::string encoded) {
  const kv::KvResult<bool> first = co_await PublishGoals(db, encoded);
  const kv::KvResult<bool> second = co_await PublishGoals(db, encoded);
  EXPECT_TRUE(first.has_value() && *first);
  EXPECT_TRUE(second.has_value() && !*second);
}

TEST_F(PublishedGoalsTest, AGatewayReadsEachVersionOnce) {
  kv::ClusterSettings settings;
  ReplicationFactors factors(3);
  StoreGateways all(KeyInTablespace(100));
  int reads = 0;
  all.delay_ns = [&reads](const kv::BatchRequest& batch) {
    const auto* const get = std::get_if<kv::GetRequest>(batch.requests.data());
    if (get != nullptr && get->key == GoalsKey()) ++reads;
    return int64_t{0};
  };
  records_[0].goal = {.home = "east"};
  all.Run(PublishTwice(&all.db(2), EncodeGoals(records_)));
  reads = 0;
  VirtualExecutor executor(&all.time(), 1'000'001);
  TaskScope scope;
  WatchSettings(&all.db(2), {&settings, &factors, &goals_}, &executor, &scope, {}, [] {});
  all.time().Run(5'500);
  EXPECT_TRUE(goals_.IsAtHome(KeyInTablespace(0)));
  EXPECT_EQ(reads, 1);
  executor.Drop();
}

}  // namespace
}  // namespace steno::txn
