// Splits over real logs and engines: crashes around them, followers that lag, what a client sees.
#include <gtest/gtest.h>

#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "kv/store/store_group_test_util.h"

namespace steno::store {
namespace {

std::string RowKey(int i) {
  return absl::StrCat("key", 100 + i);
}

bool PutRows(StoreGroup* group, int from, int to) {
  for (int i = from; i < to; ++i) {
    if (!group->Put(RowKey(i), absl::StrCat(i, std::string(200, '.')))) return false;
  }
  return true;
}

void ExpectRows(StoreGroup* group, int from, int to) {
  for (int i = from; i < to; ++i) {
    EXPECT_EQ(group->Get(RowKey(i)), absl::StrCat(i, std::string(200, '.'))) << RowKey(i);
  }
}

void ExpectEqualReplicas(StoreGroup* group) {
  ASSERT_TRUE(group->WaitForVoters(3));
  EXPECT_EQ(group->Difference(1, 2), "");
  EXPECT_EQ(group->Difference(1, 3), "");
}

GroupOptions ThreeWithShortLogs() {
  return {.nodes = 3,
          .tuning = {.keep_log_bytes = 2 << 10,
                     .flush_log_bytes = 4 << 10,
                     .keep_log_bytes_max = 8 << 10,
                     .keep_live_log_bytes_max = 8 << 10}};
}

TEST(Split, BothHalvesServeWithinMoments) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutRows(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  ASSERT_TRUE(group.Split(RowKey(10), 2));
  EXPECT_TRUE(group.time().RunUntil(250, [&] {
    const auto right = group.Status(1, kv::RangeId(2));
    return right.has_value() && right->serves;
  })) << "who led the left half leads the right one without waiting for a lease";
  EXPECT_EQ(group.Status(1, kv::RangeId(2))->stats.hand_overs, 1u);
  ExpectRows(&group, 0, 20);
  ASSERT_TRUE(PutRows(&group, 20, 30));
  ExpectEqualReplicas(&group);
}

// The engine has flushed nothing of either half.
TEST(Split, IsThereAfterAPowerCutOfAll) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutRows(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  ASSERT_TRUE(group.Split(RowKey(10), 2));
  ASSERT_TRUE(group.Split(RowKey(15), 3));
  ASSERT_TRUE(PutRows(&group, 20, 30));
  for (const int n : {1, 2, 3}) group.CutPower(n);
  for (const int n : {1, 2, 3}) group.Start(n);
  ExpectRows(&group, 0, 30);
  ExpectEqualReplicas(&group);
  EXPECT_EQ(group.Statuses(1).size(), 3u);
}

// A crash where the state of the right half is durable, and its log has not heard of it.
TEST(Split, IsThereWhereTheEngineWasFasterThanTheLog) {
  StoreGroup group({.nodes = 1, .tuning = {.flush_log_bytes = 0}});
  ASSERT_TRUE(PutRows(&group, 0, 20));
  group.SplitLater(1, RowKey(10), 2);
  ASSERT_TRUE(group.time().RunUntil(
      1'000, [&] { return range::ReadDescriptor(group.engine(1), kv::RangeId(2)).has_value(); }));
  group.HoldLog(1, true);
  ASSERT_TRUE(group.FlushEngine(1).ok());
  ASSERT_FALSE(group.log(1).State(2).has_value());
  group.CutPower(1);
  group.HoldLog(1, false);
  group.Start(1);
  ExpectRows(&group, 0, 20);
  EXPECT_EQ(group.Statuses(1).size(), 2u);
}

// Its followers are led by one of their own in the right half before it knows of that.
TEST(Split, ALeaderThatAppliesLateServesNobodyMeanwhile) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutRows(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  ASSERT_TRUE(group.Status(1)->serves);
  group.HoldApplier(1, true);
  group.SplitLater(1, RowKey(10), 2);
  const auto right_serves = [&](int n) {
    const auto right = group.Status(n, kv::RangeId(2));
    return right.has_value() && right->serves;
  };
  ASSERT_TRUE(group.time().RunUntil(5'000, [&] { return right_serves(2) || right_serves(3); }));
  EXPECT_TRUE(group.Status(1)->leader);
  EXPECT_FALSE(group.Status(1)->serves);
  group.HoldApplier(1, false);
  EXPECT_TRUE(group.time().RunUntil(1'000, [&] { return group.Status(1)->serves; }));
  ExpectRows(&group, 0, 20);
}

// The right half is led and written to before a follower has applied the split.
TEST(Split, AFollowerThatAppliesLateBringsTheRightHalfByItself) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutRows(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  group.HoldApplier(3, true);
  ASSERT_TRUE(group.Split(RowKey(10), 2));
  ASSERT_TRUE(PutRows(&group, 10, 15));
  group.time().Run(5'000);
  EXPECT_FALSE(group.Status(3, kv::RangeId(2)).has_value());
  group.HoldApplier(3, false);
  ExpectEqualReplicas(&group);
  EXPECT_EQ(group.Status(3, kv::RangeId(2))->stats.snapshots_installed, 0u);
  ExpectRows(&group, 0, 20);
}

TEST(Split, AFollowerThatHasMissedItGetsBothHalvesBySnapshots) {
  StoreGroup group(ThreeWithShortLogs());
  ASSERT_TRUE(PutRows(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  group.Cut(3, true);
  ASSERT_TRUE(group.Split(RowKey(10), 2));
  for (int round = 0; round < 5; ++round) ASSERT_TRUE(PutRows(&group, 0, 20));
  group.time().Run(5'000);
  group.Cut(3, false);
  ExpectEqualReplicas(&group);
  EXPECT_GT(group.Status(3, kv::RangeId(2))->stats.snapshots_installed, 0u);
  group.CutPower(3);
  group.Start(3);
  ExpectEqualReplicas(&group);
  ExpectRows(&group, 0, 20);
}

TEST(Split, TheOthersElectALeaderWhereTheOneOfTheLeftHalfIsGone) {
  StoreGroup group({.nodes = 3});
  ASSERT_TRUE(PutRows(&group, 0, 20));
  ASSERT_TRUE(group.WaitForVoters(3));
  group.SplitLater(1, RowKey(10), 2);
  ASSERT_TRUE(group.time().RunUntil(
      1'000, [&] { return range::ReadDescriptor(group.engine(1), kv::RangeId(2)).has_value(); }));
  group.CutPower(1);
  ExpectRows(&group, 0, 20);
  group.Start(1);
  ExpectEqualReplicas(&group);
}

// One client, and everything else that may happen: what was acknowledged stays.
void RunRandom(uint64_t seed) {
  SCOPED_TRACE(absl::StrCat("seed ", seed));
  constexpr int kKeys = 30;
  Rng rng(seed);
  GroupOptions options = ThreeWithShortLogs();
  options.tuning.shards = 1 + rng.Below(3);
  options.tuning.apply_here_bytes_max = rng.Below(400);
  options.gc_ttl_ms = 500;
  options.tuning.gc = {.trigger = {.versions = 5}, .piece_versions = 7, .piece_keys = 5};
  StoreGroup group(options);
  ASSERT_TRUE(PutRows(&group, 0, 3));
  ASSERT_TRUE(group.WaitForVoters(3));
  // The third voter counts after a power cut only once the commit of its promotion is on disk.
  group.time().Run(1'000);
  std::map<std::string, std::string> written;
  uint64_t next_range = 2;
  const auto heal = [&] {
    for (const int n : {1, 2, 3}) {
      if (!group.running(n)) group.Start(n);
      group.Cut(n, false);
      group.HoldApplier(n, false);
      group.HoldLog(n, false);
      group.SetDelay(n, 1);
    }
  };
  for (int step = 0; step < 120; ++step) {
    const std::string key = RowKey(static_cast<int>(rng.Below(kKeys)));
    const int victim = 1 + static_cast<int>(rng.Below(3));
    switch (rng.Below(12)) {
      case 0:
        heal();
        group.CutPower(victim);
        break;
      case 1:
        heal();
        group.Kill(victim);
        break;
      case 2:
        heal();
        group.Cut(victim, true);
        break;
      case 3:
        // Not for long: a leader that applies nothing answers nobody.
        group.HoldApplier(victim, true);
        group.SplitLater(1 + static_cast<int>(rng.Below(3)), key, next_range++);
        group.time().Run(rng.Between(1, 2'000));
        group.HoldApplier(victim, false);
        break;
      case 4:
        heal();
        group.SetDelay(victim, rng.Between(1, 100));
        break;
      case 5:
        group.time().Run(rng.Between(1, 3'000));
        break;
      case 6:
      case 7:
        // Its outcome may stay open, as may when it happens.
        group.SplitLater(victim, key, next_range++);
        group.time().Run(rng.Between(0, 20));
        break;
      case 8:
        if (rng.Chance(1, 4)) {
          for (const int n : {1, 2, 3}) {
            if (group.running(n)) group.CutPower(n);
          }
          heal();
        }
        break;
      default: {
        const std::string value = absl::StrCat(step, std::string(rng.Below(300), '.'));
        ASSERT_TRUE(group.Put(key, value)) << step;
        written[key] = value;
      }
    }
    if (written.contains(key)) EXPECT_EQ(group.Get(key), written[key]) << step;
  }
  heal();
  for (const auto& [key, value] : written) EXPECT_EQ(group.Get(key), value) << key;
  ASSERT_TRUE(group.WaitForVoters(3));
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_EQ(group.Difference(1, 3), "");
  EXPECT_GT(group.Statuses(1).size(), 1u);
}

TEST(Split, WhateverHappensNothingIsLost) {
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    RunRandom(seed);
    if (HasFailure()) return;
  }
}

}  // namespace
}  // namespace steno::store
