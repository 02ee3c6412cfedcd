// Copies a cluster's versions into the data files of one backup.
//
// The keyspace is cut at range boundaries into segments, which several workers export at once. The
// UNFINISHED manifest covers the segments that are done without a gap, so an interrupted run
// resumes from there.
#pragma once

#include "absl/status/status.h"
#include "backup/base_choice.h"
#include "backup/take.h"

namespace steno::backup {

// Goes on from manifest->resume, and chooses the time if the manifest has none. Sets *cut_off if
// the cluster can no longer export that time. A store that refuses is no such case.
// `base` is what an incremental backup builds on.
absl::Status ExportAll(Place* place, const Source& source, const TakeOptions& options,
                       const TakeEvents& events, const Base& base, Manifest* manifest,
                       bool* cut_off);

}  // namespace steno::backup
