#include "sql/catalog/replication/fall_back.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "kv/api/keys.h"
#include "sql/catalog/catalog.h"
#include "sql/catalog/replication/publications.h"
#include "sql/catalog/rows/inverted_index.h"
#include "sql/types/errors.h"
#include "sql/types/hstore.h"
#include "sql/types/text/trigrams.h"
#include "sql/types/values.h"

namespace steno::sql {
namespace {

// tools/migrate names the publication.
constexpr std::string_view kFallBackPublication = "steno_migrate_back_";
constexpr size_t kPostgresEntryBytesMax = 2704;

// Returns the most that one of PostgreSQL's entries takes of the value. GiST and BRIN allow three
// times as much, but keep two bounds, or three bytes for each trigram.
size_t BytesInEntry(const TableDescriptor& table, const IndexDescriptor& index,
                    const IndexColumn& part, const Datum& value) {
  using enum IndexMethodId;
  const size_t whole = value.HeapBytes();
  if (index.method == kBtree) return whole;
  const bool is_gin = index.method == kGin;
  if (whole == 0 || (!is_gin && index.method != kGist && index.method != kBrin)) return 0;
  const Tokenizer tokenizer = TokenizerOf(table, index, part);
  size_t bytes = tokenizer == Tokenizer::kWhole ? whole : 0;
  if (tokenizer == Tokenizer::kTrigrams && !is_gin) {
    bytes = whole < kPostgresEntryBytesMax / 2 ? whole : TrigramsOf(value.as_string()).size();
  } else if (tokenizer == Tokenizer::kElements) {
    for (const Datum& one : value.as_array().elements) bytes = std::max(bytes, one.HeapBytes());
  } else if (tokenizer == Tokenizer::kHstore && is_gin && whole > kPostgresEntryBytesMax / 2) {
    for (const auto& [key, text] : ToHstore(value)) {
      bytes = std::max({bytes, key.size(), text.has_value() ? text->size() : 0});
    }
  }
  return bytes;
}

// An upper estimate, with the headers and the alignment of the entry and of each value.
size_t PostgresEntryBytes(const TableDescriptor& table, const IndexDescriptor& index,
                          const Row& row) {
  constexpr size_t kOverheadBytes = 16;
  size_t bytes = kOverheadBytes;
  const auto value = [&](uint32_t column) -> const Datum& {
    return row[static_cast<size_t>(table.OrdinalOf(column))];
  };
  for (const IndexColumn& part : index.columns) {
    bytes += kOverheadBytes + BytesInEntry(table, index, part, value(part.column_id));
  }
  for (const uint32_t column : index.included) bytes += kOverheadBytes + value(column).HeapBytes();
  return bytes;
}

// Returns null if all entries fit.
const IndexDescriptor* FindTooLongForPostgres(const TableDescriptor& table,
                                              std::span<const Row> rows,
                                              std::span<const Row> old_rows) {
  for (const IndexDescriptor& index : table.indexes) {
    if (index.hidden) continue;
    for (size_t i = 0; i < rows.size(); ++i) {
      const size_t bytes = PostgresEntryBytes(table, index, rows[i]);
      if (bytes <= kPostgresEntryBytesMax || !HasEntry(table, index, rows[i])) continue;
      // The old server has stored the old entry.
      if (old_rows.empty() || !HasEntry(table, index, old_rows[i]) ||
          PostgresEntryBytes(table, index, old_rows[i]) != bytes ||
          !std::ranges::equal(IndexEntriesOf(table, index, old_rows[i]),
                              IndexEntriesOf(table, index, rows[i]), {}, &IndexEntry::key,
                              &IndexEntry::key)) {
        return &index;
      }
    }
  }
  return nullptr;
}

}  // namespace

Task<SqlStatus> CheckFitsFallBack(const TableDescriptor* table, std::span<const Row> rows,
                                  std::span<const Row> old_rows, kv::Txn* txn) {
  const IndexDescriptor* const index = FindTooLongForPostgres(*table, rows, old_rows);
  if (index == nullptr) co_return SqlStatus();
  const auto got =
      co_await txn->Get(kv::keys::Access(kPublicationsKind, table->database_id), kv::GetOptions());
  if (!got.has_value()) co_return FromKvError(got.error());
  if (!got->value.has_value()) co_return SqlStatus();
  const std::optional<Publications> publications = DecodePublications(*got->value);
  if (!publications.has_value()) co_return errors::DataCorrupted("publications cannot be read");
  for (const Publication& publication : *publications) {
    if (!publication.name.starts_with(kFallBackPublication)) continue;
    co_return errors::ProgramLimitExceeded(
        fmt::format("index row size exceeds PostgreSQL's maximum for index \"{}\"", index->name))
        .WithDetail("The row could stop the server that follows this database as its fall-back.")
        .WithHint(fmt::format("Shorten the value, or give up the way back and drop publication {}.",
                              publication.name));
  }
  co_return SqlStatus();
}

}  // namespace steno::sql
