// What transactions cost that no machine changes: each is paid by every client, at every commit.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <memory>
#include <new>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "base/log_options.h"
#include "kv/txn/lock/contention.h"
#include "sim/cluster.h"
#include "sim/convergence.h"

namespace steno::sim {
namespace {

// The program makes them, simulator included.
std::atomic<uint64_t> allocations = 0;

constexpr int kClient = 1;
constexpr int kRounds = 15;
// The first rounds find everything for the first time.
constexpr int kWarmUpRounds = 3;

struct Cost {
  uint64_t iterators = 0;    // of the leader's engine
  uint64_t syncs = 0;        // of the leader's log
  uint64_t reads = 0;        // requests that the leader has served
  uint64_t entries = 0;      // of the leader's log
  uint64_t frames = 0;       // between all nodes
  uint64_t hand_overs = 0;   // pieces of work that wait for a thread, of all nodes
  uint64_t allocations = 0;  // of all nodes; none under sanitizers
};

struct CostOverRanges {
  int64_t round_trips = 0;  // the median
  double reads = 0;
  double entries = 0;
};

struct Statement {
  std::string text;
  std::vector<SqlParameter> parameters;
};
using Transaction = std::vector<Statement>;

// No time server corrects the drift of simulated clocks, and commits would wait for it.
ClusterOptions WithGoodClocks() {
  ClusterOptions options{.tuning = {}, .segment_bytes = 1 << 20};
  options.drift_ppm_max = 0;
  return options;
}

class TransactionCost : public testing::Test {
 protected:
  TransactionCost() {
    InitLog({.level = LogLevel::kOff});
    cluster_.Start();
    Convergence convergence(&scheduler_, &cluster_);
    EXPECT_TRUE(convergence.WaitForReplicas(60 * kNsPerSecond));
    Execute({{"CREATE TABLE accounts (aid INT PRIMARY KEY, bid INT, balance INT)", {}}});
    Execute({{"CREATE TABLE branches (bid INT PRIMARY KEY, balance INT)", {}}});
    Execute({{"CREATE TABLE tellers (tid INT PRIMARY KEY, balance INT)", {}}});
    Execute({{"CREATE TABLE history (tid INT, bid INT, aid INT, delta INT)", {}}});
    Execute({{"INSERT INTO accounts SELECT i, 1, 0 FROM generate_series(1, 100) i", {}}});
    Execute({{"INSERT INTO branches VALUES (1, 0)", {}}});
    Execute({{"INSERT INTO tellers VALUES (1, 0)", {}}});
  }
  ~TransactionCost() override { cluster_.CrashAll(); }

  int Leader() {
    for (int n = 0; n < cluster_.size(); ++n) {
      const auto status = cluster_.Status(n);
      if (status.has_value() && status->serves) return n;
    }
    ADD_FAILURE() << "nobody leads";
    return 0;
  }

  // Prepared, through the leader or the node so many after it.
  void Execute(const Transaction& transaction, int away = 0) {
    const int node = (Leader() + away) % cluster_.size();
    const auto done = std::make_shared<bool>(false);
    cluster_.SpawnClient(node, Run(cluster_.gateway(node, kClient).sql, transaction, done));
    while (!*done) {
      scheduler_.RunNext();
      ++steps_;
    }
  }

  // Medians, as what goes on beside is counted too.
  template <typename Make>
  Cost CostOf(Make make) {
    std::vector<Cost> costs;
    for (int round = 0; round < kRounds; ++round) {
      const int leader = Leader();
      const Transaction transaction = make(round + 1);
      const Cost before = Count(leader);
      Execute(transaction);
      const Cost after = Count(leader);
      if (round < kWarmUpRounds) continue;
      costs.push_back({.iterators = after.iterators - before.iterators,
                       .syncs = after.syncs - before.syncs,
                       .reads = after.reads - before.reads,
                       .entries = after.entries - before.entries,
                       .frames = after.frames - before.frames,
                       .hand_overs = after.hand_overs - before.hand_overs,
                       .allocations = after.allocations - before.allocations});
    }
    return {.iterators = Median(costs, &Cost::iterators),
            .syncs = Median(costs, &Cost::syncs),
            .reads = Median(costs, &Cost::reads),
            .entries = Median(costs, &Cost::entries),
            .frames = Median(costs, &Cost::frames),
            .hand_overs = Median(costs, &Cost::hand_overs),
            .allocations = Median(costs, &Cost::allocations)};
  }

  // The sequential round trips of each round, Raft's included, at `gateways` other nodes in turn.
  // The network is so slow that nothing else counts.
  template <typename Make>
  std::vector<int64_t> SortedRoundTripsOf(Make make, int rounds, int gateways) {
    constexpr int64_t kRoundTripUs = 40'000;
    network_.SetWeather({.delay_min_us = kRoundTripUs / 2, .delay_max_us = kRoundTripUs / 2});
    std::vector<int64_t> trips;
    for (int round = 0; round < rounds; ++round) {
      const int64_t began_ns = scheduler_.now_ns();
      Execute(make(round + 1), 1 + round % gateways);
      trips.push_back((scheduler_.now_ns() - began_ns) / (kRoundTripUs * 1000));
    }
    std::ranges::sort(trips);
    return trips;
  }

  // Their median at the two other nodes.
  template <typename Make>
  int64_t RemoteRoundTripsOf(Make make, int rounds = kRounds) {
    const std::vector<int64_t> trips = SortedRoundTripsOf(make, rounds, /*gateways=*/2);
    return trips[trips.size() / 2];
  }

  // The same for tables in several ranges, at one gateway, with the means of all ranges together.
  // They include resolving the intents, and the nodes' polls for settings, jobs and notifications.
  template <typename Make>
  CostOverRanges RemoteCostOf(Make make) {
    constexpr int kManyRounds = 120;
    const Cost before = CountAllRanges();
    const std::vector<int64_t> trips = SortedRoundTripsOf(make, kManyRounds, /*gateways=*/1);
    const Cost after = CountAllRanges();
    return {.round_trips = trips[trips.size() / 2],
            .reads = static_cast<double>(after.reads - before.reads) / kManyRounds,
            .entries = static_cast<double>(after.entries - before.entries) / kManyRounds};
  }

  // What all nodes receive while the statement runs at another node than the leader.
  uint64_t RemoteBytesOf(const std::string& text) {
    Execute({{"UPDATE branches SET balance = 1", {}}});  // recalls read leases
    const uint64_t before = network_.counters().delivered_bytes;
    Execute({{text, {}}}, 1);
    return network_.counters().delivered_bytes - before;
  }

 private:
  static Task<void> Run(SqlConnection* connection, Transaction transaction,
                        std::shared_ptr<bool> done) {
    connection->UsePrepared(true);
    for (Statement& statement : transaction) {
      const SqlAnswer answer =
          co_await connection->Run(std::move(statement.text), std::move(statement.parameters));
      EXPECT_TRUE(answer.has_value()) << answer.error().message;
    }
    *done = true;
  }

  Cost Count(int leader) {
    // Reading the statistics allocates, which is no cost of the transaction.
    const uint64_t allocated = allocations;
    const store::RangeStatus status = cluster_.Status(leader).value_or(store::RangeStatus());
    const Cost cost = {.iterators = cluster_.engine(leader).Stats().iterators,
                       .syncs = cluster_.log(leader).Stats().syncs,
                       .reads = status.stats.reads,
                       .entries = status.last_index,
                       .frames = network_.counters().delivered,
                       .hand_overs = steps_,
                       .allocations = allocated};
    allocations = allocated;
    return cost;
  }

  Cost CountAllRanges() {
    scheduler_.RunUntil(scheduler_.now_ns() + kNsPerSecond);
    Cost all;
    for (int n = 0; n < cluster_.size(); ++n) {
      for (const store::RangeStatus& status : cluster_.Statuses(n)) {
        all.reads += status.stats.reads;
        if (n == 0) all.entries += status.last_index;
      }
    }
    return all;
  }

  static uint64_t Median(const std::vector<Cost>& costs, uint64_t Cost::* part) {
    std::vector<uint64_t> values;
    for (const Cost& cost : costs) values.push_back(cost.*part);
    std::sort(values.begin(), values.end());
    return values[values.size() / 2];
  }

  uint64_t steps_ = 0;
  SimScheduler scheduler_;
  SimNetwork network_{&scheduler_, Rng(1)};
  SimCluster cluster_{&scheduler_, &network_, WithGoodClocks(), Rng(2),
                      [](const std::string& what) { ADD_FAILURE() << what; }};
};

TEST_F(TransactionCost, OfAReadByKey) {
  const Cost cost = CostOf([](int) {
    return Transaction{{"SELECT balance FROM accounts WHERE aid = $1", {int64_t{7}}}};
  });
  EXPECT_EQ(cost.iterators, 0u);
  EXPECT_EQ(cost.syncs, 0u);
  EXPECT_EQ(cost.frames, 0u);
  EXPECT_LE(cost.hand_overs, 2u);
  EXPECT_LE(cost.allocations, 60u);
}

TEST_F(TransactionCost, OfAnUpdateByKey) {
  const Cost cost = CostOf([](int round) {
    return Transaction{
        {"UPDATE accounts SET balance = balance + 1 WHERE aid = $1", {int64_t{round}}}};
  });
  EXPECT_EQ(cost.iterators, 0u);  // the rows are new, so they are known
  EXPECT_LE(cost.syncs, 1u);
  EXPECT_LE(cost.frames, 6u);
  EXPECT_LE(cost.hand_overs, 22u);
  EXPECT_LE(cost.allocations, 350u);
}

TEST_F(TransactionCost, OfAnUpdateOfAnIndexedColumn) {
  Execute({{"CREATE INDEX ON accounts (balance)", {}}});
  const Cost cost = CostOf([](int round) {
    return Transaction{{"UPDATE accounts SET balance = balance + $1 WHERE aid = $2",
                        {int64_t{round}, int64_t{round}}}};
  });
  EXPECT_EQ(cost.iterators, 0u);  // entries of an index are not looked for
  EXPECT_LE(cost.syncs, 1u);
  EXPECT_LE(cost.frames, 6u);
}

Transaction TpcB(int round) {
  const int64_t account = round;
  return Transaction{
      {"BEGIN", {}},
      {"UPDATE accounts SET balance = balance + $1 WHERE aid = $2", {int64_t{5}, account}},
      {"SELECT balance FROM accounts WHERE aid = $1", {account}},
      {"UPDATE tellers SET balance = balance + $1 WHERE tid = $2", {int64_t{5}, int64_t{1}}},
      {"UPDATE branches SET balance = balance + $1 WHERE bid = $2", {int64_t{5}, int64_t{1}}},
      {"INSERT INTO history (tid, bid, aid, delta) VALUES (1, 1, $1, $2)", {account, int64_t{5}}},
      {"COMMIT", {}}};
}

TEST_F(TransactionCost, OfTpcB) {
  const Cost cost = CostOf(TpcB);
  EXPECT_EQ(cost.iterators, 0u);  // tables grow where nothing is
  EXPECT_LE(cost.syncs, 1u);
  EXPECT_LE(cost.frames, 6u);
  EXPECT_LE(cost.hand_overs, 22u);
  EXPECT_LE(cost.allocations, 760u);
  EXPECT_LE(cost.reads, 4u);
  EXPECT_EQ(cost.entries, 1u);
  EXPECT_LE(RemoteRoundTripsOf(TpcB), 5);
}

// The statements of TPC-C that use keys, with two lines in an order.
class TpcCCost : public TransactionCost {
 protected:
  TpcCCost() {
    for (const char* text :
         {"CREATE TABLE warehouse (w INT PRIMARY KEY, tax INT, ytd INT)",
          "CREATE TABLE district (d INT PRIMARY KEY, next_order INT, ytd INT)",
          "CREATE TABLE customer (c INT PRIMARY KEY, discount INT, balance INT)",
          "CREATE TABLE item (i INT PRIMARY KEY, price INT)",
          "CREATE TABLE stock (i INT PRIMARY KEY, quantity INT)",
          "CREATE TABLE orders (o INT PRIMARY KEY)", "CREATE TABLE new_order (o INT PRIMARY KEY)",
          "CREATE TABLE order_line (o INT, i INT, PRIMARY KEY (o, i))",
          "INSERT INTO warehouse VALUES (1, 5, 0)", "INSERT INTO district VALUES (1, 1, 0)",
          "INSERT INTO customer VALUES (1, 3, 0)", "INSERT INTO item VALUES (1, 9), (2, 9)",
          "INSERT INTO stock VALUES (1, 99), (2, 99)"}) {
      Execute({{text, {}}});
    }
  }

  Transaction NewOrder() {
    const int64_t order = ++orders_;
    Transaction all = {
        {"BEGIN", {}},
        {"SELECT discount, tax FROM customer, warehouse WHERE w = 1 AND c = 1", {}},
        {"UPDATE district SET next_order = next_order + 1 WHERE d = 1 RETURNING next_order", {}},
        {"INSERT INTO orders VALUES ($1)", {order}},
        {"INSERT INTO new_order VALUES ($1)", {order}}};
    for (const int64_t item : {1, 2}) {
      all.push_back({"SELECT price FROM item WHERE i = $1", {item}});
      all.push_back({"SELECT quantity FROM stock WHERE i = $1 FOR UPDATE", {item}});
      all.push_back({"UPDATE stock SET quantity = quantity - 1 WHERE i = $1", {item}});
      all.push_back({"INSERT INTO order_line VALUES ($1, $2)", {order, item}});
    }
    all.push_back({"COMMIT", {}});
    return all;
  }
  static Transaction Payment(int) {
    return {{"BEGIN", {}},
            {"UPDATE warehouse SET ytd = ytd + 1 WHERE w = 1", {}},
            {"UPDATE district SET ytd = ytd + 1 WHERE d = 1", {}},
            {"UPDATE customer SET balance = balance - 1 WHERE c = 1", {}},
            {"INSERT INTO history (tid, bid, aid, delta) VALUES (1, 1, 1, 1)", {}},
            {"COMMIT", {}}};
  }

 private:
  int64_t orders_ = 0;
};

TEST_F(TpcCCost, OfANewOrder) {
  const auto make = [this](int) { return NewOrder(); };
  const Cost cost = CostOf(make);
  EXPECT_LE(cost.reads, 13u);
  EXPECT_EQ(cost.entries, 1u);
  EXPECT_LE(RemoteRoundTripsOf(make), 12);
}

TEST_F(TpcCCost, OfANewOrderOverRanges) {
  for (const std::string table : {"district", "item", "stock", "orders"}) {
    Execute({{"ALTER TABLE " + table + " SPLIT AT VALUES (0)", {}}});
  }
  const CostOverRanges cost = RemoteCostOf([this](int) { return NewOrder(); });
  EXPECT_LE(cost.round_trips, 10);
  EXPECT_THAT(cost.reads, testing::DoubleNear(20.5, 1));
  EXPECT_THAT(cost.entries, testing::DoubleNear(7, 0.5));
}

TEST_F(TpcCCost, OfAPayment) {
  const Cost cost = CostOf(Payment);
  EXPECT_LE(cost.reads, 3u);
  EXPECT_EQ(cost.entries, 1u);
  EXPECT_LE(RemoteRoundTripsOf(Payment), 4);
}

TEST_F(TransactionCost, OfTpcBOverRanges) {
  Execute({{"ALTER TABLE branches SPLIT AT VALUES (0)", {}}});
  Execute({{"ALTER TABLE tellers SPLIT AT VALUES (0)", {}}});
  Execute({{"INSERT INTO branches SELECT generate_series(2, 100), 0", {}}});
  Execute({{"INSERT INTO tellers SELECT generate_series(2, 100), 0", {}}});
  // Other rows each time, so that it meets no intents.
  const auto make = [](int round) {
    Transaction all = TpcB((round % 100) + 1);
    all[3].parameters[1] = all[4].parameters[1] = all[1].parameters[1];
    return all;
  };
  // Three locks and the commit.
  const CostOverRanges cost = RemoteCostOf(make);
  EXPECT_EQ(cost.round_trips, 4);
  EXPECT_THAT(cost.reads, testing::DoubleNear(9.5, 1));
  EXPECT_THAT(cost.entries, testing::DoubleNear(4.6, 0.5));
}

TEST_F(TransactionCost, OfRemoteReadsOfAQuietTableInABusyRange) {
  const auto make = [](int) {
    Transaction all = {{"BEGIN", {}},
                       {"UPDATE branches SET balance = balance + 1 WHERE bid = 1", {}}};
    for (int64_t account = 1; account <= 40; ++account) {
      all.push_back({"SELECT balance FROM accounts WHERE aid = $1", {account}});
    }
    all.push_back({"COMMIT", {}});
    return all;
  };
  // Until each gateway has learned that accounts are only read, its reads go to the leaseholder.
  EXPECT_LE(RemoteRoundTripsOf(make, 60 + 2 * txn::SiteState::kRunsToLearn), 3);
}

TEST_F(TransactionCost, OfARemoteInsertWithASerialKey) {
  Execute({{"CREATE TABLE events (id BIGSERIAL PRIMARY KEY, v INT)", {}}});
  EXPECT_LE(RemoteRoundTripsOf([](int v) {
              return Transaction{{"INSERT INTO events (v) VALUES ($1)", {int64_t{v}}}};
            }),
            2);
}

TEST_F(TransactionCost, OfARemoteInsert) {
  EXPECT_LE(
      RemoteRoundTripsOf([](int round) {
        return Transaction{{"INSERT INTO accounts VALUES ($1, 1, 0)", {int64_t{round} + 100}}};
      }),
      1);
}

TEST_F(TransactionCost, OfRemoteReports) {
  Execute({{"INSERT INTO accounts SELECT i, i % 3, i FROM generate_series(101, 20000) i", {}}});
  Execute({{"ANALYZE accounts", {}}});
  RemoteBytesOf("SELECT * FROM accounts WHERE aid = 1");  // loads the catalog
  EXPECT_GE(RemoteBytesOf("SELECT * FROM accounts"), 500'000u);
  EXPECT_LE(RemoteBytesOf("SELECT bid, count(*), avg(balance) FROM accounts GROUP BY bid"),
            20'000u);
  EXPECT_LE(RemoteBytesOf("SELECT aid FROM accounts ORDER BY balance DESC LIMIT 10"), 20'000u);
  EXPECT_LE(RemoteBytesOf("SELECT * FROM accounts WHERE balance % 1000 = 7"), 20'000u);
}

TEST_F(TransactionCost, OfARemoteUpsertOfFiftyRows) {
  EXPECT_LE(RemoteRoundTripsOf([](int round) {
              return Transaction{
                  {"INSERT INTO accounts SELECT $1::int + i, 1, 0 FROM "
                   "generate_series(1, 50) i ON CONFLICT (aid) DO UPDATE SET bid = 2",
                   {int64_t{round} * 25 + 50}}};
            }),
            2);
}

TEST_F(TransactionCost, OfARemoteUpdateOfALockedRow) {
  EXPECT_LE(RemoteRoundTripsOf([](int) {
              return Transaction{
                  {"BEGIN", {}},
                  {"SELECT balance FROM accounts WHERE aid = $1 FOR UPDATE", {int64_t{3}}},
                  {"UPDATE accounts SET balance = 1 WHERE aid = $1", {int64_t{3}}},
                  {"COMMIT", {}}};
            }),
            2);
}

TEST_F(TransactionCost, OfARemoteReadOfARangeThatIsNotWritten) {
  const auto read = [](int) {
    return Transaction{{"SELECT balance FROM accounts WHERE aid = $1", {int64_t{7}}}};
  };
  EXPECT_EQ(RemoteRoundTripsOf(read, 1'000), 0);
}

}  // namespace
}  // namespace steno::sim

// Counts, as that of the library does not. Sanitizers bring their own.
#if !__has_feature(address_sanitizer) && !__has_feature(thread_sanitizer)
void* operator new(size_t size) {
  steno::sim::allocations.fetch_add(1, std::memory_order_relaxed);
  if (void* const memory = std::malloc(size)) return memory;
  std::abort();
}
void operator delete(void* memory) noexcept {
  std::free(memory);
}
void operator delete(void* memory, size_t) noexcept {
  std::free(memory);
}
#endif
