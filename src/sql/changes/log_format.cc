#include "sql/changes/log_format.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog_records.h"
#include "sql/catalog/record_bytes.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/replication/streamed_tables.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

kv::Key LogKey(OperationLogId log, char tag) {
  return kv::keys::IndexPrefix({log.tablespace, kOperationLogId}, log.database) + tag;
}

kv::Key TimedLogKey(OperationLogId log, char tag, kv::Timestamp time) {
  kv::Key key = LogKey(log, tag);
  EncodeUint64(time.raw(), &key);
  return key;
}

SqlError CorruptLog() {
  return errors::DataCorrupted("an entry of the operation log cannot be read");
}

}  // namespace

void AppendLogEntry(const LogEntry& entry, std::string* out) {
  RecordWriter body;
  body.U8(static_cast<uint8_t>(entry.kind));
  body.U8(entry.flags);
  body.Ids(entry.tables);
  for (const auto* text : {&entry.key, &entry.value, &entry.old_key, &entry.old_value}) {
    body.String(*text);
  }
  if (entry.is_replicated) body.Bool(true);
  ByteWriter length;
  length.Varint(body.size());
  out->append(length.Take()).append(body.Take());
}

void LogParser::Add(std::string_view chunk) {
  bytes_.erase(0, std::exchange(read_, 0));
  bytes_ += chunk;
}

SqlResult<std::optional<LogEntry>> LogParser::Next() {
  ByteReader framed(std::string_view(bytes_).substr(read_));
  std::string_view body;
  if (!framed.String(&body)) return std::optional<LogEntry>();
  read_ = static_cast<size_t>(body.data() - bytes_.data()) + body.size();
  RecordReader r(body);
  LogEntry entry{
      LogEntry::Kind{r.U8()}, r.U8(), r.Ids(), r.String(), r.String(), r.String(), r.String()};
  entry.is_replicated = !r.AtEnd() && r.Bool();
  const auto is_one_of = [&entry](std::string_view kinds) {
    return kinds.find(static_cast<char>(entry.kind)) != std::string_view::npos;
  };
  r.Require(is_one_of("IUD") ? entry.tables.size() == 1 : is_one_of("TMC"));
  if (!r.AtEnd()) return CorruptLog();
  return std::optional(std::move(entry));
}

SqlStatus LogParser::Finish() const {
  return read_ == bytes_.size() ? SqlStatus() : CorruptLog();
}

kv::Key LogChunkKey(OperationLogId log, kv::Timestamp time, const kv::TxnId& transaction,
                    uint64_t number) {
  kv::Key key = TimedLogKey(log, kv::kLogChunkTag, time);
  EncodeUint64(transaction.high, &key);
  EncodeUint64(transaction.low, &key);
  EncodeUint64(number, &key);
  return key;
}

kv::Span LogChunks(OperationLogId log, kv::Timestamp upto) {
  return {LogKey(log, kv::kLogChunkTag), upto == kv::Timestamp::Max()
                                             ? LogKey(log, kv::kLogChunkTag + 1)
                                             : TimedLogKey(log, kv::kLogChunkTag, upto.Next())};
}

kv::KeyView LogChunkOrder(kv::KeyView key) {
  return key.substr(kv::keys::IndexPrefixOf(key).size());
}

kv::Key LogReferenceKey(kv::Key chunk_key, kv::TablespaceId to) {
  EncodeUint64(to, &chunk_key);
  return chunk_key;
}

std::optional<kv::TablespaceId> ReferencedLog(kv::KeyView chunk_key) {
  constexpr size_t kOrderBytes = 1 + (4 * sizeof(uint64_t));
  kv::KeyView rest = LogChunkOrder(chunk_key);
  rest.remove_prefix(std::min(kOrderBytes, rest.size()));
  uint64_t tablespace = 0;
  if (!DecodeUint64(&rest, &tablespace)) return std::nullopt;
  return static_cast<kv::TablespaceId>(tablespace);
}

kv::Key CatalogUndoPrefix(DescriptorId database, kv::Timestamp commit) {
  return TimedLogKey({database}, 'c', commit);
}

kv::Key LogStateKey(DescriptorId database) {
  return LogKey({database}, 's');
}

kv::Span DecodingCatalogSpan() {
  // Values of regrole need the names of roles.
  static_assert(catalog_records::kRole < kPublicationsKind);
  return {kv::keys::Access(catalog_records::kRole, 0), kv::keys::Descriptors().end};
}

}  // namespace steno::sql
