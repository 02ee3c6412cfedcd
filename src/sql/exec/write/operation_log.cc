#include "sql/exec/write/operation_log.h"

#include <utility>

#include "base/encoding.h"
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

void OperationLog::Append(kv::Txn* txn, DescriptorId database, std::string_view entries) {
  CHECK(at_.transaction == txn->id()) << "the log is not that of the transaction";
  if (at_.prefix.empty()) {
    at_.prefix = LogChunkPrefix(database, at_.began, at_.transaction);
    at_.open_chunk = NextKey();
  }
  LogCatalog(txn);
  at_.appended_bytes += entries.size();
  if (at_.open_chunk.empty() || at_.appended_bytes > kOpenLogChunkBytesMax) {
    PutChunks(txn, entries);
    return;
  }
  std::string chunk;
  for (kv::Write& earlier : txn->BufferedWritesIn(SpanOfChunk(at_.open_chunk))) {
    chunk = std::move(earlier.value).value_or("");
  }
  chunk += entries;
  txn->Put(at_.open_chunk, std::move(chunk));
}

void OperationLog::LogCatalog(kv::Txn* txn) {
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
  if (!entries.empty()) at_.catalog_chunk = PutChunks(txn, entries);
}

kv::Key OperationLog::NextKey() {
  kv::Key key = at_.prefix;
  EncodeUint64(chunks_++, &key);
  return key;
}

kv::Key OperationLog::PutChunks(kv::Txn* txn, std::string_view entries) {
  at_.open_chunk.clear();
  kv::Key key;
  for (size_t begin = 0; begin < entries.size(); begin += kLogChunkBytesMax) {
    key = NextKey();
    txn->Put(key, std::string(entries.substr(begin, kLogChunkBytesMax)));
  }
  return key;
}

}  // namespace steno::sql
