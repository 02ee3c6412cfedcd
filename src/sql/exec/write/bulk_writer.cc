#include "sql/exec/write/bulk_writer.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/status_macros.h"
#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/rows/entry_size.h"
#include "sql/catalog/rows/inverted_index.h"
#include "sql/catalog/rows/vector_index.h"

namespace steno::sql {
namespace {

// Chunks of indexes that fill at the same time.
constexpr size_t kChunksMax = 4;
// Rests of all indexes together that are not worth a request each.
constexpr int64_t kRestBytesMax = 256 << 10;
// Memory is asked for in such steps.
constexpr int64_t kStepBytes = 512 << 10;

int64_t ChunksBytesMax(size_t indexes) {
  return kv::kRowsBytes * static_cast<int64_t>(std::min(indexes, kChunksMax));
}

}  // namespace

BulkWriter::BulkWriter(const TableDescriptor* table,
                       const std::vector<const IndexDescriptor*>& indexes, RowVersion version,
                       kv::Txn* txn, Duplicate duplicate, MemoryAccount* memory)
    : table_(table),
      version_(version),
      txn_(txn),
      duplicate_(std::move(duplicate)),
      bytes_max_(ChunksBytesMax(indexes.size())),
      memory_(memory) {
  for (const IndexDescriptor* index : indexes) {
    indexes_.push_back({index, EntryEncoder(*table, *index), {}, {}});
  }
}

BulkWriter::~BulkWriter() {
  memory_->Release(charged_bytes_);
}

// Strings grow by doubling, and are sorted into others.
void BulkWriter::ChargeMemory() {
  const int64_t steps = (2 * bytes_ + sent_bytes_ + kStepBytes - 1) / kStepBytes;
  const int64_t needed = steps * kStepBytes;
  const int64_t more = needed - charged_bytes_;
  if (more <= 0) {
    memory_->Release(-more);
  } else if (!memory_->Charge(more).has_value()) {
    memory_->Release(more);
    bytes_max_ = std::min(bytes_max_, std::max(bytes_, kRestBytesMax));
    return;
  }
  charged_bytes_ = needed;
}

SqlStatus BulkWriter::Add(std::span<const Datum> row) {
  for (Index& index : indexes_) {
    if (!HasEntry(*table_, *index.descriptor, row)) continue;
    const int64_t before = index.entries.bytes();
    if (const auto vectors = VectorIndex::Of(*table_, *index.descriptor)) {
      for (const IndexEntry& entry : vectors->DefaultEntriesOf(row)) {
        index.entries.Add(entry.key, entry.value);
      }
    } else if (index.descriptor->inverted) {
      for (const kv::Key& key : InvertedKeysOf(*table_, *index.descriptor, row)) {
        index.entries.Add(key, {});
      }
    } else {
      index.encoder.EncodeKey(row, &key_);
      const RowVersion version = index.descriptor->primary ? version_ : RowVersion::kNone;
      index.encoder.EncodeValue(row, &value_, version);
      // As for other writes, the limit of a row leaves out its version.
      if (version != RowVersion::kNone && value_.size() > kRowBytesMax) {
        RETURN_IF_ERROR(CheckEntrySize(*index.descriptor, key_, PrimaryValueOf(*table_, row)));
      } else {
        RETURN_IF_ERROR(CheckEntrySize(*index.descriptor, key_, value_));
      }
      index.entries.Add(key_, value_);
    }
    bytes_ += index.entries.bytes() - before;
  }
  if (2 * bytes_ + sent_bytes_ > charged_bytes_) ChargeMemory();
  return {};
}

Task<SqlStatus> BulkWriter::Send() {
  const auto most = std::ranges::max_element(
      indexes_, {}, [](const Index& index) { return index.entries.bytes(); });
  if (most == indexes_.end()) co_return SqlStatus();
  co_return co_await SendOf(&*most);
}

Task<SqlStatus> BulkWriter::SendOf(Index* index) {
  if (index->entries.empty()) co_return SqlStatus();
  bytes_ -= index->entries.bytes();
  std::optional<kv::Key> duplicate;
  kv::SortedRows entries = index->entries.Sort(&duplicate);
  if (duplicate.has_value()) co_return DuplicateOf(*index, entries, *duplicate);
  // A row id is unique by the way it is made.
  const bool may_repeat =
      index->descriptor->unique && !(index->descriptor->primary && table_->HasHiddenKey());
  kv::SortedRows sent = may_repeat ? entries : kv::SortedRows();
  sent_bytes_ = static_cast<int64_t>(entries.bytes().size());  // on its way
  auto written = co_await txn_->BulkWrite(std::move(entries), /*must_be_absent=*/true);
  // It is about what was sent before, or about these.
  if (!written.has_value()) co_return ErrorOf(written.error());
  index->sent = std::move(sent);
  for (const Index& each : indexes_) sent_bytes_ += static_cast<int64_t>(each.sent.bytes().size());
  bytes_max_ = ChunksBytesMax(indexes_.size());
  ChargeMemory();
  co_return SqlStatus();
}

// Few rows, as of an INSERT, take one command in the log, however many indexes there are.
Task<SqlStatus> BulkWriter::SendRest() {
  kv::RowSorter rest;
  std::vector<kv::SortedRows> sent;
  std::optional<kv::Key> duplicate;
  for (Index& index : indexes_) {
    const kv::SortedRows& entries = sent.emplace_back(index.entries.Sort(&duplicate));
    if (duplicate.has_value()) co_return DuplicateOf(index, entries, *duplicate);
    kv::SortedRows::Reader reader(entries);
    kv::KeyView key;
    std::string_view value;
    while (reader.Next(&key, &value)) rest.Add(key, value);
  }
  bytes_ = 0;
  auto written = co_await txn_->BulkWrite(rest.Sort(&duplicate), /*must_be_absent=*/true);
  if (!written.has_value()) co_return ErrorOf(written.error());
  for (size_t i = 0; i < sent.size(); ++i) indexes_[i].sent = std::move(sent[i]);
  co_return SqlStatus();
}

Task<SqlStatus> BulkWriter::Finish() {
  if (bytes_ <= kRestBytesMax) {
    SqlStatus sent = co_await SendRest();
    CO_RETURN_IF_ERROR(sent);
  }
  for (Index& index : indexes_) {
    SqlStatus sent = co_await SendOf(&index);
    CO_RETURN_IF_ERROR(sent);
  }
  auto arrived = co_await txn_->BulkWrite({}, /*must_be_absent=*/true);
  if (!arrived.has_value()) co_return ErrorOf(arrived.error());
  for (Index& index : indexes_) index.sent = {};
  co_return SqlStatus();
}

SqlError BulkWriter::ErrorOf(const kv::Error& error) const {
  if (error.kind == kv::ErrorKind::kDuplicateKey) {
    for (const Index& index : indexes_) {
      const kv::Key prefix = kv::keys::IndexPrefix(table_->key_id(), index.descriptor->id);
      if (error.key.starts_with(prefix)) return DuplicateOf(index, index.sent, error.key);
    }
  }
  return FromKvError(error);
}

// `entries` have the key, unless it is an earlier one's: then it says what it can.
SqlError BulkWriter::DuplicateOf(const Index& index, const kv::SortedRows& entries,
                                 kv::KeyView key) const {
  kv::SortedRows::Reader reader(entries);
  kv::KeyView found;
  std::string_view value;
  while (reader.Next(&found, &value) && found != key) {
  }
  if (found != key) value = {};
  std::vector<int> ordinals(table_->columns.size());
  std::iota(ordinals.begin(), ordinals.end(), 0);
  Row row;
  const RowReader columns(table_, index.descriptor, std::move(ordinals));
  if (!columns.Decode(key, value, &row)) {
    return duplicate_(*index.descriptor, Row(table_->columns.size()));
  }
  // Where an index lets its columns repeat, its keys end with those of the primary key: these do.
  kv::Key again;
  const bool decides = index.descriptor->primary ||
                       (index.descriptor->unique && index.encoder.EncodeKey(row, &again));
  return duplicate_(decides ? *index.descriptor : table_->primary(), row);
}

}  // namespace steno::sql
