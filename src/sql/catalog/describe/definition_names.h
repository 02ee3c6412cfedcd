// The names of operators, collations and user-defined text search objects, as a search path sees
// them. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/objects/definitions.h"
#include "sql/expr/function.h"

namespace steno::sql {

// Returns the descriptor that holds the definition with that OID, or null.
const DefinitionDescriptor* HolderOfDefinition(const CatalogSnapshot& snapshot, DescriptorId oid);

// As PostgreSQL has it, or else as it is defined here.
SystemOperator ShownOperator(const FunctionDef& def);

class DefinitionNames {
 public:
  DefinitionNames(const CatalogSnapshot* snapshot, DescriptorId database,
                  std::vector<std::string> search_path)
      : snapshot_(*snapshot), database_(database), search_path_(std::move(search_path)) {}

  // Whether its bare name finds it. True for OIDs of built-in objects.
  bool IsVisible(DescriptorId oid) const;
  // As RegNames has them, for regoper, regoperator, regcollation, regconfig and regdictionary.
  std::optional<std::string> NameOf(TypeId reg_type, DescriptorId oid, const OwnTypes& types) const;
  std::optional<std::string> OwnCollationName(DescriptorId oid) const;
  // `types` resolves the operands of an operator. 42704, 42883, 42725.
  SqlResult<uint32_t> OidOf(TypeId reg_type, std::string_view name, const RegNames& types) const;

 private:
  // Whether `name` may mean an object of that schema.
  bool Reaches(const std::vector<std::string>& name, DescriptorId schema) const;
  SqlResult<uint32_t> OperatorOid(std::string_view text, bool has_operands,
                                  const RegNames& types) const;
  SqlResult<uint32_t> CollationOid(std::string_view text) const;
  // The first one in the schemas with that key and these parameters; 0: there is none.
  DescriptorId Find(const std::vector<std::string>& schemas, const std::string& key,
                    const std::vector<TypeId>& parameters) const;

  const CatalogSnapshot& snapshot_;
  const DescriptorId database_;
  const std::vector<std::string> search_path_;
};

}  // namespace steno::sql
