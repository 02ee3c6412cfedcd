#include "sql/activity/activity.h"

#include <gtest/gtest.h>

#include <string>

namespace steno::sql {
namespace {

TEST(BeforePassword, EndsWhereASecretBegins) {
  for (const char* secret : {"'x'", " 'x'", " E'x'", " U&'x'", " $$x$$", "/* */ 'x'", " --\n'x'"}) {
    EXPECT_EQ(BeforePassword("ALTER ROLE a Password" + std::string(secret)),
              "ALTER ROLE a Password")
        << secret;
  }
}

TEST(BeforePassword, LeavesColumnsOfThatName) {
  for (const char* sql : {"SELECT password", "SELECT a FROM t WHERE password = 'x'", "",
                          "ALTER ROLE a PASSWORD NULL"}) {
    EXPECT_EQ(BeforePassword(sql), sql);
  }
}

}  // namespace
}  // namespace steno::sql
