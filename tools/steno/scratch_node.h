// ScratchNode: an empty single-node cluster within this process, in a private directory under
// $TMPDIR that is removed with it. It has certificates of its own, so other users of the machine
// cannot read what is restored into it.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "server/server.h"
#include "steno/command.h"

namespace steno::tool {

class ScratchNode {
 public:
  static absl::StatusOr<std::unique_ptr<ScratchNode>> Start();
  ~ScratchNode();
  ScratchNode(const ScratchNode&) = delete;
  ScratchNode& operator=(const ScratchNode&) = delete;

  // Returns its address, and root's certificates.
  HostFlags host() const;

 private:
  explicit ScratchNode(std::string dir) : dir_(std::move(dir)) {}

  const std::string dir_;
  std::unique_ptr<server::Server> server_;
};

}  // namespace steno::tool
