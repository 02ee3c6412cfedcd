// Extensions that can be "created": what they bring is there without them. That one is kept as the
// comment on it, which PostgreSQL gives it too, so that dumps and tools see what was asked for.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/descriptor.h"
#include "sql/expr/extension_list.h"

namespace steno::sql {

// Null: there is none of that name, or number.
inline const Extension* FindExtension(std::string_view name) {
  const auto found = std::ranges::find(kExtensions, name, &Extension::name);
  return found == std::end(kExtensions) ? nullptr : found;
}
inline const Extension* FindExtension(DescriptorId oid) {
  const auto found = std::ranges::find(kExtensions, oid, &Extension::oid);
  return found == std::end(kExtensions) ? nullptr : found;
}

// The comment that is there while the database has the extension.
inline CommentedObject MarkOf(const Extension& extension, DescriptorId database) {
  const uint32_t part = database == kDefaultDatabaseId ? 0 : database;
  return {extension.oid, CommentedObject::Part::kWhole, part};
}

// The record that has the id of the extension's schema, in decimal. Without it, that is public.
inline CommentedObject SchemaMarkOf(const Extension& extension, DescriptorId database) {
  return {extension.oid, CommentedObject::Part::kExtensionSchema, database};
}
// Returns that id, or 0.
DescriptorId ChosenSchemaOf(const Extension& extension, DescriptorId database,
                            const std::map<CommentedObject, std::string>& comments);

// `name` is that of a built-in extension. If its schema is public and the database has none, the
// id is that of pg_catalog.
SchemaDescriptor SchemaOfExtension(const CatalogSnapshot& snapshot, DescriptorId database,
                                   std::string_view name);
// Returns the name of that schema, or "" if the database has not created the extension.
std::string SchemaOfCreatedExtension(const CatalogSnapshot& snapshot, DescriptorId database,
                                     std::string_view name);

}  // namespace steno::sql
