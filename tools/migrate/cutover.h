// Cutover: proves that the target equals the source, and completes what replication does not carry.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "migrate/handover.h"
#include "migrate/large_objects.h"
#include "migrate/migrate.h"
#include "migrate/publication.h"

namespace steno::migrate {

// Repeats the checks that the start made of the source, and fails if the role cannot read all data
// or seal the source.
// The other problems are only printed: if they have cost a change, the comparison finds that.
absl::Status RecheckSource(const MigrateOptions& options, Database& source, Database& target);

class Cutover {
 public:
  // The pointers outlive it. `is_following` is false if an earlier cutover has begun to drop the
  // subscription.
  Cutover(const MigrateOptions* options, Database* source, Database* target,
          Publication* publication, bool is_following)
      : options_(*options),
        source_(*source),
        target_(*target),
        publication_(*publication),
        is_following_(is_following) {}

  // Blocks writes to the published tables until it is destroyed. `from` is the source.
  absl::Status BlockWrites(const shell::ConnectionOptions& from);
  // Fails if the ends differ or a session tries to write. It can be repeated.
  // REQUIRES: the target has caught up after BlockWrites.
  absl::Status Run();
  // Fails if a session waits to write to the source.
  absl::Status CheckNoWriter();
  // Makes the source refuse writes for good, and then looks for those that no lock could block.
  // REQUIRES: Run has succeeded.
  absl::Status SealSource();
  // Makes the comparison of the schemas that Run makes. It does not block writes.
  absl::Status CheckSchemas();
  // Returns what both ends have after Run.
  const LargeObjects& large_objects() const { return large_objects_; }

 private:
  absl::Status Refusal(std::string_view reason, std::string_view advice) const;
  absl::StatusOr<bool> CompareTables();
  // `statements`: the source's schema.
  absl::StatusOr<bool> CompareSchemas(const std::vector<std::string>& statements);
  absl::Status SchemaRefusal() const;
  absl::Status AddDeferred(const std::vector<std::string>& statements);
  // `there`: the source's large objects, as they were listed before.
  absl::Status SyncLargeObjects(const LargeObjects& there);
  absl::Status CheckLargeObjectsUnchanged(const LargeObjects& there);

  const MigrateOptions& options_;
  Database& source_;
  Database& target_;
  Publication& publication_;
  const bool is_following_;
  WriteBlock block_;
  LargeObjects large_objects_;
  std::vector<SequencePair> sequences_;
};

}  // namespace steno::migrate
