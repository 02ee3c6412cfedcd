// The result of a statement in a function.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sql/plpgsql/frame.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {
struct PlannedStatement;
struct RowWatch;
}  // namespace steno::sql

namespace steno::sql::plpgsql {

// What a statement has given.
struct Rows {
  bool returns_rows = false;
  ShapePtr shape;
  RowBuffer rows;
  int64_t affected = 0;                          // rows that it has changed, or given
  bool changes = false;                          // it is an INSERT, UPDATE, DELETE or MERGE
  std::shared_ptr<const PlannedStatement> plan;  // for WHERE CURRENT OF
  std::shared_ptr<const RowWatch> watch;         // likewise
  size_t savepoints = 0;  // that were open when they were read, and still are

  // The procedure's parameter that a column of CALL is of.
  struct Output {
    std::string name;
    size_t place = 0;  // among all of its parameters
  };
  std::vector<Output> outputs;
};

}  // namespace steno::sql::plpgsql
