// The keys and values of a database's operation logs.
//
//   o <time> <transaction> <number>                a chunk of the transaction's entries
//   o <time> <transaction> <number> <tablespace>   a log reference: an empty chunk, see below
//   c <commit> <catalog key>                       the value that the commit replaced
//   s                                              the LogState (replication/log_reader.h)
//
// The log in pg_default has all of these. A log in another tablespace has only chunks, with the
// rows of the tables there. A transaction numbers its chunks across the logs. Joined in that order,
// they are its entries; an entry may span consecutive chunks of one log. The chunks' MVCC timestamp
// is the commit. `time` is a read timestamp of the transaction, and so never above its commit: a
// log is in nearly the order in which it is read.
//
// A stream reads only the logs of its tables, so that other regions cannot stop it. A transaction
// that has changed the catalog may write to further logs, and first refers to each of them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kv/api/types.h"
#include "sql/catalog/descriptor.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/changes/update_order.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

struct LogEntry {
  enum class Kind : uint8_t {
    kInsert = 'I',
    kUpdate = 'U',
    kDelete = 'D',
    kTruncate = 'T',
    kMessage = 'M',  // `key` is its prefix, and `value` its content
    // The transaction's own write to DecodingCatalogSpan, which later entries are decoded with. An
    // empty value is a deletion.
    kCatalog = 'C',
  };
  // The bits of `flags`; that of an update is its UpdatePart.
  static constexpr uint8_t kCascade = 1;
  static constexpr uint8_t kRestartIdentity = 2;
  static constexpr uint8_t kTransactional = 1;

  Kind kind = Kind::kInsert;
  uint8_t flags = 0;
  std::vector<DescriptorId> tables = {};  // one, for a row
  // Rows are entries of the primary index.
  std::string key = {};
  std::string value = {};
  std::string old_key = {};  // empty in an update that keeps the key
  std::string old_value = {};
  bool is_replicated = false;  // a subscription has made the change
};

void AppendLogEntry(const LogEntry& entry, std::string* out);

// Reads the entries of one commit from its chunks.
class LogParser {
 public:
  void Add(std::string_view chunk);
  // Returns nullopt if it needs another chunk. XX001.
  SqlResult<std::optional<LogEntry>> Next();
  // XX001 if the last entry is incomplete.
  SqlStatus Finish() const;

 private:
  std::string bytes_;
  size_t read_ = 0;
};

kv::Key LogChunkKey(OperationLogId log, kv::Timestamp time, const kv::TxnId& transaction,
                    uint64_t number);
// Contains the chunks of all commits up to `upto`.
kv::Span LogChunks(OperationLogId log, kv::Timestamp upto = kv::Timestamp::Max());
// Returns the part of a chunk's key that orders it among the chunks of all logs.
kv::KeyView LogChunkOrder(kv::KeyView key);
kv::Key LogReferenceKey(kv::Key chunk_key, kv::TablespaceId to);
// Returns nullopt if the chunk is no log reference.
std::optional<kv::TablespaceId> ReferencedLog(kv::KeyView chunk_key);
// The catalog key follows it.
kv::Key CatalogUndoPrefix(DescriptorId database, kv::Timestamp commit);
kv::Key LogStateKey(DescriptorId database);

// Publications, comments and descriptors, which are beside each other.
kv::Span DecodingCatalogSpan();

}  // namespace steno::sql
