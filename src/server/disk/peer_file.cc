#include "server/disk/peer_file.h"

#include <cstddef>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "kv/storage/replace_file.h"
#include "net/tcp/address.h"

namespace steno::server {

std::set<std::string> PeerFile::Read() const {
  constexpr size_t kBytesMax = 1 << 20;
  const auto file = fs_->Open(path_, storage::OpenMode::kExisting);
  if (!file.ok()) return {};
  const auto text = (*file)->ReadAt(0, kBytesMax);
  if (!text.ok()) return {};
  const std::vector<std::string> lines = absl::StrSplit(*text, '\n');
  std::set<std::string> addresses;
  for (size_t i = 1; i < lines.size() && lines[0] == own_address_; ++i) {
    if (!lines[i].empty() && tcp::ParsePeerAddress(lines[i]).ok()) addresses.insert(lines[i]);
  }
  return addresses;
}

absl::Status PeerFile::Write(const std::set<std::string>& addresses) const {
  return storage::ReplaceFile(
      fs_, path_, absl::StrCat(own_address_, "\n", absl::StrJoin(addresses, "\n"), "\n"));
}

}  // namespace steno::server
