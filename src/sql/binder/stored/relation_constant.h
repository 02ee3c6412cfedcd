// Relations that a call names in a constant: nextval('s').
//
// They are looked up while the statement is bound, like those in FROM: so the plan depends on the
// relation, and a run of it needs no snapshot of the whole catalog. Internal to the module.
#pragma once

#include "sql/binder/bind_context.h"

namespace steno::sql {

// `e`, of type regclass, as a constant, where it is the name of a relation; else as it is. 42P01.
SqlResult<ExprPtr> LookUpRelation(BindContext& context, ExprPtr e);

}  // namespace steno::sql
