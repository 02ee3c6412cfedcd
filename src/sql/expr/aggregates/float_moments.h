// Number, sum and sum of squared distances to the mean of doubles, by the recurrence of Youngs and
// Cramer (1971), which does not cancel. Internal to the module.
#pragma once

#include <cmath>
#include <limits>

#include "sql/types/errors.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

inline SqlError FloatOverflow() {
  return errors::NumericOutOfRange("value out of range: overflow");
}

struct FloatMoments {
  double count = 0;
  double sum = 0;
  double squares = 0;

  SqlStatus Add(double x) {
    const double before = count;
    const double sum_before = sum;
    count += 1;
    sum += x;
    if (before == 0) {
      if (!std::isfinite(x)) squares = std::numeric_limits<double>::quiet_NaN();
      return {};
    }
    const double distance = x * count - sum;
    squares += distance * distance / (count * before);
    if (std::isinf(sum) || std::isinf(squares)) {
      if (!std::isinf(sum_before) && !std::isinf(x)) return FloatOverflow();
      squares = std::numeric_limits<double>::quiet_NaN();
    }
    return {};
  }
};

}  // namespace steno::sql
