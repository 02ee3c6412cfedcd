// Restoring: the values of a time go into a new cluster, where all become visible with the last.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "backup/chain.h"
#include "backup/place.h"
#include "sql/catalog/objects/tablespaces.h"

namespace steno::backup {

// rpc::AdminClient::Restore, or a test's own. The first call has no versions: it clears what a
// restore that was cut off has left. The backup's format follows alone, and then that
// call again. The next has the tablespaces, if there are any, and is
// repeated while it returns Aborted.
using Target = std::function<absl::Status(std::string versions, bool last)>;

struct RestoreOptions {
  // If not empty, the tables of all other databases stay empty.
  std::string database = {};
  // The tablespaces are restored without `home`, `survive`, `regions` and `local_reads`.
  bool ignores_placement = false;
  // Unless null, it receives the stored tablespaces as the backup has them.
  sql::Tablespaces* tablespaces = nullptr;
  // Unless null, it receives what the user should know.
  std::vector<std::string>* remarks = nullptr;
};

// NotFound if the backup lacks the database.
absl::Status RestoreBackup(Place* place, const Chain& chain, const Target& target,
                           const std::function<void(int64_t bytes)>& on_bytes,
                           const RestoreOptions& options = {});

}  // namespace steno::backup
