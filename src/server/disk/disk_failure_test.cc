#include "server/disk/disk_failure.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <string>

#include "base/log.h"
#include "server/server.h"

namespace steno::server {
namespace {

// Makes standard error, where the log goes, a pipe that nobody reads and that takes nothing more.
void BlockLog() {
  int ends[2];
  if (pipe(ends) != 0) _exit(1);
  fcntl(ends[1], F_SETFL, O_NONBLOCK);
  const std::string page(4096, 'x');
  while (write(ends[1], page.data(), page.size()) > 0) {
  }
  fcntl(ends[1], F_SETFL, 0);
  dup2(ends[1], STDERR_FILENO);
}

TEST(DiskFailureDeathTest, EndsTheNodeThoughItsLogHangs) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const absl::Status status = absl::DeadlineExceededError("the disk hangs");
  EXPECT_EXIT(DieOfDisk(status), testing::ExitedWithCode(kExitDiskFailed), "the disk hangs");
  EXPECT_EXIT(
      {
        BlockLog();
        DieOfDisk(status);
      },
      testing::ExitedWithCode(kExitDiskFailed), "");
}

}  // namespace
}  // namespace steno::server
