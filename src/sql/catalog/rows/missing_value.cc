#include "sql/catalog/rows/missing_value.h"

#include "sql/types/row_codec.h"

namespace steno::sql {

std::string EncodeMissingValue(const Datum& value) {
  ValueEncoder tuple;
  if (!value.is_null()) tuple.Add(1, value);
  return tuple.Take();
}

std::optional<Datum> DecodeMissingValue(std::string_view bytes) {
  Datum value;
  if (bytes.empty()) return value;
  ValueDecoder tuple(bytes);
  if (!tuple.Next() || !tuple.Read(&value) || tuple.Next() || !tuple.ok()) return std::nullopt;
  return value;
}

}  // namespace steno::sql
