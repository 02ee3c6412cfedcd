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

// Whether the slot holds an array that has no domain to check after a change.
bool HoldsPlainArray(const Slot& slot, const FormatSettings& settings);
// Stores `value` in one element of the slot's array without copying the others. Returns false if
// the steps need WithPart. The slot changes only if it returns true.
SqlResult<bool> TryStoreElement(Slot* slot, std::span<const Step> steps, const Value& value,
                                const FormatSettings& settings);
// Returns the slot's array with one more element, to be stored in the slot. That may have it
// already, unless this fails. REQUIRES: HoldsPlainArray.
SqlResult<Value> AppendElement(Slot* slot, const Datum& element);

}  // namespace steno::sql::plpgsql
