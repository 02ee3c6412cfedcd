#include "console/logins.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace steno::console {
namespace {

TEST(Logins, EndByTimeOrByHand) {
  constexpr int64_t kEight = Logins::kHours * 3'600'000'000'000;
  Logins logins;
  const std::string ann = logins.Begin({.user = "ann"}, 0);
  const std::string bob = logins.Begin({.user = "bob"}, 1);
  EXPECT_EQ(logins.Find(ann, kEight - 1)->user, "ann");
  EXPECT_NE(logins.Find(ann, 5)->token, logins.Find(bob, 5)->token);
  EXPECT_FALSE(logins.Find(ann, kEight).has_value());
  EXPECT_FALSE(logins.Find("", 5).has_value());
  logins.End(bob);
  EXPECT_FALSE(logins.Find(bob, 5).has_value());
}

TEST(Logins, AreBoundedForEachRole) {
  Logins logins;
  const std::string root = logins.Begin({.user = "root"}, -1);
  const std::string first = logins.Begin({.user = "ann"}, 0);
  std::set<std::string> ids;
  for (size_t i = 1; i <= Logins::kLoginsPerRoleMax; ++i) {
    ids.insert(logins.Begin({.user = "ann"}, static_cast<int64_t>(i)));
  }
  EXPECT_EQ(ids.size(), Logins::kLoginsPerRoleMax);
  EXPECT_TRUE(logins.Find(root, 5).has_value());
  EXPECT_FALSE(logins.Find(first, 5).has_value());
  for (const std::string& id : ids) EXPECT_TRUE(logins.Find(id, 5).has_value());
}

TEST(CookieOf, FindsTheName) {
  EXPECT_EQ(CookieOf("a=1; steno=x=y; b=2", "steno"), "x=y");
  EXPECT_EQ(CookieOf("xsteno=1;steno=2", "steno"), "2");
  EXPECT_EQ(CookieOf("steno; ; =", "steno"), "");
  EXPECT_EQ(CookieOf("", "steno"), "");
}

}  // namespace
}  // namespace steno::console
