#include "import/input.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zlib.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <vector>

namespace steno::import {
namespace {

constexpr std::string_view kGzipMagic = "\x1f\x8b";

bool WriteAll(int file, const Bytef* data, size_t size) {
  while (size > 0) {
    const ssize_t written = write(file, data, size);
    if (written < 0 && errno == EINTR) continue;
    if (written < 0) return false;
    data += written;
    size -= static_cast<size_t>(written);
  }
  return true;
}

// Decompresses all gzip members of `bytes` into `file`. Returns the error, or an empty string.
std::string Inflate(std::string_view bytes, int file) {
  constexpr int kGzipWindow = 16 + MAX_WBITS;
  std::vector<Bytef> buffer(1 << 20);
  z_stream stream{};
  if (inflateInit2(&stream, kGzipWindow) != Z_OK) return "out of memory";
  const std::unique_ptr<z_stream, int (*)(z_stream*)> end(&stream, inflateEnd);
  for (;;) {
    const size_t offered = std::min(bytes.size(), buffer.size());
    stream.next_in = reinterpret_cast<const Bytef*>(bytes.data());
    stream.avail_in = static_cast<uInt>(offered);
    stream.next_out = buffer.data();
    stream.avail_out = static_cast<uInt>(buffer.size());
    const int result = inflate(&stream, Z_NO_FLUSH);
    if (result != Z_OK && result != Z_STREAM_END) return "the gzip data is truncated or corrupt";
    bytes.remove_prefix(offered - stream.avail_in);
    if (!WriteAll(file, buffer.data(), buffer.size() - stream.avail_out)) {
      return std::string("cannot write to $TMPDIR: ") + std::strerror(errno);
    }
    if (result != Z_STREAM_END) continue;
    if (bytes.find_first_not_of('\0') == std::string_view::npos) return {};
    inflateReset(&stream);
  }
}

}  // namespace

Input::~Input() {
  Unmap();
}

void Input::Unmap() {
  if (mapped_ != nullptr) munmap(mapped_, bytes_.size());
  mapped_ = nullptr;
  read_ = std::string();
  bytes_ = {};
}

// The import reads its input several times, and the text may not fit into memory.
std::string Input::Decompress() {
  const char* const directory = std::getenv("TMPDIR");
  std::string path = std::string(directory == nullptr ? "/tmp" : directory) + "/steno.XXXXXX";
  const int file = mkostemp(path.data(), O_CLOEXEC);
  if (file < 0) return path + ": " + std::strerror(errno);
  unlink(path.c_str());
  std::string error = Inflate(bytes_, file);
  Unmap();
  if (error.empty()) error = Read(file);
  close(file);
  return error;
}

std::string Input::ReadAll(int file) {
  constexpr size_t kChunkBytes = 1 << 20;
  for (;;) {
    const size_t before = read_.size();
    read_.resize(before + kChunkBytes);
    const ssize_t got = read(file, read_.data() + before, kChunkBytes);
    read_.resize(before + static_cast<size_t>(got < 0 ? 0 : got));
    if (got < 0 && errno == EINTR) continue;
    if (got < 0) return std::strerror(errno);
    if (got == 0) break;
  }
  bytes_ = read_;
  return {};
}

std::string Input::Open(const std::string& path) {
  const bool standard = path == "-";
  const int file = standard ? STDIN_FILENO : open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return std::strerror(errno);
  const std::string error = standard ? ReadAll(file) : Read(file);
  if (!standard) close(file);
  return error.empty() && bytes_.starts_with(kGzipMagic) ? Decompress() : error;
}

std::string Input::Read(int file) {
  struct stat status{};
  const bool known = fstat(file, &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0;
  std::string error;
  if (known) {
    // Large files need not fit into memory.
    const auto size = static_cast<size_t>(status.st_size);
    void* const mapped = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);
    if (mapped == MAP_FAILED) {
      error = std::strerror(errno);
    } else {
      mapped_ = mapped;
      bytes_ = {static_cast<const char*>(mapped), size};
    }
  } else {
    error = ReadAll(file);
  }
  return error;
}

}  // namespace steno::import
