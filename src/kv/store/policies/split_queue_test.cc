#include "kv/store/policies/split_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "kv/storage/mvcc_key.h"
#include "kv/store/store_group_test_util.h"

namespace steno::store {
namespace {

constexpr int kRows = 300;
constexpr int64_t kRowBytes = 4000;

std::string LoadKey(int i) {
  return absl::StrCat("key", 1000 + i);
}

void Write(StoreGroup* group, int from, int to) {
  for (int i = from; i < to; ++i) {
    ASSERT_TRUE(group->Put(LoadKey(i), std::string(kRowBytes, static_cast<char>('a' + i % 20))));
  }
}

// The borders between the ranges, without that of everything.
std::vector<kv::Key> Borders(StoreGroup* group) {
  std::vector<kv::Key> borders;
  for (const RangeStatus& status : group->Statuses(1)) {
    if (status.range != kFirstRange) borders.push_back(status.descriptor.span.start);
  }
  std::ranges::sort(borders);
  return borders;
}

TEST(SplitQueue, FindsTheRowInTheMiddle) {
  StoreGroup group({.nodes = 1});
  Write(&group, 0, kRows);
  ASSERT_TRUE(group.FlushEngine(1).ok());
  const kv::Span all{"\x10", kv::keys::kGlobalMax};
  for (const double part : {0.1, 0.5, 0.9}) {
    const auto key = FindKeyAt(group.engine(1), all, part);
    ASSERT_TRUE(key.has_value());
    EXPECT_GE(*key, LoadKey(static_cast<int>(kRows * (part - 0.1)))) << part;
    EXPECT_LE(*key, LoadKey(static_cast<int>(kRows * (part + 0.1)))) << part;
  }
  EXPECT_EQ(FindKeyAt(group.engine(1), {"x", "y"}, 0.5), std::nullopt);
}

// Keys of tables begin with two numbers of eight bytes, nearly all of them zero.
TEST(SplitQueue, FindsTheRowInTheMiddleOfManyTables) {
  StoreGroup group({.nodes = 1});
  const auto name = [](int i) {
    return kv::keys::IndexPrefix(
               kv::keys::InDefaultTablespace(16384 + static_cast<uint64_t>(i) / 50), 1) +
           LoadKey(i);
  };
  for (int i = 0; i < kRows; ++i) ASSERT_TRUE(group.Put(name(i), std::string(kRowBytes, 'x')));
  ASSERT_TRUE(group.FlushEngine(1).ok());
  const auto key = FindKeyAt(group.engine(1), {"\x10", kv::keys::kGlobalMax}, 0.5);
  ASSERT_TRUE(key.has_value());
  EXPECT_GE(*key, name(kRows * 4 / 10));
  EXPECT_LE(*key, name(kRows * 6 / 10));
}

TEST(SplitQueue, HalvesARangeThatHoldsTooMuch) {
  StoreGroup group({.nodes = 3, .range_max_bytes = kRows * kRowBytes * 3 / 4});
  for (int i = 0; i < kRows; ++i) Write(&group, i * 7 % kRows, i * 7 % kRows + 1);
  ASSERT_TRUE(group.FlushEngine(1).ok());
  ASSERT_TRUE(group.time().RunUntil(60'000, [&] { return !Borders(&group).empty(); }));
  group.time().Run(60'000);
  const std::vector<kv::Key> borders = Borders(&group);
  ASSERT_EQ(borders.size(), 1u) << "each half has room";
  EXPECT_GE(borders[0], LoadKey(kRows / 3));
  EXPECT_LE(borders[0], LoadKey(kRows * 2 / 3));
  for (int i = 0; i < kRows; i += 10) EXPECT_TRUE(group.Get(LoadKey(i)).has_value());
}

// The engine's guess of what is in memory alone may be far too low; a simulated one's is nothing.
TEST(SplitQueue, CountsRowsThatAreInNoFileYet) {
  StoreGroup group({.nodes = 1, .range_max_bytes = kRows * kRowBytes * 3 / 4});
  for (int i = 0; i < kRows; ++i) Write(&group, i * 7 % kRows, i * 7 % kRows + 1);
  ASSERT_EQ(group.engine(1).ApproximateBytes({storage::Cf::kData, storage::MvccBound(LoadKey(0)),
                                              storage::MvccBound(LoadKey(kRows))}),
            0u);
  ASSERT_TRUE(group.time().RunUntil(60'000, [&] { return !Borders(&group).empty(); }));
  EXPECT_GE(Borders(&group)[0], LoadKey(kRows / 3));
  EXPECT_LE(Borders(&group)[0], LoadKey(kRows * 2 / 3));
}

TEST(SplitQueue, ManySmallRangesThatAreWrittenKeepNoneWaiting) {
  constexpr int kSmall = 25;
  StoreGroup group({.nodes = 1, .range_max_bytes = kRows * kRowBytes * 3 / 4});
  const auto small = [](int i) { return absl::StrCat("a", 100 + i); };
  for (int i = 0; i < kSmall; ++i) ASSERT_TRUE(group.Split(small(i), 100 + i));
  ASSERT_TRUE(group.Split(LoadKey(0), 200));
  const auto write_for = [&](int seconds) {
    for (int second = 0; second < seconds; ++second) {
      for (int i = 0; i < kSmall; ++i) ASSERT_TRUE(group.Put(small(i), "x"));
      group.time().Run(1'000);
    }
  };
  write_for(15);
  for (int i = 0; i < kRows; ++i) Write(&group, i * 7 % kRows, i * 7 % kRows + 1);
  write_for(15);
  EXPECT_GT(Borders(&group).size(), kSmall + 1u);
}

TEST(SplitQueue, ARangeThatGrowsAtItsEndKeepsMostOfItsRows) {
  StoreGroup group({.nodes = 1, .range_max_bytes = kRows * kRowBytes});
  Write(&group, 0, kRows);
  for (int i = 0; i < 2100; ++i) ASSERT_TRUE(group.Put(absl::StrCat("key9", 1000 + i), "x"));
  ASSERT_TRUE(group.FlushEngine(1).ok());
  ASSERT_TRUE(group.time().RunUntil(60'000, [&] { return !Borders(&group).empty(); }));
  EXPECT_GE(Borders(&group)[0], LoadKey(kRows * 3 / 4));
}

TEST(SpreadLeaders, EachNodeLeadsItsShare) {
  StoreGroup group({.nodes = 3});
  Write(&group, 0, 60);
  ASSERT_TRUE(group.WaitForVoters(3));
  for (int i = 1; i < 6; ++i)
    ASSERT_TRUE(group.Split(LoadKey(i * 10), static_cast<uint64_t>(i) + 1));
  const auto led = [&](int n) {
    return std::ranges::count_if(group.Statuses(n), &RangeStatus::serves);
  };
  const auto is_even = [&] { return led(1) == 2 && led(2) == 2 && led(3) == 2; };
  // Though somebody keeps looking at them there.
  for (int ms = 0; ms < 60'000 && !is_even(); ms += 100) {
    for (const RangeStatus& status : group.Statuses(1)) {
      kv::BatchRequest batch{.range = status.range};
      batch.txn.id = {9, 9};
      batch.requests.emplace_back(kv::DescribeRequest{status.descriptor.span.start});
      for (int i = 0; i < 16; ++i) group.store(1).Execute(batch, [](const kv::BatchResponse&) {});
    }
    group.time().Run(100);
  }
  EXPECT_TRUE(is_even());
  for (int i = 0; i < 60; ++i) EXPECT_TRUE(group.Get(LoadKey(i)).has_value());
  const auto leaderships = [&] {
    uint64_t count = 0;
    for (const int n : {1, 2, 3}) {
      for (const RangeStatus& status : group.Statuses(n)) count += status.stats.leaderships;
    }
    return count;
  };
  const uint64_t before = leaderships();
  group.time().Run(60'000);
  EXPECT_EQ(leaderships(), before) << "then they stay";
}

// `fault` takes about four seconds, and leaves node 3 working.
void ExpectStableLeadersDuring(absl::FunctionRef<void(StoreGroup*)> fault) {
  StoreGroup group({.nodes = 3, .borders = {"g", "h", "i", "j", "k"}});
  ASSERT_TRUE(group.WaitForVoters(3));
  const auto has_its_share = [&] {
    return std::ranges::count_if(group.Statuses(3), &RangeStatus::serves) == 2;
  };
  const auto terms_after_faults = [&] {
    for (int i = 0; i < 6; ++i) fault(&group);
    uint64_t sum = 0;
    for (const RangeStatus& status : group.Statuses(1)) sum += status.term;
    return sum;
  };
  ASSERT_TRUE(group.time().RunUntil(60'000, has_its_share));
  group.Cut(3, true);
  group.time().Run(3'000);
  group.Cut(3, false);
  const uint64_t settled = terms_after_faults();
  EXPECT_EQ(terms_after_faults(), settled);
  EXPECT_TRUE(group.time().RunUntil(60'000, has_its_share));
}

TEST(SpreadLeaders, ANodeWithASlowDiskIsOfferedNone) {
  ExpectStableLeadersDuring([](StoreGroup* group) {
    for (int i = 0; i < 3; ++i) {
      group->HoldLog(3, true);
      group->time().Run(1'300);
      group->HoldLog(3, false);
      group->time().Run(1);
    }
  });
}

TEST(SpreadLeaders, AFlappingNodeIsOfferedNone) {
  ExpectStableLeadersDuring([](StoreGroup* group) {
    group->Cut(3, true);
    group->time().Run(1'500);
    group->Cut(3, false);
    group->time().Run(3'000);
  });
}

// Returns 0 during a transfer.
int LeaseholderOf(StoreGroup* group, kv::RangeId range) {
  for (const int n : {1, 2, 3}) {
    for (const RangeStatus& status : group->Statuses(n)) {
      if (status.range == range && status.serves) return n;
    }
  }
  return 0;
}

void ReadFrom(StoreGroup* group, int gateway, kv::RangeId range, int ms) {
  for (int i = 0; i < ms / 10; ++i) {
    kv::BatchRequest batch{.range = range};
    batch.txn = {.id = {9, 9}, .read_ts = kv::Timestamp::FromWall(group->time().clock().WallUs())};
    batch.requests.emplace_back(kv::GetRequest{.key = LoadKey(40)});
    const int n = LeaseholderOf(group, range);
    const auto answered = [](const kv::BatchResponse&) {};
    const kv::NodeId from(static_cast<uint32_t>(gateway));
    if (n != 0) group->store(n).Execute(std::move(batch), answered, from);
    group->time().Run(10);
  }
}

TEST(SpreadLeaders, ARangeStaysUntilItsLongTransactionEnds) {
  StoreGroup group({.nodes = 3});
  Write(&group, 0, 60);
  ASSERT_TRUE(group.WaitForVoters(3));
  constexpr kv::RangeId kRange(2);
  ASSERT_TRUE(group.Split(LoadKey(30), kRange.value()));
  group.time().Run(20'000);
  const int first = LeaseholderOf(&group, kRange);
  const int reader = first % 3 + 1;
  const auto send = [&](kv::Request request) {
    kv::BatchRequest batch{.range = kRange};
    batch.txn = {.id = {8, 8}, .read_ts = kv::Timestamp::FromWall(group.time().clock().WallUs())};
    batch.requests.push_back(std::move(request));
    const auto answered = [](const kv::BatchResponse& response) { EXPECT_TRUE(response.ok()); };
    group.store(first).Execute(std::move(batch), answered);
  };
  send(kv::GetRequest{.key = LoadKey(50), .lock = kv::LockStrength::kExclusive});
  for (int i = 0; i < 40; ++i) {
    ReadFrom(&group, reader, kRange, 1000);
    ASSERT_EQ(LeaseholderOf(&group, kRange), first);
    send(kv::HeartbeatRequest{});
  }
  send(kv::RollbackRequest{});
  ReadFrom(&group, reader, kRange, 30'000);
  EXPECT_EQ(LeaseholderOf(&group, kRange), reader);
}

TEST(SpreadLeaders, ARangeThatOneNodeReadsIsLedThere) {
  StoreGroup group({.nodes = 3});
  Write(&group, 0, 60);
  ASSERT_TRUE(group.WaitForVoters(3));
  constexpr kv::RangeId kRange(2);
  ASSERT_TRUE(group.Split(LoadKey(30), kRange.value()));
  const auto leader = [&] { return LeaseholderOf(&group, kRange); };
  group.time().Run(20'000);
  const int reader = leader() % 3 + 1;
  const auto read = [&](int ms) { ReadFrom(&group, reader, kRange, ms); };
  for (int i = 0; i < 30 && leader() != reader; ++i) read(1000);
  EXPECT_EQ(leader(), reader);
  read(30'000);
  EXPECT_EQ(leader(), reader) << "it stays for as long as it is read";
}

}  // namespace
}  // namespace steno::store
