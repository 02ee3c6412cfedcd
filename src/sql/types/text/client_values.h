// Values as a client sends and receives them: the forms of io.h, with all text in them in the
// client's encoding (FormatSettings::client_encoding).
#pragma once

#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/format_settings.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// Both also fail with 22021 or 22P05.
SqlResult<Datum> ClientTextIn(Type type, std::string_view bytes, const FormatSettings& settings);
SqlResult<Datum> ClientBinaryIn(Type type, std::string_view bytes, const FormatSettings& settings);

// REQUIRES: not null. After an error (22P05, 54000) they have appended a part.
SqlStatus AppendClientText(Type type, const Datum& value, const FormatSettings& settings,
                           std::string* out);
SqlStatus AppendClientBinary(Type type, const Datum& value, const FormatSettings& settings,
                             std::string* out);

}  // namespace steno::sql
