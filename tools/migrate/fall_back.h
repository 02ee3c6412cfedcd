// FallBack: the stream by which the source follows Steno after the cutover.
//
//   Publish ─► the cutover compares ─► Record ─► Steno's subscription is dropped ─► Start
//
// Both ends are equal at the slot's start, so nothing is copied. The two subscriptions never exist
// together, so no change can come back. Publication, slot and subscription have the same name.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "migrate/large_objects.h"
#include "migrate/migrate.h"
#include "migrate/publication.h"

namespace steno::migrate {

class FallBack {
 public:
  // The pointers outlive it.
  FallBack(const MigrateOptions* options, Database* source, Database* target, std::string name)
      : options_(*options),
        source_(*source),
        target_(*target),
        publication_(target, std::move(name)) {}

  // Prints what keeps the source from following `tables`, and fails if there is any. It changes
  // nothing.
  absl::Status Check(const std::vector<std::string>& tables);
  // Creates Steno's publication and slot. REQUIRES: no change is on its way from the source.
  absl::Status Publish();
  // Stores the state of both ends, with which a switch back compares them.
  absl::Status Record(const LargeObjects& large_objects);
  // Subscribes, unless an earlier run has, and waits until the stream works.
  absl::Status Start();
  void PrintAdvice() const;

  absl::StatusOr<bool> HasSubscription();
  // Waits until the source has applied all that Steno has committed.
  absl::Status CatchUp();
  // Drops whatever exists of it at both ends.
  absl::Status Remove();

  Publication& publication() { return publication_; }

 private:
  const std::string& name() const { return publication_.name(); }
  // Returns the tables that both ends have.
  absl::StatusOr<std::vector<std::string>> SharedTables();
  absl::StatusOr<std::string> SubscribeStatement(const std::string& subscription, bool enabled);
  // Subscribes in a transaction that it rolls back. Returns the number of tables that were offered.
  absl::StatusOr<size_t> TrySubscribing();

  const MigrateOptions& options_;
  Database& source_;
  Database& target_;
  Publication publication_;  // in Steno
};

}  // namespace steno::migrate
