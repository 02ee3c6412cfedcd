// Backups in a directory: files that are written beside their names first, and then renamed.
#include <fcntl.h>
#include <fmt/format.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <optional>
#include <system_error>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "backup/manifest.h"
#include "backup/place.h"
#include "backup/s3.h"
#include "base/rng.h"
#include "base/status_macros.h"

namespace steno::backup {
namespace {

namespace fs = std::filesystem;

constexpr char kUnfinished[] = ".part";

absl::Status ErrnoStatus(const fs::path& path, int error) {
  const std::string text = fmt::format("{}: {}", path.string(), std::strerror(error));
  if (error == ENOENT) return absl::NotFoundError(text);
  if (error == EEXIST) return absl::AlreadyExistsError(text);
  if (error == ENOSPC || error == EDQUOT) return absl::ResourceExhaustedError(text);
  return absl::FailedPreconditionError(text);
}

absl::Status SyncDirectory(const fs::path& path) {
  const int directory = open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory < 0) return ErrnoStatus(path, errno);
  const absl::Cleanup close_it = [directory] { close(directory); };
  return fsync(directory) == 0 ? absl::OkStatus() : ErrnoStatus(path, errno);
}

// Returns the group that shares the location, if any: it may write there, and the directory is
// setgid or closed to others. A directory that a umask of 002 has made is neither.
std::optional<gid_t> SharingGroupOf(const fs::path& root) {
  struct stat status{};
  if (stat(root.c_str(), &status) != 0 || (status.st_mode & S_IRWXG) != S_IRWXG)
    return std::nullopt;
  const bool is_meant = (status.st_mode & S_ISGID) != 0 || (status.st_mode & S_IRWXO) == 0;
  return is_meant ? std::optional(status.st_gid) : std::nullopt;
}

// Gives the file `mode` whatever the umask is, but only if it belongs to `group`.
absl::Status ShareWithGroup(const fs::path& path, std::optional<gid_t> group, mode_t mode) {
  if (!group.has_value()) return absl::OkStatus();
  struct stat status{};
  if (stat(path.c_str(), &status) != 0) return ErrnoStatus(path, errno);
  if (status.st_gid != *group || (status.st_mode & mode) == mode) return absl::OkStatus();
  // systemd's RestrictSUIDSGID forbids even keeping an inherited setgid bit.
  const bool changed = chmod(path.c_str(), mode | (status.st_mode & S_ISGID)) == 0 ||
                       (errno == EPERM && chmod(path.c_str(), mode) == 0);
  return changed ? absl::OkStatus() : ErrnoStatus(path, errno);
}

absl::Status WriteFile(const fs::path& path, std::string_view bytes) {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (file < 0) return ErrnoStatus(path, errno);
  absl::Cleanup close_it = [file] { close(file); };
  while (!bytes.empty()) {
    const ssize_t written = write(file, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return ErrnoStatus(path, errno);
    bytes.remove_prefix(static_cast<size_t>(written));
  }
  if (fsync(file) != 0) return ErrnoStatus(path, errno);
  std::move(close_it).Cancel();
  // Some file systems tell only now that there is no space.
  return close(file) == 0 ? absl::OkStatus() : ErrnoStatus(path, errno);
}

// As rename, but fails with EEXIST. `from` may remain.
int MoveToNewName(const char* from, const char* to) {
  if (link(from, to) == 0) return 0;
  if (errno == EEXIST) return -1;
  // Some network and FUSE file systems have no hard links.
  if (access(to, F_OK) != 0) return rename(from, to);
  errno = EEXIST;
  return -1;
}

class Directory final : public Place {
 public:
  explicit Directory(fs::path root) : root_(std::move(root)), group_(SharingGroupOf(root_)) {}

  absl::Status Write(const std::string& name, std::string_view bytes) override {
    return Put(root_ / name, bytes, &rename);
  }
  absl::Status Create(const std::string& name, std::string_view bytes) override {
    return Put(root_ / name, bytes, &MoveToNewName);
  }

  absl::StatusOr<std::string> Read(const std::string& name) override {
    const fs::path path = root_ / name;
    const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (file < 0) return ErrnoStatus(path, errno);
    const absl::Cleanup close_it = [file] { close(file); };
    constexpr size_t kChunkBytes = 1 << 20;
    std::string bytes;
    for (;;) {
      const size_t before = bytes.size();
      bytes.resize(before + kChunkBytes);
      const ssize_t got = read(file, bytes.data() + before, kChunkBytes);
      bytes.resize(before + static_cast<size_t>(std::max<ssize_t>(got, 0)));
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) return ErrnoStatus(path, errno);
      if (got == 0) return bytes;
    }
  }

  absl::StatusOr<std::vector<std::string>> ListBetween(const std::string& after,
                                                       const std::string& before) override {
    std::vector<std::string> names;
    std::error_code error;
    // At the root of a file system there is a lost+found, which only root reads.
    constexpr auto kOptions = fs::directory_options::skip_permission_denied |
                              fs::directory_options::follow_directory_symlink;
    for (fs::recursive_directory_iterator it(root_, kOptions, error), end; !error && it != end;
         it.increment(error)) {
      const std::string name = it->path().lexically_relative(root_).string();
      const bool too_late = !before.empty() && name >= before;
      const bool is_backup = fnmatch("[0-9]*T[0-9]*Z", name.c_str(), FNM_PATHNAME) == 0;
      const bool is_link = it->is_symlink(error);
      if (too_late || it.depth() > 0 || (name < after && !after.starts_with(name)) ||
          (is_link && !is_backup)) {
        it.disable_recursion_pending();
      } else if (is_backup && access(it->path().c_str(), R_OK | X_OK) != 0) {
        // Reading this name reports the error. Without it, a restore would take an older backup.
        if (errno != ENOENT || is_link) names.push_back(name + "/" + kManifest);
        it.disable_recursion_pending();
      }
      if (too_late || name <= after || name.ends_with(kUnfinished)) continue;
      if (it->is_regular_file(error)) names.push_back(name);
    }
    if (error) return ErrnoStatus(root_, error.value());
    std::ranges::sort(names);
    return names;
  }

  absl::Status Remove(const std::string& name) override {
    const fs::path path = root_ / name;
    if (unlink(path.c_str()) != 0)
      return errno == ENOENT ? absl::OkStatus() : ErrnoStatus(path, errno);
    // It goes with its last file.
    const bool emptied = path.parent_path() != root_ && rmdir(path.parent_path().c_str()) == 0;
    const absl::Status synced = SyncDirectory(emptied ? root_ : path.parent_path());
    return absl::IsNotFound(synced) ? absl::OkStatus() : synced;
  }

 private:
  absl::Status Put(const fs::path& path, std::string_view bytes,
                   int (*move)(const char*, const char*)) {
    std::error_code error;
    if (fs::create_directory(path.parent_path(), error)) {
      RETURN_IF_ERROR(ShareWithGroup(path.parent_path(), group_, S_IRWXU | S_IRWXG));
      RETURN_IF_ERROR(SyncDirectory(root_));
    }
    // Another process may be writing the same object.
    const fs::path part =
        fmt::format("{}.{:x}{}", path.string(), Rng::FromEntropy().Next(), kUnfinished);
    absl::Status status = WriteFile(part, bytes);
    if (status.ok()) status = ShareWithGroup(part, group_, S_IRUSR | S_IWUSR | S_IRGRP);
    if (status.ok() && move(part.c_str(), path.c_str()) != 0) status = ErrnoStatus(path, errno);
    fs::remove(part, error);
    return status.ok() ? SyncDirectory(path.parent_path()) : status;
  }

  const fs::path root_;
  const std::optional<gid_t> group_;
};

}  // namespace

absl::Status CheckLocation(const std::string& where) {
  if (IsS3(where)) return ParseS3Address(where).status();
  if (where.find("://") != std::string::npos) {
    return absl::InvalidArgumentError(where + ": backups go to a directory, or to s3://");
  }
  if (where.empty()) return absl::InvalidArgumentError("the backup location is empty");
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<Place>> OpenPlace(const std::string& where, bool create) {
  RETURN_IF_ERROR(CheckLocation(where));
  if (IsS3(where)) {
    ASSIGN_OR_RETURN(S3Address address, ParseS3Address(where));
    return OpenS3(std::move(address));
  }
  const fs::path root = fs::absolute(where);
  std::error_code error;
  const bool made = create && fs::create_directory(root, error);
  if (error) return ErrnoStatus(root, error.value());
  if (made) RETURN_IF_ERROR(SyncDirectory(root / ".."));
  if (!fs::is_directory(root, error)) {
    return absl::FailedPreconditionError(root.string() + ": there is no such directory");
  }
  return std::make_unique<Directory>(root);
}

}  // namespace steno::backup
