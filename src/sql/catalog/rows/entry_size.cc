#include "sql/catalog/rows/entry_size.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "base/status_macros.h"
#include "sql/catalog/rows/entry_encoder.h"
#include "sql/catalog/table_codec.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

// No type's key is that many times as long as its value.
constexpr size_t kKeyGrowthMax = 16;

SqlStatus CheckKey(const IndexDescriptor& index, std::string_view key) {
  if (key.size() <= kIndexKeyBytesMax) return {};
  return errors::ProgramLimitExceeded(absl::StrCat("index row size ", key.size(),
                                                   " exceeds maximum ", kIndexKeyBytesMax,
                                                   " for index \"", index.name, "\""))
      .WithHint(
          "Consider a function index of an MD5 hash of the value, or use full text indexing.");
}

}  // namespace

SqlStatus CheckEntrySize(const IndexDescriptor& index, std::string_view key,
                         std::string_view value) {
  if (value.size() > kRowBytesMax) {
    return errors::ProgramLimitExceeded(
        absl::StrCat("row is too big: size ", value.size(), ", maximum size ", kRowBytesMax));
  }
  return CheckKey(index, key);
}

SqlStatus CheckEntrySizes(const TableDescriptor& table, std::span<const Datum> row,
                          std::span<const Datum> old_row) {
  size_t bytes = 0;
  for (const Datum& value : row) bytes += value.HeapBytes();
  // Nearly all rows are short, and need no second look.
  if (bytes <= kIndexKeyBytesMax / kKeyGrowthMax) return {};
  if (bytes > kRowBytesMax / 2) {
    RETURN_IF_ERROR(CheckEntrySize(table.primary(), {}, PrimaryValueOf(table, row)));
  }
  for (const IndexDescriptor& index : table.indexes) {
    if (index.state == ElementState::kDeleteOnly || index.inverted) continue;
    if (!HasEntry(table, index, row)) continue;
    const EntryEncoder encoder(table, index);
    std::string key;
    encoder.EncodeKey(row, &key);
    if (key.size() <= kIndexKeyBytesMax) continue;
    std::string old_key;
    if (!old_row.empty() && HasEntry(table, index, old_row)) encoder.EncodeKey(old_row, &old_key);
    if (key != old_key) return CheckKey(index, key);
  }
  return {};
}

}  // namespace steno::sql
