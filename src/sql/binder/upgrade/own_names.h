// A relation that a stored query gives no alias goes by its own name, and a rename can make that
// the name of something else in the query. Pure. Internal to the module.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "sql/catalog/descriptor.h"
#include "sql/catalog/stored_query.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Returns the stored statements with an alias such as t_1 for each of these relations. `name_of`
// gives the SQL for a marker.
SqlResult<std::string> WithDistinctOwnNames(
    std::string text, const std::function<std::optional<Relation>(DescriptorId)>& find,
    const std::function<std::string(const Reference&)>& name_of);

}  // namespace steno::sql
