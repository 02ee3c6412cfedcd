// The destination of the backups that a cluster takes by itself: `steno start --backup-to`.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "backup/encryption.h"
#include "server/services/backup_destination.h"

namespace steno::backup {

struct ScheduledOptions {
  std::string location;
  std::optional<EncryptionKey> key;
  int64_t keep_ms = -1;  // negative: forever
  std::string program;   // the version
};

// Returns InvalidArgument if the location is malformed. It does not contact the location, because a
// node has to start without it.
absl::StatusOr<std::shared_ptr<const server::BackupDestination>> MakeDestination(
    ScheduledOptions options);

}  // namespace steno::backup
