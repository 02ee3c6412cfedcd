// Runs testdata/collation/*.td:
//   sort locale=L [equal]  each line below is a text; prints them as the locale sorts them, on one
//                          line those that are equal by its rules (`equal`: texts may differ)
// and checks that keys and hashes agree with that order.
#include "sql/types/text/collation.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sql/types/compare.h"
#include "sql/types/row_codec.h"
#include "sql/types/text/text_util.h"
#include "testing/datadriven.h"

namespace steno::sql {
namespace {

std::string KeyOf(TypeId type, const Datum& value, bool descending) {
  std::string key;
  EncodeKeyColumn(BytewiseKey(Type{type}), value, descending, &key);
  return key;
}

TEST(RangeOfPrefix, HasEveryTextWithThePrefix) {
  const std::vector<std::string> pieces = {"a", "A", "c",  "h",      "z",      "Z",     "d", "s",
                                           "é", "å", "ß",  "1",      "9",      "-",     " ", "и",
                                           "ก", "เ", "中", "\u0306", "\u0323", "\uFFFF"};
  std::vector<std::string> texts = pieces;
  for (const std::string& first : pieces) {
    for (const std::string& second : pieces) texts.push_back(first + second);
  }
  for (const char* locale : {"en", "cs", "da", "hu", "fr-CA", "th", "vi", "en-u-kn"}) {
    const Collation rules = IcuCollation(locale, /*deterministic=*/true).value();
    for (const std::string& prefix : texts) {
      const std::optional<TextRange> range = RangeOfPrefix(rules, prefix);
      if (!range.has_value()) continue;
      ASSERT_LE(CompareTexts(rules, range->low, prefix), 0) << locale << " " << prefix;
      for (const std::string& rest : pieces) {
        ASSERT_LE(CompareTexts(rules, range->low, prefix + rest), 0)
            << locale << " " << prefix << rest;
        ASSERT_GT(CompareTexts(rules, range->high, prefix + rest), 0)
            << locale << " " << prefix << rest;
      }
    }
  }
  EXPECT_EQ(RangeOfPrefix(IcuCollation("en", true).value(), "abc").value().high, "abd");
}

int SignOf(int order) {
  return (order > 0) - (order < 0);
}

class CollationRunner : public datadriven::Runner {
 public:
  Mode mode() const override { return Mode::kInput; }

  std::string Run(const datadriven::Command& command) override {
    if (command.name != "sort") command.Fail("unknown command");
    const bool equal = command.Flag("equal");
    const SqlResult<Collation> rules = IcuCollation(command.Arg("locale"), !equal);
    if (!rules.has_value()) return StrCat(rules.error().sqlstate, " ", rules.error().message, "\n");
    const TypeId type = WithCollation(TypeId::kText, *rules);
    std::vector<Datum> values;
    for (const std::string_view line : SplitAny(command.input, "\n")) {
      if (!line.empty()) values.push_back(Datum::String(line));
    }
    for (const Datum& a : values) {
      for (const Datum& b : values) CheckPair(type, a, b);
    }
    const auto below = [&](const Datum& a, const Datum& b) { return Compare(type, a, b) < 0; };
    std::stable_sort(values.begin(), values.end(), below);
    std::string out;
    for (size_t i = 0; i < values.size(); ++i) {
      if (i > 0) out += Compare(type, values[i - 1], values[i]) == 0 ? " = " : "\n";
      out += values[i].as_string();
    }
    return out + "\n";
  }

 private:
  static void CheckPair(TypeId type, const Datum& a, const Datum& b) {
    const int order = SignOf(Compare(type, a, b));
    for (const bool descending : {false, true}) {
      const std::string x = KeyOf(type, a, descending);
      const std::string y = KeyOf(type, b, descending);
      EXPECT_EQ(SignOf(x.compare(y)), descending ? -order : order)
          << a.as_string() << " and " << b.as_string();
      std::string_view rest = x;
      Datum read;
      ASSERT_TRUE(DecodeKeyColumn(BytewiseKey(Type{type}), descending, &rest, &read));
      EXPECT_TRUE(rest.empty());
      if (!KeyLosesDatum(BytewiseKey(Type{type}), a)) EXPECT_EQ(read.as_string(), a.as_string());
    }
    if (order == 0) EXPECT_EQ(Hash(type, a), Hash(type, b));
  }
};

STENO_REGISTER_DATA_TESTS(Collation, "testdata/collation", CollationRunner);

TEST(Collation, TypesHoldTheirRules) {
  const Collation german = IcuCollation("de-u-kn-true", true).value();
  for (const TypeId type : {TypeId::kText, TypeId::kVarchar, TypeId::kBpchar, TypeId::kTextArray}) {
    const TypeId collated = WithCollation(type, german);
    EXPECT_TRUE(IsCollated(collated));
    EXPECT_EQ(Uncollated(collated), type);
    EXPECT_EQ(CollationOf(collated), german);
    EXPECT_EQ(FormatType(collated), FormatType(type));
    EXPECT_EQ(WithCollation(collated, Collation::kDefault), type);
  }
  EXPECT_EQ(ArrayOf(WithCollation(TypeId::kText, german)),
            WithCollation(TypeId::kTextArray, german));
  EXPECT_EQ(ElementOf(WithCollation(TypeId::kTextArray, german)),
            WithCollation(TypeId::kText, german));
}

}  // namespace
}  // namespace steno::sql
