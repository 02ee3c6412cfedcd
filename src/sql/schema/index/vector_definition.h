// What CREATE INDEX .. USING hnsw or ivfflat may say. Internal to this directory. Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sql/parser/ast.h"
#include "sql/types/sql_error.h"
#include "sql/types/type.h"

namespace steno::sql {

// Returns the class as definitions show it: nothing for the default one.
SqlResult<std::string> VectorIndexClass(std::string_view method, std::string_view operator_class,
                                        Type type);

// Checks the statement, and returns its IndexDescriptor::options.
SqlResult<std::vector<std::pair<std::string, std::string>>> VectorIndexOptions(
    const ast::CreateIndexStatement& create);

}  // namespace steno::sql
