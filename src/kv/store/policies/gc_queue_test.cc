#include "kv/store/policies/gc_queue.h"

#include <gtest/gtest.h>

#include <string>

#include "absl/strings/str_cat.h"
#include "kv/store/policies/gc_horizon.h"
#include "kv/store/store_group_test_util.h"

namespace steno::store {
namespace {

constexpr int64_t kTtlMs = 10'000;
// A pass begins within a second, once the others have told what they read, and takes a few ticks.
constexpr int64_t kSoonMs = 6'000;

GroupOptions Collecting(int nodes) {
  GroupOptions options{.nodes = nodes, .gc_ttl_ms = kTtlMs};
  options.tuning.gc = {.trigger = {.versions = 10}, .piece_versions = 7, .piece_keys = 5};
  return options;
}

int64_t Versions(const storage::Engine& engine) {
  int64_t versions = 0;
  const auto it = engine.NewIterator(storage::Cf::kData, {});
  for (it->Seek(""); it->Valid(); it->Next()) ++versions;
  return versions;
}

int Leaseholder(StoreGroup* group, int nodes) {
  for (int n = 1; n <= nodes; ++n) {
    const auto status = group->Status(n);
    if (status.has_value() && status->serves) return n;
  }
  return 0;
}

// `keys` keys, each of `versions` versions.
void WriteVersions(StoreGroup* group, int keys, int versions) {
  for (int version = 0; version < versions; ++version) {
    for (int key = 0; key < keys; ++key) {
      ASSERT_TRUE(group->Put(absl::StrCat("key", key), absl::StrCat(version)));
    }
  }
}

std::optional<kv::BatchResponse> ExecuteAt(StoreGroup* group, int n, kv::Timestamp ts,
                                           kv::Request request) {
  kv::BatchRequest batch;
  batch.range = kFirstRange;
  batch.txn = {.id = {9, 9}, .read_ts = ts, .uncertainty_limit = ts};
  batch.requests.push_back(std::move(request));
  std::optional<kv::BatchResponse> answer;
  group->store(n).Execute(std::move(batch),
                          [&](kv::BatchResponse response) { answer = std::move(response); });
  group->time().RunUntil(1000, [&] { return answer.has_value(); });
  return answer;
}

std::optional<kv::BatchResponse> ReadAt(StoreGroup* group, int n, kv::Timestamp ts) {
  return ExecuteAt(group, n, ts, kv::GetRequest{.key = "key0"});
}

TEST(GcQueue, RemovesWhatIsOldOnEveryReplica) {
  StoreGroup group(Collecting(3));
  ASSERT_TRUE(group.WaitForVoters(3));
  WriteVersions(&group, 8, 1);
  const int leader = Leaseholder(&group, 3);
  const kv::Timestamp before = group.Now(leader);
  WriteVersions(&group, 8, 5);
  const int64_t versions = Versions(group.engine(leader));
  group.time().Run(kTtlMs / 2);
  EXPECT_EQ(Versions(group.engine(leader)), versions);
  group.time().Run(kTtlMs / 2 + kSoonMs);
  // "first" and the keys, each with its newest version.
  for (int n = 1; n <= 3; ++n) EXPECT_EQ(Versions(group.engine(n)), 1 + 8) << n;
  EXPECT_EQ(group.Difference(1, 2), "");
  EXPECT_EQ(group.Difference(1, 3), "");
  EXPECT_EQ(group.store(leader).gc_stats().collected_versions, 8u * 5);
  EXPECT_EQ(group.store(leader).gc_stats().garbage_versions, 0u);
  EXPECT_EQ(group.Get("key7"), "4");
  const auto answer = ReadAt(&group, leader, before);
  ASSERT_TRUE(answer.has_value() && !answer->ok());
  EXPECT_TRUE(std::holds_alternative<kv::SnapshotTooOld>(answer->refusal()));

  // Then it rests, once the records of the commits have gone, too.
  group.time().Run(100'000);
  const uint64_t last_index = group.Status(leader)->last_index;
  group.time().Run(5 * kTtlMs);
  EXPECT_EQ(group.Status(leader)->last_index, last_index);
}

TEST(GcQueue, RemovesLongKeysInCommandsThatFitIntoAFrame) {
  GroupOptions options = Collecting(3);
  options.tuning.gc.piece_versions = GcOptions().piece_versions;
  StoreGroup group(options);
  ASSERT_TRUE(group.WaitForVoters(3));
  for (int n = 1; n <= 3; ++n) group.LimitFrames(n, 2 << 20);
  // So that all versions become garbage at once.
  group.SetReadsFrom(1, group.Now(1));
  for (int i = 0; i < 30; ++i) ASSERT_TRUE(group.Put(std::string(100 << 10, 'k'), "v"));
  group.time().Run(2 * kTtlMs);
  group.SetReadsFrom(1, std::nullopt);
  group.time().Run(kSoonMs);
  for (int n = 1; n <= 3; ++n) EXPECT_EQ(Versions(group.engine(n)), 2) << n;
}

TEST(GcQueue, ASplitDividesTheEstimate) {
  GroupOptions options = Collecting(1);
  options.gc_ttl_ms = 100 * kTtlMs;
  StoreGroup group(options);
  ASSERT_TRUE(group.WaitForVoters(1));
  WriteVersions(&group, 8, 3);
  group.time().Run(kSoonMs);
  const uint64_t before = group.store(1).gc_stats().garbage_versions;
  ASSERT_GE(before, 8U * 3);
  ASSERT_TRUE(group.Split("x", 2));
  ASSERT_TRUE(group.Split("g", 3));
  group.time().Run(kSoonMs);
  EXPECT_EQ(group.store(1).gc_stats().garbage_versions, before);
}

TEST(GcQueue, SparesWhatATransactionOfAnotherNodeReads) {
  StoreGroup group(Collecting(3));
  ASSERT_TRUE(group.WaitForVoters(3));
  WriteVersions(&group, 8, 1);
  const int leader = Leaseholder(&group, 3);
  const int reader = leader % 3 + 1;
  const kv::Timestamp ts = group.Now(reader);
  group.SetReadsFrom(reader, ts);
  WriteVersions(&group, 8, 5);
  group.time().Run(10 * kTtlMs);
  auto answer = ReadAt(&group, leader, ts);
  ASSERT_TRUE(answer.has_value() && answer->ok());
  EXPECT_EQ(std::get<kv::GetReply>(answer->replies()[0]).value, "0");
  // As CREATE INDEX does, however long it takes.
  answer = ExecuteAt(&group, leader, ts, kv::BulkWriteRequest{.writes = {{"entry", "1"}}});
  ASSERT_TRUE(answer.has_value());
  EXPECT_TRUE(answer->ok());
  group.SetReadsFrom(reader, std::nullopt);
  group.time().Run(kSoonMs);
  EXPECT_EQ(Versions(group.engine(leader)), 1 + 8 + 1);
  answer = ReadAt(&group, leader, ts);
  ASSERT_TRUE(answer.has_value());
  EXPECT_FALSE(answer->ok());
}

// The one that collected is lost between two pieces.
TEST(GcQueue, GoesOnUnderANewLeaseholder) {
  StoreGroup group(Collecting(3));
  ASSERT_TRUE(group.WaitForVoters(3));
  WriteVersions(&group, 8, 6);
  const int first = Leaseholder(&group, 3);
  const int64_t versions = Versions(group.engine(first));
  ASSERT_TRUE(group.time().RunUntil(kTtlMs + kSoonMs,
                                    [&] { return Versions(group.engine(first)) < versions; }));
  EXPECT_GT(Versions(group.engine(first)), 1 + 8);
  group.Kill(first);
  group.time().Run(3 * kTtlMs);
  const int second = Leaseholder(&group, 3);
  ASSERT_NE(second, 0);
  EXPECT_EQ(Versions(group.engine(second)), 1 + 8);
  EXPECT_EQ(group.Get("key7"), "5");
}

// What was written before a restart is looked for once.
TEST(GcQueue, RemovesWhatWasOldBeforeARestart) {
  StoreGroup group(Collecting(1));
  WriteVersions(&group, 8, 6);
  group.Kill(1);
  group.Start(1);
  group.time().Run(kTtlMs + kSoonMs);
  EXPECT_EQ(Versions(group.engine(1)), 1 + 8);
}

TEST(GcHorizon, IsBelowEveryTransactionThatCanBeHeardOf) {
  const auto at = [](int64_t seconds) { return kv::Timestamp::FromWall(seconds * 1'000'000); };
  constexpr int64_t kSecondNs = 1'000'000'000;
  constexpr int64_t kDay = 24 * 3600;
  GcHorizonInput in{.now = at(2 * kDay),
                    .history = {.kept_from = at(2 * kDay - 600), .oldest_snapshot = at(kDay)},
                    .max_offset_us = 1'000'000,
                    .reads_from = at(2 * kDay),
                    .now_ns = 5'000 * kSecondNs,
                    .started_ns = 0};
  EXPECT_EQ(GcHorizon(in, {}), at(2 * kDay - 601));

  std::map<kv::NodeId, PeerStatus> peers;
  PeerStatus& peer = peers[kv::NodeId(2)];
  peer.last_heard_ns = in.now_ns;
  peer.reads_from = at(2 * kDay - 700);
  EXPECT_EQ(GcHorizon(in, peers), at(2 * kDay - 700).Prev());
  in.reads_from = at(2 * kDay - 800);
  EXPECT_EQ(GcHorizon(in, peers), at(2 * kDay - 800).Prev());
  // For a day.
  peer.reads_from = at(100);
  EXPECT_EQ(GcHorizon(in, peers), at(kDay));
  // One that does not say what it reads holds all up...
  peer.reads_from = kv::Timestamp();
  EXPECT_EQ(GcHorizon(in, peers), kv::Timestamp());
  // ... while it is there, and one that was never heard of for as long.
  peer.last_heard_ns = in.now_ns - 601 * kSecondNs;
  EXPECT_EQ(GcHorizon(in, peers), at(2 * kDay - 800).Prev());
  peer.last_heard_ns = 0;
  in.started_ns = in.now_ns - 599 * kSecondNs;
  EXPECT_EQ(GcHorizon(in, peers), kv::Timestamp());
}

}  // namespace
}  // namespace steno::store
