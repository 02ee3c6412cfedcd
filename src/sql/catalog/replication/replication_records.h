// The replicated state of logical replication, below keys::Setting("replication/"):
//
//   slot/NAME          a Slot: how far its consumer has confirmed, and who uses it
//   subscription/OID   a Subscription: its definition and its tables
//   name/DATABASE/NAME its OID
//   origin/OID         its Origin: written in the same transaction as the rows that it applies
//   worker/OID         its SubscriptionWorker: the node that runs it, and statistics
//
// Beside it, "replication.slot/NAME" holds a Slot::Consumer,
// "replication.source/OID" the `source_id` of a subscription's tables, and
// "replication.subscription/OID" the history epoch in which a subscription was created, if any.
//
// A backup does not restore any of it: the other ends have moved on since. It does restore
// "capture/DATABASE", which exists while the database has streamed tables or an operation log.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kv/api/txn.h"
#include "runtime/task.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/replication/capture.h"
#include "sql/catalog/replication/use_lease.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct Slot {
  // What the current consumer has been sent and has reported.
  struct Stream {
    bool running = false;
    uint64_t sent = 0;
    uint64_t written = 0;
    uint64_t applied = 0;
    int64_t reply_us = 0;
  };

  // A connected consumer whose tables are idle confirms nothing new, and some confirm a transaction
  // only when the next one comes. `confirmed` then moves on without them.
  struct Consumer {
    uint64_t confirmed = 0;  // by the consumer itself
    // The last transaction that was sent, not confirmed, and is no longer retained.
    uint64_t released_change = 0;  // the LSN of its last change
    uint64_t released_end = 0;
  };

  std::string name;
  std::string plugin;
  DescriptorId database = 0;
  bool temporary = false;  // it exists only while its lease is held
  bool lost = false;
  uint64_t confirmed = 0;  // streams resume here, and history is retained from here
  UseLease lease;
  Stream stream;
  Consumer consumer;
  // When it was created; if that is not recorded, its first known position.
  uint64_t began = 0;
  // From this position on, all tables that it can carry are streamed tables. 0: not yet.
  uint64_t logged_from = 0;
  bool failover = false;  // only shown, because every slot survives one
  // It needs no row versions for the changes before this position.
  uint64_t unlogged_from = 0;

  // Whether it reads nothing but the operation log, and so needs no old row versions.
  bool ReadsOnlyLog() const { return logged_from != 0 && confirmed >= logged_from; }
  // The first position for which it may need row versions. REQUIRES: !ReadsOnlyLog().
  uint64_t FirstUnlogged() const { return std::max(confirmed, unlogged_from); }
  Capture capture() const {
    return plugin == "pgoutput" ? Capture::kPublishedTables : Capture::kAllTables;
  }
  // False if a stream that is asked to begin at `start` would skip a released transaction.
  bool CanResumeAt(uint64_t start) const {
    return start >= consumer.released_end || consumer.confirmed >= consumer.released_end ||
           start == consumer.released_change;
  }
};

struct Subscription {
  struct Table {
    DescriptorId id = 0;
    std::string schema;  // the names are those at the source
    std::string name;
    bool copied = false;
    uint64_t copied_lsn = 0;  // the copy includes all commits before it
    uint32_t source_id = 0;   // its OID at the source; 0 if it is not recorded
    // The publisher's time at the end of the copy. 0: not known, as always before cluster format 9.
    int64_t copied_time = 0;
  };

  DescriptorId oid = 0;
  DescriptorId database = 0;
  DescriptorId owner = kRootRoleId;
  std::string name;
  std::string connection;
  std::string slot;  // empty: none
  std::vector<std::string> publications;
  bool enabled = true;
  bool disable_on_error = false;
  uint64_t skip_lsn = 0;
  std::vector<Table> tables;
  bool skips_replicated = false;  // origin = none
};

// Whose positions a subscription stores, in the terms of IDENTIFY_SYSTEM. 0: not known.
struct PublisherLog {
  uint64_t system = 0;
  uint32_t timeline = 0;

  bool operator==(const PublisherLog&) const = default;
};

struct Origin {
  uint64_t generation = 0;  // counts changes of the definition, and fences outdated workers
  uint64_t applied = 0;     // the end of the last source transaction that was applied
  PublisherLog log = {};
  // The publisher's time of the last commit before `applied`, which identifies that commit. 0: not
  // known, as always before cluster format 9.
  int64_t last_commit_time = 0;
  // The subscription's options when it read that commit. Empty: they have not changed since.
  std::vector<std::string> former_publications = {};
  bool formerly_skipped_replicated = false;
};

struct SubscriptionWorker {
  UseLease lease;
  uint64_t received = 0;
  uint64_t confirmed = 0;
  int64_t received_us = 0;
  int64_t copied_rows = 0;
  int64_t missing_rows = 0;  // that an UPDATE or DELETE did not find
  int64_t apply_errors = 0;
  int64_t copy_errors = 0;
  std::string error;  // why it is not advancing; empty if it is
};

struct ReplicationRecords {
  int64_t now_us = 0;
  std::vector<Slot> slots;
  std::vector<Subscription> subscriptions;
  std::map<DescriptorId, Origin> origins;
  std::map<DescriptorId, SubscriptionWorker> workers;
  std::map<DescriptorId, kv::Timestamp> epochs;  // of subscriptions (kv/api/history_epoch.h)
};

kv::Span ReplicationSpan();
// Leaves `now_us` at 0.
Task<SqlResult<ReplicationRecords>> LoadReplicationRecords(kv::Txn* txn);
// Reads in a transaction of its own, so that streams do not conflict with the caller's.
Task<SqlResult<ReplicationRecords>> ReadReplicationRecords(kv::Db* db);

// The Lock functions lock the record exclusively, and return nullopt if there is none.
Task<SqlResult<std::optional<Slot>>> LockSlot(kv::Txn* txn, std::string name);
// Also protects the row versions that the slot needs from the garbage collector.
void PutSlot(kv::Txn* txn, const Slot& slot);
void DeleteSlot(kv::Txn* txn, const std::string& name);

kv::Key CaptureKey(DescriptorId database);
// By database. A record of kNone remains until the log is deleted.
Task<SqlResult<std::map<DescriptorId, Capture>>> LoadCaptures(kv::Txn* txn);
// Reads in a transaction of its own.
Task<SqlResult<Capture>> ReadCapture(kv::Db* db, DescriptorId database);
// nullopt deletes the record.
void PutCapture(kv::Txn* txn, DescriptorId database, std::optional<Capture> capture);

Task<SqlResult<std::optional<Subscription>>> LockSubscription(kv::Txn* txn, DescriptorId oid);
Task<SqlResult<std::optional<Origin>>> LockOrigin(kv::Txn* txn, DescriptorId oid);
Task<SqlResult<std::optional<SubscriptionWorker>>> LockWorker(kv::Txn* txn, DescriptorId oid);
void PutSubscription(kv::Txn* txn, const Subscription& subscription);
void PutOrigin(kv::Txn* txn, DescriptorId oid, const Origin& origin);
void PutWorker(kv::Txn* txn, DescriptorId oid, const SubscriptionWorker& worker);
void PutSubscriptionEpoch(kv::Txn* txn, DescriptorId oid, kv::Timestamp epoch);
// Deletes all its records.
void DeleteSubscription(kv::Txn* txn, const Subscription& subscription);

// Locks the name, and returns the subscription's OID or 0.
Task<SqlResult<DescriptorId>> FindSubscription(kv::Txn* txn, DescriptorId database,
                                               std::string name);
void PutSubscriptionName(kv::Txn* txn, const Subscription& subscription);
void DeleteSubscriptionName(kv::Txn* txn, const Subscription& subscription);

}  // namespace steno::sql
