#include "shell/copy_data.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "shell/connection.h"

namespace steno::shell {
namespace {

constexpr size_t kChunkBytes = 64 << 10;
constexpr std::chrono::milliseconds kFirstProgress{500};
constexpr std::chrono::milliseconds kProgressEvery{200};
constexpr char kClearLine[] = "\r\x1b[K";

bool End(PGconn* conn, bool complete) {
  const char* const error = CancelOnInterrupt::fired() ? "canceled by user"
                            : complete                 ? nullptr
                                                       : "the input could not be read to its end";
  return PQputCopyEnd(conn, error) == 1;
}

}  // namespace

std::string DescribeProgress(int64_t done, int64_t total) {
  constexpr double kMegabyte = 1e6;
  const double megabytes = static_cast<double>(done) / kMegabyte;
  if (total <= 0) return fmt::format("{:.1f} MB", megabytes);
  return fmt::format("{:.1f} of {:.1f} MB ({} %)", megabytes,
                     static_cast<double>(total) / kMegabyte, done * 100 / total);
}

CopyProgress::CopyProgress(int64_t total)
    : total_(total), watched_(isatty(STDERR_FILENO) != 0), next_(Clock::now() + kFirstProgress) {}

CopyProgress::~CopyProgress() {
  if (shown_) std::fputs(kClearLine, stderr);
}

void CopyProgress::Add(int64_t bytes) {
  done_ += bytes;
  if (!watched_ || Clock::now() < next_) return;
  next_ = Clock::now() + kProgressEvery;
  shown_ = true;
  std::fputs((kClearLine + DescribeProgress(done_, total_)).c_str(), stderr);
}

std::string CopyFile::Open(const CopyCommand& copy) {
  name_ = copy.file;
  is_program_ = copy.program;
  const char* const mode = copy.from ? "r" : "w";
  file_ = is_program_ ? popen(name_.c_str(), mode) : std::fopen(name_.c_str(), mode);
  if (file_ == nullptr) return fmt::format("{}: {}", name_, std::strerror(errno));
  struct stat status{};
  if (is_program_ || fstat(fileno(file_), &status) != 0) return {};
  if (S_ISDIR(status.st_mode)) return fmt::format("{}: is a directory", name_);
  bytes_ = copy.from && S_ISREG(status.st_mode) ? status.st_size : 0;
  return {};
}

std::string CopyFile::Close() {
  std::FILE* const file = std::exchange(file_, nullptr);
  if (file == nullptr) return {};
  if (!is_program_) {
    return std::fclose(file) == 0 ? "" : fmt::format("{}: {}", name_, std::strerror(errno));
  }
  const int status = pclose(file);
  if (status == 0) return {};
  return WIFEXITED(status) ? fmt::format("{}: ended with exit code {}", name_, WEXITSTATUS(status))
                           : fmt::format("{}: was ended by a signal", name_);
}

bool SendFile(PGconn* conn, std::FILE* file, int64_t bytes) {
  CopyProgress progress(bytes);
  std::string chunk(kChunkBytes, '\0');
  bool sending = true;
  while (sending && !CancelOnInterrupt::fired()) {
    const size_t size = std::fread(chunk.data(), 1, kChunkBytes, file);
    if (size == 0) break;
    sending = PQputCopyData(conn, chunk.data(), static_cast<int>(size)) == 1;
    progress.Add(static_cast<int64_t>(size));
  }
  return End(conn, std::ferror(file) == 0);
}

bool SendLines(PGconn* conn, LineSource* in, int* lines) {
  bool sending = true;
  std::string chunk;
  const auto send = [&] {
    sending = sending && PQputCopyData(conn, chunk.data(), static_cast<int>(chunk.size())) == 1;
    chunk.clear();
  };
  for (std::string line; in->Next(&line);) {
    ++*lines;
    if (IsEndOfCopyData(line)) break;
    chunk += line;
    chunk += '\n';
    if (chunk.size() >= kChunkBytes) send();
  }
  send();
  return End(conn, in->ok());
}

bool ReceiveData(PGconn* conn, std::FILE* out) {
  CopyProgress progress(/*total=*/0);
  const bool to_terminal = isatty(fileno(out)) != 0;
  bool ok = true;
  char* buffer = nullptr;
  int size = 0;
  while ((size = PQgetCopyData(conn, &buffer, /*async=*/0)) > 0) {
    const auto bytes = static_cast<size_t>(size);
    if (ok) ok = std::fwrite(buffer, 1, bytes, out) == bytes;
    PQfreemem(buffer);
    if (!to_terminal) progress.Add(size);
  }
  return ok && std::fflush(out) == 0;
}

}  // namespace steno::shell
