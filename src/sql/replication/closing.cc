#include "sql/replication/closing.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "kv/api/keys.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/replication/replication_records.h"
#include "sql/changes/log_format.h"
#include "sql/changes/stream_catalog.h"
#include "sql/types/sqlstate.h"

namespace steno::sql {
namespace {

// Returns the catalog with all tables that a commit in the closed time can have written.
Task<SqlResult<std::shared_ptr<const CatalogSnapshot>>> CloseCatalog(ReplicationEnv env) {
  std::vector<kv::Span> catalog(1, CatalogSpan());
  CO_RETURN_IF_ERROR(co_await ClosePast(env.db, std::move(catalog)));
  const std::unique_ptr<kv::Txn> txn = env.db->Begin({.label = "replication", .read_only = true});
  auto snapshot = co_await env.catalog->LoadSnapshot(txn.get());
  co_await txn->Rollback();
  co_return snapshot;
}

// By database.
Task<SqlResult<std::map<DescriptorId, Capture>>> ReadCapturesOfSlots(kv::Db* db) {
  CO_ASSIGN_OR_RETURN(const ReplicationRecords records, co_await ReadReplicationRecords(db));
  std::map<DescriptorId, Capture> captures;
  for (const Slot& slot : records.slots) {
    if (!slot.lost) captures[slot.database] = std::max(captures[slot.database], slot.capture());
  }
  co_return captures;
}

bool IsStreamedFromVersions(const Mismarked& tables, DescriptorId id) {
  return std::ranges::binary_search(tables.unmarked, id) ||
         std::ranges::binary_search(tables.confined, id);
}

// The tablespaces other than pg_default that have an operation log which slots of `database` read.
std::set<kv::TablespaceId> ConfinedLogsOf(const CatalogSnapshot& snapshot, DescriptorId database,
                                          const Mismarked& tables) {
  std::set<kv::TablespaceId> logs;
  for (const TablePtr& table : snapshot.tables) {
    if (table->database_id == database && table->logs_in_tablespace &&
        !std::ranges::binary_search(tables.needless, table->id)) {
      logs.insert(table->tablespace);
    }
  }
  return logs;
}

}  // namespace

Task<SqlStatus> ClosePast(kv::Db* db, std::vector<kv::Span> spans) {
  for (kv::Span& span : spans) {
    for (bool more = true; more;) {
      const kv::Timestamp now = db->Now();
      const auto page = co_await db->Changes(span, now.Prev(), now);
      if (!page.has_value()) co_return FromKvError(page.error());
      more = page->resume.has_value();
      if (more) span.start = *page->resume;
    }
  }
  co_return SqlStatus();
}

Task<SqlStatus> ClosePastOfDatabase(ReplicationEnv env, DescriptorId database) {
  std::vector<kv::Span> log(1, LogChunks({database}));
  const SqlStatus closed = co_await ClosePast(env.db, std::move(log));
  CO_RETURN_IF_ERROR(closed);
  CO_ASSIGN_OR_RETURN(const auto snapshot, co_await CloseCatalog(env));
  std::set<TableKeyId> ids;
  for (const TablePtr& table : snapshot->tables) {
    if (table->database_id != database || !IsPublishable(*table)) continue;
    ids.insert(table->key_id());
    if (table->logs_in_tablespace) ids.emplace(table->tablespace, kOperationLogId);
  }
  if (ids.empty()) co_return closed;
  // One span in a tablespace takes a request for each range instead of one for each table.
  std::vector<kv::Span> tables;
  for (const TableKeyId id : ids) {
    const bool is_log = id.id == kOperationLogId;
    kv::Span span = is_log ? LogChunks({database, id.tablespace}) : kv::keys::TableSpan(id);
    if (tables.empty() || is_log || kv::keys::TablespaceOf(tables.back().start) != id.tablespace) {
      tables.push_back(std::move(span));
    } else {
      tables.back().end = std::move(span.end);
    }
  }
  const SqlStatus at_once = co_await ClosePast(env.db, tables);
  if (at_once.has_value() || at_once.error().sqlstate != sqlstate::kCannotConnectNow) {
    co_return at_once;
  }
  // The unavailable range may be that of a dropped or unpublished table, or of another database.
  CO_ASSIGN_OR_RETURN(const auto captures, co_await ReadCapturesOfSlots(env.db));
  const Capture capture = captures.contains(database) ? captures.at(database) : Capture::kAllTables;
  const Mismarked mismarked = MismarkedTables(*snapshot, database, capture);
  tables.clear();
  for (const kv::TablespaceId tablespace : ConfinedLogsOf(*snapshot, database, mismarked)) {
    tables.push_back(LogChunks({database, tablespace}));
  }
  for (const TablePtr& table : snapshot->tables) {
    if (!ids.contains(table->key_id())) continue;
    if (table->streamed || IsStreamedFromVersions(mismarked, table->id))
      tables.push_back(kv::keys::TableSpan(table->key_id()));
  }
  co_return co_await ClosePast(env.db, std::move(tables));
}

Task<SqlStatus> ClosePastOfSlots(ReplicationEnv env, DescriptorId own_database) {
  CO_ASSIGN_OR_RETURN(const auto captures, co_await ReadCapturesOfSlots(env.db));
  if (captures.empty()) co_return SqlStatus();
  CO_ASSIGN_OR_RETURN(const auto snapshot, co_await CloseCatalog(env));
  std::vector<kv::Span> spans;
  std::map<kv::TablespaceId, std::vector<kv::Span>> confined_elsewhere;
  for (const auto& [database, capture] : captures) {
    spans.push_back(LogChunks({database}));
    const Mismarked tables = MismarkedTables(*snapshot, database, capture);
    for (const kv::TablespaceId tablespace : ConfinedLogsOf(*snapshot, database, tables)) {
      (database == own_database ? spans : confined_elsewhere[tablespace])
          .push_back(LogChunks({database, tablespace}));
    }
    for (const TablePtr& table : snapshot->tables) {
      if (!IsStreamedFromVersions(tables, table->id)) continue;
      kv::Span span = kv::keys::TableSpan(table->key_id());
      if (database != own_database && std::ranges::binary_search(tables.confined, table->id)) {
        confined_elsewhere[table->tablespace].push_back(std::move(span));
      } else {
        spans.push_back(std::move(span));
      }
    }
  }
  CO_RETURN_IF_ERROR(co_await ClosePast(env.db, std::move(spans)));
  // A lost region must not stop other databases. Each of its tablespaces costs one timeout.
  for (auto& [tablespace, confined] : confined_elsewhere) {
    const SqlStatus closed = co_await ClosePast(env.db, std::move(confined));
    if (!closed.has_value() && closed.error().sqlstate != sqlstate::kCannotConnectNow) {
      co_return closed;
    }
  }
  co_return SqlStatus();
}

Task<SqlResult<uint64_t>> SafeStartPosition(ReplicationEnv env, DescriptorId database) {
  uint64_t position = env.db->Now().raw();
  const SqlStatus closed = co_await ClosePastOfSlots(env, database);
  if (closed.has_value()) co_return position;
  if (closed.error().sqlstate != sqlstate::kCannotConnectNow) co_return closed.error();
  // Subscribers ask whenever they connect, and their own tables may be available.
  CO_ASSIGN_OR_RETURN(const ReplicationRecords records, co_await ReadReplicationRecords(env.db));
  for (const Slot& slot : records.slots) {
    if (!slot.lost) position = std::min(position, slot.confirmed);
  }
  co_return position;
}

std::set<DescriptorId> DatabasesWithPublicationsIn(const std::set<kv::Key>& keys) {
  std::set<DescriptorId> databases;
  for (const kv::Key& key : keys) {
    char kind = 0;
    uint64_t id = 0;
    if (kv::keys::DecodeAccess(key, &kind, &id) && kind == kPublicationsKind) {
      databases.insert(static_cast<DescriptorId>(id));
    }
  }
  return databases;
}

Task<SqlStatus> CloseAfterPublishing(ReplicationEnv env, std::set<DescriptorId> databases) {
  CO_ASSIGN_OR_RETURN(const ReplicationRecords records, co_await ReadReplicationRecords(env.db));
  for (const Slot& slot : records.slots) {
    if (slot.lost || databases.erase(slot.database) == 0) continue;
    CO_RETURN_IF_ERROR(co_await ClosePastOfDatabase(env, slot.database));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
