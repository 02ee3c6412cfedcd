#include "sql/catalog/describe/definition_names.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_join.h"
#include "sql/catalog/describe/relation_name.h"
#include "sql/catalog/describe/signature_text.h"
#include "sql/catalog/virtual/virtual_fill.h"
#include "sql/expr/function.h"
#include "sql/expr/operator_table.h"
#include "sql/parser/parser.h"
#include "sql/types/errors.h"
#include "sql/types/text/collation_names.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {

namespace {

std::optional<std::string> BuiltinOperatorName(uint32_t oid, bool with_operands) {
  for (const FunctionDef* const def : AllOperators()) {
    const SystemOperator shown = ShownOperator(*def);
    if (shown.oid != oid) continue;
    const std::string name(def->name);
    if (!with_operands) return FindOperators(name).size() > 1 ? "pg_catalog." + name : name;
    return name + "(" + (shown.left == TypeId::kInvalid ? "NONE" : FormatType(shown.left)) + "," +
           FormatType(shown.right) + ")";
  }
  return std::nullopt;
}

// The types in "+(integer,integer)", without NONE.
SqlResult<std::vector<TypeId>> OperandsIn(const SignatureText& signature, const RegNames& types) {
  if (!signature.types.has_value() || signature.types->size() != 2) {
    return errors::Make("22P02", "expected two operand types in parentheses");
  }
  std::vector<TypeId> operands;
  for (const std::string_view name : *signature.types) {
    if (SplitRelationName(name).back() == "none") continue;
    ASSIGN_OR_RETURN(const uint32_t oid, types.OidOf(TypeId::kRegType, name));
    operands.push_back(TypeId{oid});
  }
  return operands;
}

}  // namespace

SystemOperator ShownOperator(const FunctionDef& def) {
  const TypeId left = def.params.size() == 1 ? TypeId::kInvalid : def.params[0];
  const TypeId right = def.params.back();
  const SystemOperator* const known = FindSystemOperator(def.name, left, right);
  if (known != nullptr) return *known;
  return {.oid = def.oid, .left = left, .right = right, .result = def.result};
}

const DefinitionDescriptor* HolderOfDefinition(const CatalogSnapshot& snapshot, DescriptorId oid) {
  for (const DefinitionPtr& all : snapshot.definitions) {
    if (all->definition_class() == DefinitionClass::kSearchList) continue;
    if (all->Find(oid) != nullptr) return all.get();
  }
  return nullptr;
}

bool DefinitionNames::IsVisible(DescriptorId oid) const {
  const DefinitionDescriptor* const all = HolderOfDefinition(snapshot_, oid);
  if (all == nullptr) return true;
  const std::vector<TypeId> parameters = DeclaredSignature(*all->Find(oid));
  const std::string_view name = NameInKey(all->name);
  const DefinitionClass of = all->definition_class();
  const TypeId search_type =
      of == DefinitionClass::kSearchConfiguration ? kRegConfigType : kRegDictionaryType;
  // The input functions know the built-in text search objects without a catalog.
  if (IsSearchClass(of) && SearchOidOf(search_type, name).has_value()) return false;
  const bool has_rival = !IsSearchClass(of) && std::ranges::count(FindOperators(name), parameters,
                                                                  &FunctionDef::params) > 0;
  const SqlResult<std::vector<SchemaEntry>> reached = names_.Candidates("", all->name);
  for (const SchemaEntry& one : *reached) {
    if (has_rival && one.rank > *names_.CatalogRank("")) return false;
    const std::vector<CatalogDefinition>& overloads = AsDefinition(*one.object)->definitions;
    const auto found = std::ranges::find(overloads, parameters, DeclaredSignature);
    if (found != overloads.end()) return found->oid == oid;
  }
  return false;
}

std::optional<std::string> DefinitionNames::NameOf(TypeId reg_type, DescriptorId oid,
                                                   const OwnTypes& types) const {
  const bool is_operator = reg_type == TypeId::kRegOper || reg_type == TypeId::kRegOperator;
  if (is_operator && oid < kFirstUserId)
    return BuiltinOperatorName(oid, reg_type == TypeId::kRegOperator);
  if (reg_type == TypeId::kRegCollation) {
    if (const NamedCollation* const known = FindNamedCollation(oid))
      return names_.Show(NameKind::kCollation, "pg_catalog", CollationKey(known->name));
    return OwnCollationName(oid);
  }
  if (!is_operator && !IsSearchName(reg_type)) return std::nullopt;
  const DefinitionDescriptor* const all = HolderOfDefinition(snapshot_, oid);
  const DefinitionClass wanted = is_operator ? DefinitionClass::kOperator : SearchClassOf(reg_type);
  if (all == nullptr || all->database_id != database_ || all->definition_class() != wanted)
    return std::nullopt;
  std::string name =
      IsVisible(oid) ? "" : QuoteIdentifier(SchemaName(snapshot_, all->schema_id)) + ".";
  name += is_operator ? std::string(NameInKey(all->name)) : QuoteIdentifier(NameInKey(all->name));
  if (reg_type == TypeId::kRegOperator)
    name += WithOwnNames(OperandsText(all->Find(oid)->As<OperatorDefinition>()), types,
                         MarkerContext::kSql);
  return name;
}

std::optional<std::string> DefinitionNames::OwnCollationName(DescriptorId oid) const {
  const CollationDescriptor* const own = FindOwnCollation(snapshot_, oid);
  if (own == nullptr || own->database_id != database_) return std::nullopt;
  return names_.Show(NameKind::kCollation, SchemaName(snapshot_, own->schema_id), own->name);
}

SqlResult<uint32_t> DefinitionNames::OperatorOid(std::string_view text, bool has_operands,
                                                 const RegNames& types) const {
  const SignatureText signature = SplitSignature(text);
  const std::vector<std::string> name = has_operands ? signature.name : SplitRelationName(text);
  std::vector<TypeId> wanted;
  if (has_operands) {
    ASSIGN_OR_RETURN(wanted, OperandsIn(signature, types));
  }
  const std::string_view schema = SchemaInName(name);
  ASSIGN_OR_RETURN(
      const std::vector<SchemaEntry> reached,
      names_.Candidates(schema, DefinitionKey(DefinitionClass::kOperator, name.back())));
  std::set<uint32_t> found;
  std::set<std::vector<TypeId>> taken;
  for (const SchemaEntry& all : reached) {
    for (const CatalogDefinition& one : AsDefinition(*all.object)->definitions) {
      if ((schema.empty() && !IsVisible(one.oid)) ||
          (has_operands && DeclaredSignature(one) != wanted))
        continue;
      found.insert(one.oid);
      taken.insert(DeclaredSignature(one));
    }
  }
  const bool reaches_catalog = names_.CatalogRank(schema).has_value();
  for (const FunctionDef* const def : FindOperators(name.back())) {
    if (reaches_catalog && !taken.contains(def->params) && (!has_operands || def->params == wanted))
      found.insert(ShownOperator(*def).oid);
  }
  if (found.size() == 1) return *found.begin();
  if (found.empty())
    return errors::Make(sqlstate::kUndefinedFunction,
                        "operator does not exist: " + std::string(text));
  return errors::Make(sqlstate::kAmbiguousFunction,
                      "more than one operator named " + std::string(text));
}

SqlResult<uint32_t> DefinitionNames::CollationOid(std::string_view text) const {
  const std::vector<std::string> name = SplitRelationName(text);
  ASSIGN_OR_RETURN(const SchemaEntry found, names_.Find(NameKind::kCollation, SchemaInName(name),
                                                        CollationKey(name.back())));
  if (found.exists()) return found.entry.id;
  return errors::Make(sqlstate::kUndefinedObject, "collation \"" + absl::StrJoin(name, ".") +
                                                      "\" for encoding \"UTF8\" does not exist");
}

SqlResult<uint32_t> DefinitionNames::OidOf(TypeId reg_type, std::string_view name,
                                           const RegNames& types) const {
  if (reg_type == TypeId::kRegCollation) return CollationOid(name);
  if (!IsSearchName(reg_type)) return OperatorOid(name, reg_type == TypeId::kRegOperator, types);
  const std::vector<std::string> parts = SplitRelationName(name);
  const DefinitionClass of = SearchClassOf(reg_type);
  ASSIGN_OR_RETURN(const std::vector<SchemaEntry> reached,
                   names_.Candidates(SchemaInName(parts), DefinitionKey(of, parts.back())));
  if (reached.empty()) return errors::UndefinedObject(NounOf(of), absl::StrJoin(parts, "."));
  return AsDefinition(*reached[0].object)->definitions[0].oid;
}

}  // namespace steno::sql
