// The rows of loads and restores that never commit are freed, and no others.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/versions.h"
#include "server/cluster/id_repair.h"
#include "sim/operator.h"
#include "sim/three_nodes_test_util.h"
#include "sql/catalog/objects/large_objects.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/services/load_records.h"

namespace steno::sim {
namespace {

class FailedLoads : public ThreeNodesTest {
 protected:
  static constexpr int64_t kFreedNs = 8 * kNsPerSecond;
  static constexpr uint64_t kRestoredTable = sql::kFirstUserId + 50;

  FailedLoads()
      : ThreeNodesTest(
            {.tuning = {},
             .segment_bytes = 1 << 20,
             .dropped_rows = {.collect_every_ns = kNsPerSecond, .recorded_load_bytes = 100}}) {}

  // Returns the table's id.
  uint64_t BeginLoad(const std::string& table, const std::string& level = "SERIALIZABLE") {
    Sql(1, "BEGIN ISOLATION LEVEL " + level);
    Sql(1, "CREATE TABLE " + table + " (id int PRIMARY KEY)");
    EXPECT_EQ(Sql(1, "INSERT INTO " + table + " SELECT generate_series(1, 50)"), "INSERT 0 50");
    // A replay of the transaction cannot return the same id, so it does not hide a failed commit.
    return std::stoull(Sql(1, "SELECT '" + table + "'::regclass::oid"));
  }
  int64_t StoredRows(uint64_t table) {
    return CountVersions(cluster_.engine(0),
                         kv::keys::IndexSpan(kv::keys::InDefaultTablespace(table), 1));
  }
  static Task<void> Restore(server::BackupService* backups, bool finishes) {
    const kv::Key key =
        kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(kRestoredTable), 1) + "row";
    std::string versions;
    kv::AppendVersion({key, kv::Timestamp(1), "value"}, &versions);
    // The backup's catalog, as far as DecideLoad looks at it.
    kv::AppendVersion({kv::keys::Descriptor(kRestoredTable), kv::Timestamp(1), "table"}, &versions);
    absl::Status status = co_await backups->Restore("", /*last=*/false);
    if (status.ok()) status = co_await backups->Restore(std::move(versions), finishes);
    EXPECT_TRUE(status.ok()) << status;
  }
  // Decides as a node would whose clock is far ahead.
  static Task<void> Abandon(kv::Db* db, uint64_t table, int64_t delay_ns, bool* abandoned) {
    co_await Sleep(delay_ns);
    const auto spans = co_await sql::DecideLoad(
        db, kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(table), 1));
    *abandoned = spans.has_value() && !spans->empty();
  }
};

TEST_F(FailedLoads, AreFreedAfterTheGatewayCrashes) {
  const uint64_t table = BeginLoad("t");
  Wait(kFreedNs);
  EXPECT_EQ(StoredRows(table), 50);
  cluster_.Crash(1, CrashKind::kProcess);
  Wait(kFreedNs);
  EXPECT_EQ(StoredRows(table), 0);
}

TEST_F(FailedLoads, AreFreedInATablespaceHoweverSmall) {
  EXPECT_EQ(Sql(1, "CREATE TABLESPACE apart"), "CREATE TABLESPACE");
  Sql(1, "BEGIN");
  EXPECT_EQ(Sql(1, "CREATE TABLE t TABLESPACE apart AS SELECT generate_series(1, 2)"), "SELECT 2");
  Wait(kNsPerSecond);
  EXPECT_EQ(CountVersions(cluster_.engine(0), kv::keys::NamedTablespaces()), 2);
  cluster_.Crash(1, CrashKind::kProcess);
  Wait(kFreedNs);
  EXPECT_EQ(CountVersions(cluster_.engine(0), kv::keys::NamedTablespaces()), 0);
}

TEST_F(FailedLoads, DoNotIncludeOneThatCommittedBeforeTheCrash) {
  BeginLoad("t");
  EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
  cluster_.Crash(1, CrashKind::kProcess);
  EXPECT_TRUE(Convergence(&scheduler_, &cluster_).WaitForDroppedRows().empty());
  EXPECT_EQ(Sql(0, "SELECT count(*) FROM t"), "50");
}

TEST_F(FailedLoads, EitherCommitOrAreAbandoned) {
  int tables = 0;
  for (const char* level : {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"}) {
    constexpr int kRaces = 8;
    int commits = 0;
    for (int race = 0; race < kRaces; ++race) {
      const uint64_t table = BeginLoad("t" + std::to_string(++tables), level);
      bool abandoned = false;
      cluster_.SpawnClient(2,
                           Abandon(cluster_.node(2).db(), table, 2 * kNsPerMs * race, &abandoned));
      Wait(10 * kNsPerMs);
      const bool committed = Sql(1, "COMMIT") == "COMMIT";
      Wait(2 * kNsPerSecond);
      EXPECT_NE(committed, abandoned) << level << race;
      EXPECT_EQ(StoredRows(table), committed ? 50 : 0) << level << race;
      commits += committed;
    }
    EXPECT_GT(commits, 0) << level;
    EXPECT_LT(commits, kRaces) << level;
  }
}

TEST_F(FailedLoads, IncludeARestoreOnceTheClusterIsUsed) {
  Run(1, Restore(&cluster_.node(1).backups(), /*finishes=*/false));
  Wait(kFreedNs);
  EXPECT_EQ(StoredRows(kRestoredTable), 1);
  Sql(0, "CREATE TABLE t AS SELECT 7");
  Wait(kFreedNs);
  EXPECT_EQ(StoredRows(kRestoredTable), 0);
  EXPECT_EQ(Sql(0, "TABLE t"), "7");
}

TEST_F(FailedLoads, IncludeTheRowsOfARestoreInOtherTablespaces) {
  // The ids restart in each tablespace.
  static constexpr sql::TableKeyId kTables[] = {{16400, kRestoredTable},
                                                {16401, kRestoredTable - 1}};
  const auto interrupted = [](server::BackupService* backups) -> Task<void> {
    absl::Status status = co_await backups->Restore("", /*last=*/false);
    std::string records;
    for (const sql::TableKeyId table : kTables) {
      const kv::Key key = kv::keys::Access(sql::kTablespaceKind, table.tablespace);
      const std::string record = sql::EncodeTablespace(
          {.id = table.tablespace, .name = "space" + std::to_string(table.tablespace)});
      kv::AppendVersion({key, kv::Timestamp(1), record}, &records);
    }
    if (status.ok()) status = co_await backups->Restore(std::move(records), /*last=*/false);
    for (const sql::TableKeyId table : kTables) {
      const kv::Key key = kv::keys::IndexPrefix(table, 1) + "row";
      std::string versions;
      kv::AppendVersion({key, kv::Timestamp(1), "value"}, &versions);
      if (status.ok()) status = co_await backups->Restore(std::move(versions), /*last=*/false);
    }
    EXPECT_TRUE(status.ok()) << status;
  };
  Run(1, interrupted(&cluster_.node(1).backups()));
  Wait(kFreedNs);
  EXPECT_EQ(CountVersions(cluster_.engine(0), kv::keys::NamedTablespaces()), 2);
  Sql(0, "CREATE TABLE t AS SELECT 7");
  Wait(kFreedNs);
  EXPECT_EQ(CountVersions(cluster_.engine(0), kv::keys::NamedTablespaces()), 0);
}

TEST_F(FailedLoads, ARestoreTakesNoTablespaceThatItHasNotPlaced) {
  const auto refused = [](server::BackupService* backups, kv::Key key) -> Task<void> {
    const std::string value = sql::EncodeTablespace({.id = 16400, .name = "late"});
    std::string versions;
    kv::AppendVersion({key, kv::Timestamp(1), value}, &versions);
    absl::Status status = co_await backups->Restore("", /*last=*/false);
    EXPECT_TRUE(status.ok()) << status;
    status = co_await backups->Restore(std::move(versions), /*last=*/true);
    EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
  };
  server::BackupService* const backups = &cluster_.node(1).backups();
  Run(1, refused(backups, kv::keys::Access(sql::kTablespaceKind, 16400)));
  Run(1, refused(backups, kv::keys::IndexPrefix({16400, kRestoredTable}, 1) + "row"));
  EXPECT_EQ(CountVersions(cluster_.engine(0), kv::keys::NamedTablespaces()), 0);
}

TEST_F(FailedLoads, ARecoverySkipsTheIndexIdsOfALostMove) {
  Sql(0, "CREATE TABLESPACE other");
  Sql(0, "CREATE TABLE t (id int PRIMARY KEY)");
  const auto oid = [this](const std::string& query) {
    return static_cast<uint32_t>(std::stoul(Sql(0, query)));
  };
  const sql::TableKeyId moved(oid("SELECT oid FROM pg_tablespace WHERE spcname = 'other'"),
                              oid("SELECT 't'::regclass::oid"));
  const auto recover = [](kv::Db* db, kv::Key left) -> Task<void> {
    const std::unique_ptr<kv::Txn> txn = db->Begin({.label = "test"});
    txn->Put(std::move(left), "value");
    const auto committed = co_await txn->Commit();
    EXPECT_TRUE(committed.has_value());
    const auto skipped = co_await server::SkipLostIds(db);
    EXPECT_TRUE(skipped.has_value());
  };
  Run(0, recover(cluster_.node(0).db(), kv::keys::IndexPrefix(moved, 2) + "row"));
  Sql(0, "ALTER TABLE t SET TABLESPACE other");
  Sql(0, "INSERT INTO t VALUES (1)");
  EXPECT_EQ(Sql(0, "CREATE INDEX ON t (id)"), "CREATE INDEX");
  Wait(kNsPerSecond);
  EXPECT_EQ(CountVersions(cluster_.engine(0), kv::keys::IndexSpan(moved, 2)), 1);
}

TEST_F(FailedLoads, TheNextRestoreRemovesTheLargeObjectsOfAnInterruptedOne) {
  const auto interrupted = [](server::BackupService* backups) -> Task<void> {
    const sql::LargeObjects objects(nullptr, sql::kDefaultDatabaseId);
    const kv::Key key = objects.SpanOf(sql::kLargeObjectsIndex, 7).start;
    std::string versions;
    kv::AppendVersion({key, kv::Timestamp(1), "value"}, &versions);
    absl::Status status = co_await backups->Restore("", /*last=*/false);
    if (status.ok()) status = co_await backups->Restore(std::move(versions), /*last=*/false);
    EXPECT_TRUE(status.ok()) << status;
  };
  Run(1, interrupted(&cluster_.node(1).backups()));
  Run(2, Restore(&cluster_.node(2).backups(), /*finishes=*/false));
  EXPECT_EQ(Sql(0, "SELECT lo_create(7)"), "7");
}

TEST_F(FailedLoads, DoNotIncludeARestoreThatWasRepeated) {
  Run(1, Restore(&cluster_.node(1).backups(), /*finishes=*/false));
  Wait(kFreedNs);
  Run(2, Restore(&cluster_.node(2).backups(), /*finishes=*/true));
  EXPECT_TRUE(Convergence(&scheduler_, &cluster_).WaitForDroppedRows().empty());
  EXPECT_EQ(StoredRows(kRestoredTable), 1);
}

}  // namespace
}  // namespace steno::sim
