// Changing documents: jsonb_set() and its kin, and printing them in other ways. Pure.
#pragma once

#include <string>

#include "sql/types/datum.h"
#include "sql/types/json/json.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

enum class JsonEdit {
  kSet,           // replaces what is at the path, or adds it
  kReplace,       // only replaces
  kInsertBefore,  // into an array; a member that must be new
  kInsertAfter,
  kDelete,
  kAssign,  // document['a'][3] = value: makes what is missing on the way
};

// The document with `value` at the path, a text[]. A path that leads nowhere changes nothing. 22023
// for scalars and for members that are there, 22P02 for an array's element that is no number.
SqlResult<Datum> JsonbEdit(const Datum& json, const Datum& path, JsonEdit edit, const Datum& value);
SqlResult<Datum> JsonbDeleteElement(const Datum& json, const Datum& index);  // - integer
SqlResult<Datum> JsonbDeleteKeys(const Datum& json, const Datum& keys);      // - text[]

SqlResult<Datum> JsonStripNulls(const Datum& json, bool is_jsonb, bool in_arrays);
SqlResult<Datum> JsonbPretty(const Datum& json);

// json_object(): from an array of keys and values, in one dimension or in pairs, or from two
// arrays.
SqlResult<Datum> JsonObjectOfPairs(const Datum& pairs, bool is_jsonb);
SqlResult<Datum> JsonObjectOfArrays(const Datum& keys, const Datum& values, bool is_jsonb);

}  // namespace steno::sql
