#include "server/disk/unfinished_store.h"

#include <filesystem>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "base/log.h"
#include "base/status_macros.h"
#include "kv/storage/file.h"

namespace steno::server {
namespace {

std::string MarkOf(const std::string& dir) {
  return dir + "/UNFINISHED";
}

// The directory stays, which may be the mount of a disk, with what its file system has there.
absl::Status Empty(const std::string& dir) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(dir, error)) {
    if (entry.path().filename() == "lost+found") continue;
    std::filesystem::remove_all(entry.path(), error);
    if (error) break;
  }
  if (!error || error == std::errc::no_such_file_or_directory) return absl::OkStatus();
  return absl::InternalError(absl::StrCat("remove what is in ", dir, ": ", error.message()));
}

}  // namespace

absl::Status BeginStore(const std::string& dir) {
  ASSIGN_OR_RETURN(const auto mark,
                   storage::PosixFileSystem()->Open(MarkOf(dir), storage::OpenMode::kCreate));
  return mark->Sync();
}

absl::Status EndStore(const std::string& dir) {
  const absl::Status removed = storage::PosixFileSystem()->Remove(MarkOf(dir));
  return absl::IsNotFound(removed) ? absl::OkStatus() : removed;
}

absl::Status ClearUnfinishedStore(const std::string& dir) {
  if (!std::filesystem::exists(MarkOf(dir))) return absl::OkStatus();
  LOG_WARN("server: the store was not made to its end, and is begun anew dir={}", dir);
  RETURN_IF_ERROR(Empty(dir + "/raft"));
  RETURN_IF_ERROR(Empty(dir + "/state"));
  return EndStore(dir);
}

}  // namespace steno::server
