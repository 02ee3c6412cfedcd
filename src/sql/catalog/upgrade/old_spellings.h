// What releases before 0.5 stored differently in records whose layout is still current. Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// SET "Search_Path" of a routine was stored in that case, and its schemas without quotes.
std::pair<std::string, std::string> UpgradeRoutineSetting(std::string name, std::string value);

// Whether the stored name of a role's or database's setting must be ignored. Release 0.3 let any
// role store a name with a dot, so an audit setting in that form may not be a superuser's.
bool IsUntrustedAuditSetting(std::string_view stored_name);

// Releases up to 0.2 stored a GIN index as a partial index that no row belongs to.
// An upgrade step replaces it (steps.h).
bool IsEmptyGinIndex(const TableDescriptor& table, const IndexDescriptor& index);

}  // namespace steno::sql
