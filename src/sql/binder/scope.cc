#include "sql/binder/scope.h"

#include <algorithm>

#include "base/utf8.h"
#include "sql/binder/closest_column.h"
#include "sql/binder/stored/table_oid.h"
#include "sql/types/errors.h"

namespace steno::sql {
namespace {

bool Matches(const ScopeColumn& c, const std::string& table, const std::string& name) {
  return c.name == name && !c.is_new && (table.empty() ? c.bare : c.table == table);
}

SqlError OutOfReach(const std::string& table, const std::string& alias, int position) {
  return errors::Make(sqlstate::kUndefinedTable,
                      "invalid reference to FROM-clause entry for table \"" + table + "\"")
      .WithHint("There is an entry for table \"" + alias +
                "\", but it cannot be referenced from this part of the query.")
      .At(position);
}

// A column that is newer than a stored query may have the name of one of the query's aliases. The
// table's whole row and the query's definition then need another name for it.
std::string UnambiguousName(const ScopeColumn& column, const std::vector<ScopeColumn>& all) {
  const auto is_taken = [&](const std::string& name) {
    return std::ranges::any_of(
        all, [&](const ScopeColumn& other) { return &other != &column && other.name == name; });
  };
  std::string name = column.name;
  for (int i = 1; is_taken(name); ++i) {
    const std::string suffix = "_" + std::to_string(i);
    name = std::string(utf8::Truncate(column.name, kNameLengthMax - suffix.size())) + suffix;
  }
  return name;
}

}  // namespace

bool ScopeTable::IsGroupedConstant(ColumnId id) const {
  return std::ranges::any_of(grouped_constants, [id](const auto& one) { return one.second == id; });
}

bool IsSystemColumnName(std::string_view name) {
  constexpr std::string_view kNames[] = {"tableoid", "ctid", "xmin", "xmax", "cmin", "cmax"};
  return std::ranges::count(kNames, name) > 0;
}

const ScopeTable* Scope::FindTable(std::string_view schema, std::string_view alias) const {
  const auto it = std::find_if(tables_.begin(), tables_.end(), [&](const ScopeTable& t) {
    return t.alias == alias && (schema.empty() || t.schema == schema);
  });
  return it == tables_.end() ? nullptr : &*it;
}

const ScopeTable* Scope::FindAlias(std::string_view alias) const {
  const ScopeTable* const own = FindTable({}, alias);
  return own != nullptr || parent_ == nullptr ? own : parent_->FindAlias(alias);
}

bool Scope::HasTable(std::string_view alias) const {
  return FindTable({}, alias) != nullptr;
}

SqlResult<const ScopeTable*> Scope::TableOf(const ast::ColumnRef& ref) const {
  const size_t n = ref.names.size();
  for (const Scope* scope = this; scope != nullptr; scope = scope->parent_) {
    const ScopeTable* found = nullptr;
    if (n > 1) {
      found = scope->FindTable(n > 2 ? ref.names[n - 3] : std::string(), ref.names[n - 2]);
    }
    for (const ScopeTable& table : scope->tables_) {
      if (n > 1 || table.oid == 0 || !table.bare) continue;
      if (found != nullptr) return errors::AmbiguousColumn(ref.names[0]).At(ref.position);
      found = &table;
    }
    if (found != nullptr) return found->oid != 0 ? found : nullptr;
  }
  return nullptr;
}

bool Scope::HasSystemColumn(const ast::ColumnRef& ref) const {
  if (!IsSystemColumnName(ref.names.back())) return false;
  const SqlResult<const ScopeTable*> table = TableOf(ref);
  return table.has_value() &&
         std::ranges::any_of(tables_, [&](const ScopeTable& one) { return &one == *table; });
}

void Scope::HideColumnsAfter(uint32_t number) {
  for (ScopeColumn& column : columns_) {
    column.is_qualified = true;
    if (column.source.number <= number) continue;
    column.is_new = true;
    column.in_star = column.bare = false;
    column.name = UnambiguousName(column, columns_);
  }
}

void Scope::SetAbsentWithout(ColumnId present) {
  for (ScopeTable& table : tables_) {
    if (table.present < 0 && !table.nullable) table.present = present;
    table.nullable = true;
  }
}

void Scope::SetJoined(bool nullable) {
  for (ScopeTable& table : tables_) {
    table.nullable = table.nullable || nullable;
    table.bare = false;
  }
}

SqlError Scope::MissingTable(const std::string& name, int position) const {
  for (const Scope* scope = this; scope != nullptr; scope = scope->parent_) {
    for (const ScopeTable& table : scope->tables_) {
      if (table.relation != name || table.alias == name) continue;
      return errors::Make(sqlstate::kUndefinedTable,
                          "invalid reference to FROM-clause entry for table \"" + name + "\"")
          .WithHint("Perhaps you meant to reference the table alias \"" + table.alias + "\".")
          .At(position);
    }
  }
  // Under this name something does stand, in another schema or as an alias.
  for (const Scope* scope = this; scope != nullptr; scope = scope->parent_) {
    if (scope->HasTable(name)) return OutOfReach(name, name, position);
  }
  for (const Scope* scope = this; scope != nullptr; scope = scope->parent_) {
    for (const Scope* unseen = scope->unseen_; unseen != nullptr; unseen = unseen->parent_) {
      for (const ScopeTable& table : unseen->tables_) {
        const bool named = table.alias == name || table.relation == name;
        if (named) return OutOfReach(name, table.alias, position);
      }
    }
  }
  return errors::Make(sqlstate::kUndefinedTable,
                      "missing FROM-clause entry for table \"" + name + "\"")
      .At(position);
}

ColumnId Scope::FindHere(std::string_view name) const {
  ColumnId found = -1;
  for (const ScopeColumn& c : columns_) {
    if (!c.bare || c.name != name) continue;
    if (found >= 0 && found != c.id) return -2;
    found = c.id;
  }
  return found;
}

SqlResult<const ScopeColumn*> Scope::Find(const ast::ColumnRef& ref) const {
  const size_t n = ref.names.size();
  const std::string& name = ref.names[n - 1];
  const std::string table = n > 1 ? ref.names[n - 2] : std::string();
  const std::string schema = n > 2 ? ref.names[n - 3] : std::string();
  bool table_seen = false;
  for (const Scope* scope = this; scope != nullptr; scope = scope->parent_) {
    const bool here = !table.empty() && scope->FindTable(schema, table) != nullptr;
    if (!schema.empty() && !here) continue;
    const ScopeColumn* found = nullptr;
    for (const ScopeColumn& c : scope->columns_) {
      if (!Matches(c, table, name)) continue;
      if (found != nullptr) return errors::AmbiguousColumn(name).At(ref.position);
      found = &c;
    }
    if (found != nullptr) return found;
    table_seen = table_seen || here;
    if (table_seen) break;
  }
  if (!table.empty() && !table_seen) return MissingTable(table, ref.position);
  return (table.empty() ? errors::UndefinedColumn(name) : errors::UndefinedColumn(table, name))
      .WithHint(HintClosestColumn(*this, table, name))
      .At(ref.position);
}

SqlResult<std::vector<ScopeColumn>> Scope::Expand(const ast::ColumnRef& ref) const {
  std::vector<ScopeColumn> out;
  if (ref.names.empty()) {
    std::copy_if(columns_.begin(), columns_.end(), std::back_inserter(out),
                 [](const ScopeColumn& c) { return c.in_star; });
    return out;
  }
  const size_t n = ref.names.size();
  const std::string& table = ref.names.back();
  const std::string schema = n > 1 ? ref.names[n - 2] : std::string();
  for (const Scope* scope = this; scope != nullptr; scope = scope->parent_) {
    if (scope->FindTable(schema, table) == nullptr) continue;
    std::copy_if(scope->columns_.begin(), scope->columns_.end(), std::back_inserter(out),
                 [&](const ScopeColumn& c) { return c.table == table && c.name != kRowOidColumn; });
    return out;
  }
  return MissingTable(table, ref.position);
}

SqlStatus Scope::Append(const Scope& other) {
  for (const ScopeTable& table : other.tables_) {
    if (HasTable(table.alias)) return errors::DuplicateAlias(table.alias);
    tables_.push_back(table);
  }
  columns_.insert(columns_.end(), other.columns_.begin(), other.columns_.end());
  return {};
}

SqlStatus CheckQualifiers(const CatalogView* view, const ast::ColumnRef& ref) {
  if (ref.resolved != nullptr) return {};
  const size_t qualifiers = ref.names.size() - (ref.star || ref.names.empty() ? 0 : 1);
  const bool here = qualifiers < 3 || (qualifiers == 3 &&
                                       (view == nullptr || ref.names[0] == view->scope().database));
  if (here) return {};
  std::string name;
  for (const std::string& part : ref.names) name += (name.empty() ? "" : ".") + part;
  if (ref.star) name += ".*";
  if (qualifiers > 3) {
    return errors::SyntaxError("improper qualified name (too many dotted names): " + name,
                               ref.position);
  }
  return errors::FeatureNotSupported("cross-database references are not implemented: " + name)
      .At(ref.position);
}

}  // namespace steno::sql
