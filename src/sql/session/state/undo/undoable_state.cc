#include "sql/session/state/undo/undoable_state.h"

#include "base/check.h"
#include "sql/services/sequences.h"
#include "sql/settings/custom_settings.h"

namespace steno::sql {

UndoableState::Checkpoint UndoableState::Mark() {
  return {.settings = settings_.Mark(),
          .read_only = settings_.read_only(),
          .deferred = deferred_.mark(),
          .hooks = parts_.hooks->Mark(),
          .row_moves = writers_.moves().Mark(),
          .statistics = statistics_.Mark(),
          .large_objects = {.by_descriptor = {}, .opened = large_objects_.opened}};
}

bool UndoableState::HasChangedSince(const Checkpoint& checkpoint) const {
  return settings_.HasChangedSince(checkpoint.settings) ||
         deferred_.HasChangedSince(checkpoint.deferred) ||
         parts_.hooks->Mark() != checkpoint.hooks || statistics_.Mark() != checkpoint.statistics;
}

void UndoableState::RollbackTo(const Checkpoint& checkpoint) {
  large_objects_.CloseSince(checkpoint.large_objects.opened);
  settings_.RollbackTo(checkpoint.settings);
  deferred_.CutBack(checkpoint.deferred);
  parts_.hooks->RollbackTo(checkpoint.hooks);
  writers_.moves().CutBack(checkpoint.row_moves);
  if (statistics_.CutBack(checkpoint.statistics)) settings_.ForgetPlans();
}

void UndoableState::Release(const Checkpoint& checkpoint) {
  if (checkpoint.read_only || !settings_.read_only()) return;
  const SqlStatus restored = settings_.Set("transaction_read_only", "off", /*local=*/true);
  CHECK(restored.has_value());
}

UndoableState::Checkpoint UndoableState::Save() {
  Checkpoint checkpoint = Mark();
  checkpoint.large_objects = large_objects_;
  checkpoint.sequences = parts_.sequences->Mark();
  checkpoint.locks = parts_.locks->Mark();
  checkpoint.session_changes = effects_.session_changes();
  checkpoint.custom_settings = CustomSettings::Count(settings_);
  checkpoint.seeded = seeded_;
  return checkpoint;
}

bool UndoableState::CanRestore(const Checkpoint& checkpoint) const {
  return checkpoint.session_changes == effects_.session_changes() &&
         parts_.locks->CanRewind(checkpoint.locks);
}

void UndoableState::Restore(const Checkpoint& checkpoint) {
  parts_.locks->Rewind(checkpoint.locks);
  parts_.sequences->Rewind(checkpoint.sequences);
  RollbackTo(checkpoint);
  large_objects_ = checkpoint.large_objects;
  CustomSettings::ForgetSince(checkpoint.custom_settings, &settings_);
  seeded_ = checkpoint.seeded;
}

void UndoableState::Settle() {
  parts_.sequences->Settle();
  settled_custom_settings_ = CustomSettings::Count(settings_);
  settled_seeded_ = seeded_;
}

void UndoableState::MarkRestart() {
  restart_ = {
      .settings = settings_.Mark(), .deferred = deferred_.mark(), .hooks = parts_.hooks->Mark()};
}

void UndoableState::Restart() {
  restart_.locks = parts_.locks->Mark();
  restart_.custom_settings = settled_custom_settings_;
  restart_.seeded = settled_seeded_;
  Restore(restart_);
}

void UndoableState::EndKvTransaction() {
  writers_.moves().CutBack(0);
  large_objects_ = {};
}

void UndoableState::EndTransaction() {
  deferred_.Clear();
  if (statistics_.CutBack(0)) settings_.ForgetPlans();
  restart_ = {};
}

}  // namespace steno::sql
