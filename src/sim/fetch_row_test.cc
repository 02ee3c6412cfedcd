// Rows that a session gets from another node before it answers at once (sql/session/session.h).
#include <gtest/gtest.h>

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "base/check.h"
#include "base/log.h"
#include "sim/cluster.h"
#include "sim/convergence.h"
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

class FetchRow : public testing::Test {
 protected:
  FetchRow() {
    InitLog({.level = LogLevel::kOff});
    cluster_.Start();
    Convergence convergence(&scheduler_, &cluster_);
    EXPECT_TRUE(convergence.WaitForReplicas(60 * kNsPerSecond));
  }
  ~FetchRow() override { cluster_.CrashAll(); }

  // A node that has to ask another one for rows.
  int Follower() {
    const auto status = cluster_.Status(0);
    return status.has_value() && status->serves ? 1 : 0;
  }
  void Run(int n, Task<void> task) {
    const auto done = std::make_shared<bool>(false);
    const auto run = [](Task<void> all, std::shared_ptr<bool> ended) -> Task<void> {
      co_await all;
      *ended = true;
    };
    cluster_.SpawnClient(n, run(std::move(task), done));
    while (!*done) scheduler_.RunNext();
  }

  SimScheduler scheduler_;
  SimNetwork network_{&scheduler_, Rng(1)};
  SimCluster cluster_{&scheduler_,
                      &network_,
                      {.tuning = {}, .segment_bytes = 1 << 20},
                      Rng(2),
                      [](const std::string& what) { ADD_FAILURE() << what; }};
};

// The node knows the statement's plan once the statement has come some times.
Task<void> MakeTable(SqlConnection* sql, const char* create, const char* insert) {
  for (const char* text : {create, insert, kSelect, kSelect, kSelect, kSelect}) {
    const SqlAnswer answer = co_await sql->Run(text);
    EXPECT_TRUE(answer.has_value()) << text << ": " << answer.error().message;
  }
}

Task<void> FetchBesideAChange(SqlConnection* other, sql::SessionFactory* sessions) {
  co_await MakeTable(other, "CREATE TABLE t (id int PRIMARY KEY, a int)",
                     "INSERT INTO t VALUES (1, 5)");
  sql::SessionOptions options;
  options.user = sql::kRootRole;
  options.database = sql::kDefaultDatabase;
  options.process_id = 100;
  auto opened = co_await sessions->Open(std::move(options));
  CHECK(opened.has_value()) << opened.error().message;
  const std::unique_ptr<sql::Session> session = *std::move(opened);
  // Sessions answer at once from their second statement on.
  SilentSink sink;
  const sql::SqlStatus first = co_await session->Query("SELECT 1", &sink);
  EXPECT_TRUE(first.has_value());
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

}  // namespace
}  // namespace steno::sim
