// Unicode's normal forms of text. Pure.
#pragma once

#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// `form`: "NFC", "NFD", "NFKC" or "NFKD", in any case; 22023 for others.
SqlResult<Datum> NormalizeText(std::string_view text, std::string_view form);

}  // namespace steno::sql
