#include "sql/binder/stored/shifted_aliases.h"

#include <algorithm>
#include <set>

#include "sql/binder/stored/name_log.h"

namespace steno::sql {
namespace {

// The names of all columns and whole rows that the tree reads, of whichever table.
std::set<std::string> NamesReadIn(const NameLog& log) {
  std::set<std::string> names;
  const auto add_star = [&names](const std::vector<ScopeColumn>& columns) {
    for (const ScopeColumn& column : columns) names.insert(column.name);
  };
  for (const NameLog::Column& one : log.columns) names.insert(one.ref->names.back());
  for (const NameLog::Field& one : log.fields) names.insert(one.ref->steps[one.step].field);
  for (const NameLog::NaturalJoin& one : log.natural_joins)
    names.insert(one.columns.begin(), one.columns.end());
  for (const NameLog::Star& one : log.stars) add_star(one.columns);
  for (const NameLog::List& list : log.lists) {
    for (const NameLog::Item& item : list.items) add_star(item.star);
  }
  return names;
}

}  // namespace

SqlResult<bool> ShiftsUsedAlias(const NameLog& log, const DroppedField& field, CatalogView* view) {
  ASSIGN_OR_RETURN(const TypePtr type, view->FindType(field.type));
  if (type == nullptr) return false;
  const auto dropped = std::ranges::find(type->fields, field.name, &TypeField::name);
  if (dropped == type->fields.end()) return false;
  const auto position = static_cast<size_t>(dropped - type->fields.begin());
  const std::set<std::string> read = NamesReadIn(log);
  for (const NameLog::Function& function : log.functions) {
    const ast::Alias& alias = function.ref->alias;
    for (const NameLog::AliasedRow& row : function.aliased) {
      const bool is_of_type =
          row.type != 0 ? row.type == field.type
                        : std::ranges::equal(row.fields, type->fields, {}, {}, &TypeField::name);
      if (!is_of_type || position >= row.count) continue;
      const auto moved = alias.columns.begin() + static_cast<ptrdiff_t>(row.first + position);
      const auto is_read = [&read](const std::string& name) { return read.contains(name); };
      if (is_read(alias.name) || std::any_of(moved, alias.columns.end(), is_read)) return true;
    }
  }
  return false;
}

}  // namespace steno::sql
