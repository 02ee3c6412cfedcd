// The planner. Commands of the data-driven tests:
//
//   nodes COUNT [locality=L]
//   node N [down] [lost] [leaving] [damaged] [full] [disk=PERCENT]      down and lost ones lag
//   ranges COUNT on=(N...) [factor=F] [mib=M] [load=L] [gateway=N] [mergeable]   the first N leads
//   range R [corrupt=N] [frozen-for=GENERATION] [flushed=(N...)] [generation=G] [neighbor=R]
//           [lagging=(N...)]
//   load R mib=M [placed]      a gateway is about to write so much to the range
//   later SECONDS
//   plan        prints the orders
//   settle      runs plans until there is nothing to do; prints the moves and the replicas
#include "kv/cluster/planner.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "kv/cluster/model_test_util.h"
#include "testing/datadriven.h"

namespace steno::cluster {
namespace {

std::vector<uint32_t> NodeNumbers(const datadriven::Command& command, const char* key) {
  std::vector<uint32_t> numbers;
  for (const std::string& word : command.ListArg(key))
    numbers.push_back(static_cast<uint32_t>(std::stoul(word)));
  return numbers;
}

class PlannerRunner : public datadriven::Runner {
 public:
  std::string Run(const datadriven::Command& command) override {
    if (command.name == "plan") return PrintPlan();
    if (command.name == "settle") return Settle();
    if (command.name == "reset") {
      model_ = {};
      return "";
    }
    const size_t number = std::stoul(command.Word(0));
    if (command.name == "nodes") {
      for (size_t i = 0; i < number; ++i) model_.AddNode(command.Arg("locality", ""));
    } else if (command.name == "node") {
      SetNode(command, &model_.nodes.at(number - 1));
    } else if (command.name == "ranges") {
      for (size_t i = 0; i < number; ++i) AddRange(command);
    } else if (command.name == "range") {
      SetRange(command, &model_.ranges.at(number - 1));
    } else if (command.name == "load") {
      model_.loads[model_.ranges.at(number - 1).descriptor().span.start] = {
          .bytes = command.IntArg("mib") << 20, .waits = !command.Flag("placed")};
    } else if (command.name == "later") {
      model_.now = model_.now.Plus(static_cast<int64_t>(number) * 1'000'000);
    } else {
      return command.Unknown();
    }
    return "";
  }

 private:
  void SetNode(const datadriven::Command& command, NodeFacts* node) {
    node->lost = command.Flag("lost");
    node->reachable = !command.Flag("down") && !node->lost;
    node->leaving = command.Flag("leaving");
    node->damaged = command.Flag("damaged");
    node->accepts = !command.Flag("full");
    node->disk_percent = static_cast<uint32_t>(command.IntArg("disk", 0));
    for (RangeFacts& range : model_.ranges) {
      if (!node->reachable && range.descriptor().FindNode(node->id))
        range.report.lagging.push_back(node->id);
    }
  }

  void AddRange(const datadriven::Command& command) {
    RangeFacts& range = model_.AddRange(NodeNumbers(command, "on"));
    range.factor = static_cast<uint32_t>(command.IntArg("factor", kReplicationFactor));
    range.mergeable = command.Flag("mergeable");
    range.report.bytes = static_cast<uint64_t>(command.IntArg("mib", 0)) << 20;
    range.report.load = static_cast<uint32_t>(command.IntArg("load", 0));
    range.report.gateway = kv::NodeId(static_cast<uint32_t>(command.IntArg("gateway", 0)));
  }

  void SetRange(const datadriven::Command& command, RangeFacts* range) const {
    range::RangeDescriptor& descriptor = range->report.descriptor;
    for (const uint32_t node : NodeNumbers(command, "corrupt"))
      range->corrupt = descriptor.FindNode(kv::NodeId(node))->id;
    for (const uint32_t node : NodeNumbers(command, "flushed")) range->frozen_on.emplace_back(node);
    for (const uint32_t node : NodeNumbers(command, "lagging"))
      range->report.lagging.emplace_back(node);
    descriptor.generation = static_cast<uint64_t>(command.IntArg("generation", 0));
    descriptor.right_neighbor = kv::RangeId(static_cast<uint64_t>(command.IntArg("neighbor", 0)));
    if (!command.Has("frozen-for")) return;
    descriptor.frozen =
        range::Freeze{kv::RangeId(descriptor.id.value() - 1),
                      static_cast<uint64_t>(command.IntArg("frozen-for")), model_.now};
  }

  std::string PrintPlan() const {
    static constexpr std::array kKinds = {"add", "remove", "bump", "freeze", "merge", "audit"};
    std::string out;
    const Plan plan = MakePlan(model_.Input());
    for (const kv::Key& start : plan.placed)
      absl::StrAppend(&out, "r", std::stoi(start), ": placed\n");
    for (const auto& [leader, order, reason] : plan.orders) {
      const auto range = std::ranges::find(model_.ranges, order.range,
                                           [](const RangeFacts& r) { return r.descriptor().id; });
      absl::StrAppend(&out, "r", order.range.value(), ": ",
                      kKinds.at(static_cast<size_t>(order.kind)));
      if (order.node.valid())
        absl::StrAppend(&out, " n", order.node.value(), order.replica.valid() ? " for" : "");
      if (order.replica.valid())
        absl::StrAppend(&out, " n", range->descriptor().Find(order.replica)->node.value());
      absl::StrAppend(&out, " (", reason, ")\n");
    }
    return out.empty() ? "no orders\n" : out;
  }

  std::string Settle() {
    Rng rng(1);
    model_.moves = 0;
    if (!model_.Settle(&rng, 1000)) return "does not come to rest\n";
    return absl::StrCat(model_.moves, " moves, ", model_.ranges.size(),
                        " ranges, replicas: ", absl::StrJoin(model_.ReplicaCounts(), " "), "\n");
  }

  ClusterModel model_;
};

STENO_REGISTER_DATA_TESTS(Planner, "testdata/planner", PlannerRunner);

size_t ZonesOf(const ClusterModel& model, const RangeFacts& range) {
  std::set<std::string> zones;
  for (const auto& replica : range.descriptor().replicas)
    zones.insert(model.nodes[replica.node.value() - 1].locality);
  return zones.size();
}

ClusterModel RandomCluster(Rng* rng) {
  ClusterModel model;
  const auto zones = rng->Between(1, 4);
  const auto nodes = static_cast<uint32_t>(rng->Between(6, 12));
  for (uint32_t n = 0; n < nodes; ++n) model.AddNode(absl::StrCat("zone=", rng->Between(1, zones)));
  model.nodes[rng->Below(nodes)].leaving = rng->Chance(1, 2);
  for (int64_t count = rng->Between(1, 60); count > 0; --count) {
    const auto first = static_cast<uint32_t>(rng->Below(3));
    RangeFacts& range = model.AddRange({first + 1, first + 2, first + 3});
    range.factor = rng->Chance(1, 5) ? 5 : 3;
    range.mergeable = rng->Chance(1, 3);
    range.report.bytes = rng->Chance(1, 2) ? rng->Below(512 << 20) : 0;
    range.report.load = rng->Chance(1, 5) ? static_cast<uint32_t>(rng->Below(400)) : 0;
    if (rng->Chance(1, 5))
      range.report.gateway = kv::NodeId(static_cast<uint32_t>(rng->Below(nodes)) + 1);
  }
  for (const RangeFacts& range : model.ranges) {
    if (rng->Chance(1, 10)) model.loads[range.descriptor().span.start] = {384 << 20, true};
  }
  return model;
}

TEST(Planner, AnyClusterComesToRestWithItsRangesSpreadOverTheZones) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    Rng rng(seed);
    ClusterModel model = RandomCluster(&rng);
    ASSERT_TRUE(model.Settle(&rng, 2000, /*failure_percent=*/20)) << "seed " << seed;
    std::set<std::string> zones;
    for (const NodeFacts& node : model.nodes) {
      if (!node.leaving) zones.insert(node.locality);
      EXPECT_TRUE(!node.leaving || model.ReplicaCounts()[node.id.value() - 1] == 0)
          << "seed " << seed;
    }
    for (const RangeFacts& range : model.ranges) {
      EXPECT_EQ(range.descriptor().replicas.size(), range.factor) << "seed " << seed;
      EXPECT_EQ(ZonesOf(model, range), std::min<size_t>(zones.size(), range.factor))
          << "seed " << seed;
    }
  }
}

TEST(Planner, NothingMovesWhileTheNodesGetTheirRegion) {
  for (const uint32_t zones : {1U, 2U, 3U, 4U}) {
    ClusterModel model;
    for (uint32_t n = 0; n < 12; ++n) model.AddNode(absl::StrCat("zone=", n % zones));
    for (uint32_t r = 0; r < 24; ++r) {
      model.AddRange({r % 12 + 1, (r + 1) % 12 + 1, (r + 2) % 12 + 1});
    }
    for (NodeFacts& node : model.nodes) {
      ASSERT_TRUE(MakePlan(model.Input()).orders.empty()) << zones << " " << node.id.value();
      node.locality.insert(0, "region=r,");
    }
  }
}

// bench/micro/cluster_bench.cc times a plan for 100,000 ranges.
TEST(Planner, TenMoreNodesCostFewMovesBeyondTheLeast) {
  constexpr uint32_t kRanges = 3'300;
  ClusterModel model;
  for (int n = 0; n < 99; ++n) model.AddNode(absl::StrCat("zone=", n % 3));
  for (uint32_t r = 0; r < kRanges; ++r) {
    model.AddRange({r % 33 * 3 + 1, (r + r / 33) % 33 * 3 + 2, (r + 2 * (r / 33)) % 33 * 3 + 3});
  }
  ASSERT_TRUE(MakePlan(model.Input()).orders.empty());
  for (int n = 99; n < 109; ++n) model.AddNode(absl::StrCat("zone=", n % 3));
  Rng rng(1);
  ASSERT_TRUE(model.Settle(&rng, 500, /*failure_percent=*/10));
  const std::vector<int> counts = model.ReplicaCounts();
  EXPECT_GE(std::ranges::min(counts), 80);
  EXPECT_LE(model.moves, 1.2 * 10 * 3 * kRanges / 109);
  for (const RangeFacts& range : model.ranges) ASSERT_EQ(ZonesOf(model, range), 3U);
}

}  // namespace
}  // namespace steno::cluster
