#include "migrate/source_url.h"

#include <gtest/gtest.h>

namespace steno::migrate {
namespace {

std::string TakeN(std::string connection) {
  const std::string value = TakeConnectionOption("n", &connection).value_or("none");
  return value + " from " + connection;
}

TEST(TakeConnectionOption, FromUrls) {
  EXPECT_EQ(TakeN("postgres://h/d?n=1"), "1 from postgres://h/d");
  EXPECT_EQ(TakeN("postgres://h?a=b&n=1&nn=2&n=3"), "3 from postgres://h?a=b&nn=2");
  EXPECT_EQ(TakeN("postgres://u:p?n=1&@h/d"), "none from postgres://u:p?n=1&@h/d");
}

TEST(TakeConnectionOption, FromKeywords) {
  EXPECT_EQ(TakeN("a=b n = '1' c=d"), "1 from a=b c=d");
  EXPECT_EQ(TakeN(R"(a='x\' n=1' b=y\ n=2)"), R"(none from a='x\' n=1' b=y\ n=2)");
  EXPECT_EQ(TakeN("n="), " from ");
}

}  // namespace
}  // namespace steno::migrate
