#include "sql/replication/slots.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "absl/synchronization/mutex.h"
#include "base/log.h"
#include "kv/api/history_epoch.h"
#include "sql/changes/output_plugin.h"
#include "sql/replication/closing.h"
#include "sql/replication/log_maintenance.h"
#include "sql/services/interrupt/await_apart.h"
#include "sql/types/errors.h"

namespace steno::sql {

struct SlotUse::State {
  const ReplicationEnv env;
  absl::Mutex mu;
  Slot slot ABSL_GUARDED_BY(mu);
  bool ended ABSL_GUARDED_BY(mu) = false;
};

namespace {

// Changes the stored slot; nullopt stands for none. It may be called several times.
using SlotEdit = std::function<SqlStatus(std::optional<Slot>*)>;

Task<SqlStatus> EditSlotIn(kv::Txn* txn, std::string name, const SlotEdit* edit) {
  CO_ASSIGN_OR_RETURN(std::optional<Slot> slot, co_await LockSlot(txn, name));
  const auto epoch = co_await kv::ReadHistoryEpoch(txn);
  if (!epoch.has_value()) co_return FromKvError(epoch.error());
  if (slot.has_value() && slot->began < epoch->raw()) slot->lost = true;
  CO_RETURN_IF_ERROR((*edit)(&slot));
  slot.has_value() ? PutSlot(txn, *slot) : DeleteSlot(txn, name);
  co_return SqlStatus();
}

Task<SqlStatus> EditSlot(kv::Db* db, std::string name, SlotEdit edit) {
  TxnStep step = [&](kv::Txn* txn) { return EditSlotIn(txn, name, &edit); };
  co_return co_await CommitWithRetries(db, std::move(step));
}

Task<SqlStatus> AddSlotIn(kv::Txn* txn, const Slot* slot, const SlotEdit* edit) {
  CO_RETURN_IF_ERROR(co_await OpenLog(txn, slot->database, slot->capture()));
  co_return co_await EditSlotIn(txn, slot->name, edit);
}

bool SlotExists(const std::optional<Slot>& slot, int64_t now_us) {
  return slot.has_value() && (!slot->temporary || slot->lease.IsHeld(now_us));
}

SqlError SlotLeaseExpired(const std::string& name) {
  return errors::Make(sqlstate::kObjectInUse,
                      fmt::format("the lease on replication slot \"{}\" has expired", name));
}

SqlError UnreadableSlot(const std::string& name) {
  return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                      fmt::format("cannot read from logical replication slot \"{}\"", name));
}

SqlStatus CheckSlotName(const std::string& name) {
  const auto is_allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
  };
  if (!name.empty() && name.size() <= kNameLengthMax && std::ranges::all_of(name, is_allowed)) {
    return {};
  }
  return errors::Make(sqlstate::kInvalidName,
                      fmt::format("replication slot name \"{}\" is invalid", name))
      .WithHint("It must have 1 to 63 lower case letters, numbers and underscores.");
}

void MoveSlot(uint64_t position, const Slot::Consumer& consumer, Slot* slot) {
  slot->confirmed = std::max(slot->confirmed, position);
  const uint64_t confirmed = std::max(slot->consumer.confirmed, consumer.confirmed);
  if (consumer.released_end > slot->consumer.released_end) slot->consumer = consumer;
  slot->consumer.confirmed = confirmed;
}

// Takes over what the log's maintenance has recorded in `stored`.
void MergeMaintenance(const Slot& stored, Slot* own) {
  own->lost = own->lost || stored.lost;
  own->logged_from = std::max(own->logged_from, stored.logged_from);
  own->unlogged_from = std::max(own->unlogged_from, stored.unlogged_from);
}

// One transaction reads the source and writes the copy, so their history is retained without a gap.
Task<SqlStatus> CopySlotIn(kv::Txn* txn, const SlotCopy* copy, SlotUser user,
                           const ReplicationEnv* env, Slot* slot) {
  // Otherwise the log's maintenance could protect row versions for the source and miss the copy.
  CO_RETURN_IF_ERROR(co_await OpenLog(txn, user.database, Capture::kNone));
  const int64_t now_us = env->now_us();
  const SlotEdit read_source = [&](std::optional<Slot>* stored) -> SqlStatus {
    if (!SlotExists(*stored, now_us))
      return errors::UndefinedObject("replication slot", copy->source);
    const Slot& source = **stored;
    const bool is_unfinished = source.temporary && source.confirmed == source.began;
    if (source.lost || is_unfinished || source.database != user.database) {
      return UnreadableSlot(source.name)
          .WithDetail("It is lost, is still being created, or belongs to another database.");
    }
    *slot = source;
    if (!copy->plugin.empty()) slot->plugin = copy->plugin;
    if (source.capture() == Capture::kAllTables || slot->capture() == source.capture()) return {};
    return errors::FeatureNotSupported("copying a pgoutput slot to another plugin is not supported")
        .WithDetail("The slot retains only the changes of published tables.");
  };
  CO_RETURN_IF_ERROR(co_await EditSlotIn(txn, copy->source, &read_source));
  slot->name = copy->name;
  slot->temporary = copy->temporary.value_or(slot->temporary);
  slot->stream = {};
  slot->failover = false;
  slot->lease = {user.token, user.process_id, now_us + kUseLeaseUs};
  const SlotEdit add = [&](std::optional<Slot>* stored) -> SqlStatus {
    if (SlotExists(*stored, now_us)) return errors::DuplicateObject("replication slot", slot->name);
    *stored = *slot;
    return {};
  };
  co_return co_await EditSlotIn(txn, copy->name, &add);
}

enum class LeaseStep { kRenew, kRelease, kDrop };

Task<SqlStatus> StoreSlot(std::shared_ptr<SlotUse::State> state, LeaseStep step) {
  Slot own;
  {
    absl::MutexLock lock(&state->mu);
    own = state->slot;
    state->ended = state->ended || step != LeaseStep::kRenew;
  }
  SlotEdit edit = [&](std::optional<Slot>* stored) -> SqlStatus {
    if (!stored->has_value() || (*stored)->lease.token != own.lease.token) {
      return SlotLeaseExpired(own.name);
    }
    MergeMaintenance(**stored, &own);
    MoveSlot((*stored)->confirmed, (*stored)->consumer, &own);
    own.lease.expires_us = state->env.now_us() + kUseLeaseUs;
    *stored = own;
    if (step == LeaseStep::kRelease) (*stored)->lease = {};
    if (step == LeaseStep::kDrop) stored->reset();
    return {};
  };
  const SqlStatus stored = co_await EditSlot(state->env.db, own.name, std::move(edit));
  absl::MutexLock lock(&state->mu);
  if (stored.has_value()) {
    state->slot.lease = own.lease;
    MergeMaintenance(own, &state->slot);
  } else if (stored.error().sqlstate == sqlstate::kObjectInUse) {
    state->slot.lease.expires_us = 0;
    state->ended = true;
  }
  co_return stored;
}

Task<void> RenewSlotLease(std::shared_ptr<SlotUse::State> state) {
  for (;;) {
    co_await Sleep(kRenewEveryNs);
    {
      absl::MutexLock lock(&state->mu);
      if (state->ended) co_return;
    }
    // If renewals keep failing, the lease expires and SlotUse::Check reports it.
    (void)co_await StoreSlot(state, LeaseStep::kRenew);
  }
}

}  // namespace

SlotUse::SlotUse(const ReplicationEnv& env, Slot slot) : state_(std::make_shared<State>(env)) {
  absl::MutexLock lock(&state_->mu);
  state_->slot = std::move(slot);
  env.scope->Spawn(env.control_executor, RenewSlotLease(state_));
}

SlotUse::~SlotUse() {
  absl::MutexLock lock(&state_->mu);
  state_->ended = true;
}

Task<SqlResult<std::unique_ptr<SlotUse>>> SlotUse::Create(ReplicationEnv env, Slot slot,
                                                          SlotUser user, PauseFunction pause) {
  CO_RETURN_IF_ERROR(CheckSlotName(slot.name));
  CO_RETURN_IF_ERROR(CheckPluginName(slot.plugin));
  // If the node fails before the slot is complete, it goes with its lease.
  const bool temporary = std::exchange(slot.temporary, true);
  slot.database = user.database;
  slot.began = slot.confirmed = slot.consumer.confirmed = env.db->Now().raw();
  SlotEdit edit = [&](std::optional<Slot>* stored) -> SqlStatus {
    if (SlotExists(*stored, env.now_us())) {
      return errors::DuplicateObject("replication slot", slot.name);
    }
    slot.lease = {user.token, user.process_id, env.now_us() + kUseLeaseUs};
    *stored = slot;
    return {};
  };
  TxnStep step = [&](kv::Txn* txn) { return AddSlotIn(txn, &slot, &edit); };
  CO_RETURN_IF_ERROR(co_await CommitWithRetries(env.db, std::move(step)));
  auto use = std::make_unique<SlotUse>(env, std::move(slot));
  const SqlStatus begun = co_await use->Begin(temporary, user.process_id, std::move(pause));
  if (begun.has_value()) co_return std::move(use);
  (void)co_await use->Drop();  // otherwise its lease expires
  co_return begun.error();
}

Task<SqlResult<std::unique_ptr<SlotUse>>> SlotUse::Copy(ReplicationEnv env, SlotCopy copy,
                                                        SlotUser user) {
  CO_RETURN_IF_ERROR(CheckSlotName(copy.name));
  if (!copy.plugin.empty()) CO_RETURN_IF_ERROR(CheckPluginName(copy.plugin));
  Slot slot;
  TxnStep step = [&](kv::Txn* txn) { return CopySlotIn(txn, &copy, user, &env, &slot); };
  CO_RETURN_IF_ERROR(co_await CommitWithRetries(env.db, std::move(step)));
  co_return std::make_unique<SlotUse>(env, std::move(slot));
}

Task<SqlStatus> SlotUse::Begin(bool temporary, int32_t process_id, PauseFunction pause) {
  constexpr int64_t kRetryUs = 300'000;
  const ReplicationEnv& env = state_->env;
  bool logged = false;
  for (;;) {
    CO_ASSIGN_OR_RETURN(const MarkOutcome marked,
                        co_await MarkTables(env, slot().database, -1 - process_id));
    logged = marked == MarkOutcome::kAll;
    if (marked != MarkOutcome::kSomeAreBusy) break;
    if (!pause) co_return SlotAfterWrites();
    CO_RETURN_IF_ERROR(co_await pause(kRetryUs));
  }
  const uint64_t start = env.db->Now().Next().raw();
  CO_RETURN_IF_ERROR(co_await ClosePastOfDatabase(env, slot().database));
  {
    absl::MutexLock lock(&state_->mu);
    Slot& own = state_->slot;
    own.temporary = temporary;
    own.confirmed = own.consumer.confirmed = start;
    if (logged) own.logged_from = start;
  }
  // Release stores the others.
  if (!temporary) co_return SqlStatus();
  co_return co_await Save();
}

Task<SqlResult<std::unique_ptr<SlotUse>>> SlotUse::Acquire(ReplicationEnv env, std::string name,
                                                           SlotUser user) {
  Slot slot;
  SlotEdit edit = [&](std::optional<Slot>* stored) -> SqlStatus {
    const int64_t now_us = env.now_us();
    if (!SlotExists(*stored, now_us)) return errors::UndefinedObject("replication slot", name);
    if ((*stored)->lease.IsHeld(now_us)) {
      return errors::Make(sqlstate::kObjectInUse,
                          fmt::format("replication slot \"{}\" is active for PID {}", name,
                                      (*stored)->lease.process_id));
    }
    (*stored)->lease = {user.token, user.process_id, now_us + kUseLeaseUs};
    (*stored)->stream = {};
    slot = **stored;
    return {};
  };
  const SqlStatus acquired = co_await EditSlot(env.db, name, std::move(edit));
  CO_RETURN_IF_ERROR(acquired);
  co_return std::make_unique<SlotUse>(env, std::move(slot));
}

void SlotUse::SetFailover(bool failover) {
  const absl::MutexLock lock(&state_->mu);
  state_->slot.failover = failover;
}

Slot SlotUse::slot() const {
  absl::MutexLock lock(&state_->mu);
  return state_->slot;
}

SqlStatus SlotUse::Check() const {
  const Slot slot = this->slot();
  if (!slot.lease.IsHeld(state_->env.now_us())) return SlotLeaseExpired(slot.name);
  if (!slot.lost) return {};
  return UnreadableSlot(slot.name)
      .WithDetail(
          "The slot is lost: it lagged by more than steno.slot_retention, steno debug recover may "
          "have discarded commits, or rows that it needed were cleared to free a full disk.")
      .WithHint("Drop the slot, create it again, and copy the tables again.");
}

void SlotUse::Report(uint64_t confirmed, const Slot::Stream& stream) {
  absl::MutexLock lock(&state_->mu);
  MoveSlot(confirmed, {.confirmed = confirmed}, &state_->slot);
  state_->slot.stream = stream;
}

void SlotUse::MoveOn(uint64_t position, const Slot::Consumer& consumer) {
  absl::MutexLock lock(&state_->mu);
  MoveSlot(position, consumer, &state_->slot);
}

SqlStatus SlotUse::CheckResumesAt(uint64_t start) const {
  const Slot slot = this->slot();
  if (slot.CanResumeAt(start)) return {};
  return UnreadableSlot(slot.name)
      .WithDetail(fmt::format("The transaction that ends at {} was sent, but not confirmed within "
                              "steno.slot_retention, and is no longer retained.",
                              LsnToText(slot.consumer.released_end)))
      .WithHint(
          "If the consumer has it, advance the slot to that position. Otherwise drop the slot, "
          "create it again, and copy the tables again.");
}

void SlotUse::MarkLost() {
  absl::MutexLock lock(&state_->mu);
  state_->slot.lost = true;
  LOG_WARN("replication: changes that a slot needs are gone, and it is lost slot={}",
           state_->slot.name);
}

Task<SqlStatus> SlotUse::Save() {
  return StoreSlot(state_, LeaseStep::kRenew);
}

// An interrupt must not keep the slot in use until its lease expires.
static Task<SqlStatus> EndSlotUse(std::shared_ptr<SlotUse::State> state, LeaseStep step) {
  std::optional<SqlStatus> stored =
      co_await AwaitApart(state->env.scope, StoreSlot(state, step), {.grace_ns = kWriteGraceNs});
  if (stored.has_value()) co_return *std::move(stored);
  co_return errors::StatementCompletionUnknown(
      "the interrupted change of the slot may still take effect");
}

Task<SqlStatus> SlotUse::Release() {
  return EndSlotUse(state_, LeaseStep::kRelease);
}

Task<SqlStatus> SlotUse::Drop() {
  return EndSlotUse(state_, LeaseStep::kDrop);
}

SqlError SlotAfterWrites() {
  return errors::Make(
             sqlstate::kActiveSqlTransaction,
             "cannot create logical replication slot in transaction that has performed writes")
      .WithHint("Create the slot in a transaction of its own.");
}

// Row versions are kept for a day at most.
constexpr int64_t kVersionsUsMax = int64_t{23} * 3600 * 1'000'000;

bool IsSlotOverdue(const Slot& slot, int64_t retention_us,
                   absl::FunctionRef<kv::Timestamp(int64_t)> horizon) {
  return kv::Timestamp(slot.confirmed) < horizon(retention_us) ||
         (!slot.ReadsOnlyLog() && kv::Timestamp(slot.FirstUnlogged()) < horizon(kVersionsUsMax));
}

int64_t RetentionUs(const ReplicationEnv& env, const Slot& slot) {
  if (slot.ReadsOnlyLog()) return env.slot_retention_us();
  const int64_t logged_us =
      kv::Timestamp(slot.FirstUnlogged()).wall_us() - kv::Timestamp(slot.confirmed).wall_us();
  return std::min(env.slot_retention_us(), logged_us + kVersionsUsMax);
}

Task<SqlStatus> NoteUnloggedChanges(kv::Txn* txn, Slot seen, UnloggedSpan changes) {
  const SlotEdit edit = [&](std::optional<Slot>* stored) -> SqlStatus {
    if (!stored->has_value() || (*stored)->began != seen.began) return {};
    Slot& slot = **stored;
    if (slot.ReadsOnlyLog()) slot.unlogged_from = std::max(slot.unlogged_from, changes.begin);
    slot.logged_from = std::max(slot.logged_from, changes.end);
    return {};
  };
  co_return co_await EditSlotIn(txn, seen.name, &edit);
}

Task<SqlStatus> ExpireSlots(ReplicationEnv env, const ReplicationRecords* records) {
  if (records->slots.empty()) co_return SqlStatus();
  const std::unique_ptr<kv::Txn> txn = env.db->Begin({.label = "replication", .read_only = true});
  const auto epoch = co_await kv::ReadHistoryEpoch(txn.get());
  co_await txn->Rollback();
  if (!epoch.has_value()) co_return FromKvError(epoch.error());
  const auto is_overdue = [&](const Slot& slot) {
    // A running stream gets the time to release a transaction that is overdue, and to store that.
    const bool streams = slot.stream.running && slot.lease.IsHeld(records->now_us);
    const auto horizon = [&](int64_t age_us) {
      return env.db->RetentionHorizon(age_us + (streams ? 2 * kUseLeaseUs : 0));
    };
    return !slot.lost && IsSlotOverdue(slot, env.slot_retention_us(), horizon);
  };
  for (const Slot& seen : records->slots) {
    // Any edit marks such a slot as lost.
    const bool outdated = !seen.lost && seen.began < epoch->raw();
    if (SlotExists(seen, records->now_us) && !is_overdue(seen) && !outdated) continue;
    bool lost = false;
    SlotEdit edit = [&](std::optional<Slot>* stored) -> SqlStatus {
      if (!SlotExists(*stored, records->now_us)) stored->reset();
      lost = stored->has_value() && is_overdue(**stored);
      if (lost) (*stored)->lost = true;
      return {};
    };
    const SqlStatus edited = co_await EditSlot(env.db, seen.name, std::move(edit));
    CO_RETURN_IF_ERROR(edited);
    if (outdated) LOG_WARN("replication: a slot is lost after a recovery slot={}", seen.name);
    if (lost) LOG_WARN("replication: a slot lagged too far and is lost slot={}", seen.name);
  }
  co_return SqlStatus();
}

int64_t OldestSlotLagUs(const ReplicationRecords& records) {
  int64_t lag_us = 0;
  for (const Slot& slot : records.slots) {
    if (slot.lost) continue;
    lag_us = std::max(lag_us, records.now_us - kv::Timestamp(slot.confirmed).wall_us());
  }
  return lag_us;
}

}  // namespace steno::sql
