#include "sql/catalog/objects/extensions.h"

#include <string>

#include "absl/strings/numbers.h"
#include "sql/types/extension_types.h"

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

ExtensionPlace FindExtensionPlace(const CatalogSnapshot& snapshot, DescriptorId database,
                                  std::string_view name,
                                  const std::vector<std::string>& search_path) {
  ExtensionPlace place;
  place.schema = SchemaOfExtension(snapshot, database, name).name;
  place.visible = place.schema == "pg_catalog" || std::ranges::count(search_path, place.schema) > 0;
  place.created = snapshot.comments.contains(MarkOf(*FindExtension(name), database));
  return place;
}

uint32_t ExtensionTypeOid(const std::vector<std::string>& parts, const RegNames& names) {
  const TypeId type = TypeByName(parts.back()).value_or(TypeId::kInvalid);
  if (parts.size() != 2 || !IsExtensionType(type)) return 0;
  const bool is_there =
      parts[0] == "public" || names.PlaceOfExtension(ExtensionOfType(type)).schema == parts[0];
  return is_there ? static_cast<uint32_t>(type) : 0;
}

}  // namespace steno::sql
