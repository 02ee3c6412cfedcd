// Restoring: the values of a time go into a new cluster, where all become visible with the last.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "backup/chain.h"
#include "backup/place.h"

namespace steno::backup {

// rpc::AdminClient::Restore, or a test's own. The first call has no versions: it clears what a
// restore that was cut off has left.
using Target = std::function<absl::Status(std::string versions, bool last)>;

// If `database` is not empty, the tables of all other databases stay empty; NotFound if the backup
// does not have it. FailedPrecondition, before any rows are sent, if the backup's cluster format is
// above `format_max`.
absl::Status RestoreBackup(Place* place, const Chain& chain, const Target& target,
                           const std::function<void(int64_t bytes)>& on_bytes,
                           const std::string& database = "", int64_t format_max = INT64_MAX);

}  // namespace steno::backup
