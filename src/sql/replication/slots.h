// Replication slots: creating and dropping them, and using one exclusively.
//
// A slot is a replicated record (catalog/replication_records.h), so any node can serve it. Its user
// holds a lease in the record. The lease is renewed in the background, with the consumer's
// progress, so a consumer that blocks its session does not lose the slot, and one whose node fails
// gets it back at another node when the lease has expired.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "absl/functional/function_ref.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/replication/environment.h"

namespace steno::sql {

// The session that uses a slot.
struct SlotUser {
  DescriptorId database = 0;
  int32_t process_id = 0;
  uint64_t token = 0;  // random, and not 0
};

struct SlotCopy {
  std::string source;
  std::string name;
  std::string plugin;                  // empty: the source's
  std::optional<bool> temporary = {};  // none: as the source
};

// Thread-compatible. If it is destroyed without Release or Drop, the lease expires.
class SlotUse {
 public:
  // The new slot begins at the present. If it is the first to stream a table, it waits for that
  // table's writers, and calls `pause` meanwhile; if that is empty, it fails with 25001
  // instead. 42602, 42710, 58P01.
  static Task<SqlResult<std::unique_ptr<SlotUse>>> Create(ReplicationEnv env, Slot slot,
                                                          SlotUser user, PauseFunction pause);
  // The new slot begins at the stored position of the source, which may be in use. Also 42704,
  // 55000, and 0A000 if the plugin needs changes that were not captured for the source.
  static Task<SqlResult<std::unique_ptr<SlotUse>>> Copy(ReplicationEnv env, SlotCopy copy,
                                                        SlotUser user);
  // 42704; 55006 if it is in use.
  static Task<SqlResult<std::unique_ptr<SlotUse>>> Acquire(ReplicationEnv env, std::string name,
                                                           SlotUser user);
  SlotUse(const ReplicationEnv& env, Slot slot);
  ~SlotUse();
  SlotUse(const SlotUse&) = delete;

  Slot slot() const;
  // 55000 if the slot is lost, 55006 if the lease has expired.
  SqlStatus Check() const;
  // Stored with the next renewal. The confirmed position never moves back.
  void Report(uint64_t confirmed, const Slot::Stream& stream);
  // Releases the history before `position`, which the consumer has not confirmed. No transaction in
  // it is unconfirmed, except those up to the one that `consumer` names as released.
  void MoveOn(uint64_t position, const Slot::Consumer& consumer);
  // 55000 unless Slot::CanResumeAt.
  SqlStatus CheckResumesAt(uint64_t start) const;
  // Stored like a report.
  void MarkLost();
  // Stored like a report.
  void SetFailover(bool failover);
  // Stores it now.
  Task<SqlStatus> Save();
  Task<SqlStatus> Release();
  Task<SqlStatus> Drop();

  struct State;

 private:
  Task<SqlStatus> Begin(bool temporary, int32_t process_id, PauseFunction pause);

  const std::shared_ptr<State> state_;
};

// The 25001 of a transaction that a new slot would have to wait for.
SqlError SlotAfterWrites();

// Whether the slot lags beyond `retention_us`, or needs row versions that are about to be
// collected. `horizon` is as kv::Db::RetentionHorizon.
bool IsSlotOverdue(const Slot& slot, int64_t retention_us,
                   absl::FunctionRef<kv::Timestamp(int64_t)> horizon);
// Returns how far the slot may lag, in microseconds.
int64_t RetentionUs(const ReplicationEnv& env, const Slot& slot);

// The positions between which commits may have changed tables that were not streamed tables.
struct UnloggedSpan {
  uint64_t begin = 0;  // 0: not known
  uint64_t end = 0;    // exclusive
};

// Retains the row versions of these changes until the slot has passed them.
Task<SqlStatus> NoteUnloggedChanges(kv::Txn* txn, Slot seen, UnloggedSpan changes);
// Marks the slots among `records` as lost that lag beyond their retention or are of an earlier
// history epoch, and deletes the temporary slots of failed nodes.
Task<SqlStatus> ExpireSlots(ReplicationEnv env, const ReplicationRecords* records);
// Returns the age of the oldest confirmed position, in microseconds; lost slots do not count.
int64_t OldestSlotLagUs(const ReplicationRecords& records);

}  // namespace steno::sql
