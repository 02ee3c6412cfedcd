// hstore, the type of the extension of that name: text keys with text values or NULL. A value is
// its output text, in which keys are sorted, so equal values have equal bytes. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kHstoreType{13921};
inline constexpr TypeId kHstoreArrayType{13922};

// PostgreSQL's order: shorter keys first.
struct HstoreKeyOrder {
  bool operator()(const std::string& a, const std::string& b) const {
    return a.size() != b.size() ? a.size() < b.size() : a < b;
  }
};
using Hstore = std::map<std::string, std::optional<std::string>, HstoreKeyOrder>;

Datum FromHstore(const Hstore& pairs);
Hstore ToHstore(const Datum& value);
// `key => value, ...`; the first of equal keys wins. 42601.
SqlResult<Datum> ParseHstore(std::string_view text);
// From a text array of keys and values in turn, or of pairs. 2202E, 22004.
SqlResult<Datum> HstoreOfArray(const Datum& array);
// A JSON object of strings, which is also in the normal form of jsonb.
std::string HstoreAsJson(const Datum& value);

SqlResult<Datum> HstoreFromWire(std::string_view bytes);
void HstoreToWire(const Datum& value, std::string* out);

SqlError NullHstoreKey();

}  // namespace steno::sql
