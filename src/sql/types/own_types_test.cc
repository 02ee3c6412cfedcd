#include "sql/types/own_types.h"

#include <gtest/gtest.h>

#include <map>

#include "base/rng.h"
#include "sql/types/compare.h"
#include "sql/types/io.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

constexpr TypeId kMood{16404};

class TestTypes final : public OwnTypes {
 public:
  const std::vector<EnumLabel>* LabelsOf(TypeId type) const override {
    return type == kMood ? &labels : nullptr;
  }
  std::string OwnTypeName(TypeId type) const override { return type == kMood ? "mood" : ""; }

  std::vector<EnumLabel> labels = {{"sad", "@"}, {"it's, ok", "P"}, {"happy", "P\x80"}};
};

TEST(OwnTypes, ThereIsAlwaysAPlaceBetweenTwo) {
  for (const size_t count : {1, 3, 60, 64, 1000, 20000}) {
    const std::vector<std::string> places = PlacesFor(count);
    ASSERT_EQ(places.size(), count);
    EXPECT_TRUE(std::ranges::is_sorted(places, std::less_equal<>()));
  }
  Rng rng(1);
  std::vector<std::string> places = PlacesFor(3);
  for (int i = 0; i < 3000; ++i) {
    // Most of them beside the one before, where room is scarce.
    const size_t at = rng.Below(4) == 0 ? rng.Below(places.size() + 1) : places.size() / 2;
    const std::string before = at == 0 ? "" : places[at - 1];
    const std::string after = at == places.size() ? "" : places[at];
    const std::string between = PlaceBetween(before, after);
    ASSERT_LT(before, between);
    ASSERT_TRUE(after.empty() || between < after);
    ASSERT_EQ(between.find('\0'), std::string::npos);
    places.insert(places.begin() + static_cast<ptrdiff_t>(at), between);
  }
}

TEST(OwnTypes, NumbersSayWhatATypeIs) {
  EXPECT_TRUE(IsEnum(kMood));
  EXPECT_EQ(ArrayOf(kMood), TypeId{16405});
  EXPECT_EQ(ElementOf(TypeId{16405}), kMood);
  EXPECT_TRUE(IsTrueArray(TypeId{16405}));
  EXPECT_FALSE(IsEnum(TypeId{16405}));
  EXPECT_FALSE(IsEnum(TypeId::kInt4));
  EXPECT_EQ(CategoryOf(kMood), TypeCategory::kEnum);
  EXPECT_TRUE(IsComposite(TypeId{16406}));
  EXPECT_EQ(ElementOf(TypeId{16407}), TypeId{16406});
}

TEST(OwnTypes, FieldsThatARowDoesNotHaveYetAreNull) {
  constexpr TypeId kPair{16406};
  const auto row = [](std::initializer_list<Datum> values) {
    RecordValue record;
    for (const Datum& value : values) {
      record.types.push_back(Type{TypeId::kInt4});
      record.values.push_back(value);
    }
    return Datum::FromRecord(std::move(record));
  };
  const Datum old_row = row({Datum::Int(1)});
  const Datum same = row({Datum::Int(1), Datum::Null()});
  EXPECT_EQ(Compare(kPair, old_row, same), 0);
  EXPECT_EQ(Hash(kPair, old_row), Hash(kPair, same));
  EXPECT_LT(Compare(kPair, row({Datum::Int(1), Datum::Int(2)}), old_row), 0);
}

TEST(OwnTypes, ValuesReadAndPrintAsLabels) {
  const TestTypes types;
  FormatSettings settings;
  settings.own_types = &types;
  const SqlResult<Datum> happy = TextIn(Type{kMood}, "happy", settings);
  ASSERT_TRUE(happy.has_value());
  EXPECT_EQ(happy->as_string(), "P\x80");
  EXPECT_EQ(*TextOut(Type{kMood}, *happy, settings), "happy");
  const SqlResult<Datum> none = TextIn(Type{kMood}, "glad", settings);
  ASSERT_FALSE(none.has_value());
  EXPECT_EQ(WithOwnNames(none.error().message, types, MarkerContext::kMessage),
            "invalid input value for enum mood: \"glad\"");
}

TEST(OwnTypes, WhatIsStoredNamesAPlace) {
  const TestTypes types;
  const std::string happy = *TextOut(Type{kMood}, Datum::String("P\x80"));
  EXPECT_EQ(happy, "\x02l16404.5080\x03");
  // With the labels at hand as well as without.
  FormatSettings settings;
  settings.own_types = &types;
  EXPECT_EQ(TextIn(Type{kMood}, happy)->as_string(), "P\x80");
  EXPECT_EQ(TextIn(Type{kMood}, happy, settings)->as_string(), "P\x80");
  EXPECT_FALSE(TextIn(Type{kMood}, "\x02l16404.99\x03", settings).has_value());
  EXPECT_FALSE(TextIn(Type{TypeId{16408}}, happy).has_value());

  const std::string expr =
      "('\x02l16404.50\x03'::\x02t16404\x03 = ANY ('{\x02l16404.40\x03,\x02"
      "l16404.50\x03}'::\x02t16404\x03[]))";
  EXPECT_EQ(WithOwnNames(expr, types, MarkerContext::kSql),
            "('it''s, ok'::mood = ANY ('{sad,\"it''s, ok\"}'::mood[]))");
  EXPECT_EQ(WithOwnNames("Key (m)=(\x02l16404.50\x03)", types, MarkerContext::kMessage),
            "Key (m)=(it's, ok)");
  const std::string quoted_name = "(\"" + happy + "\" > 0)";
  EXPECT_EQ(WithOwnNames(quoted_name, types, MarkerContext::kSql), quoted_name);
  // What is no marker, or names nothing, stays.
  for (const char* text :
       {"\x02", "\x02\x03", "\x02t5\x03", "\x02t16408\x03", "\x02l16404.4\x03"}) {
    EXPECT_EQ(WithOwnNames(text, types, MarkerContext::kMessage), text);
  }
}

}  // namespace
}  // namespace steno::sql
