#include "server/disk/disk_failure.h"

#include <unistd.h>

#include <cstdlib>
#include <system_error>
#include <thread>

#include "absl/synchronization/notification.h"
#include "absl/time/time.h"
#include "base/log.h"
#include "server/server.h"

namespace steno::server {

void DieOfDisk(const absl::Status& status) {
  try {
    std::thread([] {
      absl::Notification().WaitForNotificationWithTimeout(absl::Seconds(1));
      // The thread sanitizer's _exit flushes standard error, on which the logger may hang.
      std::_Exit(kExitDiskFailed);
    }).detach();
  } catch (const std::system_error&) {
    _exit(kExitDiskFailed);  // no thread to be had: the log is worth less than the end
  }
  LOG_ERROR("server: the disk failed, the node ends error={}", status.ToString());
  _exit(kExitDiskFailed);
}

}  // namespace steno::server
