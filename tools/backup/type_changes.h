// How the types of a backup's table differ from those of the same names in the cluster.
//
// Rows are restored as text, in which the fields of a composite value have no names. A column whose
// type would misplace or refuse its values gets a type that takes them as they are.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "sql/catalog/descriptor.h"
#include "sql/types/format_settings.h"

namespace steno::shell {
class Connection;
}  // namespace steno::shell

namespace steno::backup {

struct TypeChanges {
  // Composite types that have gained fields, which are NULL in the restored rows.
  std::map<sql::TypeId, std::vector<sql::TypeField>> fields;
  // The columns that get another type, by name: text, or the base type of their domain.
  std::map<std::string, sql::Type, std::less<>> columns;
  std::vector<std::string> remarks;
};

enum class Domains : bool { kKeep, kReplace };

// `names` are those of the backup. `cluster` is connected to the table's database.
absl::StatusOr<TypeChanges> FindTypeChanges(const sql::TableDescriptor& table,
                                            const sql::RegNames& names, Domains domains,
                                            shell::Connection* cluster);

// The name of a type with its modifier, or that of `domain` unless it is 0.
std::string TypeText(sql::Type type, sql::DescriptorId domain, const sql::RegNames& names);

}  // namespace steno::backup
