// CallEffects: tells whether function calls have changed something that only a rollback undoes.
// Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "sql/session/plans/portals.h"

namespace steno::sql {

class CallEffects {
 public:
  // Called before the first call. Both outlive it.
  CallEffects(SessionState* state, const Portals* portals)
      : state_(*state),
        portals_(*portals),
        kept_bytes_(KeptBytes()),
        temporary_changes_(state->temporary().catalog_changes()),
        last_portal_(portals->last_serial()),
        path_(state->function_path()),
        checkpoint_(state->txn().undoable().Mark()) {}

  // Changes that a SET clause or an EXCEPTION block has undone do not count.
  bool Exist() const {
    return KeptBytes() != kept_bytes_ ||
           state_.temporary().catalog_changes() != temporary_changes_ ||
           portals_.HasAddedSince(last_portal_) || state_.function_path() != path_ ||
           state_.txn().undoable().HasChangedSince(checkpoint_);
  }

 private:
  int64_t KeptBytes() const { return state_.txn().savepoints().KeptBytes(state_.txn().kv()); }

  SessionState& state_;
  const Portals& portals_;
  const int64_t kept_bytes_;
  const size_t temporary_changes_;
  const uint64_t last_portal_;
  const std::optional<FunctionPath> path_;
  const UndoableState::Checkpoint checkpoint_;
};

}  // namespace steno::sql
