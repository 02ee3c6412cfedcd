#include "sql/exec/write/operation_log.h"

#include <algorithm>
#include <utility>

#include "sql/changes/log_format.h"

namespace steno::sql {
namespace {

constexpr size_t kOpenLogChunkBytesMax = 4 << 10;
constexpr size_t kLogChunkBytesMax = 64 << 10;

// A write buffer that has spilled finds nothing in a point span.
kv::Span SpanOfChunk(const kv::Key& key) {
  return {key, key + '\0'};
}

}  // namespace

void OperationLog::Append(kv::Txn* txn, OperationLogId log, std::string_view entries) {
  CHECK(at_.transaction == txn->id()) << "the log is not that of the transaction";
  LogCatalog(txn, log.database);
  if (log.tablespace != kv::kDefaultTablespace) NoteOtherLog(txn, log);
  at_.appended_bytes += entries.size();
  if (at_.appended_bytes > kOpenLogChunkBytesMax) {
    PutChunks(txn, log, entries);
    return;
  }
  if (at_.open_chunk.empty() || kv::keys::TablespaceOf(at_.open_chunk) != log.tablespace) {
    at_.open_chunk = NextKey(log);
  }
  std::string chunk;
  for (kv::Write& earlier : txn->BufferedWritesIn(SpanOfChunk(at_.open_chunk))) {
    chunk = std::move(earlier.value).value_or("");
  }
  chunk += entries;
  txn->Put(at_.open_chunk, std::move(chunk));
}

bool OperationLog::HasEntries(const kv::Txn& txn, DescriptorId database) const {
  const auto has_chunks = [&](kv::TablespaceId tablespace) {
    return txn.HasBufferedWriteIn(LogChunks({database, tablespace}));
  };
  return has_chunks(kv::kDefaultTablespace) ||
         std::ranges::any_of(at_.other_logs,
                             [&](const auto& log) { return has_chunks(log.first); });
}

void OperationLog::NoteOtherLog(kv::Txn* txn, OperationLogId log) {
  kv::Key& reference = at_.other_logs[log.tablespace];
  // Without DDL, streams know the log from the committed catalog, and the commit stays local.
  if (at_.catalog_chunk.empty()) return;
  if (!reference.empty() && txn->HasBufferedWriteIn(SpanOfChunk(reference))) return;
  reference = LogReferenceKey(NextKey({log.database}), log.tablespace);
  txn->Put(reference, "");
  at_.open_chunk.clear();
}

void OperationLog::LogCatalog(kv::Txn* txn, DescriptorId database) {
  if (!at_.catalog_chunk.empty() && !txn->HasBufferedWriteIn(SpanOfChunk(at_.catalog_chunk))) {
    at_.catalog_chunk.clear();
    at_.logged_catalog.clear();
    schema_changed_ = true;
  }
  if (!std::exchange(schema_changed_, false)) return;
  std::string entries;
  for (kv::Write& write : txn->BufferedWritesIn(DecodingCatalogSpan())) {
    const LogEntry entry{.kind = LogEntry::Kind::kCatalog,
                         .key = std::move(write.key),
                         .value = std::move(write.value).value_or("")};
    const auto [logged, is_new] = at_.logged_catalog.try_emplace(entry.key);
    if (!is_new && logged->second == entry.value) continue;
    logged->second = entry.value;
    AppendLogEntry(entry, &entries);
  }
  if (!entries.empty()) at_.catalog_chunk = PutChunks(txn, {database}, entries);
}

kv::Key OperationLog::NextKey(OperationLogId log) {
  return LogChunkKey(log, at_.began, at_.transaction, chunks_++);
}

kv::Key OperationLog::PutChunks(kv::Txn* txn, OperationLogId log, std::string_view entries) {
  at_.open_chunk.clear();
  kv::Key key;
  for (size_t begin = 0; begin < entries.size(); begin += kLogChunkBytesMax) {
    key = NextKey(log);
    txn->Put(key, std::string(entries.substr(begin, kLogChunkBytesMax)));
  }
  return key;
}

}  // namespace steno::sql
