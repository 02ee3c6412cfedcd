// A test fixture with a simulated cluster over three regions. Node 0 is in region r1, node 1 in r2,
// node 2 in r0, and so on in turn.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "sim/three_nodes_test_util.h"

namespace steno::sim {

class ThreeRegionsTest : public ThreeNodesTest {
 protected:
  static constexpr int64_t kTripNs = 100 * kNsPerMs;

  static ClusterOptions InRegions(int nodes) {
    return {.nodes = nodes, .tuning = {}, .regions = true, .segment_bytes = 1 << 20};
  }
  explicit ThreeRegionsTest(const ClusterOptions& options) : ThreeNodesTest(options) {
    // A goal is refused unless the nodes that it needs have their records.
    const auto recorded = [this] {
      return std::ssize(cluster_.node(0).registry().records().value_or(kv::NodeRecords()));
    };
    for (int i = 0; i < 300 && recorded() < options.nodes; ++i) Wait(100 * kNsPerMs);
    EXPECT_EQ(recorded(), options.nodes);
  }

  static Task<void> AskForState(SqlConnection* sql, std::string text,
                                std::shared_ptr<std::string> state) {
    const SqlAnswer answer = co_await sql->Run(std::move(text));
    *state = answer.has_value() ? std::string("ok") : std::string(answer.error().sqlstate);
  }
  // Returns "ok" or the SQLSTATE.
  std::string StateOf(int n, std::string text) {
    const auto state = std::make_shared<std::string>();
    cluster_.SpawnClient(n, AskForState(cluster_.gateway(n, 1).sql, std::move(text), state));
    while (state->empty()) scheduler_.RunNext();
    return *state;
  }
  void Must(int n, const std::string& text) { EXPECT_EQ(StateOf(n, text), "ok") << text; }

  // Also waits until gateways get promises about the new tables.
  void MoveApart() {
    network_.SetDistances({kTripNs / 1000, kTripNs / 1000, kTripNs / 1000});
    Wait(12 * kNsPerSecond);
  }
  // Loads the tables, ranges and promises that the statement needs.
  void WarmUp(int n, const std::string& text) {
    for (int i = 0; i < 3; ++i) {
      Must(n, text);
      Wait(5 * kTripNs);
    }
  }
  int64_t TripsOf(int n, const std::string& text, const std::string& expected) {
    const int64_t began_ns = scheduler_.now_ns();
    EXPECT_EQ(Sql(n, text), expected) << text;
    return (scheduler_.now_ns() - began_ns) / kTripNs;
  }
};

}  // namespace steno::sim
