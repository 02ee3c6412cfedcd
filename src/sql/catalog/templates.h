// The databases that any role with CREATEDB may copy.
#pragma once

#include "sql/catalog/descriptor.h"

namespace steno::sql {

// What CREATE DATABASE copies unless it names another.
inline constexpr char kTemplateDatabase[] = "template1";

inline bool IsTemplate(const DatabaseDescriptor& database) {
  return database.is_template || database.name == kTemplateDatabase;
}

}  // namespace steno::sql
