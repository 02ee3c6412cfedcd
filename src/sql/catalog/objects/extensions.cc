#include "sql/catalog/objects/extensions.h"

#include <string>

#include "absl/strings/numbers.h"

namespace steno::sql {

DescriptorId ChosenSchemaOf(const Extension& extension, DescriptorId database,
                            const std::map<CommentedObject, std::string>& comments) {
  const auto found = comments.find(SchemaMarkOf(extension, database));
  DescriptorId id = 0;
  return found != comments.end() && absl::SimpleAtoi(found->second, &id) ? id : 0;
}

SchemaDescriptor SchemaOfExtension(const CatalogSnapshot& snapshot, DescriptorId database,
                                   std::string_view name) {
  const Extension& extension = *FindExtension(name);
  const DescriptorId chosen = ChosenSchemaOf(extension, database, snapshot.comments);
  if (&extension == kExtensions || chosen == kPgCatalogId) {
    return {kPgCatalogId, database, "pg_catalog"};
  }
  SchemaDescriptor fallback{kPgCatalogId, database, "public"};
  for (const SchemaDescriptor& schema : snapshot.schemas) {
    if (schema.database_id != database) continue;
    if (schema.id == chosen) return schema;
    if (schema.name == fallback.name) fallback.id = schema.id;
  }
  return fallback;
}

std::string SchemaOfCreatedExtension(const CatalogSnapshot& snapshot, DescriptorId database,
                                     std::string_view name) {
  if (!snapshot.comments.contains(MarkOf(*FindExtension(name), database))) return "";
  return SchemaOfExtension(snapshot, database, name).name;
}

}  // namespace steno::sql
