// The names, types and text search rules of definitions (catalog/definition.h). Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/search/search_rules.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

// Stands for the schema of descriptors that are named directly in their database.
inline constexpr std::string_view kDatabaseScope("\0database", 9);

inline bool IsSearchClass(DefinitionClass of) {
  return of == DefinitionClass::kSearchConfiguration || of == DefinitionClass::kSearchDictionary;
}
// "text search dictionary".
std::string_view NounOf(DefinitionClass of);
// The OID of the system catalog that lists the class.
int64_t SystemCatalogOf(DefinitionClass of);
// `type` is regconfig or regdictionary.
DefinitionClass SearchClassOf(TypeId type);

// The types that distinguish it from others of its name: operands, or source and target.
std::vector<SignatureType> SignatureTypesOf(const CatalogDefinition& definition);
// Returns a definition that has only these. REQUIRES: two for a cast.
DefinitionDetails NewDefinition(DefinitionClass of, std::vector<SignatureType> types);

// As pg_cast.castcontext.
char LetterOfCastContext(CastContext context);
CastContext CastContextOfLetter(char letter);

// The type as pg_type has it: a domain or a table's row type instead of what these are based on.
TypeId DeclaredTypeId(Type type, DescriptorId row_of);
std::vector<TypeId> DeclaredTypes(const std::vector<SignatureType>& types);
std::vector<TypeId> DeclaredSignature(const CatalogDefinition& definition);
// The types that these are based on.
std::vector<TypeId> BaseTypes(const std::vector<SignatureType>& types);
// "(integer,text)" or "(NONE,text)", with markers for user-defined types.
std::string OperandsText(const OperatorDefinition& op);

inline constexpr std::pair<std::string_view, DictionaryRules::Template> kSearchTemplates[] = {
    {"simple", DictionaryRules::Template::kSimple},
    {"snowball", DictionaryRules::Template::kSnowball},
    {"unaccent", DictionaryRules::Template::kUnaccent}};
// 42704, 22023 and 0A000 for a template or options that cannot be used.
SqlResult<DictionaryRules> RulesOfDictionary(DescriptorId oid,
                                             const SearchDictionaryDefinition& dictionary);

std::optional<WordKind> WordKindNamed(std::string_view token_type);

}  // namespace steno::sql
