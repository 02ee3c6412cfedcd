#include "sql/expr/extension_names.h"

#include <algorithm>
#include <optional>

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

std::string_view LeadingWord(std::string_view text) {
  return text.substr(0, text.find_first_not_of(
                            "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_."));
}

// The type of the literal that follows the space at the front, or kInvalid.
TypeId TypeOfLeadingLiteral(std::string_view text) {
  if (!text.starts_with(" '")) return TypeId::kInvalid;
  text.remove_prefix(1);
  while (text.starts_with('\'')) text.remove_prefix(QuotedUnitLength(text));
  if (!text.starts_with("::")) return TypeId::kInvalid;
  const std::string_view word = LeadingWord(text.substr(2));
  const std::optional<TypeId> type = TypeByName(word);
  if (!type.has_value()) return TypeId::kInvalid;
  return text.substr(2 + word.size()).starts_with('[') ? ArrayOf(*type) : *type;
}

// The second parameter of each function of citext has that type.
bool BeginsWithCitextCall(std::string_view text) {
  const std::string_view name = LeadingWord(text);
  text.remove_prefix(name.size());
  if (!text.starts_with('(') || !HasCitextOverload(name)) return false;
  for (int depth = 0; !text.empty(); text.remove_prefix(QuotedUnitLength(text))) {
    if (text[0] == '(' || text[0] == '[') ++depth;
    if (text[0] == ')' || text[0] == ']') --depth;
    if (depth == 0) break;
    if (depth == 1 && text[0] == ',') return TypeOfLeadingLiteral(text.substr(1)) == kCitextType;
  }
  return false;
}

// The extension of the type or operator class that follows the "::" or the space at the front.
std::string_view ExtensionNamedAt(std::string_view text) {
  const bool is_cast = text.starts_with("::");
  if (!is_cast && text[0] != ' ') return {};
  text.remove_prefix(is_cast ? 2 : 1);
  const std::string_view word = LeadingWord(text);
  if (is_cast) return ExtensionOfType(TypeByName(word).value_or(TypeId::kInvalid));
  return word == "gin_trgm_ops" || word == "gist_trgm_ops" ? "pg_trgm" : "";
}

// Stored text does not say whose an operator is. Among the extensions that have the sign, this
// prefers one that takes the `right` operand, then one that the database has, and then one whose
// type the expression names.
std::string_view ExtensionOfSign(std::string_view sign, TypeId right, std::string_view expr,
                                 const RegNames& names) {
  std::string_view best = "citext";
  int best_rank = 0;
  for (const FunctionDef* const candidate : FindOperators(sign)) {
    const std::string_view extension = ExtensionOfFunction(*candidate);
    if (extension.empty()) continue;
    const bool is_named = expr.find("::" + std::string(extension)) != std::string_view::npos;
    const int rank = 1 + (candidate->params.back() == right ? 4 : 0) +
                     (names.PlaceOfExtension(extension).created ? 2 : 0) + (is_named ? 1 : 0);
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

std::string WithExtensionTypes(std::string_view expr, const RegNames& names) {
  std::string out;
  for (std::string_view rest = expr; !rest.empty();) {
    const size_t length = rest.starts_with("::") ? 2 : QuotedUnitLength(rest);
    out.append(rest.substr(0, length)).append(ExtensionPrefix(ExtensionNamedAt(rest), names));
    rest.remove_prefix(length);
  }
  return out;
}

// Without its schema, PostgreSQL would take the operator of text for one of citext in a dump.
std::string WithExtensionNames(std::string_view expr, const RegNames& names) {
  constexpr std::string_view kOperator = "OPERATOR(public.";
  std::string out;
  for (std::string_view rest = expr; !rest.empty();) {
    size_t length = std::max(QuotedUnitLength(rest), LeadingWord(rest).size());
    if (rest.starts_with(kOperator) && rest.find(')') != std::string_view::npos) {
      length = rest.find(')') + 1;
      const std::string sign(rest.substr(kOperator.size(), length - kOperator.size() - 1));
      const TypeId right = TypeOfLeadingLiteral(rest.substr(length));
      const std::string prefix = ExtensionPrefix(ExtensionOfSign(sign, right, expr, names), names);
      if (prefix.empty()) {
        out += sign;
      } else {
        out.append("OPERATOR(").append(prefix).append(sign).append(")");
      }
    } else {
      if (BeginsWithCitextCall(rest)) out += ExtensionPrefix("citext", names);
      out += rest.substr(0, length);
    }
    rest.remove_prefix(length);
  }
  return WithExtensionTypes(out, names);
}

}  // namespace steno::sql
