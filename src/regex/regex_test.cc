#include "regex/regex.h"

#include <gtest/gtest.h>

#include <string>

#include "base/statement_context.h"

namespace steno::regex {
namespace {

// Returns the groups of the first match, or the error.
std::string GroupsOf(std::string_view pattern, std::string_view text) {
  const auto compiled = Regex::Compile(pattern, {}, Need::kGroups);
  if (!compiled.has_value()) return std::string(compiled.error().message);
  const Result<Groups, Error> found = Search(*compiled, text).Find(0);
  if (!found.has_value()) return std::string(found.error().message);
  std::string out;
  for (size_t i = 1; i < found->size(); ++i) {
    const std::string_view group = (*found)[i];
    out.append(i > 1 ? "," : "").append(group.data() == nullptr ? "NULL" : group);
  }
  return out;
}

// tests/sql/test_patterns.py compares many more with PostgreSQL.
TEST(Regex, DividesAMatchAsPostgresDoes) {
  EXPECT_EQ(GroupsOf(R"(^(Mr|Mrs)\.? ?(.*)$)", "Mrs Smith"), "Mrs,Smith");
  EXPECT_EQ(GroupsOf("(?:(a)|b)*", "ab"), "NULL");
  EXPECT_EQ(GroupsOf("^(a*)+$", "aa"), "");
  EXPECT_EQ(GroupsOf("^(a+?){0,2}$", "aaaa"), "aaa");
  EXPECT_EQ(GroupsOf(R"((?<=x)(a|ab)(b*)\1)", "xabbab"), "ab,b");
}

TEST(Regex, LeavesCommonPatternsToRe2) {
  for (const char* const pattern : {"^(.*)@(.*)$", "<(.*?)>", R"(^(https?)://([^/]+)(/.*)?$)",
                                    R"(^(\d+\.)+(jpg|png)$)", R"(\m(\w+)\M)", R"((\w{1,255}))"}) {
    const auto compiled = Regex::Compile(pattern, {.alphabet = Alphabet::kAscii}, Need::kGroups);
    ASSERT_TRUE(compiled.has_value()) << pattern;
    EXPECT_TRUE((*compiled)->is_divided_by_re2()) << pattern;
  }
}

// Quadratic work would exceed the limit of steps, or the test's time.
TEST(Regex, DividesLongTexts) {
  EXPECT_EQ(GroupsOf("^(a|a*b)*$", std::string(100'000, 'a')), "a");
}

TEST(Regex, RefusesWhatIsTooLarge) {
  EXPECT_EQ(GroupsOf("(a{1000}){1000}", ""), kTooComplex.message);
  EXPECT_EQ(GroupsOf(std::string(100'000, '('), ""), kTooComplex.message);
}

TEST(Regex, EndsWithItsStatement) {
  struct Cancelled final : StatementContext {
    Cancelled() : StatementContext(nullptr) {}
    std::string Describe() const override { return ""; }
    void ThrowIfCancelled() const override { throw CheckError("cancelled"); }
  };
  const Cancelled statement;
  EXPECT_THROW(GroupsOf(R"(^(a*)(a*)(a*)\1\2\3$)", std::string(1001, 'a')), CheckError);
}

}  // namespace
}  // namespace steno::regex
