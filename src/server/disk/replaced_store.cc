#include "server/disk/replaced_store.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "base/bytes.h"
#include "base/checksum.h"
#include "base/status_macros.h"
#include "kv/storage/replace_file.h"

namespace steno::server {
namespace {

// The version that earlier releases read, and the one that tells of several ranges.
constexpr uint8_t kVersionOfOneRange = 1;
constexpr uint8_t kRecordVersion = 2;
constexpr size_t kFileBytesMax = 1 << 20;

// So that the next program finds its ports and its store free.
void CloseFilesAtExec() {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error)) {
    int fd = -1;
    if (absl::SimpleAtoi(entry.path().filename().string(), &fd) && fd > STDERR_FILENO) {
      fcntl(fd, F_SETFD, FD_CLOEXEC);
    }
  }
}

}  // namespace

absl::Status ReplacedStore::Write(const std::string& path, const store::ReplicaIds& ids) {
  ByteWriter out;
  if (ids.size() == 1 && ids.begin()->first == store::kFirstRange) {
    out.U8(kVersionOfOneRange);
    out.U64(ids.begin()->second.value());
  } else {
    out.U8(kRecordVersion);
    for (const auto& [range, id] : ids) {
      out.U64(range.value());
      out.U64(id.value());
    }
  }
  out.U64(Checksum(out.str()));
  return storage::ReplaceFile(fs_, path, out.str());
}

absl::StatusOr<std::optional<store::ReplicaIds>> ReplacedStore::Read(const std::string& path) {
  const auto file = fs_->Open(path, storage::OpenMode::kExisting);
  if (absl::IsNotFound(file.status())) return std::nullopt;
  RETURN_IF_ERROR(file);
  ASSIGN_OR_RETURN(const std::string bytes, (*file)->ReadAt(0, kFileBytesMax));
  const absl::Status damaged = absl::DataLossError(absl::StrCat(path, " is damaged"));
  if (bytes.size() <= sizeof(uint64_t)) return damaged;
  const std::string_view body = std::string_view(bytes).substr(0, bytes.size() - sizeof(uint64_t));
  ByteReader end(std::string_view(bytes).substr(body.size()));
  ByteReader in(body);
  uint8_t version;
  uint64_t checksum;
  if (!end.U64(&checksum) || Checksum(body) != checksum || !in.U8(&version)) return damaged;
  if (version != kRecordVersion && version != kVersionOfOneRange) return damaged;
  store::ReplicaIds ids;
  do {
    uint64_t range = store::kFirstRange.value();
    uint64_t id;
    if ((version == kRecordVersion && !in.U64(&range)) || !in.U64(&id)) return damaged;
    ids[kv::RangeId(range)] = raft::ReplicaId(id);
  } while (!in.empty());
  return ids;
}

absl::Status ReplacedStore::Note(raft::ReplicaId id) {
  if (Noted() == id) return absl::OkStatus();
  return Write(note(), {{store::kFirstRange, id}});
}

std::optional<raft::ReplicaId> ReplacedStore::Noted() {
  const auto ids = Read(note()).value_or(std::nullopt);
  if (!ids.has_value()) return std::nullopt;
  return ids->begin()->second;
}

absl::Status ReplacedStore::Mark(const store::ReplicaIds& ids) {
  return Write(mark(), ids);
}

absl::StatusOr<std::optional<store::ReplicaIds>> ReplacedStore::Find() {
  auto found = Read(mark());
  if (!absl::IsDataLoss(found.status())) return found;
  return absl::DataLossError(absl::StrCat(
      found.status().message(), ", and so was the store before: remove the whole directory ", dir_,
      "; started with an empty store and the same --join, the node joins as a new one"));
}

absl::Status ReplacedStore::RemovePart(const std::string& part) {
  std::error_code error;
  std::filesystem::remove_all(dir_ + part, error);
  if (error) {
    return absl::InternalError(absl::StrCat("remove ", dir_, part, ": ", error.message()));
  }
  return fs_->SyncDir(dir_);
}

absl::Status ReplacedStore::Unmark() {
  return fs_->Remove(mark());
}

absl::Status BeginAnew() {
  std::ifstream file("/proc/self/cmdline", std::ios::binary);
  std::string line{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  if (!line.ends_with('\0')) return absl::InternalError("cannot read /proc/self/cmdline");
  std::vector<char*> arguments;
  for (size_t at = 0; at < line.size(); at = line.find('\0', at) + 1) {
    arguments.push_back(line.data() + at);
  }
  arguments.push_back(nullptr);
  CloseFilesAtExec();
  execv("/proc/self/exe", arguments.data());
  return absl::InternalError(absl::StrCat("exec /proc/self/exe: ", std::strerror(errno)));
}

}  // namespace steno::server
