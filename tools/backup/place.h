// Place: where backups lie: objects with names, each written as a whole or not at all.
// Thread-safe.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace steno::backup {

class Place {
 public:
  virtual ~Place() = default;
  // Replaces an object of that name. Durable on return.
  virtual absl::Status Write(const std::string& name, std::string_view bytes) = 0;
  // As Write, but returns AlreadyExists if there is an object of that name, and leaves it.
  virtual absl::Status Create(const std::string& name, std::string_view bytes) = 0;
  // NotFound where there is none.
  virtual absl::StatusOr<std::string> Read(const std::string& name) = 0;
  // All names, in order.
  absl::StatusOr<std::vector<std::string>> List() { return ListBetween("", ""); }
  // The names above `after` and, unless it is empty, below `before`, in order. Stores answer this
  // without looking at the other backups. What lies deeper than one directory is left out: it
  // belongs to another location, or to a snapshot of the file system.
  virtual absl::StatusOr<std::vector<std::string>> ListBetween(const std::string& after,
                                                               const std::string& before) = 0;
  // No error where there is none. Durable on return.
  virtual absl::Status Remove(const std::string& name) = 0;
};

// Returns InvalidArgument if OpenPlace would refuse the text. No I/O.
absl::Status CheckLocation(const std::string& where);

// `where`: a directory or `s3://BUCKET/PREFIX` (s3.h). With `create`, a directory is created if its
// parent exists.
// Names may have one slash.
absl::StatusOr<std::unique_ptr<Place>> OpenPlace(const std::string& where, bool create = true);

}  // namespace steno::backup
