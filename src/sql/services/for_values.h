// ForValues: whether a statement with parameters is planned for their values each time that it
// runs. For a lookup by key that would cost more than it could save: only where the plan for any
// values takes long, until the one for some values is the same.
#pragma once

#include <cstdint>

#include "sql/plan/physical.h"

namespace steno::sql {

struct ForValues {
  bool useful = false;  // the plan might be another one for them
  bool worth = false;   // it takes much longer than planning, as far as is known
  // A scan of many rows tests each against a parameter, whose value might have chosen an index.
  bool filters_many = false;

  bool wanted() const { return useful && worth; }
  // What is known before the first run.
  void Expect(const PlannedStatement& plan);
  // The plan for any values has run for so long.
  void Learn(int64_t run_micros);
  // The plan for the last values, beside the one for any.
  void Compare(const PlannedStatement& plan, const PlannedStatement& for_any);
};

}  // namespace steno::sql
