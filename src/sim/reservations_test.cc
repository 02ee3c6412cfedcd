// Transactions that read and then write the same rows queue instead of failing (ADR 26).
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

struct ReadThenWrite {
  std::string read;                           // returns one integer
  std::function<std::string(int64_t)> write;  // makes the next read return another one
  std::string begin = "BEGIN";
};

class Reservations : public ThreeNodesTest {
 protected:
  static constexpr int kClients = 8;

  Reservations() {
    Sql(0,
        "CREATE TABLE counters (id int PRIMARY KEY, n int); INSERT INTO counters VALUES (1, 0);"
        "CREATE TABLE items (id serial PRIMARY KEY, list int, position int);"
        "CREATE INDEX ON items (list)");
  }

  static ReadThenWrite Counter() {
    return {"SELECT n FROM counters WHERE id = 1", [](int64_t n) {
              return absl::StrCat("UPDATE counters SET n = ", n + 1, " WHERE id = 1");
            }};
  }
  static ReadThenWrite Position() {
    return {"SELECT coalesce(max(position), 0) FROM items WHERE list = 1", [](int64_t n) {
              return absl::StrCat("INSERT INTO items (list, position) VALUES (1, ", n + 1, ")");
            }};
  }

  // Returns how many transactions have failed. The clients are spread over the nodes.
  int Contend(const ReadThenWrite& txn, int clients, int rounds) {
    failed_ = 0;
    running_ = clients;
    for (int client = 0; client < clients; ++client) {
      const int node = client % cluster_.size();
      cluster_.SpawnClient(node, Repeat(cluster_.gateway(node, 10 + client).sql, txn, rounds));
    }
    while (running_ > 0) scheduler_.RunNext();
    return failed_;
  }

  void ExpectQueueing(const ReadThenWrite& txn, bool learns = false) {
    if (learns) EXPECT_GT(Contend(txn, kClients, 5), 0);
    EXPECT_EQ(Contend(txn, kClients, 20), 0);
    EXPECT_EQ(Sql(0, txn.read), absl::StrCat(committed_));
  }

  // Leaves a transaction open at node 1 that has read the counter.
  void HoldCounter() {
    Sql(1, "BEGIN");
    Sql(1, Counter().read);
  }
  // Returns how long reading the counter takes at node 0, in a block that starts with `begin`.
  int64_t ReadMs(const std::string& begin) {
    Sql(0, begin);
    const int64_t began_ns = scheduler_.now_ns();
    EXPECT_EQ(Sql(0, Counter().read), absl::StrCat(committed_));
    const int64_t took_ns = scheduler_.now_ns() - began_ns;
    Sql(0, "ROLLBACK");
    return took_ns / kNsPerMs;
  }

 private:
  Task<void> Repeat(SqlConnection* sql, ReadThenWrite txn, int rounds) {
    for (int round = 0; round < rounds; ++round) {
      SqlAnswer answer = co_await sql->Run(txn.begin);
      if (answer.has_value()) answer = co_await sql->Run(txn.read);
      co_await Sleep(kNsPerMs);
      if (answer.has_value()) answer = co_await sql->Run(txn.write(answer->Int(0, 0)));
      if (answer.has_value()) answer = co_await sql->Run("COMMIT");
      ++(answer.has_value() ? committed_ : failed_);
      if (!answer.has_value()) EXPECT_NE(answer.error().hint.find("FOR UPDATE"), std::string::npos);
      co_await sql->Reset();
    }
    --running_;
  }

  int running_ = 0;
  int committed_ = 0;
  int failed_ = 0;
};

TEST_F(Reservations, OfARow) {
  ExpectQueueing(Counter());
}

TEST_F(Reservations, OfAStatementThatIsNotCached) {
  ExpectQueueing({"SET application_name = a; " + Counter().read, Counter().write});
}

TEST_F(Reservations, OfASpan) {
  ExpectQueueing(Position());
}

TEST_F(Reservations, OfAQueueThatIsReadThroughAnIndex) {
  Sql(0, "CREATE INDEX ON items (list, id)");
  Sql(0, "INSERT INTO items SELECT i, 1, i FROM generate_series(0, 999) i");
  const auto finish = [](int64_t id) {
    return absl::StrCat("UPDATE items SET list = 2 WHERE id = ", id);
  };
  ExpectQueueing({"SELECT id FROM items WHERE list = 1 ORDER BY id LIMIT 1", finish});
  ExpectQueueing({"SELECT position FROM items WHERE list = 1 ORDER BY id LIMIT 1", finish});
}

TEST_F(Reservations, OfASpanThatWasWrittenFirst) {
  ExpectQueueing({"SELECT count(*) FROM items WHERE list = 1", Counter().write,
                  "BEGIN; INSERT INTO items (list) VALUES (1)"});
}

TEST_F(Reservations, WithCommitsOverRanges) {
  Sql(0, "ALTER TABLE items SPLIT AT VALUES (2000000000)");
  ExpectQueueing(Position());
}

TEST_F(Reservations, AnIdleHolderDelaysOthersBriefly) {
  Contend(Counter(), kClients, 10);
  HoldCounter();
  for (const char* begin :
       {"BEGIN READ ONLY", "BEGIN ISOLATION LEVEL READ COMMITTED",
        "BEGIN ISOLATION LEVEL SERIALIZABLE", "BEGIN; SET LOCAL steno.reservation_timeout = 0",
        "BEGIN; SET LOCAL statement_timeout = 100", "BEGIN; SET LOCAL lock_timeout = 20"}) {
    EXPECT_LT(ReadMs(begin), 20) << begin;
  }
  const int64_t waited_ms = ReadMs("BEGIN");
  EXPECT_GT(waited_ms, 800);
  EXPECT_LT(waited_ms, 1200);
}

TEST_F(Reservations, HoldBackWritesButNotImpatientLocks) {
  Contend(Counter(), kClients, 10);
  HoldCounter();
  const int64_t began_ns = scheduler_.now_ns();
  EXPECT_EQ(Sql(0, "SELECT id FROM counters FOR UPDATE SKIP LOCKED"), "1");
  EXPECT_EQ(Sql(0, "SELECT id FROM counters WHERE id = 1 FOR UPDATE NOWAIT"), "1");
  EXPECT_LT(scheduler_.now_ns() - began_ns, 100 * kNsPerMs);
  const auto updated = Start(0, "UPDATE counters SET n = n + 1 WHERE id = 1");
  Wait(500 * kNsPerMs);
  EXPECT_EQ(*updated, "");
  EXPECT_EQ(Sql(1, "UPDATE counters SET n = 0 WHERE id = 1; COMMIT"), "COMMIT");
  Wait(100 * kNsPerMs);
  EXPECT_EQ(*updated, "UPDATE 1");
}

// An empty queue has no row to lock, so only the plan tells that the statement must not wait.
TEST_F(Reservations, AreNotLearnedWithSkipLocked) {
  const std::string take =
      "SELECT count(*) FROM (SELECT FROM items WHERE list = 2 FOR UPDATE SKIP LOCKED) jobs";
  for (const int winner : {0, 1}) {
    for (const int node : {0, 1}) {
      Sql(node, "BEGIN; SAVEPOINT s");
      EXPECT_EQ(Sql(node, take), "0");
      Sql(node, "INSERT INTO items (list) VALUES (2)");
    }
    Sql(winner, "COMMIT");
    Sql(1 - winner, "COMMIT");
    EXPECT_EQ(Sql(0, "DELETE FROM items"), "DELETE 1");
  }

  const int64_t began_ns = scheduler_.now_ns();
  for (const int node : {0, 1}) {
    Sql(node, "BEGIN");
    EXPECT_EQ(Sql(node, take), "0");
  }
  EXPECT_LT(scheduler_.now_ns() - began_ns, 100 * kNsPerMs);
}

TEST_F(Reservations, EndForTransactionsThatOnlyRead) {
  // The quick path reads fewer columns than the executor, so each learns by itself. One run in four
  // takes the executor (SqlConnection).
  for (int run = 0; run < 4 * txn::SiteState::kRunsToLearn; ++run) ReadMs("BEGIN");
  HoldCounter();
  EXPECT_LT(ReadMs("BEGIN"), 20);
}

TEST_F(Reservations, AreLearnedIfTheLevelIsNamed) {
  ExpectQueueing({Counter().read, Counter().write, "BEGIN ISOLATION LEVEL SERIALIZABLE"}, true);
}

TEST_F(Reservations, ACycleOverRangesEndsBeforeItsDeadline) {
  Sql(0, "INSERT INTO counters VALUES (2, 0)");
  Sql(0, "ALTER TABLE counters SPLIT AT VALUES (2)");
  for (const int node : {0, 1}) {
    Sql(node, "SELECT * FROM counters");
    Sql(node,
        absl::StrCat("BEGIN; INSERT INTO items DEFAULT VALUES; SELECT n FROM counters WHERE id = ",
                     node + 1));
  }
  const auto first = Start(0, "SELECT n FROM counters WHERE id = 2");
  const auto second = Start(1, "SELECT n FROM counters WHERE id = 1");
  Wait(300 * kNsPerMs);
  EXPECT_EQ(*first + *second, "0");
}

TEST_F(Reservations, ATransactionThatCannotCommitFailsAtItsNextStatement) {
  for (const int node : {0, 1}) Sql(node, "BEGIN; INSERT INTO items (list) VALUES (1)");
  for (const int node : {0, 1})
    EXPECT_EQ(Sql(node, "SELECT count(*) FROM items WHERE list = 1"), "1");
  EXPECT_EQ(Sql(0, "COMMIT"), "COMMIT");
  Wait(100 * kNsPerMs);
  EXPECT_NE(Sql(1, Counter().read).find("could not serialize"), std::string::npos);
}

TEST_F(Reservations, ASharedOneHoldsBackOnlyACommit) {
  const int reader = Leaseholder();
  const std::string read = "BEGIN; " + Counter().read;
  const std::string end = "INSERT INTO items DEFAULT VALUES; COMMIT";
  for (int run = 0; run < txn::SiteState::kRunsToLearn; ++run) {
    Sql(reader, read);
    Sql(reader, end);
  }
  Sql(reader, read);
  const auto updated = Start(Follower(), "BEGIN; UPDATE counters SET n = 5 WHERE id = 1");
  Wait(100 * kNsPerMs);
  ASSERT_EQ(*updated, "UPDATE 1");
  const auto committed = Start(Follower(), "COMMIT");
  Wait(300 * kNsPerMs);
  EXPECT_EQ(*committed, "");
  EXPECT_EQ(Sql(reader, end), "COMMIT");
  Wait(100 * kNsPerMs);
  EXPECT_EQ(*committed, "COMMIT");
}

TEST_F(Reservations, ABusyHolderIsPassedAtTheDeadline) {
  HoldCounter();
  const auto updated = Start(0, "UPDATE counters SET n = 5 WHERE id = 1");
  for (int round = 0; round < 30; ++round) {
    Wait(100 * kNsPerMs);
    if (round < 8) EXPECT_EQ(*updated, "");
    EXPECT_EQ(Sql(1, Counter().read), "0");
  }
  EXPECT_EQ(*updated, "UPDATE 1");
}

TEST_F(Reservations, AHolderWhoseGatewayHasCrashedIsPassed) {
  const int holder = Follower();
  const int writer = Leaseholder();
  Sql(holder, "BEGIN; " + Counter().read);
  cluster_.Crash(holder, CrashKind::kProcess);
  const auto updated = Start(writer, "UPDATE counters SET n = 5 WHERE id = 1");
  Wait(5 * kNsPerSecond);
  EXPECT_EQ(*updated, "UPDATE 1");
}

// Inserts into a table without a key take no lock, so they wait at their commit.
class ReservationsOfALog : public Reservations {
 protected:
  ReservationsOfALog() {
    Sql(0, "CREATE TABLE log (n int)");
    Sql(0, "ALTER TABLE items SPLIT AT VALUES (0)");
    // A lease that moves ends all waits, so the leases have to be spread first.
    Wait(30 * kNsPerSecond);
    for (int n = 0; n < 3; ++n) Sql(n, "INSERT INTO log VALUES (0); " + Counter().read);
    // Having written, it is passed only after a second.
    Sql(1, "BEGIN; INSERT INTO items DEFAULT VALUES; SELECT count(*) FROM log");
  }

  // Returns the result of a statement that has to wait.
  std::shared_ptr<std::string> StartWaiting(const std::string& text) {
    auto result = Start(0, text);
    Wait(150 * kNsPerMs);
    EXPECT_EQ(*result, "");
    return result;
  }
};

TEST_F(ReservationsOfALog, ACancelEndsTheWaitOfAReadOrACommit) {
  for (const char* text : {"BEGIN; SELECT count(*) FROM log", "INSERT INTO log VALUES (1)"}) {
    const auto result = StartWaiting(text);
    cluster_.gateway(0, 1).sql->Cancel();
    Wait(100 * kNsPerMs);
    ASSERT_NE(*result, "") << text;
    Sql(0, "ROLLBACK");
  }
}

TEST_F(ReservationsOfALog, AStageStopsWaitingWhenItsIntentIsMet) {
  const auto committed = StartWaiting(
      "BEGIN; UPDATE counters SET n = 5 WHERE id = 1; INSERT INTO log VALUES (1); COMMIT");
  const auto read = Start(2, Counter().read);
  Wait(300 * kNsPerMs);
  EXPECT_EQ(*committed, "COMMIT");
  EXPECT_NE(*read, "");
}

}  // namespace
}  // namespace steno::sim
