#include "sql/catalog/upgrade/hidden_names.h"

#include <algorithm>
#include <variant>

#include "absl/strings/ascii.h"
#include "sql/catalog/names/resolver.h"
#include "sql/expr/aggregate.h"
#include "sql/expr/function.h"
#include "sql/types/added_types.h"

namespace steno::sql {
namespace {

bool CompetesWithBuiltIn(const Relation& object, const std::string& name) {
  const TypeId type = FindBuiltInType("", name);
  if (AsRoutine(object) != nullptr) {
    const auto is_added = [](const FunctionDef* one) {
      return one->added_in > ClusterFormat::kFirst;
    };
    return type != TypeId::kInvalid || !FindAggregates(name).empty() ||
           std::ranges::any_of(FindFunctions(name), is_added);
  }
  if (AsType(object) != nullptr) return type != TypeId::kInvalid;
  return IsAddedType(type) && (AsTable(object) != nullptr || AsView(object) != nullptr);
}

bool HasNameNotAfter(std::string_view source, std::string_view name, std::string_view excluded) {
  if (name.empty()) return false;
  const auto is_in_word = [](char c) { return absl::ascii_isalnum(c) || c == '_'; };
  for (size_t at = source.find(name); at != std::string_view::npos;
       at = source.find(name, at + 1)) {
    const size_t end = at + name.size();
    if (at > 0 && excluded.find(source[at - 1]) != std::string_view::npos) continue;
    const bool begins = at == 0 || !is_in_word(source[at - 1]) || !is_in_word(name.front());
    const bool ends = end == source.size() || !is_in_word(source[end]) || !is_in_word(name.back());
    if (begins && ends) return true;
  }
  return false;
}

}  // namespace

DescriptorId DatabaseOfObject(const Relation& object) {
  return std::visit([](const auto& one) { return one->database_id; }, object);
}

bool HasName(std::string_view source, std::string_view name) {
  return HasNameNotAfter(source, name, "");
}

HiddenNames::HiddenNames(const std::vector<Relation>& all) {
  for (const Relation& object : all) {
    const std::string name(NameInKey(NameOf(object)));
    if (CompetesWithBuiltIn(object, name)) by_database_[DatabaseOfObject(object)].insert(name);
  }
}

bool HiddenNames::AreIn(const Relation& user, std::string_view source) const {
  const auto found = by_database_.find(DatabaseOfObject(user));
  const auto is_in_source = [source](const std::string& name) {
    return HasNameNotAfter(source, name, ".");
  };
  return found != by_database_.end() && std::ranges::any_of(found->second, is_in_source);
}

}  // namespace steno::sql
