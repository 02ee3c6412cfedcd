// Values of composite types: rows whose fields have the names and types that users gave them. Who
// reads them finds the fields in FormatSettings::own_types. Pure.
#pragma once

#include <string_view>

#include "sql/types/cast.h"
#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// (a,"b c",): the text of a row. 22P02.
SqlResult<Datum> CompositeIn(Type type, std::string_view text, const FormatSettings& settings);
SqlResult<Datum> FieldsIn(const std::vector<Type>& types, std::string_view text,
                          const FormatSettings& settings);
// The same from the binary form.
SqlResult<Datum> CompositeFromWire(Type type, std::string_view bytes,
                                   const FormatSettings& settings);
// A cast of another row, field by field. 42846 where it has more or fewer.
SqlResult<Datum> ToComposite(const Datum& row, const CastArgs& args);
// The row with the names of its type's fields, and NULL in those that it does not have yet.
Datum WithFieldNames(const Datum& row, Type type, const FormatSettings& settings);

}  // namespace steno::sql
