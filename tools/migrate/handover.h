// The steps that hand an application over from a publisher to its subscriber, in either direction.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/database.h"

namespace steno::migrate {

// Blocks writes to the tables of a publication, in a session of its own, until it is destroyed
// or made permanent.
class WriteBlock {
 public:
  struct Writer {
    std::string process;
    std::string table;
  };

  absl::Status Begin(const shell::ConnectionOptions& publisher, const std::string& publication);
  // Returns a session that waits for the block. Its write would run after the handover, and never
  // reach the subscriber.
  absl::StatusOr<std::optional<Writer>> FindWriter();
  // Seals the database (seal.h) as it releases its locks, so that no write comes in between.
  // Then it ends all client sessions but its own and `publisher`.
  absl::Status MakePermanent(Database& publisher);

 private:
  Database session_;
};

// Returns whether `parts` of a schema still have the fingerprints that were recorded `since` an
// event, and prints the changes.
bool IsUnchanged(std::string_view whose, std::string_view since,
                 const std::set<std::string>& recorded, const std::vector<std::string>& parts);

struct SequencePair {
  struct Sequence {
    std::string name;
    std::string oid;
  };
  Sequence original;
  Sequence copy;
};

// Returns the sequence of `from` for each of `to` that has one, and prints the others.
absl::StatusOr<std::vector<SequencePair>> PairSequences(Database& from, Database& to);
// With `only_forward`, a sequence that is further in `to` stays.
absl::Status CopySequences(Database& from, Database& to, const std::vector<SequencePair>& sequences,
                           bool only_forward);
// Refreshes the materialized views of `to` that have rows in `from`, under the `settings`. It fails
// if `to` refuses one of those, unless `skips_unsupported`.
absl::Status RefreshViews(Database& from, Database& to, const Rows& settings,
                          bool skips_unsupported);

}  // namespace steno::migrate
