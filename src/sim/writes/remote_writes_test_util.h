// A test fixture with three nodes that are far apart, which counts the round trips of statements.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {

class RemoteWrites : public ThreeNodesTest {
 protected:
  // So slow that nothing else counts.
  static constexpr int64_t kTripNs = 20 * kNsPerMs;
  // The rows and the tag, or the SQLSTATE; empty while the statement runs.
  using Pending = std::shared_ptr<std::string>;

  RemoteWrites() {
    network_.SetWeather({.delay_min_us = kTripNs / 2000, .delay_max_us = kTripNs / 2000});
    // Otherwise planning takes a round trip to look for the schema "$user".
    Sql(Leaseholder(), "ALTER ROLE root SET search_path = public", 9);
    Sql(Leaseholder(), "CREATE TABLE c (id int PRIMARY KEY, n int NOT NULL)");
    Sql(Leaseholder(), "INSERT INTO c SELECT i, 0 FROM generate_series(1, 40) i");
    // Each gateway loads the table and finds the leaseholder.
    for (int n = 0; n < 3; ++n) Sql(n, "UPDATE c SET n = 0 WHERE id = 1");
  }

  static Task<void> Ask(SqlConnection* sql, std::string text, Pending shown) {
    const SqlAnswer answer = co_await sql->Run(std::move(text));
    if (!answer.has_value()) {
      *shown = std::string(answer.error().sqlstate);
      co_return;
    }
    for (const auto& row : answer->rows) {
      for (const auto& value : row) absl::StrAppend(&*shown, value.value_or("NULL"), "|");
    }
    *shown += answer->tag;
  }
  Pending Start(int n, std::string text, int client = 1) {
    auto shown = std::make_shared<std::string>();
    cluster_.SpawnClient(n, Ask(cluster_.gateway(n, client).sql, std::move(text), shown));
    return shown;
  }
  std::string Await(const Pending& shown) {
    while (shown->empty()) scheduler_.RunNext();
    return *shown;
  }
  std::string Sql(int n, std::string text, int client = 1) {
    return Await(Start(n, std::move(text), client));
  }
  void Wait(int64_t ns) { scheduler_.RunUntil(scheduler_.now_ns() + ns); }
  // Sequential round trips, Raft's included.
  int64_t TripsOf(int n, std::string text, const std::string& expected) {
    const int64_t began_ns = scheduler_.now_ns();
    EXPECT_EQ(Sql(n, std::move(text)), expected);
    return (scheduler_.now_ns() - began_ns) / kTripNs;
  }
};

}  // namespace steno::sim
