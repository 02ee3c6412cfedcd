// Publication: what a migration keeps on the source, and a fall-back in Steno: a publication, a
// slot of the same name, and the state that later runs need, in the publication's comment.
#pragma once

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "migrate/database.h"

namespace steno::migrate {

struct MigrationState {
  enum class Phase { kFollowing, kSubscribing, kVerified };
  Phase phase = Phase::kFollowing;
  // Fingerprints of the schema's statements.
  std::set<std::string> schema;
  // Fingerprints of the statements that the cutover runs.
  std::set<std::string> deferred;
  // Fingerprints of DescribeTarget after the copy of the schema.
  std::set<std::string> target;
  // A cutover has begun to copy large objects, so the target's are copies of the source's.
  bool has_large_objects = false;
  // The fingerprint of the large objects that both ends had when a fall-back began.
  std::string shared_large_objects;
  // The tables that the user agreed to leave out, each followed by a newline.
  std::string left_out;

  bool IsLeftOut(const std::string& table) const;
  std::string Encode() const;
  static MigrationState Decode(const std::string& comment);
};

std::string FingerprintOf(const std::string& statement);

class Publication {
 public:
  // `source` outlives it.
  Publication(Database* source, std::string name) : source_(*source), name_(std::move(name)) {}

  // Waits until no other run of this migration has a session at the source. The session of an
  // interrupted run lasts as long as it waits to create its slot.
  absl::Status Lock();
  // Reads state(). Returns false if there is no publication.
  absl::StatusOr<bool> Load();
  absl::Status Save();
  // Publishes nothing if the source would then refuse to update one of the tables.
  absl::Status Create(const std::vector<std::string>& tables);
  // Fails where Create would, but rolls the publication back and creates no slot.
  absl::Status Try(const std::vector<std::string>& tables);
  // Drops whatever exists of the slot and the publication.
  absl::Status Drop();

  const std::string& name() const { return name_; }
  MigrationState& state() { return state_; }

 private:
  std::string CommentStatement();
  absl::Status CheckWritable();
  // Leaves a transaction open, also if it fails.
  absl::Status BeginPublishing(const std::vector<std::string>& tables);

  Database& source_;
  const std::string name_;
  MigrationState state_;
};

}  // namespace steno::migrate
