// Backups that overlap each other, long transactions, index builds and garbage collection.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "kv/api/keys.h"
#include "kv/api/versions.h"
#include "sim/operator.h"
#include "sim/three_nodes_test_util.h"
#include "sql/catalog/replication/streamed_tables.h"

namespace steno::sim {
namespace {

// The newest version of each key in a full backup and the incremental ones that follow it.
struct BackupChain {
  std::map<kv::Key, std::pair<kv::Timestamp, std::optional<std::string>>> newest;
  kv::Timestamp settled;
  kv::Timestamp upto;
  int incrementals = 0;
  bool is_running = false;
};

// Adds the versions since `after`. An empty `upto` lets the node choose the time.
Task<void> ExportInto(server::BackupService* backups, kv::Timestamp after, kv::Timestamp upto,
                      int64_t pause_ns, BackupChain* chain) {
  rpc::ExportQuery query{.span = {kv::Key(1, kv::keys::kSystemPrefix), kv::keys::kGlobalMax},
                         .after = after,
                         .upto = upto};
  for (;;) {
    const absl::StatusOr<rpc::ExportAnswer> answer = co_await backups->Export(query);
    EXPECT_TRUE(answer.ok()) << answer.status();
    if (!answer.ok()) co_return;
    if (query.upto.empty()) chain->settled = answer->settled;
    chain->upto = query.upto = answer->upto;
    kv::VersionReader reader(answer->page.versions);
    for (kv::KeyVersion version; reader.Next(&version);) {
      auto& known = chain->newest[kv::Key(version.key)];
      if (known.first < version.ts) known = {version.ts, std::optional<std::string>(version.value)};
    }
    if (!answer->page.resume.has_value()) co_return;
    query.span.start = *answer->page.resume;
    co_await Sleep(pause_ns);
  }
}

Task<void> ContinueChain(server::BackupService* backups, int64_t pause_ns, BackupChain* chain) {
  if (chain->settled.empty()) {
    chain->newest.clear();
  } else {
    ++chain->incrementals;
  }
  co_await ExportInto(backups, chain->settled, kv::Timestamp(), pause_ns, chain);
  const rpc::ExportQuery end{
      .span = {kv::keys::kGlobalMax, kv::keys::kGlobalMax}, .after = {}, .upto = chain->upto};
  const absl::StatusOr<rpc::ExportAnswer> ended = co_await backups->Export(end);
  EXPECT_TRUE(ended.ok());
  chain->is_running = false;
}

ClusterOptions OptionsForBackups() {
  ClusterOptions options;
  options.segment_bytes = 1 << 20;
  options.gc_ttl_ms = 8'000;
  options.dropped_rows.delay_ns = kNsPerSecond;
  options.tuning.sizes.page_bytes = 4'096;
  return options;
}

class OverlappingBackups : public ThreeNodesTest {
 protected:
  OverlappingBackups() : ThreeNodesTest(OptionsForBackups()) {}

  server::BackupService* backups(int n) { return &cluster_.node(n).backups(); }

  BackupChain FullBackupAt(kv::Timestamp upto) {
    BackupChain full;
    Run(0, ExportInto(backups(0), kv::Timestamp(), upto, 0, &full));
    return full;
  }

  // A chain also has the rows of indexes that were cleared, which a restore leaves out.
  void ExpectEqualToAFullBackup(const BackupChain& chain) {
    const BackupChain full = FullBackupAt(chain.upto);
    std::set<kv::Key> indexes;
    for (const auto& [key, version] : full.newest) {
      indexes.emplace(kv::keys::IndexPrefixOf(key));
      const auto found = chain.newest.find(key);
      EXPECT_TRUE(found != chain.newest.end() && found->second == version)
          << kv::keys::PrettyKey(key);
    }
    for (const auto& [key, version] : chain.newest) {
      if (!indexes.contains(kv::Key(kv::keys::IndexPrefixOf(key)))) continue;
      EXPECT_EQ(version.second.has_value(), full.newest.contains(key)) << kv::keys::PrettyKey(key);
    }
  }
};

class DrawnBackups : public OverlappingBackups, public testing::WithParamInterface<int> {};

TEST_P(DrawnBackups, EachChainEndsAsAFullBackupDoes) {
  // A transaction lasts so many rounds of about a second, which is more than steno.gc_ttl.
  constexpr int kTransactionRounds = 14;
  Rng rng(static_cast<uint64_t>(GetParam()));
  Sql(0, "CREATE TABLE t (id int PRIMARY KEY, v int)");
  Sql(0, "INSERT INTO t SELECT generate_series(1, 100), 0");
  std::array<BackupChain, 2> chains;
  auto build = std::make_shared<std::string>("none yet");
  for (int round = 0; round < 2 * kTransactionRounds; ++round) {
    for (BackupChain& chain : chains) {
      if (std::exchange(chain.is_running, true)) continue;
      const auto n = static_cast<int>(rng.Below(3));
      cluster_.SpawnClient(n, ContinueChain(backups(n), rng.Between(0, 200) * kNsPerMs, &chain));
    }
    if (round % kTransactionRounds == 0) Sql(1, "BEGIN");
    if (round % kTransactionRounds == 5) {
      Sql(1, fmt::format("CREATE TABLE loaded{} AS SELECT generate_series(1, 50)", round));
    } else if (round % kTransactionRounds == kTransactionRounds - 1) {
      EXPECT_EQ(Sql(1, "COMMIT"), "COMMIT");
    } else {
      Sql(1, "SELECT count(*) FROM pg_am");
    }
    if (!build->empty()) {
      build = Start(2, rng.Chance(1, 2) ? "CREATE INDEX CONCURRENTLY IF NOT EXISTS i ON t (v)"
                                        : "DROP INDEX IF EXISTS i");
    }
    Sql(0, fmt::format("UPDATE t SET v = v + 1 WHERE id % 3 = {}", rng.Below(3)));
    Sql(0, fmt::format("DELETE FROM t WHERE id = {}", rng.Between(1, 100)));
    Wait(rng.Between(500, 1'500) * kNsPerMs);
  }
  while (build->empty() || chains[0].is_running || chains[1].is_running) scheduler_.RunNext();
  for (BackupChain& chain : chains) {
    Run(0, ContinueChain(backups(0), 0, &chain));
    EXPECT_GT(chain.incrementals, 3);
    ExpectEqualToAFullBackup(chain);
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, DrawnBackups, testing::Range(1, 5));

TEST_F(OverlappingBackups, FrequentOnesLetADroppedTableGo) {
  Sql(0, "CREATE TABLE t AS SELECT generate_series(1, 50)");
  const kv::Span rows = kv::keys::IndexSpan(
      kv::keys::InDefaultTablespace(std::stoull(Sql(0, "SELECT 't'::regclass::oid"))), 1);
  EXPECT_EQ(CountVersions(cluster_.engine(0), rows), 50);
  Sql(0, "DROP TABLE t");
  BackupChain chain;
  for (int i = 0; i < 10; ++i) {
    Run(0, ContinueChain(backups(0), 0, &chain));
    Wait(4 * kNsPerSecond);
  }
  EXPECT_EQ(CountVersions(cluster_.engine(0), rows), 0);
}

TEST_F(OverlappingBackups, ReadBehindTheLogsOnlyForATablespaceOfTheirTime) {
  const auto skip_logs = [](server::BackupService* service, kv::Timestamp after,
                            rpc::ExportAnswer* answer) -> Task<void> {
    const rpc::ExportQuery query{
        .span = {sql::OperationLogs().start, kv::keys::kGlobalMax}, .after = after, .upto = {}};
    const absl::StatusOr<rpc::ExportAnswer> exported = co_await service->Export(query);
    EXPECT_TRUE(exported.ok()) << exported.status();
    if (exported.ok()) *answer = *exported;
  };
  rpc::ExportAnswer answer;
  Run(0, skip_logs(backups(0), kv::Timestamp(), &answer));
  EXPECT_FALSE(answer.page.resume.has_value());
  const kv::Timestamp before = answer.upto;
  ASSERT_EQ(Sql(0, "CREATE TABLESPACE named"), "CREATE TABLESPACE");
  const std::string oid = Sql(0, "SELECT oid FROM pg_tablespace WHERE spcname = 'named'");
  const kv::Key start = kv::keys::TablespaceSpan(static_cast<uint32_t>(std::stoul(oid))).start;
  Run(0, skip_logs(backups(0), kv::Timestamp(), &answer));
  EXPECT_EQ(answer.page.resume, start);
  Sql(0, "DROP TABLESPACE named");
  Wait(20 * kNsPerSecond);
  Run(0, skip_logs(backups(0), kv::Timestamp(), &answer));
  EXPECT_FALSE(answer.page.resume.has_value());
  Run(0, skip_logs(backups(0), before, &answer));
  EXPECT_EQ(answer.page.resume, start);
}

// By the record, a backup learns which of its times need entries that are gone.
TEST_F(OverlappingBackups, AFailedIndexBuildIsRecordedAsADrop) {
  Sql(0, "CREATE TABLE t AS SELECT least(n, 10100) n FROM generate_series(1, 10101) n");
  EXPECT_NE(Sql(0, "CREATE UNIQUE INDEX ON t (n)"), "CREATE INDEX");
  EXPECT_EQ(CountVersions(cluster_.engine(Leaseholder()), kv::keys::DroppedSpans()), 1);
}

}  // namespace
}  // namespace steno::sim
