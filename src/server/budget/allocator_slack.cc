#include "server/budget/allocator_slack.h"

#include <sys/prctl.h>
#include <sys/types.h>

#include <cerrno>
#include <cstddef>
#include <string>

// jemalloc's interface for options. Null with another allocator.
// NOLINTNEXTLINE(readability-identifier-naming): the library's name
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, size_t* old_bytes,
                                     void* value, size_t bytes);

namespace steno::server {
namespace {

constexpr int64_t kSmallNodeBytes = int64_t{1} << 30;
// jemalloc's default is ten seconds.
constexpr ssize_t kFreedPagesStayMs = 500;

// Returns an errno, or 0.
int SetDecay(const std::string& arenas) {
  ssize_t ms = kFreedPagesStayMs;
  return mallctl((arenas + ".dirty_decay_ms").c_str(), nullptr, nullptr, &ms, sizeof ms);
}

int SetDecayOfAllArenas() {
  if (const int error = SetDecay("arenas")) return error;
  unsigned count = 0;
  size_t bytes = sizeof count;
  if (const int error = mallctl("opt.narenas", &count, &bytes, nullptr, 0)) return error;
  for (unsigned i = 0; i < count; ++i) {
    const int error = SetDecay("arena." + std::to_string(i));
    // EFAULT: the arena does not exist yet, and will get the default that was set above.
    if (error != 0 && error != EFAULT) return error;
  }
  return 0;
}

}  // namespace

absl::Status LimitAllocatorSlack(int64_t node_bytes) {
  if (node_bytes > kSmallNodeBytes || mallctl == nullptr) return absl::OkStatus();
  if (const int error = SetDecayOfAllArenas())
    return absl::ErrnoToStatus(error, "cannot set jemalloc's dirty_decay_ms");
  if (prctl(PR_SET_THP_DISABLE, 1L, 0L, 0L, 0L) != 0)
    return absl::ErrnoToStatus(errno, "cannot disable transparent huge pages");
  return absl::OkStatus();
}

}  // namespace steno::server
