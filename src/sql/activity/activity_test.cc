#include "sql/activity/activity.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

namespace steno::sql {
namespace {

TEST(BeforePassword, EndsWhereASecretBegins) {
  for (const char* secret : {"'x'", " 'x'", " E'x'", " U&'x'", " $$x$$", "/* */ 'x'", " --\n'x'",
                             " %L', 'x')", " %2$L', a, 'x')", " \"x\""}) {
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

TEST(Activities, CancelOnlyWithAKeyThatWasIssued) {
  int cancelled = 0;
  Activity::Controls controls{.cancel = [&] { ++cancelled; }, .terminate = [] {}};
  Activities all;
  all.Add(1, std::make_shared<Activity>(BackendInfo(), controls));
  controls.cancel_key = 7;
  all.Add(2, std::make_shared<Activity>(BackendInfo(), controls));
  all.CancelByKey(1, 0);
  all.CancelByKey(2, 0);
  EXPECT_EQ(cancelled, 0);
  all.CancelByKey(2, 7);
  EXPECT_EQ(cancelled, 1);
}

}  // namespace
}  // namespace steno::sql
