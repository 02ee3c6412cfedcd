// OpenPGP's ASCII armor. RNP codes the data and its checksum; it has no interface for the header
// lines. Errors are 39000 unless noted. Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/types/sql_error.h"

namespace steno::sql::openpgp {

using ArmorHeaders = std::vector<std::pair<std::string_view, std::string_view>>;

// 22023 for a header that would not be read back as it is.
SqlResult<std::string> Armor(std::string_view data, const ArmorHeaders& headers);
// Both ignore text around the armor.
SqlResult<std::string> Dearmor(std::string_view text);
// The result points into `text`.
SqlResult<ArmorHeaders> HeadersOfArmor(std::string_view text);

}  // namespace steno::sql::openpgp
