// A definition is stored in the record of a function without a body: its types are the parameters
// and result, and its other fields are settings. Internal to descriptor_codec.cc.
#pragma once

#include <optional>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

RoutineDescriptor PackDefinitions(const DefinitionDescriptor& all);
// Returns nullopt if the record is corrupt.
std::optional<DefinitionDescriptor> UnpackDefinitions(const RoutineDescriptor& stored);

}  // namespace steno::sql
