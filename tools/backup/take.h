// Taking a backup: pages of versions from a cluster become files, and a manifest at the end.
//
// Whatever ends it in the middle, the next one goes on where it was, at the same time, as long as
// the cluster has not collected what was to be read.
//
// An incremental run lists and reads only the newest backups, so its cost does not depend on how
// many there are.
//
// A run cannot tell an interrupted backup from one that is still running, so two runs may work in
// one directory. Each names its files for itself, and the first MANIFEST wins. A run that finishes
// writes MANIFEST and then looks for DISCARDED; a run that discards writes DISCARDED and then looks
// for MANIFEST. So at least one of them sees the other, and no finished backup loses a file.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "backup/manifest.h"
#include "backup/place.h"
#include "net/rpc/rpc.h"

namespace steno::backup {

// rpc::AdminClient::Export, or a test's own.
using Source = std::function<absl::StatusOr<rpc::ExportAnswer>(const rpc::ExportQuery&)>;

struct TakeOptions {
  std::string cluster;
  std::string program;
  // Builds on the newest backup that is there, if there is one.
  bool incremental = false;
  // If set, the end of a chain that is to have no gap. An incremental backup does not build on a
  // full one after it, unless it must. A full one is not reported to the cluster, which would clear
  // dropped rows before the chain has their last changes.
  kv::Timestamp previous = {};
  // How many groups of ranges are exported at once. The source must be thread-safe if above 1.
  int workers = 1;
  size_t file_bytes = 16 << 20;  // of versions, before they are compressed
  int64_t patience_ms = 60'000;  // with a node that does not answer
};

// Called one at a time.
struct TakeEvents {
  std::function<void(int64_t bytes)> on_bytes = [](int64_t) {};
  std::function<void(const std::string& text)> on_remark = [](const std::string&) {};
  // The backup that an incremental one builds on.
  std::function<void(const Manifest& base)> on_base = [](const Manifest&) {};
  // The run has finished the backup of an earlier one, so its result is older than the run.
  std::function<void()> on_resume = [] {};
  // The chain has lost a file, so this backup is a full one.
  std::function<void()> on_broken_chain = [] {};
};

absl::StatusOr<Manifest> TakeBackup(Place* place, const Source& source, const TakeOptions& options,
                                    const TakeEvents& events);

}  // namespace steno::backup
