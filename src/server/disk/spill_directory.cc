#include "server/disk/spill_directory.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "sql/types/errors.h"
#include "sql/types/sqlstate.h"

namespace steno::server {
namespace {

sql::SqlError FileError(const char* what, int error) {
  const bool full = error == ENOSPC || error == EDQUOT;
  return sql::errors::Make(
      full ? sql::sqlstate::kDiskFull : sql::sqlstate::kIoError,
      fmt::format("could not {} a temporary file: {}", what, std::strerror(error)));
}

}  // namespace

class SpillDirectory::File final : public sql::SpillFile {
 public:
  File(SpillDirectory* owner, int fd) : owner_(*owner), fd_(fd) {}
  ~File() override {
    close(fd_);
    owner_.used_bytes_.fetch_sub(size_, std::memory_order_relaxed);
  }

  sql::SqlStatus Append(std::string_view bytes) override {
    RETURN_IF_ERROR(owner_.Take(static_cast<int64_t>(bytes.size())));
    // What was taken goes back with the file, written or not.
    const int64_t begin = std::exchange(size_, size_ + static_cast<int64_t>(bytes.size()));
    for (size_t done = 0; done < bytes.size();) {
      const ssize_t put =
          pwrite(fd_, bytes.data() + done, bytes.size() - done, begin + static_cast<int64_t>(done));
      if (put < 0 && errno == EINTR) continue;
      if (put < 0) return FileError("write", errno);
      done += static_cast<size_t>(put);
    }
    return StartWriteback();
  }

  sql::SqlResult<std::string> Read(uint64_t offset, size_t bytes) const override {
    std::string data(bytes, '\0');
    for (size_t done = 0; done < bytes;) {
      const ssize_t got =
          pread(fd_, data.data() + done, bytes - done, static_cast<off_t>(offset + done));
      if (got < 0 && errno == EINTR) continue;
      if (got <= 0) return FileError("read", got < 0 ? errno : EIO);
      done += static_cast<size_t>(got);
    }
    return data;
  }

 private:
  // Left alone, the kernel writes gigabytes of dirty pages in one burst, and the Raft log's fsyncs
  // wait behind them. Small spills are usually deleted before they need the disk.
  sql::SqlStatus StartWriteback() {
    constexpr int64_t kDirtyBytesMax = 64 << 20;
    constexpr int64_t kStepBytes = 1 << 20;
    const int64_t end = size_ / kStepBytes * kStepBytes;
    if (end == written_back_ ||
        owner_.used_bytes_.load(std::memory_order_relaxed) < kDirtyBytesMax) {
      return {};
    }
    const int64_t begin = std::exchange(written_back_, end);
    if (sync_file_range(fd_, begin, end - begin, SYNC_FILE_RANGE_WRITE) == 0) return {};
    // Some sandboxes lack the call.
    if (errno == ENOSYS) return {};
    return FileError("write", errno);
  }

  SpillDirectory& owner_;
  const int fd_;
  int64_t size_ = 0;
  int64_t written_back_ = 0;
};

sql::SqlResult<std::unique_ptr<sql::SpillFile>> SpillDirectory::NewFile() {
  std::error_code error;
  std::filesystem::create_directories(options_.dir, error);
  if (error) return FileError("create", error.value());
  // The same name again is that of a process that died between the two calls.
  const std::string path = fmt::format("{}/{}", options_.dir, files_.fetch_add(1));
  const int fd = open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (fd < 0) return FileError("create", errno);
  if (unlink(path.c_str()) != 0) {
    const int why = errno;
    close(fd);
    return FileError("create", why);
  }
  return std::unique_ptr<sql::SpillFile>(std::make_unique<File>(this, fd));
}

sql::SqlStatus SpillDirectory::Take(int64_t bytes) {
  // Between two looks at the disk.
  constexpr int64_t kStepBytes = 8 << 20;
  const int64_t before = used_bytes_.fetch_add(bytes, std::memory_order_relaxed);
  const auto refuse = [&](sql::SqlError error) {
    used_bytes_.fetch_sub(bytes, std::memory_order_relaxed);
    return error;
  };
  if (before + bytes > options_.bytes_max) {
    return refuse(sql::errors::Make("53400", fmt::format("temporary files exceed {} MiB",
                                                         options_.bytes_max >> 20))
                      .WithHint("Statements put rows there that they have no memory for."));
  }
  const bool looks = before == 0 || before / kStepBytes != (before + bytes) / kStepBytes;
  if (looks && options_.free_bytes && options_.free_bytes() < options_.reserve_bytes + kStepBytes) {
    return refuse(FileError("write", ENOSPC));
  }
  return {};
}

}  // namespace steno::server
