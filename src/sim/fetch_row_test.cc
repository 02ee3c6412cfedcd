// Rows that a session gets from another node before it answers at once (sql/session/session.h).
#include <gtest/gtest.h>

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"
#include "sim/three_nodes_test_util.h"
#include "sql/catalog/descriptor.h"
#include "sql/session/session.h"

namespace steno::sim {
namespace {

constexpr int kFetchingClient = 1;
constexpr const char* kSelect = "SELECT a FROM t WHERE id = 1";

class SilentSink final : public sql::ResultSink {
 public:
  void OnColumns(const std::vector<sql::ResultColumn>&) override {}
  Task<bool> OnRows(const sql::Batch&) override { co_return true; }
  void OnComplete(std::string_view) override {}
  void OnEmptyQuery() override {}
  void OnNotice(std::string_view, const sql::SqlError&) override {}
  void OnCopyIn(const sql::CopyDescription&) override {}
  Task<sql::CopyInput> ReadCopyInput() override { co_return sql::CopyInput(); }
  void OnCopyOut(const sql::CopyDescription&) override {}
  Task<bool> OnCopyRows(sql::CopyRows) override { co_return true; }
  void OnCopyOutDone() override {}
};

using FetchRow = ThreeNodesTest;

// The node knows the statement's plan once the statement has come some times.
Task<void> MakeTable(SqlConnection* sql, const char* create, const char* insert) {
  for (const char* text : {create, insert, kSelect, kSelect, kSelect, kSelect}) {
    const SqlAnswer answer = co_await sql->Run(text);
    EXPECT_TRUE(answer.has_value()) << text << ": " << answer.error().message;
  }
}

Task<std::unique_ptr<sql::Session>> OpenWithTable(SqlConnection* other,
                                                  sql::SessionFactory* sessions,
                                                  const char* first_statement) {
  co_await MakeTable(other, "CREATE TABLE t (id int PRIMARY KEY, a int)",
                     "INSERT INTO t VALUES (1, 5)");
  sql::SessionOptions options;
  options.user = sql::kRootRole;
  options.database = sql::kDefaultDatabase;
  options.process_id = 100;
  auto opened = co_await sessions->Open(std::move(options));
  CHECK(opened.has_value()) << opened.error().message;
  std::unique_ptr<sql::Session> session = *std::move(opened);
  // Sessions answer at once from their second statement on.
  SilentSink sink;
  const sql::SqlStatus first = co_await session->Query(first_statement, &sink);
  EXPECT_TRUE(first.has_value());
  co_return session;
}

Task<void> FetchBesideAChange(SqlConnection* other, sql::SessionFactory* sessions) {
  const auto session = co_await OpenWithTable(other, sessions, "SELECT 1");
  sql::QuickAnswer answer;
  EXPECT_FALSE(session->TryQuery(kSelect, &answer));
  EXPECT_TRUE(session->LacksRow());
  EXPECT_TRUE(co_await session->FetchRow());
  EXPECT_TRUE(session->TryQuery(kSelect, &answer));
  EXPECT_EQ(answer.row.at(0).as_int(), 5);
  EXPECT_FALSE(session->TryQuery(kSelect, &answer));
  EXPECT_TRUE(co_await session->FetchRow());
  co_await MakeTable(other, "DROP TABLE t; CREATE TABLE t (id int PRIMARY KEY, a text)",
                     "INSERT INTO t VALUES (1, 'text')");
  EXPECT_FALSE(session->TryQuery(kSelect, &answer)) << "the row is of the table before";
  EXPECT_FALSE(session->LacksRow());
}

TEST_F(FetchRow, IsNotForAPlanThatWasMadeMeanwhile) {
  const int n = Follower();
  Run(n, FetchBesideAChange(cluster_.gateway(n, kFetchingClient).sql, cluster_.node(n).sessions()));
}

// Pauses the leaseholder for 200 ms while the row is fetched.
Task<void> FetchFromASlowNode(SimScheduler* scheduler, SimCluster* cluster, int n, int leaseholder,
                              bool times_out) {
  const auto session =
      co_await OpenWithTable(cluster->gateway(n, kFetchingClient).sql, cluster->node(n).sessions(),
                             times_out ? "SET statement_timeout = 50" : "SELECT 1");
  SilentSink sink;
  // So that the node knows the plan under these settings.
  for (int i = 0; i < 4; ++i) EXPECT_TRUE((co_await session->Query(kSelect, &sink)).has_value());
  sql::QuickAnswer answer;
  EXPECT_FALSE(session->TryQuery(kSelect, &answer));
  EXPECT_TRUE(session->LacksRow());
  const int64_t began_ns = scheduler->now_ns();
  cluster->Pause(leaseholder);
  scheduler->After(200 * kNsPerMs, kWorld,
                   [cluster, leaseholder] { cluster->Resume(leaseholder); });
  EXPECT_EQ(co_await session->FetchRow(), !times_out);
  if (!times_out) {
    EXPECT_TRUE(session->TryQuery(kSelect, &answer));
    co_return;
  }
  const sql::SqlStatus status = co_await session->Query(kSelect, &sink);
  EXPECT_EQ(status.has_value() ? "" : status.error().message,
            "canceling statement due to statement timeout");
  EXPECT_LT(scheduler->now_ns() - began_ns, 75 * kNsPerMs);
  co_await Sleep(300 * kNsPerMs);
  EXPECT_TRUE((co_await session->Query(kSelect, &sink)).has_value());
}

TEST_F(FetchRow, WaitsForASlowNodeInsteadOfAskingAgain) {
  const int n = Follower();
  Run(n, FetchFromASlowNode(&scheduler_, &cluster_, n, Leaseholder(), /*times_out=*/false));
}

TEST_F(FetchRow, EndsAtTheStatementTimeout) {
  const int n = Follower();
  Run(n, FetchFromASlowNode(&scheduler_, &cluster_, n, Leaseholder(), /*times_out=*/true));
}

}  // namespace
}  // namespace steno::sim
