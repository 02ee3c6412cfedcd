// Manifest: what one backup is: which time it holds, on which one it builds, and its files.
//
//   20010203T040500.123456Z/        one backup, named by its time
//     data-000001-RUN ..            versions by key (data_file.h), all files together in order
//     UNFINISHED                    the manifest while it is written; says where to go on
//     MANIFEST                      comes last: without it there is no backup
//     FINISHED                      follows MANIFEST, so that the loss of that is noticed
//     BASE                          of an incremental backup: the name of its chain's full backup
//     LISTED                        and a checksum of the names of the chain's earlier files
//     DISCARDED                     an unfinished backup that is being removed
//
// A full backup holds the values that were seen at `upto`. One that builds on another holds every
// version since that one's `settled`, so that any time in between can be restored.
//
// Text, a line each: "upto 7409283749283", "file data-000001 8123 9f3a.. 12000"; the last one is a
// checksum of all before it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "backup/place.h"
#include "kv/api/types.h"

namespace steno::backup {

struct DataFile {
  std::string name;       // within the backup
  uint64_t bytes = 0;     // as it is stored
  uint64_t checksum = 0;  // of these
  uint64_t versions = 0;
  friend bool operator==(const DataFile&, const DataFile&) = default;
};

struct Manifest {
  std::string cluster;
  std::string program;  // the version of steno that wrote it
  kv::Timestamp after;  // empty: a full backup
  kv::Timestamp upto;
  // All that is ever written up to this time was there by then: the next one begins there. Empty:
  // it is not known.
  kv::Timestamp settled;
  // The first time since `after` that can be restored: rows were cleared for good before.
  kv::Timestamp exact_from;
  std::vector<DataFile> files;
  kv::Key resume;  // of one that is not finished: the first key that is still to be read
  // It has the record of a tablespace, and so a first line that releases up to 0.4 refuse. They
  // would restore it without the rows of named tablespaces, and without any placement.
  bool has_tablespaces = false;

  bool full() const { return after.empty(); }
  // "20010203T040500.123456Z"
  std::string Name() const;
  int64_t Bytes() const;  // of its data files
  std::string Encode() const;
  // DataLoss where it is damaged; Unimplemented where a later release wrote it.
  static absl::StatusOr<Manifest> Decode(std::string_view text);
  friend bool operator==(const Manifest&, const Manifest&) = default;
};

inline constexpr char kManifest[] = "MANIFEST";
inline constexpr char kUnfinishedManifest[] = "UNFINISHED";
inline constexpr char kFinished[] = "FINISHED";
inline constexpr char kBase[] = "BASE";
inline constexpr char kListed[] = "LISTED";
inline constexpr char kDiscarded[] = "DISCARDED";

// Whether the error of a read means that the object is corrupt, gone or archived.
bool IsLost(const absl::Status& status);
// Reads the manifest in the object `name`. Returns nullopt, and says why in `damaged`, if it is
// corrupt, gone, or not accessible, as when a lifecycle rule has archived it.
absl::StatusOr<std::optional<Manifest>> ReadManifest(Place* place, const std::string& name,
                                                     std::vector<std::string>* damaged);
// The name that a backup of that time would have. Names sort by time.
std::string NameOfTime(kv::Timestamp time);

// All finished backups, the oldest first, or all that are not finished. Those whose manifests are
// damaged are left out, and `damaged` says why of each. So it does if the newest ones are gone.
absl::StatusOr<std::vector<Manifest>> ReadManifests(Place* place, bool finished,
                                                    std::vector<std::string>* damaged);

// "2001-02-03 04:05:00.123456Z"
std::string FormatTime(kv::Timestamp time);
// Reads what FormatTime returns. As in SQL, fields that are left out are zero.
absl::StatusOr<kv::Timestamp> ParseTime(std::string_view text);

}  // namespace steno::backup
