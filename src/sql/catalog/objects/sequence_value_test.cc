#include "sql/catalog/objects/sequence_value.h"

#include <gtest/gtest.h>

#include "base/rng.h"

namespace steno::sql {
namespace {

SequenceDescriptor Make(int64_t min, int64_t max, int64_t increment, bool cycle) {
  SequenceDescriptor s;
  s.name = "s";
  s.min = min;
  s.max = max;
  s.increment = increment;
  s.cycle = cycle;
  s.first = s.start = increment > 0 ? min : max;
  return s;
}

std::vector<int64_t> ValuesOf(const std::vector<SequenceRun>& runs) {
  std::vector<int64_t> values;
  for (const SequenceRun& run : runs) {
    for (int64_t i = 0; i < run.count; ++i) values.push_back(run.At(i));
  }
  return values;
}

TEST(SequenceValue, EndsOrBeginsAnew) {
  SequenceValue value{1, false};
  EXPECT_EQ(ValuesOf(Advance(Make(1, 5, 2, false), 10, &value)), (std::vector<int64_t>{1, 3, 5}));
  EXPECT_TRUE(Advance(Make(1, 5, 2, false), 1, &value).empty());
  EXPECT_EQ(ValuesOf(Advance(Make(1, 5, 2, true), 4, &value)), (std::vector<int64_t>{1, 3, 5, 1}));
}

TEST(SequenceValue, SkipsReservedNumbersBeyondNewBounds) {
  SequenceValue value{40, true};
  EXPECT_EQ(ValuesOf(Advance(Make(1, 10, -1, false), 2, &value)), (std::vector<int64_t>{10, 9}));
}

TEST(SequenceValue, GoesToTheEndOfItsType) {
  const SequenceDescriptor up = Make(INT64_MIN, INT64_MAX, 1, false);
  SequenceValue value{INT64_MAX - 1, true};
  EXPECT_EQ(ValuesOf(Advance(up, 5, &value)), (std::vector<int64_t>{INT64_MAX}));
  const SequenceDescriptor wide = Make(INT64_MIN, INT64_MAX, INT64_MAX, false);
  value = {INT64_MIN, false};
  EXPECT_EQ(ValuesOf(Advance(wide, 9, &value)),
            (std::vector<int64_t>{INT64_MIN, -1, INT64_MAX - 1}));
  const SequenceDescriptor down = Make(INT64_MIN, -1, INT64_MIN, false);
  value = {-1, false};
  EXPECT_EQ(ValuesOf(Advance(down, 9, &value)), (std::vector<int64_t>{-1}));
}

// However many are asked for at a time, the values are those that come one by one.
TEST(SequenceValue, OneByOneOrTogether) {
  Rng rng(1);
  for (int round = 0; round < 2000; ++round) {
    const int64_t min = rng.Between(-20, 10);
    const int64_t max = min + rng.Between(1, 30);
    const int64_t step = rng.Between(1, 7) * (rng.Below(2) == 0 ? 1 : -1);
    const SequenceDescriptor s = Make(min, max, step, rng.Below(2) == 0);
    SequenceValue together = FirstValueOf(s);
    SequenceValue single = FirstValueOf(s);
    for (int i = 0; i < 4; ++i) {
      const int64_t count = rng.Between(1, 20);
      std::vector<int64_t> expected;
      for (int64_t k = 0; k < count; ++k) {
        for (const int64_t v : ValuesOf(Advance(s, 1, &single))) expected.push_back(v);
      }
      EXPECT_EQ(ValuesOf(Advance(s, count, &together)), expected);
      EXPECT_EQ(together, single);
    }
  }
}

TEST(SequenceValue, BytesRoundTrip) {
  for (const SequenceValue& value : {SequenceValue{1, false}, SequenceValue{INT64_MIN, true}}) {
    const std::string bytes = EncodeSequenceValue(value);
    EXPECT_EQ(DecodeSequenceValue(bytes), value);
    EXPECT_FALSE(DecodeSequenceValue(bytes + "x").has_value());
    EXPECT_FALSE(DecodeSequenceValue(bytes.substr(1)).has_value());
  }
}

}  // namespace
}  // namespace steno::sql
