// PeerFile: the file PEERS in a store, with the addresses of the nodes that this one knew last.
// After a restart of all nodes they find each other by it, even if every node that --join names has
// been decommissioned. It is only a hint, so a missing or unreadable file counts as empty.
//
// One address per line. The first is the node's own: a copy of the store that starts under another
// address must not contact the original's cluster.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "kv/storage/file.h"

namespace steno::server {

class PeerFile {
 public:
  PeerFile(storage::FileSystem* fs, const std::string& store_dir, std::string own_address)
      : fs_(fs), path_(store_dir + "/PEERS"), own_address_(std::move(own_address)) {}

  std::set<std::string> Read() const;
  absl::Status Write(const std::set<std::string>& addresses) const;

 private:
  storage::FileSystem* const fs_;
  const std::string path_;
  const std::string own_address_;
};

}  // namespace steno::server
