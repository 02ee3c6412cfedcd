// Takes, verifies, restores and deletes backups.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "backup/backup_test_util.h"
#include "backup/chain.h"
#include "backup/needed_tablespaces.h"
#include "backup/restore.h"
#include "backup/retention.h"
#include "backup/take.h"
#include "base/rng.h"
#include "kv/api/keys.h"
#include "sql/catalog/rows/table_stats.h"
#include "sql/catalog/virtual/steno_tables.h"
#include "sql/services/dropped_rows.h"

namespace steno::backup {
namespace {

namespace fs = std::filesystem;

TEST_F(BackupTest, RestoresAsManyKeysAsThereAre) {
  const kv::Key keys = kv::keys::TableSpan(sql::KeysTable()->key_id()).start;
  for (const char* key : {"a", "b", "c"}) cluster_.Put(keys + key, 10, std::string(12 << 20, 'x'));
  ASSERT_TRUE(Take(50, false).ok());
  EXPECT_EQ(*Restore(std::nullopt), cluster_.StateAt(50));
  EXPECT_LT(largest_message_, size_t{32} << 20);
}

TEST_F(BackupTest, HoldsEachTimeSinceTheFullOne) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Put(Row(20000, 3), 60, "changed");
  cluster_.Delete(Row(20000, 4), 70);
  cluster_.Put(Row(20000, 3), 80, "again");
  ASSERT_TRUE(Take(100, true).ok());
  cluster_.Put(Row(20000, 4), 110, "back");
  ASSERT_TRUE(Take(120, true).ok());
  for (const int64_t at : {50, 60, 65, 70, 75, 80, 100, 110, 115, 120}) {
    EXPECT_EQ(*Restore(at), cluster_.StateAt(at)) << at;
  }
  EXPECT_EQ(*Restore(std::nullopt), cluster_.StateAt(120));
  EXPECT_TRUE(absl::IsOutOfRange(Restore(49).status()));
  EXPECT_TRUE(absl::IsOutOfRange(Restore(121).status()));
  const auto listed = ParseTime(FormatTime(At(120)));
  ASSERT_TRUE(listed.ok());
  EXPECT_TRUE(FindChain(*ReadManifests(place_.get(), true, &damaged_), *listed).ok());
}

TEST_F(BackupTest, HoldsWhatChangedWhileAFullOneWasTaken) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.fails_after = 4;
  EXPECT_FALSE(Take(60, false).ok());
  cluster_.fails_after = -1;
  cluster_.Put(Row(20000, 0), 65, "later");
  ASSERT_TRUE(Take(70, true).ok());
  const auto full = Take(80, false);
  ASSERT_TRUE(full.ok());
  EXPECT_EQ(full->upto, At(60));
  cluster_.Delete(Row(20000, 1), 85);
  ASSERT_TRUE(Take(90, true).ok());
  for (const int64_t at : {55, 60, 65, 70, 85, 90}) {
    EXPECT_EQ(*Restore(at), cluster_.StateAt(at)) << at;
  }
}

TEST_F(BackupTest, HoldsWhatAnOpenTransactionWroteAtAnEarlierTime) {
  cluster_.open_from = At(40);
  ASSERT_TRUE(Take(50, false).ok());
  ASSERT_TRUE(Take(60, true).ok());
  cluster_.Put(Row(20000, 30), 45, "of a table that nobody saw until 65");
  cluster_.open_from.reset();
  ASSERT_TRUE(Take(70, true).ok());
  EXPECT_EQ(*Restore(70), cluster_.StateAt(70));
  const auto finished = ReadManifests(place_.get(), true, &damaged_);
  ASSERT_EQ(finished->size(), 3);
  EXPECT_EQ(RestorableSince(*finished, finished->back()), At(50)) << "nothing before the full one";
}

TEST_F(BackupTest, IsFullWhereNobodyKnowsWhatIsOpen) {
  cluster_.open_from = kv::Timestamp();
  ASSERT_TRUE(Take(50, false).ok());
  const auto second = Take(60, true);
  ASSERT_TRUE(second.ok());
  EXPECT_TRUE(second->full());
}

TEST_F(BackupTest, GoesOnWhereItWasCutOff) {
  cluster_.fails_after = 4;
  EXPECT_FALSE(Take(50, false).ok());
  EXPECT_TRUE(absl::IsNotFound(Restore(std::nullopt).status())) << "there is no backup yet";
  cluster_.fails_after = -1;
  cluster_.Put(Row(20000, 0), 55, "later");
  ASSERT_TRUE(Take(60, false).ok());
  EXPECT_EQ(remarks_, "going on with the backup as of 1970-01-01 00:00:00.00005Z\n");
  EXPECT_EQ(*Restore(std::nullopt), cluster_.StateAt(50));
}

TEST_F(BackupTest, KeepsWhatItHasWhereThePlaceRefusesMore) {
  cluster_.fails_after = 4;
  EXPECT_FALSE(Take(50, false).ok());
  cluster_.fails_after = -1;
  // The next file cannot be written there.
  Refuse("data-000005");
  EXPECT_TRUE(absl::IsFailedPrecondition(Take(60, false).status()));
  EXPECT_EQ(cluster_.completed, 0);
  place_->hook = nullptr;
  cluster_.Put(Row(20000, 0), 65, "later");
  ASSERT_TRUE(Take(70, false).ok());
  EXPECT_EQ(cluster_.completed, 1);
  EXPECT_EQ(*Restore(std::nullopt), cluster_.StateAt(50));
}

TEST_F(BackupTest, AsksForNothingWhereOnlyTheManifestIsMissing) {
  const fs::path in_the_way = directory_ / Manifest{.upto = At(50)}.Name() / kManifest;
  ASSERT_TRUE(fs::create_directories(in_the_way));
  EXPECT_FALSE(Take(50, false).ok());
  ASSERT_TRUE(fs::remove(in_the_way));
  cluster_.fails_after = 0;
  ASSERT_TRUE(Take(60, false).ok());
  EXPECT_EQ(*Restore(std::nullopt), cluster_.StateAt(50));
}

TEST_F(BackupTest, TakesANewBackupBesideOneWhoseCleanupFailed) {
  Refuse("remove");
  ASSERT_TRUE(Take(50, false).ok());
  EXPECT_EQ(remarks_, "warning: unneeded files were not removed: denied\n");
  EXPECT_EQ(Take(60, false)->upto, At(60));
  place_->hook = nullptr;
  cluster_.collected = At(65);
  EXPECT_EQ(Take(70, false)->upto, At(70));
  ExpectAllFinishedBackupsWhole();
  for (const int64_t at : {50, 60, 70}) EXPECT_EQ(*Restore(at), cluster_.StateAt(at)) << at;
  EXPECT_TRUE(ReadManifests(place_.get(), false, &damaged_)->empty());
}

// The second run cuts its files at other keys, or cannot go on and discards what it finds.
TEST_F(BackupTest, SurvivesASecondRunAtEveryStepOfTheFirst) {
  for (const bool discards : {false, true}) {
    for (int step = 0, steps = 0; step <= steps; ++step) {
      SCOPED_TRACE(fmt::format("step {}, discards: {}", step, discards));
      fs::remove_all(directory_);
      fs::create_directory(directory_);
      steps = 0;
      place_->hook = [&](const std::string&) {
        if (steps++ != step) return absl::OkStatus();
        file_bytes_ = 250;
        if (discards) cluster_.collected = At(55);
        EXPECT_TRUE(Take(60, false).ok());
        cluster_.collected = {};
        file_bytes_ = 100;
        return absl::OkStatus();
      };
      const auto first = Take(50, false);
      place_->hook = nullptr;
      EXPECT_TRUE(first.ok() || discards) << first.status();
      ExpectAllFinishedBackupsWhole();
      if (first.ok()) EXPECT_EQ(*Restore(50), cluster_.StateAt(50));
    }
  }
}

TEST_F(BackupTest, BeginsAnewWhereVersionsWereCollected) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.collected = At(55);
  const auto second = Take(60, true);
  ASSERT_TRUE(second.ok());
  EXPECT_TRUE(second->full());
  EXPECT_EQ(remarks_, "collected: beginning anew, with a full backup\n");
  EXPECT_EQ(*Restore(60), cluster_.StateAt(60));
}

TEST_F(BackupTest, SaysWhichTimesAClearedTableTakesAway) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Put(kv::keys::DroppedSpan(Row(20001, 0)), 70, "end");
  cluster_.cleared = At(90);
  ASSERT_TRUE(Take(100, true).ok());
  EXPECT_TRUE(Restore(50).ok());
  EXPECT_TRUE(absl::IsOutOfRange(Restore(60).status()));
  EXPECT_TRUE(Restore(70).ok());
}

TEST_F(BackupTest, LosesNoTimeIfAnotherIndexOfADroppedTableWasCleared) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Put(
      kv::keys::DroppedSpan(kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20001), 1)), 70,
      "end");
  cluster_.cleared = At(90);
  cluster_.cleared_key = kv::keys::IndexPrefix(kv::keys::InDefaultTablespace(20001), 2);
  ASSERT_TRUE(Take(100, true).ok());
  EXPECT_TRUE(Restore(60).ok());
}

TEST_F(BackupTest, LosesNoTimeIfOnlyStatisticsWereCleared) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.cleared = At(55);
  cluster_.cleared_key = sql::TableStatsKey(kv::keys::InDefaultTablespace(20001));
  cluster_.Put(kv::keys::DroppedSpan(cluster_.cleared_key), 70, "end");
  ASSERT_TRUE(Take(100, true).ok());
  EXPECT_TRUE(Restore(60).ok());
}

TEST_F(BackupTest, NoticesAClearedTableThatItsRangeHasForgotten) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Put(kv::keys::DroppedSpan(Row(20001, 0)), 70, "end");
  cluster_.Delete(kv::keys::DroppedSpan(Row(20001, 0)), 91);
  ASSERT_TRUE(Take(int64_t{48} * 3600 * 1'000'000, true).ok());
  EXPECT_TRUE(absl::IsOutOfRange(Restore(60).status()));
  EXPECT_TRUE(Restore(70).ok());
}

TEST_F(BackupTest, LosesNoTimeIfTheDropWasBackedUpBeforeItsRowsWereCleared) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Put(kv::keys::DroppedSpan(Row(20001, 0)), 70, "end");
  ASSERT_TRUE(Take(80, true).ok());
  cluster_.Delete(kv::keys::DroppedSpan(Row(20001, 0)), 91);
  cluster_.cleared = At(90);
  ASSERT_TRUE(Take(100, true).ok());
  for (const int64_t at : {60, 75, 85, 95}) EXPECT_TRUE(Restore(at).ok()) << at;
}

TEST_F(BackupTest, ExportsRangesInParallelAndResumes) {
  const auto expected = cluster_.StateAt(50);
  for (const int i : {2, 7, 8, 15}) cluster_.Put(kv::keys::kGlobalMin + Row(20000, i), 5, "range");
  workers_ = 3;
  for (int pages = 0; pages < 14; ++pages) {
    fs::remove_all(directory_);
    fs::create_directory(directory_);
    cluster_.fails_after = pages;
    if (!Take(50, false).ok()) {
      cluster_.fails_after = -1;
      ASSERT_TRUE(Take(50, false).ok());
    }
    EXPECT_EQ(*Restore(50), expected) << pages;
    ExpectAllFinishedBackupsWhole();
  }
}

TEST_F(BackupTest, ReadsOnlyTheNewestManifests) {
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(Take(50 + i, true).ok());
  place_->reads = 0;
  ASSERT_TRUE(Take(100, true).ok());
  EXPECT_LE(place_->reads, 6) << "three manifests, two hints, the marker";
}

TEST_F(BackupTest, RetentionKeepsWhatRecentTimesNeed) {
  for (int at = 50; at <= 130; at += 10) {
    cluster_.Put(Row(20000, 1), at - 5, std::to_string(at));
    ASSERT_TRUE(Take(at, /*incremental=*/at != 50 && at != 80 && at != 120).ok());
  }
  ASSERT_TRUE(place_->Write("0-notes/MANIFEST", "somebody else's").ok());
  EXPECT_EQ(*RemoveOldBackups(place_.get(), At(79)), 0);
  Refuse("000050Z/MANIFEST");
  EXPECT_FALSE(RemoveOldBackups(place_.get(), At(115)).ok());
  ExpectAllFinishedBackupsWhole();
  place_->hook = nullptr;
  EXPECT_EQ(*RemoveOldBackups(place_.get(), At(115)), 1);
  EXPECT_FALSE(Restore(70).ok());
  for (const int64_t at : {80, 105, 130}) EXPECT_EQ(*Restore(at), cluster_.StateAt(at));
  EXPECT_EQ(*place_->ListBetween("", NameOfTime(At(80))),
            std::vector<std::string>{"0-notes/MANIFEST"});
  // A full backup that lacks a file replaces nothing.
  ASSERT_TRUE(place_->Remove(place_->ListBetween(NameOfTime(At(120)) + "/data", "")->front()).ok());
  EXPECT_FALSE(RemoveOldBackups(place_.get(), At(130)).ok());
  EXPECT_EQ(*Restore(80), cluster_.StateAt(80));
}

TEST_F(BackupTest, IncrementalsThatOvertakeAFullBackupStayRestorable) {
  ASSERT_TRUE(Take(50, false).ok());
  ASSERT_TRUE(Take(60, true).ok());
  ASSERT_TRUE(Take(80, true).ok());
  cluster_.open_from = At(55);
  ASSERT_TRUE(Take(70, false).ok());
  cluster_.open_from.reset();
  cluster_.Put(Row(20000, 1), 85, "changed");
  ASSERT_TRUE(Take(90, true).ok());
  EXPECT_EQ(*RemoveOldBackups(place_.get(), At(75)), 0);
  for (const int64_t at : {70, 75, 90}) EXPECT_EQ(*Restore(at), cluster_.StateAt(at)) << at;
  const auto intact = [](const Manifest&) { return absl::OkStatus(); };
  for (const absl::Status& status :
       CheckChains(*ReadManifests(place_.get(), true, &damaged_), intact)) {
    EXPECT_TRUE(status.ok()) << status;
  }
  ASSERT_TRUE(Take(100, false).ok());
  EXPECT_EQ(*RemoveOldBackups(place_.get(), At(100)), 5);
}

TEST_F(BackupTest, ContinuesItsOwnChainPastANewerFullBackup) {
  ASSERT_TRUE(Take(50, false).ok());
  previous_ = Take(60, true)->upto;
  cluster_.Put(Row(20000, 1), 62, "before the full one");
  cluster_.Put(Row(20000, 1), 75, "after it");
  ASSERT_TRUE(Take(70, false).ok());
  EXPECT_EQ(cluster_.completed, 2);
  previous_ = Take(80, true)->upto;
  for (const int64_t at : {61, 65, 70, 78}) {
    const auto restored = Restore(at);
    ASSERT_TRUE(restored.ok()) << restored.status();
    EXPECT_EQ(*restored, cluster_.StateAt(at)) << at;
  }
  EXPECT_EQ(*RemoveOldBackups(place_.get(), At(70)), 2);
  EXPECT_FALSE(Take(90, true)->full());
  EXPECT_EQ(*Restore(85), cluster_.StateAt(85));
}

TEST_F(BackupTest, RetentionCanSpareTheBackupsOfAnotherCluster) {
  ASSERT_TRUE(Take(50, false).ok());
  ASSERT_TRUE(Take(60, false).ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(RemoveOldBackups(place_.get(), At(70), "d").status()));
  EXPECT_EQ(*RemoveOldBackups(place_.get(), At(70), "c"), 1);
}

TEST_F(BackupTest, RetentionReadsTheBackupThatItKeeps) {
  ASSERT_TRUE(Take(50, false).ok());
  FlipBit(*Take(60, false));
  EXPECT_TRUE(absl::IsDataLoss(RemoveOldBackups(place_.get(), At(70)).status()));
  EXPECT_EQ(*Restore(50), cluster_.StateAt(50));
}

TEST_F(BackupTest, RepeatsTheChangesOfACorruptIncremental) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Put(Row(20000, 1), 55, "changed");
  FlipBit(*Take(60, true));
  EXPECT_EQ(Take(70, true)->after, At(50));
  EXPECT_EQ(Take(80, true)->after, At(70));
  for (const int64_t at : {57, 65, 70, 80}) EXPECT_EQ(*Restore(at), cluster_.StateAt(at)) << at;
}

TEST_F(BackupTest, DoesNotBuildOnACorruptFullBackup) {
  ASSERT_TRUE(Take(50, false).ok());
  FlipBit(*Take(60, false));
  EXPECT_TRUE(Take(70, true)->full());
}

TEST_F(BackupTest, DoesNotBuildOnAChainWithoutItsFullBackup) {
  for (int at = 50; at < 100; at += 10) ASSERT_TRUE(Take(at, true).ok());
  // As an earlier release leaves it.
  ASSERT_TRUE(place_->Remove(NameOfTime(At(90)) + "/" + kBase).ok());
  EXPECT_FALSE(Take(100, true)->full());
  fs::remove_all(directory_ / NameOfTime(At(50)));
  EXPECT_TRUE(Take(110, true)->full());
}

TEST_F(BackupTest, VerificationFailsExactlyIfTheRestoreDoes) {
  for (int at = 50; at <= 110; at += 10) {
    cluster_.Put(Row(20000, at / 10), at - 5, std::to_string(at));
    ASSERT_TRUE(Take(at, /*incremental=*/at != 90).ok());
  }
  const std::vector<std::string> names = *place_->List();
  int restored = 0;
  int refused = 0;
  for (uint64_t seed = 0; seed < 200; ++seed) {
    Rng rng(seed);
    const std::string& name = names[rng.Below(names.size())];
    SCOPED_TRACE(fmt::format("seed {}, {}", seed, name));
    const std::string intact = *place_->Read(name);
    std::string bytes = intact;
    const size_t offset = rng.Below(bytes.size());
    bytes[offset] = static_cast<char>(bytes[offset] ^ 2);
    if (seed % 3 == 1) bytes.resize(offset);
    ASSERT_TRUE((seed % 3 == 0 ? place_->Remove(name) : place_->Write(name, bytes)).ok());
    // Both commands begin with this call, and fail if it does.
    const auto finished =
        ReadManifests(place_.get(), true, &damaged_).value_or(std::vector<Manifest>());
    const std::vector<absl::Status> verified = CheckChains(finished, [this](const Manifest& one) {
      return VerifyBackup(place_.get(), one, [](int64_t) {});
    });
    for (size_t i = 0; i < finished.size(); ++i) {
      const int64_t at = finished[i].upto.wall_us();
      const auto state = Restore(at);
      ASSERT_EQ(verified[i].ok(), state.ok()) << at << ": " << verified[i] << state.status();
      if (state.ok()) EXPECT_EQ(*state, cluster_.StateAt(at));
      ++(state.ok() ? restored : refused);
    }
    ASSERT_TRUE(place_->Write(name, intact).ok());
  }
  EXPECT_GT(restored, 100);
  EXPECT_GT(refused, 100);
}

TEST_F(BackupTest, LeavesOutRowsWithoutATable) {
  cluster_.Put(Row(20001, 1), 20, "of a dropped table");
  ASSERT_TRUE(Take(50, false).ok());
  EXPECT_EQ(Restore(50)->count(Row(20001, 1)), 0);
}

TEST_F(BackupTest, RestoresRowsOnlyFromTheirTablespace) {
  sql::SequenceDescriptor sequence;
  sequence.id = 20001;
  const kv::Key left_behind = kv::keys::IndexPrefix(sequence.key_id(), 1);
  sequence.tablespace = 16400;
  const kv::Key moved = kv::keys::IndexPrefix(sequence.key_id(), 1);
  cluster_.Put(kv::keys::Descriptor(sequence.id), 20, EncodeDescriptor(sql::Descriptor(sequence)));
  cluster_.Put(left_behind, 10, "old");
  cluster_.Put(moved, 20, "new");
  ASSERT_TRUE(Take(50, false).ok());
  const auto state = Restore(50);
  EXPECT_EQ(state->count(left_behind), 0);
  EXPECT_EQ(state->count(moved), 1);
}

TEST_F(BackupTest, SendsTablespacesFirstUntilTheyArePlaced) {
  const kv::Key key = kv::keys::Access(sql::kTablespaceKind, 16400);
  const sql::Tablespace bound{.id = 16400, .name = "eu", .goal = {.regions = {"eu"}}};
  cluster_.Put(kv::keys::Setting("early"), 10, "1");
  cluster_.Put(key, 20, sql::EncodeTablespace(bound));
  const Chain chain{.backups = {*Take(50, false)}, .at = At(50)};
  for (const bool ignores : {false, true}) {
    std::vector<std::string> calls;
    const Target target = [&calls](std::string versions, bool /*last*/) {
      calls.push_back(std::move(versions));
      return calls.size() == 2 ? absl::AbortedError("a range") : absl::OkStatus();
    };
    sql::Tablespaces found;
    const RestoreOptions options{.ignores_placement = ignores, .tablespaces = &found};
    ASSERT_TRUE(RestoreBackup(place_.get(), chain, target, [](int64_t) {}, options).ok());
    sql::Tablespace sent = bound;
    if (ignores) sent.goal = {};
    const std::string record = sql::EncodeTablespace(sent);
    std::string expected;
    kv::AppendVersion({key, At(20), record}, &expected);
    ASSERT_EQ(calls.size(), 5);  // then the rows, and the catalog
    EXPECT_EQ(calls[1], expected);
    EXPECT_EQ(calls[2], expected);
    EXPECT_EQ(found.at(16400).goal, bound.goal);
  }
}

TEST_F(BackupTest, KeepsEarlierReleasesFromBackupsWithTablespaces) {
  EXPECT_TRUE(Take(50, false)->Encode().starts_with("steno backup 1\n"));
  cluster_.Put(kv::keys::Access(sql::kTablespaceKind, 0), 60, sql::EncodeTablespace({}));
  const Manifest with = *Take(70, true);
  EXPECT_TRUE(with.Encode().starts_with("steno backup 2\n"));
  EXPECT_EQ(*Manifest::Decode(with.Encode()), with);
}

TEST(NeededTablespaces, MustExistAndMayDiffer) {
  sql::Tablespaces all;
  all[0].goal.home = "us";
  all[7] = {.id = 7, .name = "eu", .goal = {.regions = {"a", "b"}}};
  all[8] = {.id = 8, .name = "unused"};
  EXPECT_EQ(CheckNeededTablespaces(all, {"eu"}, {{"pg_default", ""}}).status().message(),
            "create these tablespaces first, or pass --ignore-placement: eu WITH (regions='a,b')");
  EXPECT_EQ(*CheckNeededTablespaces(all, {"eu"}, {{"pg_default", ""}, {"eu", "regions='a,b'"}}),
            std::vector<std::string>(
                {"tablespace pg_default has the options () here, but had (home='us')"}));
}

TEST_F(BackupTest, LeavesOutRowsThatWereTruncated) {
  sql::TableDescriptor table;
  table.id = 20001;
  table.name = "t";
  table.indexes.resize(1);
  table.indexes[0].id = 1;
  table.indexes[0].primary = true;
  cluster_.Put(kv::keys::Descriptor(table.id), 20, EncodeDescriptor(sql::Descriptor(table)));
  cluster_.Put(Row(table.id, 1), 20, "a row");
  cluster_.Put(kv::keys::IndexPrefix(table.key_id(), 0), 20, "statistics");
  ASSERT_TRUE(Take(50, false).ok());
  table.indexes[0].id = 7;
  cluster_.Put(kv::keys::Descriptor(table.id), 60, EncodeDescriptor(sql::Descriptor(table)));
  cluster_.Put(kv::keys::IndexPrefix(table.key_id(), 7) + "1", 60, "a new row");
  ASSERT_TRUE(Take(70, true).ok());
  EXPECT_EQ(Restore(50)->count(Row(table.id, 1)), 1);
  const auto state = Restore(70);
  EXPECT_EQ(state->count(Row(table.id, 1)), 0);
  EXPECT_EQ(state->count(kv::keys::IndexPrefix(table.key_id(), 0)), 1);
  EXPECT_EQ(state->count(kv::keys::IndexPrefix(table.key_id(), 7) + "1"), 1);
}

TEST_F(BackupTest, HoldsKeysAndLogs) {
  cluster_.Put(Row(sql::KeysTable()->id, 1), 20, "a key");
  cluster_.Put(Row(sql::LogTable()->id, 1), 20, "an entry");
  cluster_.Put(Row(sql::NotificationsTable()->id, 1), 20, "of the moment");
  ASSERT_TRUE(Take(50, false).ok());
  const auto state = Restore(50);
  EXPECT_EQ(state->count(Row(sql::KeysTable()->id, 1)), 1);
  EXPECT_EQ(state->count(Row(sql::LogTable()->id, 1)), 1);
  EXPECT_EQ(state->count(Row(sql::NotificationsTable()->id, 1)), 0);
}

TEST_F(BackupTest, KeepsClustersApart) {
  ASSERT_TRUE(Take(50, false).ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(Take(60, false, "another").status()));
}

TEST_F(BackupTest, DoesNotChainTheBackupsOfTwoClusters) {
  std::vector<Manifest> finished = {*Take(50, false), *Take(60, true)};
  finished[0].cluster = "another";
  EXPECT_FALSE(FindChain(finished, At(60)).ok());
  EXPECT_FALSE(CheckChains(finished, [](const Manifest&) { return absl::OkStatus(); })[1].ok());
}

TEST_F(BackupTest, IsFullAfterTheClusterWasResetToAnOlderCopy) {
  cluster_.Put(sql::BackupHoldKey(), 49, "0");
  ASSERT_TRUE(Take(50, false).ok());
  const FakeCluster copy = cluster_;
  cluster_.Put(Row(20000, 30), 55, "not in the copy");
  cluster_.Put(sql::BackupHoldKey(), 59, "0");
  EXPECT_FALSE(Take(60, true)->full());
  cluster_ = copy;
  cluster_.Put(sql::BackupHoldKey(), 69, "0");
  EXPECT_TRUE(Take(70, true)->full());
  EXPECT_EQ(*Restore(70), cluster_.StateAt(70));
}

TEST_F(BackupTest, NamesTheDamagedFile) {
  const auto manifest = Take(50, false);
  ASSERT_TRUE(manifest.ok());
  EXPECT_TRUE(VerifyBackup(place_.get(), *manifest, [](int64_t) {}).ok());
  const std::string name = manifest->Name() + "/" + manifest->files[1].name;
  std::string bytes = *place_->Read(name);
  for (size_t i = 0; i < bytes.size(); ++i) {
    bytes[i] = static_cast<char>(bytes[i] ^ 4);
    ASSERT_TRUE(place_->Write(name, bytes).ok());
    const absl::Status status = VerifyBackup(place_.get(), *manifest, [](int64_t) {});
    EXPECT_TRUE(absl::IsDataLoss(status)) << status;
    EXPECT_NE(status.message().find(name), std::string::npos) << status;
    bytes[i] = static_cast<char>(bytes[i] ^ 4);
  }
}

TEST_F(BackupTest, DoesWithoutADamagedManifest) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Delete(Row(20000, 1), 55);
  const auto lost = Take(60, true);
  ASSERT_TRUE(lost.ok());
  const std::string name = lost->Name() + "/" + kManifest;
  std::string bytes = *place_->Read(name);
  bytes[bytes.size() / 2] = static_cast<char>(bytes[bytes.size() / 2] ^ 4);
  ASSERT_TRUE(place_->Write(name, bytes).ok());
  EXPECT_EQ(*Restore(50), cluster_.StateAt(50));
  ASSERT_EQ(damaged_.size(), 1);
  EXPECT_EQ(damaged_[0], name + ": the manifest is damaged");
  EXPECT_TRUE(absl::IsOutOfRange(Restore(60).status()));
  // The next one has what the damaged one had.
  ASSERT_TRUE(Take(70, true).ok());
  EXPECT_EQ(remarks_, name + ": the manifest is damaged\n");
  for (const int64_t at : {52, 60, 70}) EXPECT_EQ(*Restore(at), cluster_.StateAt(at)) << at;
}

TEST_F(BackupTest, NoticesThatTheNewestManifestIsGone) {
  ASSERT_TRUE(Take(50, false).ok());
  const std::string name = Take(60, true)->Name() + "/" + kManifest;
  ASSERT_TRUE(place_->Remove(name).ok());
  EXPECT_EQ(*Restore(50), cluster_.StateAt(50));
  EXPECT_EQ(std::exchange(damaged_, {}), std::vector<std::string>{name + " is missing"});
  ASSERT_TRUE(Take(70, true).ok());
  EXPECT_EQ(*Restore(60), cluster_.StateAt(60));
  EXPECT_TRUE(damaged_.empty());
}

TEST_F(BackupTest, FollowsALinkToABackupAndNoticesABrokenOne) {
  ASSERT_TRUE(Take(50, false).ok());
  cluster_.Delete(Row(20000, 1), 55);
  const fs::path link = directory_ / Take(60, true)->Name();
  fs::create_directory(directory_ / "disk");
  fs::rename(link, directory_ / "disk/moved");
  fs::create_directory_symlink("disk/moved", link);
  EXPECT_EQ(*Restore(std::nullopt), cluster_.StateAt(60));
  fs::remove_all(directory_ / "disk");
  EXPECT_EQ(*Restore(50), cluster_.StateAt(50));
  EXPECT_EQ(damaged_.size(), 1);
}

TEST(Manifest, ReadsWhatItWrites) {
  const Manifest manifest{.cluster = "c",
                          .program = "1.2",
                          .after = At(5),
                          .upto = At(9),
                          .settled = At(8),
                          .exact_from = At(7),
                          .files = {{"data-000001", 10, 0xabc, 3}},
                          .resume = kv::Key("\x10\x00z", 3)};
  std::string text = manifest.Encode();
  EXPECT_EQ(*Manifest::Decode(text), manifest);
  for (size_t i = 0; i < text.size(); ++i) {
    text[i] = static_cast<char>(text[i] ^ 1);
    EXPECT_FALSE(Manifest::Decode(text).ok()) << i;
    text[i] = static_cast<char>(text[i] ^ 1);
    EXPECT_FALSE(Manifest::Decode(std::string_view(text).substr(0, i)).ok()) << i;
  }
}

TEST(Times, AreReadAsInSql) {
  const kv::Timestamp time = kv::Timestamp::FromWall(981'173'100'123'456, 7);
  EXPECT_EQ(FormatTime(time), "2001-02-03 04:05:00.123456Z");
  EXPECT_GE(*ParseTime(FormatTime(time)), time);
  EXPECT_LT(*ParseTime(FormatTime(time)), time.Plus(1));
  EXPECT_EQ(FormatTime(*ParseTime("2001-02-03 05:05+01:00")), "2001-02-03 04:05:00Z");
  EXPECT_EQ(FormatTime(*ParseTime("2001-02-03")), "2001-02-03 00:00:00Z");
  EXPECT_FALSE(ParseTime("yesterday").ok());
}

}  // namespace
}  // namespace steno::backup
