// Answers IN, ANY and ALL over the rows of a subquery that have spilled. Equality uses an index by
// hash, which the first test builds; other comparisons read the rows again for each test. Internal
// to this directory. Thread-compatible.
#pragma once

#include <memory>

#include "sql/exec/exec.h"
#include "sql/expr/spilled_subquery.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {

// `rows` are those of `plan`, and at least one. `plan` and `context` outlive the result.
std::unique_ptr<SpilledSubquery> MakeSubquerySearch(RowBuffer rows, const PhysicalNode& plan,
                                                    ExecContext* context);

}  // namespace steno::sql
