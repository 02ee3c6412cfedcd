// Spill files in memory, for simulated nodes. Thread-compatible.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sql/types/spill/spill.h"

namespace steno::sim {

class MemorySpill final : public sql::SpillSpace {
 public:
  sql::SqlResult<std::unique_ptr<sql::SpillFile>> NewFile() override {
    ++files_;
    return std::unique_ptr<sql::SpillFile>(std::make_unique<File>());
  }
  int64_t buffer_bytes() const override { return buffer_bytes_; }
  void set_buffer_bytes(int64_t bytes) { buffer_bytes_ = bytes; }
  uint64_t files() const { return files_; }

 private:
  class File final : public sql::SpillFile {
   public:
    sql::SqlStatus Append(std::string_view bytes) override {
      bytes_ += bytes;
      return {};
    }
    sql::SqlResult<std::string> Read(uint64_t offset, size_t bytes) const override {
      return bytes_.substr(offset, bytes);
    }

   private:
    std::string bytes_;
  };

  uint64_t files_ = 0;
  int64_t buffer_bytes_ = SpillSpace::buffer_bytes();
};

}  // namespace steno::sim
