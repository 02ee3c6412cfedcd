// The databases that any role with CREATEDB may copy.
#pragma once

#include "runtime/task.h"
#include "sql/catalog/descriptor.h"

namespace steno::kv {
class Txn;
}

namespace steno::sql {

// What CREATE DATABASE copies unless it names another.
inline constexpr char kTemplateDatabase[] = "template1";

inline bool IsTemplate(const DatabaseDescriptor& database) {
  return database.is_template || database.name == kTemplateDatabase;
}

// Returns the locale of defaultdb, which is also that of template0.
Task<SqlResult<DatabaseLocale>> ReadDefaultLocale(kv::Txn* txn);

// The stored form of IS_TEMPLATE and ALLOW_CONNECTIONS; 0 for their defaults.
inline uint8_t PackFlags(const DatabaseDescriptor& database) {
  return static_cast<uint8_t>((database.is_template ? 1 : 0) |
                              (database.allows_connections ? 0 : 2));
}
inline void UnpackFlags(uint8_t flags, DatabaseDescriptor* database) {
  database->is_template = (flags & 1) != 0;
  database->allows_connections = (flags & 2) == 0;
}

}  // namespace steno::sql
