// Replaces a small file, so that a crash leaves either the old or the new content.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/status_macros.h"
#include "kv/storage/file.h"

namespace steno::storage {

inline absl::Status ReplaceFile(FileSystem* fs, const std::string& path, std::string_view content) {
  const std::string temporary = path + ".new";
  {
    ASSIGN_OR_RETURN(const auto file, fs->Open(temporary, OpenMode::kCreate));
    RETURN_IF_ERROR(file->Truncate(0));  // what an earlier attempt left
    RETURN_IF_ERROR(file->WriteAt(0, content));
    RETURN_IF_ERROR(file->Sync());
  }
  return fs->Rename(temporary, path);
}

}  // namespace steno::storage
