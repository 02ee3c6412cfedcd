// SpillDirectory: rows that statements have no memory for, in the store's directory `spill`. Each
// file has lost its name before the first byte is in it, so that nothing is left of a process that
// dies.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "sql/types/spill/spill.h"

namespace steno::server {

struct SpillOptions {
  std::string dir;
  // What all statements put there together. Beyond: 53400.
  int64_t bytes_max = INT64_MAX;
  // Bytes left on the disk, and how many have to stay; empty: enough. Below: 53100.
  std::function<int64_t()> free_bytes;
  int64_t reserve_bytes = 0;
};

class SpillDirectory final : public sql::SpillSpace {
 public:
  explicit SpillDirectory(SpillOptions options) : options_(std::move(options)) {}

  // Outlives its files.
  sql::SqlResult<std::unique_ptr<sql::SpillFile>> NewFile() override;
  int64_t used_bytes() const { return used_bytes_.load(std::memory_order_relaxed); }

 private:
  class File;
  sql::SqlStatus Take(int64_t bytes);

  const SpillOptions options_;
  std::atomic<int64_t> used_bytes_ = 0;
  std::atomic<uint64_t> files_ = 0;  // made so far
};

}  // namespace steno::server
