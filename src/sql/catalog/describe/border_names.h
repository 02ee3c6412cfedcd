// Where ranges begin and end, in the words of SQL:
//
//   \x10 <16666> <1> <key of (12, 'a')>   ->   /account/primary/12/a
//
// Pure.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "kv/api/types.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/format_settings.h"

namespace steno::sql {

struct NamedTable {
  TablePtr table;
  std::string name;  // as it is shown
};
// nullopt: there is no such table (any more).
using NamedTableById = std::function<std::optional<NamedTable>(DescriptorId)>;

// Keys of tables that nobody knows are named as kv::keys::PrettyKey does.
std::string BorderName(kv::KeyView key, const NamedTableById& tables,
                       const FormatSettings& settings);

}  // namespace steno::sql
