#include "kv/cluster/leader_spread.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <vector>

namespace steno::cluster {
namespace {

constexpr kv::NodeId kA(1);
constexpr kv::NodeId kB(2);
constexpr kv::NodeId kC(3);

LedRange Range(uint64_t id, const char* index, uint32_t load = 0) {
  return {.id = kv::RangeId(id), .index = index, .load = load, .others = {kB, kC}};
}

TEST(LeaderSpread, ASingleRangeStays) {
  EXPECT_EQ(NextHandOver({Range(1, "")}, {{kB, {}}, {kC, {}}}), std::nullopt);
}

TEST(LeaderSpread, TheLastRangeOfTheLargestIndexGoesToWhoHasLeast) {
  const std::vector<LedRange> led = {Range(1, ""), Range(2, "t"), Range(3, "t"), Range(4, "u")};
  const auto next = NextHandOver(led, {{kB, {.ranges = 2}}, {kC, {.ranges = 1}}});
  EXPECT_EQ(next, (HandOver{kv::RangeId(3), kC}));
}

TEST(LeaderSpread, WhoSaysNothingTakesNothing) {
  const std::vector<LedRange> led = {Range(1, ""), Range(2, "t"), Range(3, "t")};
  EXPECT_EQ(NextHandOver(led, {}), std::nullopt);
}

TEST(LeaderSpread, ARangeThatTakesACoreGetsANodeOfItsOwn) {
  EXPECT_EQ(NextHandOver({Range(1, "", 50), Range(2, "t", 900)}, {{kB, {.ranges = 1}}}),
            (HandOver{kv::RangeId(1), kB}));
  EXPECT_EQ(NextHandOver({Range(1, "", 900), Range(2, "t", 900)}, {{kB, {}}}),
            (HandOver{kv::RangeId(2), kB}));
}

TEST(LeaderSpread, BusyRangesPartWhereverIdleOnesAre) {
  std::vector<LedRange> led = {Range(1, "t", 300), Range(2, "t", 290)};
  for (uint64_t id = 3; id < 100; ++id) led.push_back(Range(id, "u"));
  EXPECT_EQ(
      NextHandOver(led, {{kB, {.ranges = 110, .load = 20}}, {kC, {.ranges = 99, .load = 200}}}),
      (HandOver{kv::RangeId(2), kB}));
  // What is there by chance is no reason.
  EXPECT_EQ(
      NextHandOver(led, {{kB, {.ranges = 110, .load = 240}}, {kC, {.ranges = 99, .load = 500}}}),
      std::nullopt);
}

TEST(LeaderSpread, WhatOneNodeWritesGoesThereWhileItHasRoom) {
  std::vector<LedRange> led = {Range(1, "", 10), Range(2, "t", 100)};
  led[1].gateway = Gateway{.node = kB, .writes = true};
  EXPECT_EQ(NextHandOver(led, {{kB, {.ranges = 9, .load = 400}}}), (HandOver{kv::RangeId(2), kB}));
  EXPECT_EQ(NextHandOver(led, {{kB, {.ranges = 9, .load = 401}}}), std::nullopt);
  // Its own clients' ranges leave a node that has too much to do.
  led = {Range(1, "", 350), Range(2, "t", 400)};
  for (LedRange& range : led) range.gateway = Gateway{.node = kA, .writes = true};
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), std::nullopt);
  led[0].load = 351;
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), (HandOver{kv::RangeId(2), kB}));
}

TEST(LeaderSpread, ARangeWithOldLocksLeavesOnlyABusyNode) {
  std::vector<LedRange> led = {Range(1, "", 350), Range(2, "t", 400)};
  led[1].has_old_locks = true;
  led[1].gateway = Gateway{.node = kB, .writes = true};
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), (HandOver{kv::RangeId(1), kB}));
  led[0].has_old_locks = true;
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), std::nullopt);
  led[0].load = 351;
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), (HandOver{kv::RangeId(2), kB}));
}

TEST(LeaderSpread, ARangeGoesToItsPartnerWhileThereIsRoom) {
  std::vector<LedRange> led = {Range(2, "t", 100)};
  led[0].partner = Partner{kv::RangeId(1), kB};
  EXPECT_EQ(NextHandOver(led, {{kB, {.ranges = 9, .load = 400}}}), (HandOver{kv::RangeId(2), kB}));
  EXPECT_EQ(NextHandOver(led, {{kB, {.ranges = 9, .load = 401}}}), std::nullopt);
}

TEST(LeaderSpread, PartnersMoveAsAGroupUntilTheirNodeIsBusy) {
  std::vector<LedRange> led = {Range(1, "s", 100), Range(2, "t", 100), Range(3, "u", 100)};
  led[1].partner = Partner{kv::RangeId(1), kA};
  led[2].partner = Partner{kv::RangeId(2), kA};
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), std::nullopt);
  led.push_back(Range(4, "v", 150));
  led.push_back(Range(5, "w", 150));
  led[4].partner = Partner{kv::RangeId(4), kA};
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), (HandOver{kv::RangeId(4), kB, {kv::RangeId(5)}}));
  led = {Range(1, "s", 390), Range(2, "t", 400)};
  led[1].partner = Partner{kv::RangeId(1), kA};
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), (HandOver{kv::RangeId(2), kB}));
}

TEST(LeaderSpread, AGroupWithoutLoadDoesNotMoveToEvenOutNumbers) {
  std::vector<LedRange> led = {Range(1, "s"), Range(2, "t"), Range(3, "u")};
  led[1].partner = Partner{kv::RangeId(1), kA};
  led[2].gateway = Gateway{kA};
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), std::nullopt);
}

TEST(LeaderSpread, AGroupJoinsACompanionAsAWholeOrNotAtAll) {
  std::vector<LedRange> led = {Range(1, "s", 100), Range(2, "t", 100)};
  led[1].partner = Partner{kv::RangeId(1), kA};
  led[1].companions = {{kv::RangeId(9), kB}};
  const std::map<kv::NodeId, Share> has_room = {{kB, {.ranges = 9, .load = 300}}};
  EXPECT_EQ(NextHandOver(led, has_room), (HandOver{kv::RangeId(1), kB, {kv::RangeId(2)}}));
  EXPECT_EQ(NextHandOver(led, {{kB, {.ranges = 9, .load = 301}}}), std::nullopt);
  led[0].others = {kC};
  EXPECT_EQ(NextHandOver(led, has_room), std::nullopt) << "one of them may not go there";
  led[0].others = {kB};
  led[0].gateway = Gateway{.node = kA, .writes = true};
  EXPECT_EQ(NextHandOver(led, has_room), std::nullopt) << "its clients are here";
}

TEST(LeaderSpread, RangesThatShareACompanionPartOnlyIfTheirNodeIsBusy) {
  std::vector<LedRange> led = {Range(1, "t", 350), Range(2, "t", 350), Range(3, "i", 50)};
  led[0].companions = led[1].companions = {{kv::RangeId(3), kv::NodeId()}};
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), std::nullopt);
  led[2].load = 51;
  EXPECT_EQ(NextHandOver(led, {{kB, {}}}), (HandOver{kv::RangeId(2), kB}));
}

TEST(LeaderSpread, AFamilyFollowsTheGatewayOfItsSummedRequests) {
  const auto gateway_of = [](const Use& first, uint64_t others_from_b) {
    std::vector<LedRange> led = {Range(1, "s"), Range(2, "t")};
    led[0].use = first;
    led[1].use.requests[kB] = others_from_b;
    led[1].partner = Partner{kv::RangeId(1), kA};
    FindGatewaysOfFamilies(kA, &led);
    EXPECT_EQ(led[1].gateway, std::nullopt);
    return led[0].gateway.value_or(Gateway()).node;
  };
  constexpr int64_t kMinuteNs = 60'000'000'000;
  EXPECT_EQ(gateway_of({{{kB, 20}, {kC, 10}}, 30, kMinuteNs}, 70), kB);
  EXPECT_FALSE(gateway_of({{{kB, 20}, {kC, 10}}, 30, kMinuteNs}, 69).valid());
  EXPECT_FALSE(gateway_of({{{kB, 30}}, 30, kMinuteNs / 3}, 70).valid()) << "a burst";
  EXPECT_EQ(gateway_of({{{kB, 30}}, 30, kMinuteNs - 1}, 70), kA) << "it is about to follow";
  EXPECT_FALSE(gateway_of({{{kB, 10}}, 10, kMinuteNs}, 70).valid()) << "too few commits";
  EXPECT_EQ(gateway_of({{{kA, 20}}, 20, kMinuteNs}, 10), kA) << "it takes less to stay";
  EXPECT_EQ(gateway_of({.was_used_from_here = true}, 1), kA) << "it has just come";
  EXPECT_FALSE(gateway_of({{{kB, 20}}, 20, 0, true}, 1).valid());
}

TEST(LeaderSpread, WhatOneNodeReadsGoesThereAndStays) {
  std::vector<LedRange> led = {Range(1, ""), Range(2, "t"), Range(3, "t")};
  led[1].gateway = Gateway{kB};
  EXPECT_EQ(NextHandOver(led, {{kB, {.ranges = 9}}, {kC, {}}}), (HandOver{kv::RangeId(2), kB}));
  EXPECT_EQ(NextHandOver({led[0], led[1]}, {{kC, {.ranges = 2}}}), std::nullopt)
      << "B takes none now";
  led[1].gateway = led[2].gateway = Gateway{kA};
  EXPECT_EQ(NextHandOver(led, {{kB, {.ranges = 9}}, {kC, {}}}), (HandOver{kv::RangeId(1), kC}));
}

// All nodes decide in turn by what the others lead, until nothing moves any more.
using Cluster = std::map<kv::NodeId, std::vector<LedRange>>;

Share ShareOf(const std::vector<LedRange>& led) {
  Share share{.ranges = static_cast<uint32_t>(led.size())};
  for (const LedRange& range : led) share.load += range.load;
  return share;
}

size_t SpreadAll(Cluster* nodes, size_t moves_max) {
  size_t moves = 0;
  for (bool moved = true; moved && moves <= moves_max;) {
    moved = false;
    for (auto& [node, led] : *nodes) {
      std::map<kv::NodeId, Share> others;
      for (const auto& [other, of_other] : *nodes) {
        if (other != node) others[other] = ShareOf(of_other);
      }
      for (LedRange& range : led) {
        range.others.clear();
        for (const auto& [other, of_other] : others) range.others.push_back(other);
      }
      const auto next = NextHandOver(led, others);
      if (!next.has_value()) continue;
      const auto it = std::ranges::find(led, next->range, &LedRange::id);
      (*nodes)[next->to].push_back(*it);
      led.erase(it);
      moved = true;
      ++moves;
    }
  }
  return moves;
}

TEST(LeaderSpread, ComesToAnEnd) {
  for (const uint32_t busiest : {1u, 7u, 70u, 400u}) {
    for (uint32_t ranges = 1; ranges < 60; ++ranges) {
      Cluster nodes = {{kA, {}}, {kB, {}}, {kC, {}}};
      for (uint32_t i = 1; i <= ranges; ++i) {
        nodes[kA].push_back(Range(i, i % 3 == 0 ? "t" : "u", i * i % busiest));
      }
      const size_t moves_max = size_t{2} * ranges;
      ASSERT_LE(SpreadAll(&nodes, moves_max), moves_max) << busiest;
      for (const auto& [node, led] : nodes) {
        const Share share = ShareOf(led);
        for (const auto& [other, of_other] : nodes) {
          const Share least = ShareOf(of_other);
          EXPECT_LT(share.load, least.load + busiest + std::max(100u, share.load / 5)) << ranges;
          if (busiest == 1) EXPECT_LE(share.ranges, least.ranges + 1) << ranges;
        }
      }
    }
  }
}

}  // namespace
}  // namespace steno::cluster
