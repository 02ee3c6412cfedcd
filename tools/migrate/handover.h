// The steps that hand an application over from a publisher to its subscriber, in either direction.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "migrate/database.h"

namespace steno::migrate {

// Blocks writes to the tables of a publication, in a session of its own, until it is destroyed.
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

 private:
  Database session_;
};

// Returns whether `parts` of a schema still have the fingerprints that were recorded `since` an
// event, and prints the changes.
bool IsUnchanged(std::string_view whose, std::string_view since,
                 const std::set<std::string>& recorded, const std::vector<std::string>& parts);

// Sets the sequences that both ends have. With `only_forward`, one that is further in `to` stays.
absl::Status CopySequences(Database& from, Database& to, bool only_forward = false);
// Returns the names and values of the settings that affect the results of the source's clients.
// `url` is that of `source`.
absl::StatusOr<Rows> ReadClientSettings(Database& source, const std::string& url);
// Refreshes the materialized views of `to` that have rows in `from`, under the `settings`.
absl::Status RefreshViews(Database& from, Database& to, const Rows& settings);

}  // namespace steno::migrate
