// Temporary files in memory, for tests.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sql/types/errors.h"
#include "sql/types/spill/spill.h"

namespace steno::sql {

// A disk that has `bytes_max` bytes.
class TestDisk : public SpillSpace {
 public:
  explicit TestDisk(int64_t bytes_max = int64_t{1} << 40) : bytes_left_(bytes_max) {}

  SqlResult<std::unique_ptr<SpillFile>> NewFile() override {
    ++files_;
    return std::unique_ptr<SpillFile>(std::make_unique<File>(this));
  }
  int64_t buffer_bytes() const override { return 2000; }
  int files_open() const { return files_; }

 private:
  class File : public SpillFile {
   public:
    explicit File(TestDisk* owner) : owner_(*owner) {}
    ~File() override { --owner_.files_; }
    SqlStatus Append(std::string_view bytes) override {
      owner_.bytes_left_ -= static_cast<int64_t>(bytes.size());
      if (owner_.bytes_left_ < 0) return errors::Make(sqlstate::kDiskFull, "the disk is full");
      data_.append(bytes);
      return {};
    }
    SqlResult<std::string> Read(uint64_t offset, size_t bytes) const override {
      return data_.substr(offset, bytes);
    }

   private:
    TestDisk& owner_;
    std::string data_;
  };

  int64_t bytes_left_;
  int files_ = 0;
};

}  // namespace steno::sql
