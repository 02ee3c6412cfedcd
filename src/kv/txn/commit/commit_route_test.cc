#include "kv/txn/commit/commit_route.h"

#include <gtest/gtest.h>

#include <string_view>
#include <utility>

namespace steno::txn {
namespace {

TEST(CommitRoute, FollowsTheTable) {
  // A column for each field of CommitFacts, in their order: y, n, or either.
  constexpr std::pair<std::string_view, std::string_view> kTable[] = {
      {"y.....", "forwarded"},  //
      {"nn....", "read-only"},  //
      {"nyy...", "large"},      //
      {"nynn..", "one range"},  //
      {"nynyn.", "exact"},      //
      {"nynyyn", "staged"},     //
      {"nynyyy", "record last"},
  };
  constexpr size_t kFacts = 6;
  static_assert(sizeof(CommitFacts) == kFacts, "a new fact needs a column");
  for (unsigned bits = 0; bits < 1U << kFacts; ++bits) {
    const auto is_set = [bits](size_t fact) { return (bits >> fact & 1U) != 0; };
    const CommitFacts facts{is_set(0), is_set(1), is_set(2), is_set(3), is_set(4), is_set(5)};
    int rows = 0;
    for (const auto& [pattern, route] : kTable) {
      bool matches = true;
      for (size_t i = 0; i < kFacts; ++i) matches &= pattern[i] != (is_set(i) ? 'n' : 'y');
      if (!matches) continue;
      ++rows;
      EXPECT_EQ(RouteName(ChooseRoute(facts)), route) << pattern;
    }
    EXPECT_EQ(rows, 1) << bits;
  }
}

}  // namespace
}  // namespace steno::txn
