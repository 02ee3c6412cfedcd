#include "sql/types/test_functions.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <map>

#include "sql/types/text/text_util.h"

namespace steno::sql {
namespace {

using T = TypeId;

int32_t IntervalFieldsByName(const std::string& text) {
  const std::map<std::string, int32_t> kNames = {
      {"day", kIntervalDay},
      {"hour", kIntervalHour},
      {"hour to minute", kIntervalHour | kIntervalMinute},
      {"second", kIntervalSecond},
      {"year to month", kIntervalYear | kIntervalMonth}};
  const auto it = kNames.find(text);
  return it == kNames.end() ? static_cast<int32_t>(kIntervalFullRange) : it->second;
}

}  // namespace

Type ParseTestType(std::string text) {
  std::string brackets;
  if (text.ends_with("[]")) {
    brackets = "[]";
    text.resize(text.size() - 2);
  }
  std::vector<int> arguments;
  if (const size_t open = text.find('('); open != std::string::npos) {
    for (const std::string_view part : SplitAny(std::string_view(text).substr(open + 1), ",)")) {
      if (!part.empty()) arguments.push_back(std::atoi(std::string(part).c_str()));
    }
    text.resize(open);
  }
  int32_t fields = kIntervalFullRange;
  if (text.starts_with("interval ")) {
    fields = IntervalFieldsByName(text.substr(9));
    text = "interval";
  }
  const std::optional<TypeId> element = TypeByName(text);
  EXPECT_TRUE(element.has_value()) << text;
  Type type{brackets.empty() ? element.value_or(T::kText) : ArrayOf(*element)};
  if (element == T::kInterval && (fields != kIntervalFullRange || !arguments.empty())) {
    type.typmod = IntervalTypmod(fields, arguments.empty() ? kIntervalFullPrecision : arguments[0]);
  } else if (element == T::kNumeric && !arguments.empty()) {
    type.typmod = NumericTypmod(arguments[0], arguments.size() > 1 ? arguments[1] : 0);
  } else if (!arguments.empty()) {
    type.typmod = IsDatetime(*element) ? arguments[0] : VarcharTypmod(arguments[0]);
  }
  return type;
}

TEST(ParseTestType, RoundTripsThroughFormatType) {
  for (const char* text : {"numeric(5,2)", "numeric(2,-3)", "character varying(10)", "interval day",
                           "interval hour to minute", "interval second(1)", "interval(3)",
                           "integer[]", "numeric(4,1)[]", "double precision", "\"char\""}) {
    EXPECT_EQ(FormatType(ParseTestType(text)), text);
  }
  EXPECT_EQ(FormatType(ParseTestType("timestamp(3)")), "timestamp(3) without time zone");
  EXPECT_EQ(FormatType(TypeByName("_int4").value()), "integer[]");
  EXPECT_EQ(TypeByName("int[][]"), T::kInt4Array);
  EXPECT_EQ(TypeByName("nothing"), std::nullopt);
}

}  // namespace steno::sql
