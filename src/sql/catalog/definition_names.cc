#include "sql/catalog/definition_names.h"

#include <algorithm>

#include "absl/strings/str_join.h"
#include "sql/catalog/relation_name.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/function.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {

const RoutineDescriptor* HolderOfDefinition(const CatalogSnapshot& snapshot, DescriptorId oid) {
  for (const RoutinePtr& all : snapshot.routines) {
    if (HoldsFunctions(*all) || RoutineClassOf(*all) == RoutineClass::kSearchList) continue;
    if (all->Find(oid) != nullptr) return all.get();
  }
  return nullptr;
}

DescriptorId DefinitionNames::Find(const std::vector<std::string>& schemas, const std::string& key,
                                   const std::vector<TypeId>& parameters) const {
  for (const std::string& schema : schemas) {
    for (const RoutinePtr& all : snapshot_.routines) {
      if (all->database_id != database_ || all->name != key ||
          SchemaName(snapshot_, all->schema_id) != schema)
        continue;
      const auto found = std::ranges::find(all->routines, parameters, DeclaredTypes);
      if (found != all->routines.end()) return found->oid;
    }
  }
  return 0;
}

bool DefinitionNames::IsVisible(DescriptorId oid) const {
  const RoutineDescriptor* const all = HolderOfDefinition(snapshot_, oid);
  if (all == nullptr) return true;
  const std::vector<TypeId> parameters = DeclaredTypes(*all->Find(oid));
  const std::string_view name = RoutineName(*all);
  const RoutineClass of = RoutineClassOf(*all);
  const TypeId search_type =
      of == RoutineClass::kSearchConfiguration ? kRegConfigType : kRegDictionaryType;
  const bool is_hidden = IsSearchClass(of) ? SearchOidOf(search_type, name).has_value()
                                           : std::ranges::count(FindOperators(name), parameters,
                                                                &FunctionDef::params) > 0;
  return !is_hidden && Find(search_path_, all->name, parameters) == oid;
}

std::optional<std::string> DefinitionNames::NameOf(TypeId reg_type, DescriptorId oid,
                                                   const OwnTypes& types) const {
  const bool is_operator = reg_type == TypeId::kRegOper || reg_type == TypeId::kRegOperator;
  if (!is_operator && !IsSearchName(reg_type)) return std::nullopt;
  const RoutineDescriptor* const all = HolderOfDefinition(snapshot_, oid);
  const RoutineClass wanted = is_operator ? RoutineClass::kOperator : SearchClassOf(reg_type);
  if (all == nullptr || all->database_id != database_ || RoutineClassOf(*all) != wanted)
    return std::nullopt;
  std::string name =
      IsVisible(oid) ? "" : QuoteIdentifier(SchemaName(snapshot_, all->schema_id)) + ".";
  name += is_operator ? std::string(RoutineName(*all)) : QuoteIdentifier(RoutineName(*all));
  if (reg_type == TypeId::kRegOperator)
    name += WithOwnNames(OperandsText(*all->Find(oid)), types, MarkerContext::kSql);
  return name;
}

SqlResult<uint32_t> DefinitionNames::OidOf(TypeId reg_type, std::string_view name) const {
  const std::vector<std::string> parts = SplitRelationName(name);
  const RoutineClass of = SearchClassOf(reg_type);
  const DescriptorId oid =
      Find(parts.size() > 1 ? std::vector{parts[parts.size() - 2]} : search_path_,
           DefinitionKey(of, parts.back()), {});
  if (oid == 0) return errors::UndefinedObject(NounOf(of), absl::StrJoin(parts, "."));
  return oid;
}

}  // namespace steno::sql
