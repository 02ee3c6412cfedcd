#include "health/health.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "kv/api/keys.h"

namespace steno::health {
namespace {

const kv::Key kMiddle = kv::keys::TableSpan(kv::keys::InDefaultTablespace(100)).start;
const kv::Span kAll = {kv::keys::kGlobalMin, kv::keys::kGlobalMax};
const kv::Span kLeft = {kv::keys::kGlobalMin, kMiddle};
const kv::Span kRight = {kMiddle, kv::keys::kGlobalMax};

ReplicaReport Follower(uint64_t id, const kv::Span& span, const std::vector<uint32_t>& nodes,
                       uint64_t generation = 1) {
  ReplicaReport report;
  report.descriptor.id = kv::RangeId(id);
  report.descriptor.span = span;
  report.descriptor.generation = generation;
  for (const uint32_t node : nodes) {
    report.descriptor.replicas.push_back(
        {.node = kv::NodeId(node), .id = raft::ReplicaId(report.descriptor.next_replica_id++)});
  }
  return report;
}

ReplicaReport Serving(ReplicaReport report) {
  report.leader = report.serves = true;
  report.voters_current = report.voters_wanted = report.descriptor.replicas.size();
  return report;
}

NodeFacts Up(uint32_t node, std::vector<ReplicaReport> replicas) {
  return {kv::NodeId(node), true, std::move(replicas)};
}
NodeFacts Down(uint32_t node) {
  return {kv::NodeId(node), false};
}
NodeFacts Unreported(uint32_t node) {
  return {kv::NodeId(node), true};
}

std::string States(const ClusterHealth& health) {
  std::string text;
  for (const RangeHealth& range : health.ranges) text += std::string(NameOf(range.state)) + ";";
  return text;
}

TEST(Assess, FindsALocationThatARangeNeedlesslyDependsOn) {
  const auto critical = [](const std::vector<uint32_t>& voters,
                           const std::vector<std::string>& localities) {
    std::vector<NodeFacts> nodes;
    for (uint32_t i = 0; i < localities.size(); ++i) {
      nodes.emplace_back(Up(i + 1, {})).locality = localities[i];
    }
    nodes[0].replicas = std::vector{Serving(Follower(1, kAll, voters))};
    return Assess(nodes).ranges[0].critical_location;
  };
  EXPECT_EQ(critical({1, 2, 3}, {"z=a", "z=a", "z=b", "z=c"}), "z=a");
  EXPECT_EQ(critical({1, 2, 3}, {"r=x,z=a", "r=x,z=a", "r=x,z=b", "r=y,z=a"}), "r=x,z=a");
  EXPECT_EQ(critical({1, 3, 4}, {"z=a", "z=a", "z=b", "z=c"}), "");
  // No placement would be safer.
  EXPECT_EQ(critical({1, 2, 3}, {"z=a", "z=a", "z=b", "z=b"}), "");
  EXPECT_EQ(critical({1, 2, 3, 4, 5}, {"z=a", "z=a", "z=a", "z=b", "z=c"}), "");
  EXPECT_EQ(critical({1}, {"z=a", "z=b", "z=c"}), "");
  EXPECT_EQ(critical({1, 2, 3}, {"", "", "", ""}), "");
}

TEST(Assess, FindsALostQuorumWhileTheFirstRangeIsServed) {
  const ReplicaReport first = Follower(1, kLeft, {1, 2, 3, 4, 5});
  const ClusterHealth health =
      Assess({Down(1), Down(2), Up(3, {Serving(first), Follower(2, kRight, {1, 2, 3})}),
              Up(4, {first}), Up(5, {first})});
  EXPECT_EQ(States(health), "under-replicated;no quorum;");
  EXPECT_EQ(health.CountUnavailable(), 1U);
  EXPECT_EQ(health.ranges[1].voters_current, 1U);
  EXPECT_FALSE(health.HasLostCatalog());
}

TEST(Assess, KeysWithoutAReplicaAreUnavailableOrUnknown) {
  const NodeFacts first = Up(1, {Serving(Follower(1, kLeft, {1}))});
  const ClusterHealth lost = Assess({first, Down(2)});
  EXPECT_EQ(lost.CountUnavailable(), 1U);
  EXPECT_EQ(lost.CountUnknown(), 0U);
  const ClusterHealth unsure = Assess({first, Unreported(2)});
  EXPECT_EQ(unsure.CountUnavailable(), 0U);
  EXPECT_EQ(unsure.CountUnknown(), 1U);
  EXPECT_EQ(Assess({}).CountUnknown(), 1U);
}

TEST(Assess, ARangeThatAnUnreportedNodeMayServeIsUnknown) {
  const ReplicaReport range = Follower(1, kAll, {1, 2, 3});
  EXPECT_EQ(States(Assess({Up(1, {range}), Unreported(2), Down(3)})), "unknown;");
  EXPECT_EQ(States(Assess({Up(1, {range}), Up(2, {range}), Down(3)})), "no leaseholder;");
}

TEST(Assess, IgnoresOutdatedReplicas) {
  const ReplicaReport merged = Follower(1, kAll, {1, 3, 4}, /*generation=*/5);
  const NodeFacts outdated = Up(2, {Follower(1, kLeft, {1, 2, 3}), Follower(2, kRight, {1, 2, 3})});
  EXPECT_EQ(States(Assess({Up(1, {Serving(merged)}), outdated, Up(3, {merged}), Up(4, {merged})})),
            "healthy;");
  EXPECT_EQ(States(Assess({Up(1, {merged}), outdated, Down(3), Down(4)})), "no quorum;");
}

TEST(Assess, AFrozenRangeNeedsItsNeighbor) {
  ReplicaReport frozen = Serving(Follower(2, kRight, {1}));
  frozen.serves = false;
  frozen.descriptor.frozen.emplace().left = kv::RangeId(1);
  EXPECT_EQ(States(Assess({Up(1, {Serving(Follower(1, kLeft, {1})), frozen})})),
            "healthy;healthy;");
  EXPECT_EQ(States(Assess({Up(1, {Follower(1, kLeft, {1, 2}), frozen}), Down(2)})),
            "no quorum;no leaseholder;");
}

TEST(Assess, FindsWhatKeepsARangeFromItsReplicationFactor) {
  const ReplicaReport grown = Follower(1, kAll, {1, 2, 3}, /*generation=*/2);
  EXPECT_EQ(
      States(Assess({Up(1, {Serving(grown)}), Up(2, {Follower(1, kAll, {1, 2})}), Up(3, {grown})})),
      "adding a replica;");
  ReplicaReport wide = Serving(Follower(2, kRight, {1}));
  wide.descriptor.replication_factor = 5;
  EXPECT_EQ(States(Assess({Up(1, {Serving(Follower(1, kLeft, {1})), wide})})),
            "healthy;too few nodes;");
}

// The test knows where every replica is, also those on the nodes that it stops.
TEST(Assess, CallsExactlyTheKeysWithoutAMajorityUnavailable) {
  constexpr uint32_t kRanges = 6;
  for (uint32_t seed = 0; seed < 500; ++seed) {
    Rng random(seed);
    std::vector<NodeFacts> nodes = {Up(1, {})};
    std::vector<uint32_t> ids = {1, 2, 3, 4, 5, 6, 7};
    for (uint32_t id = 2; id <= ids.size(); ++id)
      nodes.push_back(random.Chance(1, 3) ? Down(id) : Up(id, {}));
    std::vector<std::pair<kv::Key, bool>> expected;
    for (uint32_t i = 0; i < kRanges; ++i) {
      const kv::Span span = {
          i == 0 ? kAll.start : kv::keys::TableSpan(kv::keys::InDefaultTablespace(100 + i)).start,
          i + 1 == kRanges ? kAll.end
                           : kv::keys::TableSpan(kv::keys::InDefaultTablespace(101 + i)).start};
      for (uint32_t& id : ids) std::swap(id, ids[random.Below(ids.size())]);
      std::vector<uint32_t> holders = ids;
      holders.resize(1 + random.Below(5));
      const ReplicaReport report = Follower(i + 1, span, holders);
      std::erase_if(holders, [&](uint32_t id) { return !nodes[id - 1].running; });
      const bool has_majority = 2 * holders.size() > report.descriptor.replicas.size();
      for (const uint32_t id : holders)
        nodes[id - 1].replicas->push_back(has_majority && id == holders[0] ? Serving(report)
                                                                           : report);
      expected.emplace_back(span.start, !has_majority);
    }
    const ClusterHealth health = Assess(nodes);
    for (const auto& [key, unavailable] : expected) {
      int reported = 0;
      for (const kv::Span& span : health.uncovered) reported += span.Contains(key) ? 1 : 0;
      for (const RangeHealth& range : health.ranges)
        reported += range.is_unavailable() && range.descriptor.span.Contains(key) ? 1 : 0;
      EXPECT_EQ(reported, unavailable ? 1 : 0) << "seed " << seed;
    }
  }
}

TEST(ReplicaReports, RoundTrip) {
  const std::vector<ReplicaReport> reports = {Serving(Follower(1, kLeft, {1, 2})),
                                              Follower(2, kRight, {3})};
  const std::string bytes = EncodeReplicaReports(reports);
  EXPECT_EQ(DecodeReplicaReports(bytes), reports);
  EXPECT_EQ(DecodeReplicaReports(bytes.substr(0, bytes.size() - 1)), std::nullopt);
  EXPECT_EQ(DecodeReplicaReports(""), std::nullopt);
}

}  // namespace
}  // namespace steno::health
