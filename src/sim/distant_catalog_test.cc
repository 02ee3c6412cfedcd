// Statements and logins at a gateway that is far from the catalog (ADR 8).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "kv/api/keys.h"
#include "sim/three_nodes_test_util.h"

namespace steno::sim {
namespace {

// The leaseholder of range 1 is far from the two other nodes. One of these is the gateway, and
// leads the range of one row.
class DistantCatalog : public ThreeNodesTest {
 protected:
  // Until a changed key gets schema leases again.
  static constexpr int64_t kUntilLeasedNs = 12 * kNsPerSecond;
  using Pending = std::shared_ptr<std::string>;

  explicit DistantCatalog(const txn::Thresholds& thresholds = {})
      : ThreeNodesTest({.tuning = {}, .thresholds = thresholds, .segment_bytes = 1 << 20}) {
    Sql(0, "CREATE TABLE unused (id int PRIMARY KEY); CREATE TABLE other (id int PRIMARY KEY)");
    Sql(0, "CREATE TABLE c (id int PRIMARY KEY, n int)");
    Sql(0, "INSERT INTO c SELECT i, 0 FROM generate_series(1, 40) i");
    Sql(0, "CREATE ROLE ann LOGIN PASSWORD 'old'; GRANT ALL ON c, other TO ann");
    Sql(0, "CREATE DATABASE shop");
    Sql(0, "ALTER TABLE c SPLIT AT VALUES (10), (20), (30)");
    Wait(30 * kNsPerSecond);
    catalog_ = Leaseholder();
    Run(0, ChooseGateway());
    // A gateway that knows only one range asks for no schema leases.
    Sql(gateway_, "SELECT count(*) FROM c");
    SetTripMs(100);
  }

  Task<void> ChooseGateway() {
    kv::Span all = {kv::keys::kGlobalMin, kv::keys::kGlobalMax};
    const auto ranges = co_await cluster_.node(0).db()->Ranges(std::move(all));
    for (size_t back = 1; ranges.has_value() && back <= 3; ++back) {
      const kv::NodeId leader = ranges->at(ranges->size() - back).leaseholder;
      if (leader == SimCluster::id(catalog_)) continue;
      gateway_ = static_cast<int>(leader.value()) - 1;
      where_ = absl::StrCat(" WHERE id = ", 41 - 10 * back);
    }
    EXPECT_FALSE(where_.empty()) << "four ranges on three nodes";
  }
  void SetTripMs(int64_t ms) {
    trip_ns_ = ms * kNsPerMs;
    RegionRoundTripsUs trips = {ms * 1000, ms * 1000, ms * 1000};
    trips.at(SimCluster::id(catalog_).value() % trips.size()) = 0;
    network_.SetDistances(trips);
    Wait(15 * kNsPerSecond);  // until the nodes have measured it
  }

  std::string Await(const Pending& result) {
    while (result->empty()) scheduler_.RunNext();
    return *result;
  }
  // Returns the result, and the round trips to the catalog unless there are none.
  std::string WithTrips(const Pending& started) {
    const int64_t began_ns = scheduler_.now_ns();
    const std::string result = Await(started);
    const int64_t trips = (scheduler_.now_ns() - began_ns) / trip_ns_;
    return trips == 0 ? result : absl::StrCat(result, " after ", trips);
  }

  // Ann's next statements go over a new connection.
  void Reconnect(bool prepared) {
    client_ += 60;  // these have no settings of their own
    cluster_.gateway(gateway_, client_).sql->LogInAs("ann");
    cluster_.gateway(gateway_, client_).sql->UsePrepared(prepared);
  }
  std::string AsAnn(std::string text) {
    const auto result = std::make_shared<std::string>();
    SqlConnection* const sql = cluster_.gateway(gateway_, client_).sql;
    cluster_.SpawnClient(gateway_, Ask(sql, std::move(text), result));
    return WithTrips(result);
  }

  // As the listeners do it. The result is "in" and the application's name, or why it has failed.
  static Task<std::string> LogIn(sql::SessionFactory* sessions, sql::SessionOptions options,
                                 std::string* verifier) {
    const auto secret = co_await sessions->FindSecret(options.user);
    if (!secret.has_value()) co_return secret.error().message;
    if (!secret->why_not.empty()) co_return secret->why_not;
    if (verifier->empty()) *verifier = secret->verifier;
    if (*verifier != secret->verifier) co_return "another password";
    const auto session = co_await sessions->Open(std::move(options));
    if (!session.has_value()) co_return std::string(session.error().sqlstate);
    std::string result = "in";
    for (const auto& [name, value] : sessions->ReportedSettings(**session)) {
      if (name == "application_name") result += value;
    }
    co_await (*session)->Close();
    co_return result;
  }
  static Task<void> Keep(Task<std::string> login, Pending result) { *result = co_await login; }
  Pending StartLogin(std::string user = "ann") {
    sql::SessionOptions options;
    options.user = std::move(user);
    options.database = "shop";
    options.process_id = 1000;
    const auto result = std::make_shared<std::string>();
    sql::SessionFactory* const sessions = cluster_.node(gateway_).sessions();
    cluster_.SpawnClient(gateway_, Keep(LogIn(sessions, std::move(options), &verifier_), result));
    return result;
  }
  // Makes the gateway answer Ann's logins by itself.
  void LeaseLogin() {
    verifier_.clear();
    ASSERT_EQ(Await(StartLogin()), "in");
    Wait(kUntilLeasedNs);
    ASSERT_EQ(Await(StartLogin()), "in");
    Wait(kNsPerSecond);
    ASSERT_EQ(WithTrips(StartLogin()), "in");
  }

  int catalog_ = 0;
  int gateway_ = 0;
  std::string where_;
  int64_t trip_ns_ = 0;
  int client_ = 0;
  std::string verifier_;  // of the password that Ann knows; empty: the present one
};

TEST_F(DistantCatalog, ReadsAndCommitsAtHomeTakeNoRoundTrip) {
  const std::string read = "SELECT id > 0 FROM c" + where_;
  const std::string update = "UPDATE c SET n = n + 1" + where_;
  Reconnect(/*prepared=*/true);
  for (int i = 0; i < 3; ++i) {
    AsAnn(read);
    AsAnn(update);
  }
  Wait(30 * kNsPerSecond);
  for (const bool prepared : {false, true}) {
    Reconnect(prepared);
    EXPECT_EQ(AsAnn(read), "t");
    EXPECT_EQ(AsAnn(update), "UPDATE 1");
    for (const std::string level : {"SERIALIZABLE", "READ COMMITTED"}) {
      AsAnn("BEGIN ISOLATION LEVEL " + level);
      // A new text is planned, which looks for the schema "$user".
      EXPECT_EQ(AsAnn(absl::StrCat("SELECT id > 0 AS \"", level, "\" FROM c", where_)), "t");
      EXPECT_EQ(AsAnn(update), "UPDATE 1");
      Wait(2 * kNsPerSecond);  // longer than one schema lease
      EXPECT_EQ(AsAnn("COMMIT"), "COMMIT") << level;
    }
  }
  EXPECT_EQ(Leaseholder(), catalog_);
}

TEST_F(DistantCatalog, LeasesOverlapAtAnyDistance) {
  cluster_.clock(gateway_).SetSkewUs(50'000);
  for (const int64_t ms : {30, 100, 200, 300}) {
    SetTripMs(ms);
    // If its round trips grew by 200 ms at once, the node would shed its leases as congested.
    Wait(40 * kNsPerSecond);
    LeaseLogin();
    for (int i = 0; i < 60; ++i) {
      ASSERT_EQ(WithTrips(StartLogin()), "in") << ms;
      Wait(23 * kNsPerMs);
    }
    ASSERT_EQ(Leaseholder(), catalog_);
  }
}

TEST_F(DistantCatalog, OnlyTheFirstLoginToADatabaseAsks) {
  EXPECT_EQ(WithTrips(StartLogin("nobody")), "the role does not exist");
  EXPECT_EQ(WithTrips(StartLogin()), "in after 2");
  Wait(30 * kNsPerSecond);
  EXPECT_EQ(WithTrips(StartLogin()), "in");
}

TEST_F(DistantCatalog, EveryRevocationHoldsAtOnce) {
  struct Revocation {
    const char* change;
    const char* login;
    const char* undo;
  };
  const std::vector<Revocation> revocations = {
      {"ALTER ROLE ann PASSWORD 'new'", "another password", "SELECT 1"},
      {"ALTER ROLE ann NOLOGIN", "28000", "ALTER ROLE ann LOGIN"},
      {"ALTER ROLE ann VALID UNTIL '1990-01-01'", "the password has expired",
       "ALTER ROLE ann VALID UNTIL 'infinity'"},
      {"ALTER ROLE ann CONNECTION LIMIT 0", "53300", "ALTER ROLE ann CONNECTION LIMIT -1"},
      {"ALTER ROLE ann RENAME TO bob", "the role does not exist",
       "ALTER ROLE bob RENAME TO ann; ALTER ROLE ann PASSWORD 'old'"},
      {"REVOKE CONNECT ON DATABASE shop FROM PUBLIC", "42501",
       "GRANT CONNECT ON DATABASE shop TO PUBLIC"},
      {"ALTER ROLE ann SET application_name = 'side'", "inside", "ALTER ROLE ann RESET ALL"},
      {"ALTER DATABASE shop SET steno.superusers_only = on", "42501",
       "ALTER DATABASE shop RESET ALL"},
      {"ALTER DATABASE shop RENAME TO store", "3D000", "ALTER DATABASE store RENAME TO shop"},
      {"DROP DATABASE shop", "3D000", "CREATE DATABASE shop"},
      {"REVOKE ALL ON c, other FROM ann; DROP ROLE ann", "the role does not exist", "SELECT 1"},
  };
  // A slow clock makes a lease seem to last longer.
  cluster_.clock(gateway_).SetSkewUs(-150'000);
  for (const Revocation& revocation : revocations) {
    LeaseLogin();
    const std::string tag = Sql(catalog_, revocation.change);
    EXPECT_EQ(Await(StartLogin()), revocation.login) << revocation.change << ": " << tag;
    Sql(catalog_, revocation.undo);
    Wait(kUntilLeasedNs);
  }
}

TEST_F(DistantCatalog, AnOpenSessionSeesEveryChangeAtOnce) {
  struct Change {
    const char* text;
    const char* result;
    const char* undo;
  };
  const std::vector<Change> changes = {
      {"REVOKE ALL ON c FROM ann", "permission denied for table c", "GRANT ALL ON c TO ann"},
      {"REVOKE ALL ON SCHEMA public FROM PUBLIC", "relation \"c\" does not exist",
       "GRANT USAGE ON SCHEMA public TO PUBLIC"},
      {"ALTER TABLE c ENABLE ROW LEVEL SECURITY", "SELECT 0",
       "ALTER TABLE c DISABLE ROW LEVEL SECURITY"},
      {"CREATE SCHEMA AUTHORIZATION ann; CREATE VIEW ann.c AS SELECT id, 7 AS n FROM public.c;"
       "GRANT SELECT ON ann.c TO ann",
       "7", "DROP SCHEMA ann CASCADE"}};
  cluster_.clock(gateway_).SetSkewUs(-150'000);
  int texts = 0;
  for (const Change& change : changes) {
    for (const bool is_planned_anew : {false, true}) {
      const auto read = [&] {
        return AsAnn(
            absl::StrCat("SELECT n AS n", is_planned_anew ? ++texts : 0, " FROM c", where_));
      };
      Reconnect(/*prepared=*/!is_planned_anew);
      for (const int64_t pause_ns : {kUntilLeasedNs, kNsPerSecond}) {
        read();
        Wait(pause_ns);
      }
      ASSERT_EQ(read(), "0") << change.text;
      Sql(catalog_, change.text);
      EXPECT_THAT(read(), testing::StartsWith(change.result)) << change.text;
      Sql(catalog_, change.undo);
    }
  }
}

TEST_F(DistantCatalog, ARevocationHoldsAtAGatewayThatCannotRenew) {
  LeaseLogin();
  network_.Clog(SimCluster::id(gateway_));
  EXPECT_EQ(Sql(catalog_, "ALTER ROLE ann NOLOGIN"), "ALTER ROLE");
  const Pending login = StartLogin();
  Wait(trip_ns_);
  network_.UnclogAll();
  EXPECT_EQ(Await(login), "28000");
}

TEST_F(DistantCatalog, AClockThatIsSetBackProlongsNoLease) {
  LeaseLogin();
  network_.Clog(SimCluster::id(gateway_));
  cluster_.clock(gateway_).SetSkewUs(-60'000'000);
  EXPECT_EQ(Sql(catalog_, "ALTER ROLE ann NOLOGIN"), "ALTER ROLE");
  const Pending login = StartLogin();
  Wait(kNsPerSecond);
  EXPECT_NE(*login, "in");
}

TEST_F(DistantCatalog, ARevocationHoldsAfterAFailover) {
  network_.SetDistances({100'000, 100'000, 100'000});
  LeaseLogin();
  const int third = 3 - catalog_ - gateway_;
  EXPECT_EQ(Sql(third, "SELECT n FROM c WHERE id = 1"), "0");
  cluster_.Crash(catalog_, CrashKind::kProcess);
  const int64_t crashed_ns = scheduler_.now_ns();
  EXPECT_EQ(Sql(third, "SELECT n FROM c WHERE id = 1"), "0");
  EXPECT_LT(scheduler_.now_ns() - crashed_ns, 3 * kNsPerSecond);
  EXPECT_EQ(Sql(third, "ALTER ROLE ann SET application_name = 'side'"), "ALTER ROLE");
  EXPECT_EQ(Await(StartLogin()), "inside");
}

TEST_F(DistantCatalog, AChangeOfSeveralTablesWaitsOnceAndSparesOthers) {
  const std::string read = "SELECT id > 0 FROM c" + where_;
  Reconnect(/*prepared=*/true);
  AsAnn(read);
  Sql(gateway_, "SELECT * FROM other, unused");
  Wait(20 * kNsPerSecond);
  const Pending change =
      Start(catalog_, "ALTER TABLE other ADD a int; ALTER TABLE unused ADD b int");
  for (int tenths = 0; change->empty(); ++tenths) {
    ASSERT_LT(tenths, 40);
    EXPECT_EQ(AsAnn(read), "t");
    Wait(100 * kNsPerMs);
  }
  EXPECT_EQ(*change, "ALTER TABLE");
  EXPECT_EQ(Sql(gateway_, "SELECT count(a) + count(b) FROM other, unused"), "0");
}

class DistantCatalogWithLargeCommits : public DistantCatalog {
 protected:
  DistantCatalogWithLargeCommits() : DistantCatalog({.command_keys = 1, .record_spans = 1}) {}
};

// The span of its intent begins with a key that nobody has leased.
TEST_F(DistantCatalogWithLargeCommits, AChangeWaitsForAllLeasesInItsSpan) {
  const std::string read = "SELECT n FROM c" + where_;
  Reconnect(/*prepared=*/true);
  AsAnn(read);
  Wait(kUntilLeasedNs);
  ASSERT_EQ(AsAnn(read), "0");
  EXPECT_EQ(Sql(catalog_, "COMMENT ON TABLE unused IS 'x'; ALTER TABLE c DROP n"), "ALTER TABLE");
  EXPECT_TRUE(AsAnn(read).starts_with("column \"n\" does not exist"));
}

}  // namespace
}  // namespace steno::sim
