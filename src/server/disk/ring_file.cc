#include "server/disk/ring_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace steno::server {

std::string ReadRingFile(const std::string& path, size_t offset, size_t bytes) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return "";
  std::string contents(bytes, '\0');
  const ssize_t count = pread(file, contents.data(), bytes, static_cast<off_t>(offset));
  close(file);
  contents.resize(static_cast<size_t>(std::max<ssize_t>(count, 0)));
  return contents;
}

int WriteRingFile(const std::string& path, const std::vector<monitor::FileWrite>& writes) {
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return errno;
  int error = 0;
  for (const monitor::FileWrite& write : writes) {
    const ssize_t count =
        pwrite(file, write.bytes.data(), write.bytes.size(), static_cast<off_t>(write.offset));
    if (count != std::ssize(write.bytes)) error = count < 0 ? errno : ENOSPC;
  }
  close(file);
  return error;
}

}  // namespace steno::server
