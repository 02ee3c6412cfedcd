// An OverflowSpace in memory.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "kv/txn/bulk/overflow.h"

namespace steno::txn {

class MemoryOverflowSpace final : public OverflowSpace {
 public:
  // What all files may hold together.
  int64_t bytes_max = INT64_MAX;
  int64_t bytes = 0;

  kv::KvResult<std::unique_ptr<OverflowFile>> NewFile() override {
    return std::unique_ptr<OverflowFile>(std::make_unique<File>(this));
  }

 private:
  class File final : public OverflowFile {
   public:
    explicit File(MemoryOverflowSpace* space) : space_(*space) {}
    ~File() override { space_.bytes -= static_cast<int64_t>(data_.size()); }
    kv::KvResult<bool> Append(std::string_view bytes) override {
      const auto size = static_cast<int64_t>(bytes.size());
      if (space_.bytes + size > space_.bytes_max) {
        return kv::Error{.kind = kv::ErrorKind::kDiskFull, .message = "no space is left"};
      }
      space_.bytes += size;
      data_.append(bytes);
      return true;
    }
    kv::KvResult<std::string> Read(uint64_t offset, size_t bytes) const override {
      return data_.substr(offset, bytes);
    }

   private:
    MemoryOverflowSpace& space_;
    std::string data_;
  };
};

}  // namespace steno::txn
