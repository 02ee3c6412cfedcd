#include "sql/expr/extension_names.h"

#include <algorithm>

#include "sql/parser/parser.h"
#include "sql/types/bit_string.h"
#include "sql/types/extension_types.h"

namespace steno::sql {
namespace {

// The length of the string literal or quoted identifier at the start of `text`, else 1. A doubled
// quote reads as the end of one and the start of the next.
size_t QuotedUnitLength(std::string_view text) {
  if (text[0] != '\'' && text[0] != '"') return 1;
  return std::min(text.find(text[0], 1), text.size() - 1) + 1;
}

// The extension of the type or operator class that follows the "::" or the space at the front.
std::string_view ExtensionNamedAt(std::string_view text) {
  const bool is_cast = text.starts_with("::");
  if (!is_cast && text[0] != ' ') return {};
  text.remove_prefix(is_cast ? 2 : 1);
  const std::string_view word = text.substr(
      0,
      text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_."));
  if (is_cast) return ExtensionOfType(TypeByName(word).value_or(TypeId::kInvalid));
  return word == "gin_trgm_ops" || word == "gist_trgm_ops" ? "pg_trgm" : "";
}

// Stored text does not say whose an operator is. Among the extensions that have the sign, this
// prefers one that the database has, and then one whose type the expression names.
std::string_view ExtensionOfSign(std::string_view sign, std::string_view expr,
                                 const RegNames& names) {
  std::string_view best = "citext";
  int best_rank = 0;
  for (const FunctionDef* const candidate : FindOperators(sign)) {
    const std::string_view extension = ExtensionOfFunction(*candidate);
    if (extension.empty()) continue;
    const bool is_named = expr.find("::" + std::string(extension)) != std::string_view::npos;
    const int rank = 1 + (names.PlaceOfExtension(extension).created ? 2 : 0) + (is_named ? 1 : 0);
    if (rank <= best_rank) continue;
    best = extension;
    best_rank = rank;
  }
  return best;
}

}  // namespace

std::string_view ExtensionOfFunction(const FunctionDef& function) {
  for (const TypeId type : function.params) {
    if (IsExtensionType(type)) return ExtensionOfType(type);
  }
  if (!function.of_extension) return {};
  if (IsExtensionType(function.result)) return ExtensionOfType(function.result);
  if (std::ranges::count(function.params, kBitType) > 0) return "vector";
  const std::string_view name = function.name;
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

// Without its schema, PostgreSQL would take the operator of text for one of citext in a dump.
std::string WithExtensionNames(std::string_view expr, const RegNames& names) {
  constexpr std::string_view kOperator = "OPERATOR(public.";
  std::string out;
  for (std::string_view rest = expr; !rest.empty();) {
    size_t length = QuotedUnitLength(rest);
    if (rest.starts_with(kOperator) && rest.find(')') != std::string_view::npos) {
      length = rest.find(')') + 1;
      const std::string sign(rest.substr(kOperator.size(), length - kOperator.size() - 1));
      const std::string prefix = ExtensionPrefix(ExtensionOfSign(sign, expr, names), names);
      if (prefix.empty()) {
        out += sign;
      } else {
        out.append("OPERATOR(").append(prefix).append(sign).append(")");
      }
    } else if (const std::string_view extension = ExtensionNamedAt(rest); !extension.empty()) {
      length = rest[0] == ':' ? 2 : 1;
      out.append(rest.substr(0, length)).append(ExtensionPrefix(extension, names));
    } else {
      out += rest.substr(0, length);
    }
    rest.remove_prefix(length);
  }
  return out;
}

}  // namespace steno::sql
