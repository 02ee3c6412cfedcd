#include "sql/expr/extension_names.h"

#include <algorithm>

#include "sql/parser/parser.h"
#include "sql/types/bit_string.h"
#include "sql/types/extension_types.h"

namespace steno::sql {

std::string_view ExtensionOfFunction(const FunctionDef& function) {
  for (const TypeId type : function.params) {
    if (IsExtensionType(type)) return ExtensionOfType(type);
  }
  if (!function.of_extension) return {};
  if (IsExtensionType(function.result)) return ExtensionOfType(function.result);
  if (std::ranges::count(function.params, kBitType) > 0) return "vector";
  const std::string_view name = function.name;
  if (name.ends_with("_combine")) return "vector";
  if (name == "unaccent") return "unaccent";
  if (name.starts_with("uuid_")) return "uuid-ossp";
  const bool of_trigrams = function.is_operator || name.find("similarity") != name.npos ||
                           name == "show_trgm" || name.ends_with("_limit");
  return of_trigrams ? "pg_trgm" : "pgcrypto";
}

std::string ExtensionPrefix(std::string_view extension, const RegNames& names) {
  if (extension.empty()) return {};
  const ExtensionPlace place = names.PlaceOfExtension(extension);
  return place.visible ? "" : QuoteIdentifier(place.schema) + ".";
}

std::string QualifiedType(TypeId type, const RegNames& names) {
  return ExtensionPrefix(ExtensionOfType(type), names) + FormatType(type);
}

bool HasCitextOverload(std::string_view name) {
  return name == "min" || name == "max" ||
         std::ranges::any_of(FindFunctions(name), [](const FunctionDef* function) {
           return ExtensionOfFunction(*function) == "citext";
         });
}

}  // namespace steno::sql
