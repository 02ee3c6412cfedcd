// The texts that define functions and triggers, as pg_get_functiondef() and its kin give them.
#pragma once

#include <functional>
#include <string>

#include "sql/catalog/describe/definition_texts.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/function_host.h"

namespace steno::sql {

// How a type prints; `row_of`: as of Routine::Parameter.
using TypeNamer = std::function<std::string(TypeId type, DescriptorId row_of)>;

// `schema` is the function's.
std::string RoutineTextOf(const RoutineDescriptor& all, const Routine& routine,
                          SystemCatalog::RoutinePart part, const std::string& schema,
                          const DefinitionTexts& texts, const TypeNamer& type_name);

// `table` and `function` are names as they print.
std::string TriggerTextOf(const TriggerDescriptor& trigger, const Relation& relation,
                          const std::string& table, const std::string& function,
                          const DefinitionTexts& texts, bool pretty);
// EXECUTE FUNCTION f('x').
std::string TriggerActionOf(const TriggerDescriptor& trigger, const std::string& function);

}  // namespace steno::sql
