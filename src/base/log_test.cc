#include "base/log.h"

#include <gtest/gtest.h>
#include <stdlib.h>
#include <time.h>

#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>

#include "base/log_options.h"
#include "base/recent_log.h"

namespace steno {
namespace {

TEST(Log, AFileHasTheTimeInUtcWhereverTheMachineIs) {
  // 11 hours and 30 minutes from UTC: far from it at any time of the day.
  ASSERT_EQ(setenv("TZ", "XXX-11:30", /*overwrite=*/1), 0);
  tzset();
  std::string name = (std::filesystem::temp_directory_path() / "steno-log.XXXXXX").string();
  const std::filesystem::path dir = mkdtemp(name.data());
  const time_t before = time(nullptr);
  InitLog({.file = dir / "log"});
  LOG_INFO("test: written");
  std::string line;
  std::getline(std::ifstream(dir / "log") >> std::ws, line);
  std::filesystem::remove_all(dir);
  tm utc{};
  ASSERT_NE(strptime(line.c_str(), "%Y-%m-%dT%H:%M:%S", &utc), nullptr) << line;
  EXPECT_LE(std::abs(timegm(&utc) - before), 60) << line;
}

TEST(Log, MemoryKeepsOnlyTheStartOfALongEntry) {
  LOG_WARN("test: {}", std::string(9000, 'x'));
  const std::string line = RecentWarnings().front();
  EXPECT_NE(line.find("test: xxx"), std::string::npos);
  EXPECT_LT(line.size(), 4200U);
}

}  // namespace
}  // namespace steno
