// Replaces a part of a value: a field, an element, a slice, or a member of a document. Pure.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "sql/plpgsql/frame.h"

namespace steno::sql::plpgsql {

// A Part with the values of its subscripts; none where a slice's bound is left out.
struct Step {
  const Part* part = nullptr;
  std::vector<std::optional<Value>> subscripts;
};

// Returns `whole` with `value` at the end of the steps.
SqlResult<Datum> WithPart(const Value& whole, std::span<const Step> steps, const Value& value,
                          const FormatSettings& settings);

}  // namespace steno::sql::plpgsql
