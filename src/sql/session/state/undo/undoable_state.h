// UndoableState: the state outside KV that statements change, and that a retry or a rollback to a
// savepoint has to undo. Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "sql/exec/write/open_writers.h"
#include "sql/session/state/deferred_checks.h"
#include "sql/session/state/undo/lasting_effects.h"
#include "sql/session/state/undo/open_large_objects.h"
#include "sql/session/state/undo/own_statistics.h"
#include "sql/session/state/undo/transaction_parts.h"
#include "sql/settings/settings.h"
#include "sql/types/seeded_random.h"

namespace steno::sql {

class UndoableState {
 public:
  // Statements, transactions and savepoints all start from one, so new state that statements can
  // change belongs here.
  struct Checkpoint {
    size_t settings = 0;
    bool read_only = false;
    DeferredChecks::Mark deferred;
    CommitHooks::Marks hooks = {};
    uint64_t row_moves = 0;
    uint64_t statistics = 0;
    OpenLargeObjects large_objects = {};
    // Only a retry goes back to these.
    size_t sequences = 0;
    size_t locks = 0;
    int64_t session_changes = 0;
    size_t custom_settings = 0;
    std::optional<SeededRandom> seeded = std::nullopt;
  };

  // The pointers outlive it.
  UndoableState(Settings* settings, const TransactionParts* parts, RowStorage storage)
      : settings_(*settings), parts_(*parts), deferred_(storage) {}

  DeferredChecks& deferred() { return deferred_; }
  OpenWriters& writers() { return writers_; }
  OpenLargeObjects& large_objects() { return large_objects_; }
  OwnStatistics& statistics() { return statistics_; }
  // Empty before the session's first setseed().
  std::optional<SeededRandom>& seeded() { return seeded_; }
  LastingEffects& effects() { return effects_; }
  const LastingEffects& effects() const { return effects_; }

  // For a savepoint. A rollback keeps sequence values, session locks and large object positions.
  Checkpoint Mark();
  // Whether a commit would keep something that RollbackTo undoes.
  bool HasChangedSince(const Checkpoint& checkpoint) const;
  void RollbackTo(const Checkpoint& checkpoint);
  // Unlike other settings, READ ONLY ends with the savepoint in which it was set.
  void Release(const Checkpoint& checkpoint);

  // For the retry of a statement, which undoes those too.
  Checkpoint Save();
  // Returns false if something was done since that cannot be undone.
  bool CanRestore(const Checkpoint& checkpoint) const;
  // REQUIRES: it comes from Save, and CanRestore.
  void Restore(const Checkpoint& checkpoint);

  // The same for the retry of a transaction: Restart goes back to the last MarkRestart.
  void MarkRestart();
  void Restart();
  // What a rollback keeps goes back to the last Settle instead, which outlasts a failed commit.
  void Settle();

  void EndKvTransaction();
  void EndTransaction();

 private:
  Settings& settings_;
  const TransactionParts& parts_;
  DeferredChecks deferred_;
  OpenWriters writers_;
  OpenLargeObjects large_objects_;
  OwnStatistics statistics_;
  LastingEffects effects_;
  std::optional<SeededRandom> seeded_;
  Checkpoint restart_;
  size_t settled_custom_settings_ = 0;
  std::optional<SeededRandom> settled_seeded_;
};

}  // namespace steno::sql
