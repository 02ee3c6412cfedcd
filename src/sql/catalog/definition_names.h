// The names of user-defined operators and text search objects, as a search path sees them. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/definitions.h"

namespace steno::sql {

// Returns the descriptor that holds the definition with that OID, or null.
const RoutineDescriptor* HolderOfDefinition(const CatalogSnapshot& snapshot, DescriptorId oid);

class DefinitionNames {
 public:
  DefinitionNames(const CatalogSnapshot* snapshot, DescriptorId database,
                  std::vector<std::string> search_path)
      : snapshot_(*snapshot), database_(database), search_path_(std::move(search_path)) {}

  // Whether its bare name finds it. True for OIDs of built-in objects.
  bool IsVisible(DescriptorId oid) const;
  // As RegNames has them, for regoper, regoperator, regconfig and regdictionary.
  std::optional<std::string> NameOf(TypeId reg_type, DescriptorId oid, const OwnTypes& types) const;
  // Only for the last two. 42704.
  SqlResult<uint32_t> OidOf(TypeId reg_type, std::string_view name) const;

 private:
  // The first one in the schemas with that key and these parameters; 0: there is none.
  DescriptorId Find(const std::vector<std::string>& schemas, const std::string& key,
                    const std::vector<TypeId>& parameters) const;

  const CatalogSnapshot& snapshot_;
  const DescriptorId database_;
  const std::vector<std::string> search_path_;
};

}  // namespace steno::sql
