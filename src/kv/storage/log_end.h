// LogEndFile: records how far the Raft log is durable. The segments alone cannot tell a lost end
// from one that was never written.
//
// It is overwritten after each sync of the log, but synced itself only once per segment. So it is a
// lower bound: exact after a crash of the process, and as old as the kernel's last writeback after
// a power cut. It remains one while a release that ignores the file appends to the log.
// Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "kv/storage/file.h"

namespace steno::storage {

struct LogEnd {
  uint64_t segment = 0;
  uint64_t offset = 0;
};

class LogEndFile {
 public:
  explicit LogEndFile(uint64_t store_seed) : store_seed_(store_seed) {}

  // Returns the recorded end, or segment 0 if the file is new or a power cut has torn it.
  absl::StatusOr<LogEnd> Open(FileSystem* fs, const std::string& dir);
  // REQUIRES: the log is durable up to `end`.
  absl::Status Record(const LogEnd& end);

 private:
  std::string Encode(const LogEnd& end) const;

  const uint64_t store_seed_;
  std::unique_ptr<File> file_;
  uint64_t synced_segment_ = 0;
};

}  // namespace steno::storage
