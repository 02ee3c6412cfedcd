// CREATE and ALTER EVENT TRIGGER, and what other DDL owes to event triggers.
#pragma once

#include <string>

#include "sql/catalog/dependencies.h"
#include "sql/schema/schema_change.h"

namespace steno::sql {

// CREATE, ENABLE and DISABLE. The other statements are object commands.
Task<SqlResult<std::string>> RunEventTrigger(const ast::EventTriggerStatement* statement,
                                             SchemaContext* context);

// For an entry of DependencyKind::kEventTrigger. Returns "" if the trigger is gone already.
Task<SqlResult<std::string>> NameOfEventTrigger(DependencyEntry entry, SchemaContext* context);
Task<SqlStatus> RemoveEventTrigger(DescriptorId database, DescriptorId oid, SchemaContext* context);

}  // namespace steno::sql
