#include "base/logging/audit_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "base/status_macros.h"

namespace steno {
namespace {

constexpr mode_t kAuditFileMode = S_IRUSR | S_IWUSR;

absl::Status AuditFileError(std::string_view action, const std::string& path) {
  const std::string reason = std::generic_category().message(errno);
  return absl::UnavailableError(
      fmt::format("cannot {} the audit file {}: {}", action, path, reason));
}

}  // namespace

AuditFile::~AuditFile() {
  Close();
}

void AuditFile::Close() {
  if (fd_ >= 0) close(std::exchange(fd_, -1));
}

absl::Status AuditFile::Open() {
  Close();
  // With O_NONBLOCK, a pipe that nobody reads is an error instead of a hang.
  fd_ = open(path_.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NONBLOCK, kAuditFileMode);
  if (fd_ < 0) return AuditFileError("open", path_);
  struct stat file{};
  bool is_usable = fcntl(fd_, F_SETFL, O_APPEND) == 0 && fstat(fd_, &file) == 0;
  if (is_usable && S_ISREG(file.st_mode) && (file.st_mode & (S_IRWXG | S_IRWXO)) != 0) {
    is_usable = fchmod(fd_, kAuditFileMode) == 0;
  }
  if (!is_usable) {
    absl::Status error = AuditFileError("set the mode of", path_);
    Close();
    return error;
  }
  device_ = file.st_dev;
  inode_ = file.st_ino;
  ends_mid_line_ = false;
  return absl::OkStatus();
}

bool AuditFile::IsCurrent() const {
  struct stat file{};
  return fd_ >= 0 && stat(path_.c_str(), &file) == 0 && file.st_dev == device_ &&
         file.st_ino == inode_;
}

absl::Status AuditFile::Append(std::string_view line) {
  if (!IsCurrent()) RETURN_IF_ERROR(Open());
  const std::string bytes = fmt::format("{}{}\n", ends_mid_line_ ? "\n" : "", line);
  for (size_t written = 0; written < bytes.size();) {
    const ssize_t count = write(fd_, bytes.data() + written, bytes.size() - written);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) {
      absl::Status error = AuditFileError("write", path_);
      if (written > 0) RemoveTail(written);
      return error;
    }
    written += static_cast<size_t>(count);
  }
  ends_mid_line_ = false;
  return absl::OkStatus();
}

// A disk that fills up takes part of a line, which would not parse.
void AuditFile::RemoveTail(size_t bytes) {
  const off_t start = lseek(fd_, 0, SEEK_END) - static_cast<off_t>(bytes);
  if (start < 0 || ftruncate(fd_, start) != 0) ends_mid_line_ = true;
}

}  // namespace steno
