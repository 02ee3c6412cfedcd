#include "backup/restore_time.h"

#include <gtest/gtest.h>

#include "backup/manifest.h"

namespace steno::backup {
namespace {

std::string RestoreTimeOf(std::string_view text) {
  const absl::Time now = absl::FromCivil(absl::CivilHour(2024, 2, 3, 12), absl::UTCTimeZone());
  const auto time = ParseRestoreTime(text, now);
  return time.ok() ? FormatTime(*time) : "invalid";
}

TEST(RestoreTime, TakesZonesAndTimesAgo) {
  for (const char* text : {"2024-02-03 11:55Z", "2024-02-03 11:55:00 UTC", "2024-02-03 12:55 CET",
                           "2024-02-03 12:55:00+01", "-5min", "-5m", "-300s", "5 minutes ago"}) {
    EXPECT_EQ(RestoreTimeOf(text), "2024-02-03 11:55:00Z") << text;
  }
  EXPECT_EQ(RestoreTimeOf("-1d"), "2024-02-02 12:00:00Z");
}

TEST(RestoreTime, AppliesAMinusToAllFields) {
  for (const char* text : {"-1h30m", "-1 hour 30 minutes", "-1h -30m", "-01:30", "1h30m ago"}) {
    EXPECT_EQ(RestoreTimeOf(text), "2024-02-03 10:30:00Z") << text;
  }
  EXPECT_EQ(RestoreTimeOf("-1d12h"), "2024-02-02 00:00:00Z");
  for (const char* text : {"-1h +30m", "1h -30m ago", "-5min ago"}) {
    EXPECT_EQ(RestoreTimeOf(text), "invalid") << text;
  }
}

TEST(RestoreTime, RefusesWhatItWouldHaveToGuess) {
  for (const char* text : {"", "5min", "-1 month", "03/04/2023", "-infinity", "-99999d", "soon"}) {
    EXPECT_EQ(RestoreTimeOf(text), "invalid") << text;
  }
}

}  // namespace
}  // namespace steno::backup
