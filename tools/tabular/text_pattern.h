// Recognizes values that are neither numbers nor dates, but are unlikely names of columns.
#pragma once

#include "tabular/row.h"

namespace steno::tabular {

enum class TextPattern {
  kNone,
  kDigits,  // at least four, with punctuation only: a postcode, a phone number, an IP address
  kEmail,
  kUrl,
  kUuid,
  kTrueOrFalse,
};

TextPattern PatternOf(const Field& field);

}  // namespace steno::tabular
