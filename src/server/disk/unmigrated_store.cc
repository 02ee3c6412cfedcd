#include "server/disk/unmigrated_store.h"

#include <filesystem>

#include "base/status_macros.h"
#include "kv/storage/file.h"

namespace steno::server {
namespace {

std::string UnmigratedMarkOf(const std::string& dir) {
  return dir + "/UNMIGRATED";
}

}  // namespace

absl::Status MarkUnmigrated(const std::string& dir) {
  if (IsMarkedUnmigrated(dir)) return absl::OkStatus();
  ASSIGN_OR_RETURN(const auto mark, storage::PosixFileSystem()->Open(UnmigratedMarkOf(dir),
                                                                     storage::OpenMode::kCreate));
  return mark->Sync();
}

absl::Status MarkMigrated(const std::string& dir) {
  const absl::Status removed = storage::PosixFileSystem()->Remove(UnmigratedMarkOf(dir));
  return absl::IsNotFound(removed) ? absl::OkStatus() : removed;
}

bool IsMarkedUnmigrated(const std::string& dir) {
  return std::filesystem::exists(UnmigratedMarkOf(dir));
}

}  // namespace steno::server
