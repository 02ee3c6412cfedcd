// An index expression in the detail of an error, which is made where nothing can be bound.
//
//   stored   ((id > 0) AND ((name)::text <> ''::text))
//   pretty   id > 0 AND name::text <> ''::text
//
// What the catalog stores has parentheses around each operator (expr_printer.h). Here those stay
// alone that PostgreSQL keeps, which are more than precedence asks for. This looks at the text, not
// at what it is bound to: read again, some casts would stand elsewhere than PostgreSQL has them.
// Pure.
#pragma once

#include <string>
#include <string_view>

namespace steno::sql {

std::string PrettyText(std::string_view stored);

}  // namespace steno::sql
