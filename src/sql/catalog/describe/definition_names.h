// The names of operators, collations and user-defined text search objects, as a search path sees
// them. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sql/catalog/catalog_view.h"
#include "sql/catalog/describe/system_objects.h"
#include "sql/catalog/names/snapshot_names.h"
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
                  const SnapshotNames* names)
      : snapshot_(*snapshot), database_(database), names_(*names) {}

  // Whether its bare name finds it. True for OIDs of built-in objects.
  bool IsVisible(DescriptorId oid) const;
  // As RegNames has them, for regoper, regoperator, regcollation, regconfig and regdictionary.
  std::optional<std::string> NameOf(TypeId reg_type, DescriptorId oid, const OwnTypes& types) const;
  std::optional<std::string> OwnCollationName(DescriptorId oid) const;
  // `types` resolves the operands of an operator. 42704, 42883, 42725.
  SqlResult<uint32_t> OidOf(TypeId reg_type, std::string_view name, const RegNames& types) const;

 private:
  SqlResult<uint32_t> OperatorOid(std::string_view text, bool has_operands,
                                  const RegNames& types) const;
  SqlResult<uint32_t> CollationOid(std::string_view text) const;

  const CatalogSnapshot& snapshot_;
  const DescriptorId database_;
  const SnapshotNames& names_;
};

}  // namespace steno::sql
