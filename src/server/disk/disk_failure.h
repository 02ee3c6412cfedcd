// The end of a node whose disk failed.
#pragma once

#include "absl/status/status.h"

namespace steno::server {

// Ends the process with kExitDiskFailed, without another word to anybody. It tries to log why, and
// waits no longer than a second for that: the log may be on the disk that hangs.
[[noreturn]] void DieOfDisk(const absl::Status& status);

}  // namespace steno::server
