// Operators, casts, and text search configurations and dictionaries: "definitions".
//
// Each is stored as a Routine without a body, so it shares the markers, dependencies, owners and
// comments of functions. The first byte of its descriptor's name gives its class, and its
// attributes are the routine's `settings`:
//
//   class          descriptor       parameters       attributes
//   operator       one for a name   operands         function, commutator, negator, restrict, ...
//   cast           one a database   source, target   function, method, context
//   configuration  its own                           a token type for each of its dictionaries
//   dictionary     its own                           template, and its options
//   search list    one a database                    none: it has the OIDs of the last two classes
//
// An attribute names a user-defined object by its marker (stored/reference.h). The OID of a
// configuration or dictionary is also the id of its descriptor. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sql/catalog/descriptor.h"
#include "sql/search/search_rules.h"
#include "sql/types/sql_error.h"

namespace steno::sql {

enum class RoutineClass : char {
  kFunction = kRoutinePrefix,
  kOperator = '\xfd',
  kCast = '\xfc',
  kSearchConfiguration = '\xfb',
  kSearchDictionary = '\xfa',
  kSearchList = '\xf9',
};

// Stands for the schema of descriptors that are named directly in their database.
inline constexpr std::string_view kDatabaseScope("\0database", 9);

inline RoutineClass RoutineClassOf(const RoutineDescriptor& all) {
  return RoutineClass{all.name[0]};
}
inline bool HoldsFunctions(const RoutineDescriptor& all) {
  return RoutineClassOf(all) == RoutineClass::kFunction;
}
inline bool IsSearchClass(RoutineClass of) {
  return of == RoutineClass::kSearchConfiguration || of == RoutineClass::kSearchDictionary;
}
// Whether a name in the namespace is that of a class other than kFunction.
bool IsDefinitionKey(std::string_view key);
std::string DefinitionKey(RoutineClass of, std::string_view name);
// "text search dictionary".
std::string_view NounOf(RoutineClass of);
// The OID of the system catalog that lists the class.
int64_t SystemCatalogOf(RoutineClass of);
// `type` is regconfig or regdictionary.
RoutineClass SearchClassOf(TypeId type);

// Returns "" if it is not set.
std::string AttributeOf(const Routine& definition, std::string_view name);
// An empty value removes it.
void SetAttribute(const std::string& name, std::string value, Routine* definition);

// The type as pg_type has it: a domain or a table's row type instead of what these are based on.
TypeId DeclaredType(Type type, DescriptorId row_of);
std::vector<TypeId> DeclaredTypes(const Routine& definition);
// "(integer,text)" or "(NONE,text)", with markers for user-defined types.
std::string OperandsText(const Routine& definition);

inline constexpr std::pair<std::string_view, DictionaryRules::Template> kSearchTemplates[] = {
    {"simple", DictionaryRules::Template::kSimple},
    {"snowball", DictionaryRules::Template::kSnowball},
    {"unaccent", DictionaryRules::Template::kUnaccent}};
// 42704, 22023 and 0A000 for a template or options that cannot be used.
SqlResult<DictionaryRules> RulesOfDictionary(const Routine& dictionary);

std::optional<WordKind> WordKindNamed(std::string_view token_type);
// The value of a configuration's attribute for a dictionary, and back.
std::string DictionaryAttribute(DescriptorId dictionary);
DescriptorId DictionaryIn(const std::string& attribute);

}  // namespace steno::sql
