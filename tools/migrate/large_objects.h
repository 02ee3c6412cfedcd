// Copies large objects, which logical replication does not carry.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "migrate/database.h"

namespace steno::migrate {

struct LargeObject {
  std::string content;     // a digest
  std::string definition;  // the statements that set its owner, privileges and comment
  friend bool operator==(const LargeObject&, const LargeObject&) = default;
};
using LargeObjects = std::map<uint32_t, LargeObject>;  // by OID

// Reads all of their content, but transfers only digests.
absl::StatusOr<LargeObjects> ListLargeObjects(Database& database);
// Returns the first object of `some` that `all` lacks or has with another content.
std::optional<uint32_t> FindUnmatched(const LargeObjects& some, const LargeObjects& all);
// Returns a text that changes if one of the objects does.
std::string DescribeLargeObjects(const LargeObjects& objects);
// Makes the target's objects, `here`, equal to the source's, `there`. It removes the others.
absl::Status CopyLargeObjects(Database& source, Database& target, const LargeObjects& there,
                              const LargeObjects& here);

}  // namespace steno::migrate
