#include "sql/expr/stored_relations.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "absl/strings/str_replace.h"
#include "sql/expr/extension_names.h"
#include "sql/stored/row_lists.h"
#include "sql/types/text/text_search.h"

namespace steno::sql {

std::string RoutineMarker(const StoredRoutine& routine, std::string_view name) {
  return ToMarker({Reference::Kind::kRoutine, routine.all, routine.oid, std::string(name)});
}

std::string ShownName(const FunctionDef& function, const RegNames& names, bool with_types) {
  const std::string_view extension = function.of_extension ? ExtensionOfFunction(function) : "";
  const std::string name = ExtensionPrefix(extension, names) + std::string(function.name);
  if (!with_types) return name;
  std::string types;
  for (const TypeId type : function.params) types += (types.empty() ? "" : ",") + FormatType(type);
  return name + "(" + types + ")";
}

// A name that may hold a marker would be expanded in its turn, which could end the literal.
static std::string NameOrDigits(const std::string& name, uint32_t oid) {
  return std::ranges::any_of(name, IsEndOfMarker) ? std::to_string(oid) : name;
}

std::string SearchNameInLiteral(uint32_t oid, const RegNames& names) {
  std::optional<std::string> name = names.NameOf(kRegConfigType, oid);
  if (!name.has_value()) name = names.NameOf(kRegDictionaryType, oid);
  return absl::StrReplaceAll(NameOrDigits(name.value_or(std::to_string(oid)), oid), {{"'", "''"}});
}

// Prints the references other than those of types. `names` may be null.
static std::string PrintObjects(std::string_view text, const RegNames* names) {
  using enum Reference::Kind;
  std::string out;
  size_t copied = 0;
  for (const Occurrence& found : ScanReferences(text)) {
    const auto& [kind, id, part, detail] = found.reference;
    if (found.in_name || (kind != kRoutine && kind != kObject && kind != kOid)) continue;
    out.append(text.substr(copied, found.begin - copied));
    copied = found.end;
    const auto name_of = [names](TypeId type, uint32_t oid, const std::string& otherwise) {
      return names == nullptr ? otherwise : names->NameOf(type, oid).value_or(otherwise);
    };
    const size_t close = out.ends_with(kOperatorCall) ? text.find(')', found.end) : out.npos;
    if (kind != kRoutine) {
      const uint32_t oid = kind == kOid ? id : part;
      const TypeId type = found.literal_type == 0 ? TypeId::kRegClass : TypeId{found.literal_type};
      out +=
          InLiteral(NameOrDigits(name_of(type, oid, std::to_string(oid)), oid), found.is_element);
    } else if (close != out.npos && close > found.end) {
      const std::string written(text.substr(found.end + 1, close - found.end - 1));
      const std::string sign = name_of(TypeId::kRegOper, part, written);
      const bool is_qualified = sign.find('.') != sign.npos;
      if (!is_qualified) out.resize(out.size() - kOperatorCall.size());
      out += sign;
      copied = is_qualified ? close : close + 1;
    } else if (names != nullptr && out.ends_with('\'')) {
      out += SearchNameInLiteral(part, *names);
    } else {
      out += name_of(TypeId::kRegProc, part, detail);
    }
  }
  return out.append(text.substr(copied));
}

std::string ShownSql(std::string_view text, const RegNames& names) {
  return WithOwnNames(PrintObjects(WithWholeRowsShown(text, ""), &names), names,
                      MarkerContext::kSql);
}

std::string SqlForMessage(const StoredSql& sql) {
  return PrintObjects(WithWholeRowsShown(sql.text(), ""), nullptr);
}

StoredRoutine RoutineNamedById(std::string_view name) {
  StoredRoutine id;
  const char* const begin = name.data();
  const char* const end = begin + name.size();
  const auto all = std::from_chars(begin, end, id.all);
  if (all.ptr != end) std::from_chars(all.ptr + 1, end, id.oid);
  return id;
}

}  // namespace steno::sql
