// TypeOps: the text and binary formats, order and key form of a type whose values are strings
// (Datum::String). The type's row in type_table.cc points to it.
//
// The common types have none: io_text.cc, io_binary.cc, compare.cc and row_codec.cc handle them in
// a switch before they look up the row. All functions are pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "sql/types/compare.h"
#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

struct TypeOps {
  using Input = SqlResult<Datum> (*)(Type, std::string_view, const FormatSettings&);

  // Required.
  Input text_in;
  Input binary_in;
  // Null: the value's string is that format.
  SqlStatus (*text_out)(TypeId, const Datum&, const FormatSettings&, std::string* out) = nullptr;
  void (*binary_out)(TypeId, const Datum&, const FormatSettings&, std::string* out) = nullptr;
  // Both null: the type has no order. Values that compare equal must have the same hash.
  CompareFn compare = nullptr;
  size_t (*hash)(TypeId, const Datum&) = nullptr;
  // Whether a key holds the value's string. This is part of the stored format.
  bool is_key_as_bytes = false;
};

// Returns null if the type has none, or does not exist.
inline const TypeOps* OpsOf(TypeId type) {
  const TypeInfo* const info = FindType(type);
  return info == nullptr ? nullptr : info->ops;
}

extern const TypeOps kBitStringOps;
extern const TypeOps kHstoreOps;
extern const TypeOps kLsnOps;
extern const TypeOps kLtreeOps;
extern const TypeOps kLtreeQueryOps;
extern const TypeOps kMacAddressOps;
extern const TypeOps kMultirangeOps;
extern const TypeOps kNetworkOps;
extern const TypeOps kRangeOps;
extern const TypeOps kShapeOps;
extern const TypeOps kTsQueryOps;
extern const TypeOps kTsVectorOps;
extern const TypeOps kVectorOps;

}  // namespace steno::sql
