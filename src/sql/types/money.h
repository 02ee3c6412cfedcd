// money: a whole number of cents, read and printed as in the locale "C". Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sql/types/datum.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

inline constexpr TypeId kMoneyType{790};
inline constexpr int kMoneyScale = 2;
inline constexpr int64_t kCentsPerDollar = 100;

// "-$1,234.5", or "(1234.50)" for the same amount. 22P02, 22003.
SqlResult<Datum> ParseMoney(std::string_view text);
// "-$1,234.50".
std::string MoneyText(int64_t cents);
// "Twelve dollars and five cents".
std::string MoneyInWords(int64_t cents);

}  // namespace steno::sql
