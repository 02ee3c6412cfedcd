#include "sql/catalog/rows/changed_columns.h"

#include <algorithm>
#include <cstdint>

#include "sql/types/row_codec.h"

namespace steno::sql {
namespace {

struct EncodedColumn {
  static constexpr uint64_t kEnd = UINT64_MAX;

  uint64_t id = kEnd;
  uint8_t tag = 0;
  std::string_view payload;
  friend bool operator==(const EncodedColumn&, const EncodedColumn&) = default;
};

EncodedColumn NextEncodedColumn(ValueDecoder* tuple) {
  EncodedColumn column;
  if (!tuple->Next() || !tuple->ReadEncoded(&column.tag, &column.payload)) return {};
  column.id = tuple->column_id();
  return column;
}

}  // namespace

kv::ColumnMask ChangedColumns(std::string_view before, std::string_view after) {
  ValueDecoder old_tuple(before);
  ValueDecoder new_tuple(after);
  EncodedColumn was = NextEncodedColumn(&old_tuple);
  EncodedColumn is = NextEncodedColumn(&new_tuple);
  kv::ColumnMask changed = 0;
  for (uint64_t id; (id = std::min(was.id, is.id)) != EncodedColumn::kEnd;) {
    if (was != is) changed |= kv::MaskOfColumn(static_cast<uint32_t>(id));
    if (was.id == id) was = NextEncodedColumn(&old_tuple);
    if (is.id == id) is = NextEncodedColumn(&new_tuple);
  }
  return old_tuple.ok() && new_tuple.ok() ? changed : kv::kAllColumns;
}

}  // namespace steno::sql
