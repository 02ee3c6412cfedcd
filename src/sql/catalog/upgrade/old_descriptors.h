// Descriptors of versions 1 to 6, which releases up to 0.5 write. They stay in stores, old row
// versions, operation logs and backups, so they are converted each time they are read. Pure.
//
// Version 1 has no identity columns and no foreign keys; 2 no computed columns, and only plain
// indexes over all rows; 3 no user-defined types; 4 no composite types, routines or triggers; 5 no
// exclusion constraints and no collations; 6 no partitions, inverted indexes, aggregates, defaults
// of view columns, or domains inside other types.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace steno::sql {

// Returns the same descriptor in version 7, or nullopt if it is corrupt or of another version.
// It converts bytes to bytes, so a change of the descriptors' structs does not affect it.
std::optional<std::string> UpgradeDescriptor(std::string_view bytes);

}  // namespace steno::sql
