// OperationLog: appends a session's operations to the operation log (changes/log_format.h).
//
// The entries are ordinary buffered writes of the transaction. So they commit with it, savepoints
// and retries undo them, and those of a large transaction spill to disk. Thread-compatible.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "kv/api/txn.h"
#include "sql/catalog/replication/streamed_tables.h"

namespace steno::sql {

class OperationLog {
 public:
  // REQUIRED for each transaction, before its first read: under READ COMMITTED, a later read
  // timestamp can be above the commit's.
  void Begin(const kv::Txn& txn) { at_ = {txn.id(), txn.read_timestamp()}; }
  // `entries` are whole.
  void Append(kv::Txn* txn, OperationLogId log, std::string_view entries);
  // Whether the transaction has entries in any of the database's logs.
  bool HasEntries(const kv::Txn& txn, DescriptorId database) const;
  // The transaction may have written to the catalog.
  void NoteSchemaChange() { schema_changed_ = true; }
  // For a subscription's session.
  void MarkReplicated() { is_replicated_ = true; }
  // The value of LogEntry::is_replicated for the session's changes.
  bool is_replicated() const { return is_replicated_; }

 private:
  // A rollback to a savepoint may have removed the chunks that it names.
  struct Position {
    kv::TxnId transaction = {};
    kv::Timestamp began = {};
    // The logs outside pg_default that it has used, each with the key of its reference, if any.
    std::map<kv::TablespaceId, kv::Key> other_logs = {};
    // Appends extend the last chunk while they are few, so that most transactions write one key.
    kv::Key open_chunk = {};
    size_t appended_bytes = 0;
    std::map<kv::Key, std::string> logged_catalog = {};
    kv::Key catalog_chunk = {};  // has the latest of logged_catalog
  };

  void LogCatalog(kv::Txn* txn, DescriptorId database);
  void NoteOtherLog(kv::Txn* txn, OperationLogId log);
  kv::Key NextKey(OperationLogId log);
  // Returns the key of the last chunk.
  kv::Key PutChunks(kv::Txn* txn, OperationLogId log, std::string_view entries);

  Position at_;
  bool is_replicated_ = false;
  uint64_t chunks_ = 0;
  bool schema_changed_ = false;
};

}  // namespace steno::sql
