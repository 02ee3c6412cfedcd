// Reading the files and URLs that login rules name. Both functions block, and take at most 1 MiB.
#pragma once

#include <atomic>
#include <string>

#include "absl/status/statusor.h"

namespace steno::login {

absl::StatusOr<std::string> ReadSmallFile(const std::string& path);

// Takes at most four seconds, and ends early when `cancelled` is set. Follows no redirect.
// `ca_path` may be empty.
absl::StatusOr<std::string> FetchHttps(const std::string& url, const std::string& ca_path,
                                       const std::atomic<bool>* cancelled);

}  // namespace steno::login
