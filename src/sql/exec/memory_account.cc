#include "sql/exec/memory_account.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sql/types/errors.h"

namespace steno::sql {

SqlStatus MemoryAccount::Charge(int64_t bytes) {
  used_bytes_ += bytes;
  if (used_bytes_ > limit_bytes_) {
    return errors::OutOfMemory(absl::StrCat("The statement needs more than ", limit_bytes_ >> 20,
                                            " MiB of working memory."));
  }
  if (!share_.Resize(used_bytes_)) return NodeOutOfMemory(share_.limit_bytes());
  granted_bytes_ = used_bytes_;
  return {};
}

void MemoryAccount::Release(int64_t bytes) {
  used_bytes_ -= bytes;
  if (share_.Resize(used_bytes_)) granted_bytes_ = std::min(used_bytes_, limit_bytes_);
}

}  // namespace steno::sql
