// Reads by the short way: what they answer is what a request would have been answered, and where
// anything is out of the ordinary they answer nothing.
#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/rng.h"
#include "kv/api/local_reads.h"
#include "kv/range/gc_threshold.h"
#include "kv/range/replica_group_test_util.h"

namespace steno::range {
namespace {

using kv::Timestamp;

constexpr kv::TxnId kReader = {.high = 7, .low = 7};

class TryRead : public testing::Test {
 protected:
  TryRead() {
    group_.Advance(1'600);
    member_.replica().raft().Campaign(member_.clock().MonotonicNs());
    group_.Pump();
    Tick();
  }

  void Tick() {
    group_.Advance(kTestTickMs);
    for (int n = 1; n <= group_.size(); ++n) group_.member(n).replica().Tick();
    group_.Pump();
  }

  // Its answer; nothing: it waits.
  std::optional<kv::BatchResponse> Execute(kv::TxnMeta txn, kv::Request request) {
    kv::BatchRequest batch;
    batch.range = kTestRange;
    batch.txn = std::move(txn);
    batch.requests.push_back(std::move(request));
    std::optional<kv::BatchResponse> answer;
    member_.replica().Execute(std::move(batch),
                              [&](kv::BatchResponse response) { answer = std::move(response); });
    group_.Pump();
    return answer;
  }
  kv::TxnMeta NewTxn() {
    const Timestamp now = member_.hlc().Now();
    return {.id = {.high = 1, .low = ++txns_}, .read_ts = now, .uncertainty_limit = now};
  }
  kv::CommitRequest Commit(kv::Key key, std::optional<std::string> value) {
    return {.writes = {{std::move(key), std::move(value)}},
            .reads = {},
            .expires_at = member_.hlc().Now().Plus(3'600'000'000)};
  }
  Timestamp Write(const kv::Key& key, std::optional<std::string> value) {
    auto answer = Execute(NewTxn(), Commit(key, std::move(value)));
    EXPECT_TRUE(answer.has_value() && answer->ok());
    return std::get<kv::CommitReply>(answer->replies()[0]).commit_ts;
  }

  // "-": nothing is there; nullopt: it has to take the long way.
  std::optional<std::string> Read(const kv::LocalRead& read) {
    std::string bytes;
    kv::LocalValue value{.bytes = &bytes};
    if (!member_.replica().TryRead(read, &value)) return std::nullopt;
    version_ = value.version;
    return value.found ? bytes : "-";
  }
  std::optional<std::string> Read(const kv::Key& key, const std::vector<kv::Guard>& guards = {}) {
    return Read(kv::LocalRead{.range = kTestRange, .key = key, .guards = guards});
  }
  std::optional<std::string> ReadAt(const kv::Key& key, Timestamp ts) {
    return Read(kv::LocalRead{
        .range = kTestRange, .key = key, .guards = {}, .txn = kReader, .read_ts = ts});
  }

  TestGroup group_{1, kEvaluationSteps, kApplyHereBytesMax, {"b", "y"}};
  TestMember& member_ = group_.member(1);
  Timestamp version_;  // of the last read that was answered
  uint64_t txns_ = 0;
};

TEST_F(TryRead, SeesWhatIsNewest) {
  EXPECT_EQ(Read("k"), "-");
  const Timestamp first = Write("k", "1");
  EXPECT_EQ(Read("k"), "1");
  EXPECT_EQ(version_, first);
  const Timestamp second = Write("k", "2");
  EXPECT_EQ(Read("k"), "2");
  EXPECT_EQ(version_, second);
  Write("k", std::nullopt);
  EXPECT_EQ(Read("k"), "-");
  // It may be the range's no more.
  EXPECT_EQ(Read("a"), std::nullopt);
  EXPECT_EQ(Read("y"), std::nullopt);
}

TEST_F(TryRead, LeavesWhatIsBeingWritten) {
  Write("k", "1");
  member_.holds_log = true;
  bool committed = false;
  kv::BatchRequest batch;
  batch.range = kTestRange;
  batch.txn = NewTxn();
  batch.requests.emplace_back(Commit("k", "2"));
  member_.replica().Execute(std::move(batch),
                            [&](const kv::BatchResponse& response) { committed = response.ok(); });
  group_.Pump();
  EXPECT_EQ(Read("k"), std::nullopt);
  EXPECT_EQ(Read("other"), "-");
  member_.holds_log = false;
  group_.Pump();
  EXPECT_TRUE(committed);
  EXPECT_EQ(Read("k"), "2");
}

TEST_F(TryRead, LeavesIntents) {
  Write("k", "1");
  const kv::TxnMeta txn = NewTxn();
  const kv::StagedTxn owner{"k", txn.read_ts, txn.read_ts.Plus(3'600'000'000)};
  const auto staged = Execute(txn, kv::StageRequest{.owner = owner, .writes = {{"k", "2"}}});
  ASSERT_TRUE(staged.has_value() && staged->ok());
  EXPECT_EQ(Read("k"), std::nullopt);
  EXPECT_EQ(Read("other"), "-");
  const auto settled = Execute(txn, kv::ResolveRequest{{kv::Span::Point("k")}, /*commit=*/true});
  ASSERT_TRUE(settled.has_value() && settled->ok());
  EXPECT_EQ(Read("k"), "2");
}

// What is written later stands above it.
TEST_F(TryRead, IsRespectedByWhoWrites) {
  const kv::TxnMeta writer = NewTxn();
  member_.clock().Advance(5'000'000);
  const Timestamp read_ts = member_.hlc().Now();
  EXPECT_EQ(ReadAt("k", read_ts), "-");
  auto answer = Execute(writer, Commit("k", "1"));
  ASSERT_TRUE(answer.has_value() && answer->ok());
  EXPECT_GT(std::get<kv::CommitReply>(answer->replies()[0]).commit_ts, read_ts);
  EXPECT_EQ(Read("k"), "1");
}

TEST_F(TryRead, LeavesVersionsAboveATransactionsTime) {
  const Timestamp before = member_.hlc().Now();
  const Timestamp version = Write("k", "1");
  EXPECT_EQ(ReadAt("k", before), std::nullopt);
  EXPECT_EQ(ReadAt("k", version), "1");
  EXPECT_EQ(ReadAt("other", before), "-");
}

TEST_F(TryRead, LeavesTimesThatAreCollectedOrToCome) {
  Write("k", "1");
  const Timestamp now = member_.hlc().Now();
  EXPECT_EQ(ReadAt("k", now), "1");
  EXPECT_EQ(Read({.range = kTestRange, .key = "k", .guards = {}, .until = now}), std::nullopt);
  EXPECT_EQ(ReadAt("k", now.Plus(3'600'000'000)), std::nullopt) << "the lease ends before it";
  member_.clock().Advance(1'000'000);
  member_.replica().ProposeCommand(RaiseGcThreshold(kTestRange, member_.hlc().Now()));
  group_.Pump();
  EXPECT_EQ(ReadAt("k", now), std::nullopt);
  EXPECT_EQ(Read("k"), "1");
}

TEST_F(TryRead, ProvesItsGuards) {
  Write("k", "1");
  const Timestamp version = Write("table", "1");
  // What nobody has asked for lately takes the long way.
  EXPECT_EQ(Read("table"), "1");
  EXPECT_EQ(Read("missing"), "-");
  EXPECT_EQ(Read("k", {{"table", version}, {"missing", {}}}), "1");
  EXPECT_EQ(Read("k", {{"table", {}}}), std::nullopt);
  EXPECT_EQ(Read("k", {{"missing", version}}), std::nullopt);
  EXPECT_EQ(Read("k", {{"a", {}}}), std::nullopt) << "another range's";
  Write("table", "2");
  EXPECT_EQ(Read("k", {{"table", version}}), std::nullopt);
}

TEST_F(TryRead, NeedsTheLeaseAndAClock) {
  Write("k", "1");
  member_.serving = absl::UnavailableError("the clock is off");
  EXPECT_EQ(Read("k"), std::nullopt);
  member_.serving = absl::OkStatus();
  EXPECT_EQ(Read("k"), "1");
  // As after a pause of the process: nobody has renewed it.
  group_.Advance(10'000);
  EXPECT_EQ(Read("k"), std::nullopt);
}

TEST(TryReadOfAGroup, IsTheLeadersAlone) {
  TestGroup group(3);
  group.Advance(1'600);
  group.member(2).replica().raft().Campaign(group.member(2).clock().MonotonicNs());
  group.Pump();
  for (int i = 0; i < 30; ++i) {
    group.Advance(kTestTickMs);
    for (int n = 1; n <= 3; ++n) group.member(n).replica().Tick();
    group.Pump();
  }
  for (int n = 1; n <= 3; ++n) {
    std::string bytes;
    kv::LocalValue value{.bytes = &bytes};
    const kv::LocalRead read{.range = kTestRange, .key = "k", .guards = {}};
    EXPECT_EQ(group.member(n).replica().TryRead(read, &value), n == 2) << n;
  }
}

// Whatever it answers, a request answers at the same time.
TEST_F(TryRead, AgreesWithRequests) {
  Rng rng(1);
  int answered = 0;
  for (int i = 0; i < 3'000 && !HasFailure(); ++i) {
    const kv::Key key(1, static_cast<char>('b' + rng.Below(8)));
    member_.clock().Advance(10'000);
    if (i % 100 == 0) Tick();
    if (rng.Chance(1, 3)) {
      Write(key, rng.Chance(1, 4) ? std::nullopt : std::optional(std::to_string(i)));
      continue;
    }
    const Timestamp now = member_.hlc().Now();
    const Timestamp ts = rng.Chance(1, 2) ? now : now.Plus(-static_cast<int64_t>(rng.Below(50)));
    const std::optional<std::string> read = ReadAt(key, ts);
    if (!read.has_value()) continue;
    ++answered;
    auto answer = Execute({.id = kReader, .read_ts = ts, .uncertainty_limit = ts},
                          kv::GetRequest{.key = key});
    ASSERT_TRUE(answer.has_value() && answer->ok());
    const auto& get = std::get<kv::GetReply>(answer->replies()[0]);
    EXPECT_EQ(*read, get.value.value_or("-"));
    EXPECT_EQ(version_, get.version);
  }
  EXPECT_GT(answered, 500);
}

}  // namespace
}  // namespace steno::range
