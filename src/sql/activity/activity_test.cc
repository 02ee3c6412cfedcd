#include "sql/activity/activity.h"

#include <gtest/gtest.h>

#include <memory>
#include <string>

namespace steno::sql {
namespace {

TEST(Activity, ShowsEachTextWithoutSecrets) {
  Activity activity(BackendInfo(), {.cancel = [] {}, .terminate = [] {}});
  activity.Begin(std::make_shared<const std::string>("SELECT 'x', crypt('y', a)"), 1);
  EXPECT_EQ(activity.Describe().query, "SELECT <REDACTED>, crypt(<REDACTED>, a)");
  activity.Begin(std::make_shared<const std::string>("SELECT password"), 2);
  EXPECT_EQ(activity.Describe().query, "SELECT password");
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
