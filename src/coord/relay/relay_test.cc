// Changes of keys that one node has made by another.
#include "coord/relay/relay.h"

#include <set>

#include "coord/coord_test_util.h"
#include "coord/relay/keys_codec.h"

namespace steno::coord {
namespace {

class RelayTest : public CoordTest {
 protected:
  RelayTest() {
    cluster_.observe = [this](kv::NodeId, const kv::BatchRequest& batch) {
      commits_ += std::holds_alternative<kv::CommitRequest>(batch.requests[0]) ? 1 : 0;
    };
  }

  // Has the node change so many keys at once; how it went with each.
  std::vector<KeysResult<TxnAnswer>> PutAt(Coordination* node, int count) {
    std::vector<KeysResult<TxnAnswer>> answers;
    for (int i = 0; i < count; ++i) {
      node->Submit(
          Puts({{"k" + std::to_string(i), "v"}}),
          [&answers](KeysResult<TxnAnswer> answer) { answers.push_back(std::move(answer)); });
    }
    time_.RunFor(kMinuteNs, [&] { return answers.size() == static_cast<size_t>(count); });
    return answers;
  }

  int commits_ = 0;
};

TEST_F(RelayTest, ChangesOfAllNodesAreMadeTogether) {
  PutAt(&other_, 1);  // it finds out where to
  time_.Run(10);
  commits_ = 0;
  std::set<int64_t> revisions;
  for (const auto& answer : PutAt(&other_, 60)) revisions.insert(answer->revision);
  EXPECT_EQ(revisions.size(), 60u);
  EXPECT_EQ(other_.hub.last(), *revisions.rbegin());
  EXPECT_LE(commits_, 3);
  // Whether the other takes any, and all that came at once.
  EXPECT_EQ(of_other_.asked_for_changes(), 2);
}

TEST_F(RelayTest, WhatIsWrongIsRefusedAsEver) {
  PutAt(&other_, 1);
  time_.Run(10);
  std::optional<KeysResult<TxnAnswer>> answer;
  for (const auto& [key, problem] :
       {std::pair("", Problem::kNoKey), std::pair("a", Problem::kNoSuchLease)}) {
    answer.reset();
    other_.Submit(Puts({{key, "v"}}, /*lease=*/7),
                  [&](KeysResult<TxnAnswer> given) { answer = std::move(given); });
    time_.RunFor(kMinuteNs, [&] { return answer.has_value(); });
    EXPECT_EQ(answer->error().problem, problem);
  }
}

TEST_F(RelayTest, WhatComesTwiceIsMadeOnce) {
  PutAt(&other_, 1);
  time_.Run(10);
  of_other_.repeats = true;
  const auto answers = PutAt(&other_, 1);
  time_.Run(100);
  EXPECT_EQ(answers[0]->revision, 3);
  EXPECT_EQ(Read("k0"), "k0=v@2/3v2");
}

TEST_F(RelayTest, ANodeThatStopsTakesNoMore) {
  PutAt(&other_, 1);
  time_.Run(10);
  all_.relay.Close();
  for (const auto& answer : PutAt(&other_, 5)) EXPECT_TRUE(answer.has_value());
}

TEST_F(RelayTest, WhatWasMadeIsKnownWhereTheAnswerIsLost) {
  PutAt(&other_, 1);
  time_.Run(10);
  of_other_.loses_answers = true;
  std::set<int64_t> revisions;
  for (const auto& answer : PutAt(&other_, 5)) revisions.insert(answer->revision);
  EXPECT_EQ(revisions, (std::set<int64_t>{3, 4, 5, 6, 7}));
  // From then on it makes them itself.
  for (const auto& answer : PutAt(&other_, 5)) EXPECT_TRUE(answer.has_value());
  EXPECT_EQ(Read("k0"), "k0=v@2/8v3");
}

TEST_F(RelayTest, WhatWasNotMadeIsMadeOnce) {
  PutAt(&other_, 1);
  time_.Run(10);
  // It comes after the other one was asked what has become of it.
  of_other_.delay_ns = 1'000'000'000;
  const auto answers = PutAt(&other_, 2);
  EXPECT_EQ(answers[0]->revision, 3);
  EXPECT_EQ(answers[1]->revision, 4);
  time_.Run(2000);
  EXPECT_EQ(Read("k"), "k0=v@2/3v2 k1=v@4/4v1");
}

TEST_F(RelayTest, NobodyReliesOnANodeThatWasFoundLongAgo) {
  PutAt(&other_, 1);
  time_.Run(5000);
  of_other_.loses_answers = true;
  EXPECT_TRUE(PutAt(&other_, 1)[0].has_value());
}

TxnOp Example(int depth) {
  TxnOp txn;
  txn.compares.push_back({.range = {"a", "b"},
                          .field = Field::kValue,
                          .result = Compare::Result::kLess,
                          .number = -5,
                          .value = "v"});
  txn.success.emplace_back(PutOp{.key = "k",
                                 .value = std::string("\0v", 2),
                                 .lease = 9,
                                 .wants_previous = true,
                                 .keeps_lease = true});
  txn.success.emplace_back(DeleteOp{.range = {"d", std::string(1, '\0')}, .wants_previous = true});
  txn.failure.emplace_back(RangeOp{.range = {"r"},
                                   .limit = 3,
                                   .revision = 4,
                                   .order = RangeOp::Order::kDescending,
                                   .target = Field::kMod,
                                   .count_only = true,
                                   .max_create = 7});
  if (depth > 0) txn.failure.emplace_back(std::make_shared<const TxnOp>(Example(depth - 1)));
  return txn;
}

template <typename T>
std::string Encoded(const T& value) {
  ByteWriter out;
  Encode(value, &out);
  return out.Take();
}

template <typename T>
void ExpectSameAfterwards(const T& value) {
  const std::string bytes = Encoded(value);
  T read{};
  ByteReader in(bytes);
  EXPECT_TRUE(Decode(&in, &read));
  EXPECT_TRUE(in.empty());
  EXPECT_EQ(Encoded(read), bytes);
  for (size_t size = 0; size < bytes.size(); ++size) {
    ByteReader part(std::string_view(bytes).substr(0, size));
    EXPECT_FALSE(Decode(&part, &read)) << size;
  }
}

TEST(KeysCodec, CarriesAll) {
  ExpectSameAfterwards(Example(3));
  const KeyRecord record{"k", "v", 1, 2, 3, 4};
  TxnAnswer inner{.succeeded = true, .revision = 8};
  inner.answers.emplace_back(RangeAnswer{.keys = {record, record}, .more = true, .count = 5});
  TxnAnswer answer{.revision = 9};
  answer.answers.emplace_back(PutAnswer{record});
  answer.answers.emplace_back(PutAnswer{});
  answer.answers.emplace_back(DeleteAnswer{.deleted = 1, .previous = {record}});
  answer.answers.emplace_back(std::make_shared<TxnAnswer>(inner));
  ExpectSameAfterwards(KeysResult<TxnAnswer>(answer));
  ExpectSameAfterwards(KeysResult<TxnAnswer>(KeysError{Problem::kNoSpace, "full"}));
}

}  // namespace
}  // namespace steno::coord
