// The result of a statement in a function.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sql/plpgsql/frame.h"
#include "sql/types/errors.h"
#include "sql/types/spill/row_buffer.h"

namespace steno::sql {
struct NamedType;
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
  // The user-defined types as the rows were made with them; null: there are none.
  std::shared_ptr<const std::vector<NamedType>> types;
  size_t savepoints = 0;  // that were open when they were read, and still are
  // Set in a procedure if their statement has changed rows; true once that is rolled back.
  std::shared_ptr<const bool> rolled_back;

  // Called before a loop takes its next row. As in PostgreSQL, a query's loop survives a ROLLBACK.
  SqlStatus CheckLoopGoesOn() const {
    if (rolled_back == nullptr || !*rolled_back) return {};
    return errors::Make(sqlstate::kObjectNotInPrerequisiteState,
                        "cannot continue a loop over changes that were rolled back");
  }

  // The procedure's parameter that a column of CALL is of.
  struct Output {
    std::string name;
    size_t place = 0;  // among all of its parameters
  };
  std::vector<Output> outputs;
};

}  // namespace steno::sql::plpgsql
