// What the body of a function in PL/pgSQL knows from the catalog.
#pragma once

#include <string_view>

#include "sql/catalog/descriptor.h"
#include "sql/plpgsql/parser.h"

namespace steno::sql {

// Its variables: one for each parameter, or those of a trigger.
plpgsql::Signature SignatureOfBody(const Routine& routine, std::string_view name);

}  // namespace steno::sql
